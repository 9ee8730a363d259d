package scenarios

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// PublicAddress is the address by which users reach a workload. Requests name it, but go to the Pods under test.
type PublicAddress struct {
	// Host is empty if it is not known. So is Scheme, which is http or https.
	Host, Scheme string
	// Source is like "Ingress web".
	Source string
}

// String is like https://shop.example.
func (a PublicAddress) String() string { return strings.TrimPrefix(a.Scheme+"://"+a.Host, "://") }

// headersText is the key traffic.headers of a generated file.
func (a PublicAddress) headersText() string {
	if a.Host == "" {
		return "\n  # Headers for every request.\n  # headers: {Host: shop.example, Authorization: {env: API_TOKEN}}"
	}
	text := fmt.Sprintf("\n  # Users reach it by this name, according to %s."+
		"\n  # The requests still go only to the Pods under test."+
		"\n  headers:\n    Host: %[2]q\n    X-Forwarded-Host: %[2]q", a.Source, Literal(a.Host))
	if a.Scheme != "" {
		text += "\n    X-Forwarded-Proto: " + a.Scheme
	}
	return text
}

// shareHeaders gives traffic.headers to each request that goes to the workload, unless it has its own of that name.
func (r *reader) shareHeaders(d *draft) {
	t := &d.Traffic
	if len(d.headers) > 0 && (len(t.Command) > 0 || t.Queue != nil) {
		r.problem(r.at(&d.headers), "these headers are for traffic.hits; a command or a message does not get them")
		return
	}
	for i := range d.headers {
		value := &d.headers[i].Value
		if r.sound(value) && action.MatchString(value.Reveal()) {
			r.problem(r.at(value), "a template belongs in the headers of the request that has its values")
		}
	}
	for _, h := range t.AllHits() {
		if t.Login.SendsElsewhere(h) {
			continue
		}
		for _, shared := range d.headers {
			sameName := func(own Variable) bool { return strings.EqualFold(own.Name, shared.Name) }
			if !slices.ContainsFunc(h.Headers, sameName) {
				h.Headers = append(h.Headers, shared)
			}
		}
	}
}

// WithProbesHost moves the Host header of the probe into Public, unless a better source has named one.
func (g Guess) WithProbesHost() Guess {
	probe := PublicAddress{Source: "its probe"}
	g.Headers = slices.DeleteFunc(slices.Clone(g.Headers), func(h [2]string) bool {
		if strings.EqualFold(h[0], "X-Forwarded-Proto") && (h[1] == "http" || h[1] == "https") {
			probe.Scheme = h[1]
		}
		isHost := strings.EqualFold(h[0], "Host")
		if isHost {
			probe.Host = h[1]
		}
		return isHost
	})
	if g.Public.Host == "" {
		g.Public.Host, g.Public.Source = probe.Host, probe.Source
	}
	g.Public.Scheme = cmp.Or(g.Public.Scheme, probe.Scheme)
	return g
}
