package recorded

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// AllHosts as Options.Host takes the calls to every host.
const AllHosts = "all"

// inbound is the host of all calls that a sidecar passed on to its own Pod, by whatever name they came.
const inbound = "inbound"

const maxHosts = 1000

// host has the calls to one service.
type host struct {
	name string
	// calls are all of them. kept ones became hits, and succeeded ones got no redirect either.
	calls, kept, succeeded int64
	// timed are the calls in rates, and untimed those that belong there.
	timed, untimed int64
	kinds          map[string]*kind
	rates          map[uint32]uint32 // calls by interval since 1970
	remarks        remarks
}

// hostOf is nil if there are too many hosts.
func (t *Traffic) hostOf(c *call) *host {
	name := hostName(c.host)
	if t.hosts[name] == nil {
		if len(t.hosts) >= maxHosts && name != "" && withoutPort(name) != withoutPort(hostName(cmp.Or(t.options.Host, t.options.URL))) {
			return nil
		}
		name = strings.Clone(name)
		t.hosts[name] = &host{name: name, kinds: map[string]*kind{}, rates: map[uint32]uint32{}, remarks: remarks{}}
	}
	return t.hosts[name]
}

func (h *host) keep(c *call) {
	h.kept++
	if c.status == http.StatusNotModified {
		c.remark(notModified, "")
	}
	h.remarks.add(c.remarks, 1)
	if c.status < 300 || c.status == http.StatusNotModified {
		h.succeeded++
	}
}

// hostName makes the names of one service equal. It takes a URL too.
func hostName(name string) string {
	if strings.Contains(name, "://") {
		if u, err := url.Parse(name); err == nil {
			name = u.Host
		}
	}
	name = strings.TrimSuffix(strings.TrimSuffix(strings.ToLower(name), ":80"), ":443")
	return strings.TrimPrefix(strings.TrimSuffix(strings.TrimSuffix(name, "."), ".cluster.local"), "www.")
}

// sameService knows that web, web.shop and web.shop.svc are one Service.
func sameService(a, b string) bool {
	if len(a) > len(b) {
		a, b = b, a
	}
	return a == b || strings.HasPrefix(b, a+".") && (!strings.Contains(a, ".") || strings.HasSuffix(b, ".svc"))
}

func withoutPort(name string) string { return (&url.URL{Host: name}).Hostname() }

// loggedHost is empty for what tells no services apart: an address may be the client's or a Pod's, and other names are a node's.
func loggedHost(text string) string {
	name := withoutPort(text)
	_, notAddress := netip.ParseAddr(name)
	if notAddress == nil || !validHost(name) || len(name) < 2 || strings.Contains(name, ":") || strings.HasPrefix(name, "ip-") && strings.HasSuffix(name, ".internal") {
		return ""
	}
	return name
}

// choice is the hosts whose calls become hits.
type choice struct {
	hosts []*host // the busiest first
	// main was chosen; the rest have no name, or another name of it. nil: none has a name, or all hosts are taken.
	main *host
	why  string
}

func (t *Traffic) choose() (choice, error) {
	all := slices.SortedFunc(maps.Values(t.hosts), func(a, b *host) int {
		return cmp.Or(cmp.Compare(b.kept, a.kept), cmp.Compare(b.calls, a.calls), cmp.Compare(a.name, b.name))
	})
	named := slices.DeleteFunc(slices.Clone(all), func(h *host) bool { return h.name == "" })
	find := func(text string) *host {
		name := hostName(text)
		if h := t.hosts[name]; h != nil && name != "" {
			return h
		}
		h, _ := lists.Find(named, func(h *host) bool { return withoutPort(h.name) == withoutPort(name) })
		return h
	}
	with := func(h *host, why string) (choice, error) {
		return choice{slices.DeleteFunc(slices.Clone(all), func(other *host) bool { return other.name != "" && !sameService(h.name, other.name) }), h, why}, nil
	}
	switch wanted := t.options.Host; {
	case wanted == AllHosts:
		return choice{hosts: all}, nil
	case wanted != "" && find(wanted) != nil:
		return with(find(wanted), "as --host says")
	case wanted != "" && len(named) == 0:
		return choice{}, fmt.Errorf("--host %s: no call names its host; leave out --host, or name its field with --field host=NAME or --pattern", wanted)
	case wanted != "":
		return choice{}, fmt.Errorf("--host %s: no call went there; the hosts are %s", wanted, countHosts(named, new(counted)))
	case find(t.options.URL) != nil:
		return with(find(t.options.URL), "the host of the URL")
	case t.hosts[inbound] != nil:
		return with(t.hosts[inbound], "what the sidecar passed on to its Pod")
	}
	for _, page := range t.pages {
		if h := t.hosts[hostName(page)]; page != "" && h != nil && h.succeeded > 0 {
			return with(h, "the host of the page")
		}
	}
	switch {
	case len(named) > 0 && !slices.ContainsFunc(named, func(h *host) bool { return !sameService(named[0].name, h.name) }):
		return with(named[0], "the only host")
	case all[0].name == "":
		return choice{hosts: all[:1]}, nil
	}
	return with(all[0], "the host with the most calls")
}

// countHosts adds hosts, of which the busiest come first, to sum.
func countHosts(hosts []*host, sum *counted) *counted {
	for _, h := range hosts {
		sum.total += h.calls
		sum.name(h.name, h.calls)
	}
	return sum
}

// remarksOn returns those about the chosen hosts, and what the choice leaves out.
func (t *Traffic) remarksOn(c choice) remarks {
	said := remarks{}
	others := slices.DeleteFunc(slices.Collect(maps.Values(t.hosts)), func(h *host) bool { return slices.Contains(c.hosts, h) })
	slices.SortFunc(others, func(a, b *host) int { return cmp.Or(cmp.Compare(b.calls, a.calls), cmp.Compare(a.name, b.name)) })
	if len(others) > 0 {
		countHosts(others, said.of(otherHosts))
	}
	said.join(t.remarks)
	for _, h := range c.hosts {
		said.join(h.remarks)
		if h.name == "" && c.main != nil {
			said.of(noHost).total = h.calls
		}
	}
	return said
}
