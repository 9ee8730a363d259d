package load

import (
	"errors"
	"testing"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/scenarios"
)

func TestRoute(t *testing.T) {
	for name, c := range map[string]struct {
		from           string
		hasURL, inside bool
		want           Route
	}{
		"from a laptop":             {want: Route{FromPods: true}},
		"from a Pod":                {inside: true},
		"here, as asked":            {from: Here},
		"to a URL":                  {hasURL: true, want: Route{ToURL: true}},
		"a Job, as asked, anywhere": {from: Job, hasURL: true, inside: true, want: Route{FromPods: true}},
	} {
		if got := (Config{From: c.from}).Route(c.hasURL, c.inside); got != c.want {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}

// The run's own Lease owns what is beside the workload. Only Jobs elsewhere need another.
func TestOnlyJobsInAnotherNamespaceNeedALease(t *testing.T) {
	for _, c := range []struct {
		route           Route
		namespace, want string
	}{{Route{}, "load", ""}, {Route{FromPods: true}, "", ""}, {Route{FromPods: true}, "load", "load"}} {
		generator, _, err := Config{Namespace: c.namespace}.Open(c.route, scenarios.File{}, &agent.LoadJob{AvoidNamespace: "shop"})
		if err != nil {
			t.Fatal(err)
		}
		asked := ""
		err = generator.Expire("shop", func(namespace string) (*kubernetes.Lease, error) {
			asked = namespace
			return nil, errors.New("forbidden")
		})
		if asked != c.want || (err != nil) != (c.want != "") {
			t.Errorf("%+v asked for a Lease in %q: %v", c, asked, err)
		}
	}
}
