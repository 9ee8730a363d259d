package cluster

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
)

// dependenciesNamed returns a dependency for each of the names, which spaces separate.
func dependenciesNamed(names string) []allow.Dependency {
	return lists.Map(strings.Fields(names), func(name string) allow.Dependency {
		return allow.Dependency{Name: name, Where: "here"}
	})
}

// withDatabase returns the boundary of a release that brings a database, and whose settings also name these hosts.
func withDatabase(hosts string, words ...string) *boundary {
	return &boundary{Sharing: allow.Decide("it is new", dependenciesNamed(hosts), allow.NewList(nil, words), true)}
}

// unfenced returns b after its fence has failed.
func unfenced(b *boundary) *boundary {
	b.loseFence(errors.New("no right"))
	return b
}

func TestOnlyAPersonAcceptsWithAYes(t *testing.T) {
	for _, b := range []*boundary{unfenced(withDatabase("cache")), unfenced(withDatabase(""))} {
		script, second := Request{Unattended: true}, Request{Trials: Trials{First: new(agreementTo(kube.Plan{}))}}
		if script.unaccepted("web", b.Sharing) == nil || second.unaccepted("web", b.Sharing) == nil {
			t.Errorf("%+v starts unasked", b.Sharing)
		}
		if err := (Request{}).unaccepted("web", b.Sharing); err != nil {
			t.Errorf("a person is not asked: %v", err)
		}
		b.accept()
		if len(b.Needs()) > 0 || !slices.Equal(b.accepted, allow.Names(b.Named)) {
			t.Errorf("after a yes, %q is saved and %q is needed", b.accepted, b.Needs())
		}
	}
}

func TestAYesSavesNoWiderWordThanItHasAccepted(t *testing.T) {
	boundaries := map[string]*boundary{"unfenced": unfenced(withDatabase("")), "": unfenced(withDatabase("db"))}
	for want, b := range boundaries {
		if got := strings.Join(agreementTo(kube.Plan{Sharing: b.Sharing}).Risks, ","); got != want {
			t.Errorf("%+v saves --allow %q, want %q", b.Sharing, got, want)
		}
	}
}

func TestWhatFollowsFromTheConnectionsOfACopy(t *testing.T) {
	for name, c := range map[string]struct {
		*boundary
		tried, reached string
		// stops and warns are the ends of the error and of the warning.
		stops, warns string
		isIsolated   bool
	}{
		"fenced":                 {withDatabase("cache"), "", "", "", "", true},
		"the fence holds":        {withDatabase("cache"), "maps", "", "", "--allow host=cache,host=maps", true},
		"the fence is open":      {withDatabase(""), "db", "db", "--allow host=db", "", false},
		"unfenced and alone":     {unfenced(withDatabase("")), "", "", "", "", true},
		"unfenced and connected": {unfenced(withDatabase("")), "db", "db", "--allow host=db", "", false},
		"an accepted host":       {withDatabase("db", "host=db"), "db", "db", "", "", false},
		"an idle accepted host":  {withDatabase("db", "host=db"), "", "", "", "", false},
		"another peer":           {withDatabase("db", "host=db"), "db maps", "db maps", "", "--allow host=maps", false},
		"the deployed version":   {&boundary{}, "db", "db", "", "", false},
	} {
		c.outside = outsidePeers{dependenciesNamed(c.tried), dependenciesNamed(c.reached), true, true}
		stops := ""
		if err := c.breach(); err != nil {
			stops = fault.Message(err)
		}
		for got, want := range map[*string]string{&stops: c.stops, new(strings.Join(c.warnings(), "\n")): c.warns} {
			if (*got == "") != (want == "") || !strings.HasSuffix(*got, want) {
				t.Errorf("%s: got %q, want %q", name, *got, want)
			}
		}
		if c.boundary.isIsolated() != c.isIsolated {
			t.Errorf("%s: want isolated to be %v", name, c.isIsolated)
		}
	}
}

func TestUnseenConnectionsProveNothing(t *testing.T) {
	b := unfenced(withDatabase(""))
	if warnings := b.warnings(); b.isIsolated() || len(warnings) != 1 || !strings.Contains(warnings[0], "not known") {
		t.Errorf("isolated: %v, with the warnings %q", b.isIsolated(), warnings)
	}
}
