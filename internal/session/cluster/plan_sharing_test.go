package cluster

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// mixedHosts returns two new hosts, and one that is in use.
func mixedHosts() []deployed.Host {
	return []deployed.Host{
		{Name: "mq.example.com", Setting: "MQ of container app", New: true},
		{Name: "search", Setting: "ES of container app", New: true, Service: "search", Absent: true},
		{Name: "cache", Setting: "REDIS of container app"},
	}
}

func TestNoPlanPromisesWhatOnlyAProofShows(t *testing.T) {
	for says, b := range map[string]*boundary{
		"the test does without cache":                             withDatabase("cache"),
		"Plimsoll proves that first":                              withDatabase(""),
		"without a fence, nothing holds the copy back (no right)": unfenced(withDatabase("")),
		"a script needs --allow unfenced":                         unfenced(withDatabase("")),
		"shares   cache, and any host that Plimsoll can't see":    unfenced(withDatabase("cache")),
		"a script needs --allow host=maps\n":                      withDatabase("cache maps", "host=cache"),
	} {
		text := copyPlan(deployed.Target{}, kube.Plan{Sharing: b.Sharing}, guessed(t), Estimate{}, nil, true)
		if got := text.short.String(); !strings.Contains(got, says) || strings.Contains(got, "no dependency") {
			t.Errorf("want %q, and no promise:\n%s", says, got)
		}
	}
}

func TestOnlyATestThatSharesNothingHasNoWarningOfItsBroker(t *testing.T) {
	for b, warns := range map[*boundary]bool{
		{}: true, withDatabase("mq", "host=mq"): true, withDatabase("mq"): false, unfenced(withDatabase("")): false,
	} {
		var text planLines
		text.risks(deployed.Target{}, kube.Plan{Sharing: b.Sharing, Conduct: deployed.Conduct{Broker: "MQ names one"}})
		if strings.Contains(text.short.String(), "MQ names one") != warns {
			t.Errorf("%+v: the plan says %q", b.Sharing, &text.short)
		}
	}
}

func TestAHostInASecretIsShownOnlyForAChangedCopy(t *testing.T) {
	hosts := deployed.Hosts{Named: []deployed.Host{{Name: "db.internal", InSecret: true}}}
	for reach, want := range map[allow.Reach]bool{allow.AsDeployed: false, allow.Listed: true} {
		var text planLines
		text.hosts(kube.Plan{Hosts: hosts, Sharing: allow.Sharing{Reach: reach}})
		if all := text.short.String() + text.details.String(); strings.Contains(all, "db.internal") != want {
			t.Errorf("with reach %d, the plan says %q", reach, all)
		}
	}
}

func TestPlanListsTheHosts(t *testing.T) {
	var text planLines
	hosts := deployed.Hosts{Named: mixedHosts(), Unread: []string{"Secret web"}}
	text.hosts(kube.Plan{Version: &kube.VersionPlan{Deployed: true}, Hosts: hosts})
	const want = `  hosts    NEW, not used by the deployed version: mq.example.com (MQ of container app)
           NEW, not used by the deployed version: search (ES of container app)
             the namespace has no Service search
           as in the deployed version: cache
           any that are in Secret web, which Plimsoll has not searched
`
	if got := text.short.String(); got != want {
		t.Errorf("the plan says:\n%s", got)
	}

	var usual planLines
	usual.hosts(kube.Plan{Hosts: deployed.Hosts{Named: mixedHosts()[2:]}})
	if usual.short.Len() > 0 || !strings.Contains(usual.details.String(), "cache") {
		t.Errorf("the plan for the deployed version says %q, and in detail %q", &usual.short, &usual.details)
	}
}
