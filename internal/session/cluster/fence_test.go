package cluster

import (
	"errors"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// planWithDatabase returns the plan of a release that brings a database, and whose settings also name these hosts.
func planWithDatabase(f *fencing, hosts ...string) kube.Plan {
	plan := kube.Plan{Copy: "deploy/web-plimsoll", Services: []string{"Service web"}}
	plan.Version = &kube.VersionPlan{IsNew: true, Brings: []string{"sts/db"}}
	plan.Hosts.Redirects = []deployed.Redirect{{Selects: []int{0}}}
	for _, host := range hosts {
		plan.Hosts.Named = append(plan.Hosts.Named, deployed.Host{Name: host})
	}
	f.addToPlan(&plan)
	return plan
}

func unfenced() *fencing { return &fencing{lack: errors.New("no right")} }

func TestNoPlanPromisesWhatOnlyAProofShows(t *testing.T) {
	for says, plan := range map[string]kube.Plan{
		"without the fence, the test shares cache":           planWithDatabase(&fencing{}, "cache"),
		"Plimsoll proves that first":                         planWithDatabase(&fencing{}),
		"without a fence, nothing stops the copy (no right)": planWithDatabase(unfenced()),
		"shares   cache.":                                    planWithDatabase(unfenced(), "cache"),
	} {
		text := copyPlan(deployed.Target{}, plan, guessed(t), Estimate{}, nil, true).short.String()
		if !strings.Contains(text, says) || strings.Contains(text, "no dependency") {
			t.Errorf("want %q, and no promise:\n%s", says, text)
		}
	}
}

func TestWhichFlagAScriptNeeds(t *testing.T) {
	for _, c := range []struct {
		plan    kube.Plan
		allow   string
		refused bool
	}{
		{planWithDatabase(&fencing{}, "manual.example.org"), "", false},
		{planWithDatabase(unfenced()), "", false},
		{planWithDatabase(unfenced(), "cache"), "", true},
		{planWithDatabase(unfenced(), "cache"), AllowMigration, false},
		{planWithDatabase(unfenced(), "cache"), AllowShared, false},
	} {
		err := Request{Unattended: true, Config: Config{Allow: []string{c.allow}}}.refusal(c.plan)
		if (err != nil) != c.refused || (c.refused && !strings.Contains(fault.Message(err), "no fence (no right)")) {
			t.Errorf("%+v with --allow %q: %v", c.plan.Hosts, c.allow, err)
		}
	}
}

func TestTheSecondCopyReachesNoMoreThanTheFirst(t *testing.T) {
	for name, c := range map[string]struct {
		first, second *fencing
		host, says    string
	}{
		"both are fenced":             {&fencing{}, &fencing{}, "live-db", ""},
		"only the first is":           {&fencing{}, unfenced(), "maps", "without a fence: no right"},
		"the same host":               {unfenced(), unfenced(), "maps", ""},
		"another host":                {unfenced(), unfenced(), "live-db", "it would share live-db"},
		"it brings no database along": {unfenced(), nil, "maps", "brings nothing along"},
	} {
		var i inspection
		i.Trials.First = new(agreementTo(planWithDatabase(c.first, "maps")))
		i.fence = c.second
		err := i.checkSecondCopy(planWithDatabase(c.second, c.host))
		if (err == nil) != (c.says == "") || (err != nil && !strings.Contains(err.Error(), c.says)) {
			t.Errorf("%s: got %v, want %q", name, err, c.says)
		}
	}
	asked := Request{Trials: Trials{First: new(agreementTo(planWithDatabase(unfenced())))}}
	if asked.refusal(planWithDatabase(unfenced(), "cache")) == nil {
		t.Error("a yes to the first copy accepts a risk that only the second has")
	}
}
