package subject

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/net/http/httpguts"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
)

// HeaderSource says where the secret value of a header is. It never holds that value.
type HeaderSource struct {
	// Workload is NAME or NAMESPACE/NAME; empty: the only one of the run.
	Workload string
	name     string
	// scheme is like "Bearer ", and may be empty.
	scheme string
	// The value is in a variable, or else under a key of a Secret in the workload's namespace.
	variable, secret, key string
	// flag is what the user has typed.
	flag string
}

var headerSource = regexp.MustCompile(
	`^(?:((?:[a-z0-9-]+/)?[a-z0-9.-]+)/)?([\w-]+)(?:=|: *)([\w-]+ )?(?:env:(\w+)|secret:([a-z0-9.-]+)/([\w.-]+))$`)

// ParseHeaderSource reads a value of --header-from. Its error does not repeat that, which may be a token by mistake.
func ParseHeaderSource(flag string) (HeaderSource, error) {
	m := headerSource.FindStringSubmatch(flag)
	if m == nil {
		return HeaderSource{}, errors.New(`--header-from takes the place of a value, and not the value itself; ` +
			`write it like Authorization=env:API_TOKEN, or like "api/Authorization=Bearer secret:NAME/KEY"`)
	}
	return HeaderSource{m[1], m[2], m[3], m[4], m[5], m[6], flag}, nil
}

// Place returns the environment variable that has the value, or else the name of the Secret that has it.
func (h HeaderSource) Place() (variable, secret string) { return h.variable, h.secret }

// IsFor is true if it names this workload.
func (h HeaderSource) IsFor(namespace, name string) bool {
	return h.Workload == name || h.Workload == namespace+"/"+name
}

// Name is that of the header.
func (h HeaderSource) Name() string { return h.name }

// longestHeader is in bytes. Most servers refuse far less.
const longestHeader = 64 << 10

// CheckHeaders fails unless each of c.Headers has a value for that workload.
func CheckHeaders(ctx context.Context, c Config, w scenarios.Workload) error {
	_, err := NewReader(c, nil).readHeaders(ctx, w)
	return err
}

// readHeaders gets the values of Config.Headers for a workload.
func (r *Reader) readHeaders(ctx context.Context, w scenarios.Workload) (all []scenarios.Variable, err error) {
	for _, h := range r.Headers {
		value, err := r.valueOf(ctx, h, w)
		value = strings.TrimPrefix(value, "\ufeff")
		switch value = strings.TrimSpace(value); { // a Secret from a file ends with a line break
		case err != nil:
		case value == "":
			err = errors.New("its variable or key is empty, or not set")
			if h.variable != "" {
				err = fmt.Errorf("%w; set %s", err, h.variable)
			}
		case len(value) > longestHeader || !httpguts.ValidHeaderFieldValue(value):
			err = errors.New("its value has to be one line, of 64 KiB at most")
		case slices.ContainsFunc(all, func(v scenarios.Variable) bool { return strings.EqualFold(v.Name, h.name) }):
			err = errors.New("this header is given twice")
		}
		if err != nil {
			return nil, fault.BadInput(fmt.Errorf("--header-from, for %s: %w", h.name, err))
		}
		secret := scenarios.NewSecret(scenarios.Literal(h.scheme + value))
		all = append(all, scenarios.Variable{Name: h.name, Value: secret, Marked: true})
	}
	return all, nil
}

func (r *Reader) valueOf(ctx context.Context, h HeaderSource, w scenarios.Workload) (value string, err error) {
	inCluster := w.Kind == scenarios.Kubernetes
	if _, name, _ := strings.Cut(w.Object, "/"); inCluster {
		if w.Name = name; w.Namespace == "" {
			w.Namespace, err = r.Cluster.Namespace()
		}
	}
	switch {
	case err != nil:
		return "", err
	case h.Workload != "" && !h.IsFor(w.Namespace, w.Name):
		return "", fmt.Errorf("it names the workload %s, and this run tests %s", h.Workload, w.Name)
	case h.variable != "":
		value, _ = r.LookupEnv(h.variable)
		return value, nil
	case !inCluster:
		return "", errors.New("a Secret is for a workload in a cluster; use env:NAME")
	}
	client, err := r.Cluster.Connect(ctx)
	if err == nil {
		value, err = client.ReadSecret(ctx, w.Namespace, h.secret, h.key)
	}
	if brought := r.ValueInManifests(h); err != nil && brought != "" { // as in the copy, the namespace's value wins
		return brought, nil
	}
	return value, err
}

// ValueInManifests returns the value that a Secret of the manifests has for h, or "" if they have none.
func (c Config) ValueInManifests(h HeaderSource) string {
	if c.Next == nil {
		return ""
	}
	all := deployed.NextVersion{Others: slices.Concat(c.Next.Others, c.Next.ForTests)}
	if secret, found := all.FindSource(deployed.SecretKind, h.secret); found {
		return deployed.DataOf(secret)[h.key]
	}
	return ""
}

// inFile returns h as the key workload.header_from has it.
func (h HeaderSource) inFile() string { return strings.TrimPrefix(h.flag, h.Workload+"/") }

// HeadersWith returns the headers of the key workload.header_from of w that no flag replaces, and then c.Headers.
func (c Config) HeadersWith(w scenarios.Workload) (all []HeaderSource, _ error) {
	for _, text := range w.HeaderFrom {
		h, err := ParseHeaderSource(text)
		if err != nil {
			return nil, fault.BadInput(fmt.Errorf("workload.header_from of the scenario file: %w", err))
		}
		sameName := func(flag HeaderSource) bool { return strings.EqualFold(flag.name, h.name) }
		if !slices.ContainsFunc(c.Headers, sameName) {
			all = append(all, h)
		}
	}
	return append(all, c.Headers...), nil
}

// setHeaders gives them to each request that goes to the workload, in place of its own of the same name.
func setHeaders(t *scenarios.Traffic, headers []scenarios.Variable) {
	for _, hit := range t.AllHits() {
		if t.Login.SendsElsewhere(hit) {
			continue
		}
		for _, h := range headers {
			sameName := func(own scenarios.Variable) bool { return strings.EqualFold(own.Name, h.Name) }
			hit.Headers = append(slices.DeleteFunc(slices.Clone(hit.Headers), sameName), h)
		}
	}
}

// addHeaders gives the requests of s the headers of --header-from and of workload.header_from.
func (r *Reader) addHeaders(ctx context.Context, s *Subject) (err error) {
	if r.Headers, err = r.HeadersWith(s.File.Workload); err != nil {
		return err
	}
	t := &s.File.Traffic
	if len(r.Headers) > 0 && (len(t.Hits) == 0 || t.Queue != nil) {
		return fault.BadInput(errors.New("--header-from: this workload gets no requests from plimsoll; leave it out"))
	}
	s.headers, err = r.readHeaders(ctx, s.File.Workload)
	setHeaders(t, s.headers)
	return err
}
