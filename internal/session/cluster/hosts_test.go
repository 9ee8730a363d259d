package cluster

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// mixedHosts returns two hosts of another namespace, a new host of the test's namespace, and one that is in use.
func mixedHosts() []deployed.Host {
	return []deployed.Host{
		{Name: "db.paying.svc", Setting: "DB of container app", New: true, OtherNamespace: "paying", InCluster: true},
		{Name: "mq.example.com", Setting: "MQ of container app", New: true, OtherNamespace: "paying"},
		{Name: "search", Setting: "ES of container app", New: true, Service: "search", Absent: true},
		{Name: "cache", Setting: "REDIS of container app"},
	}
}

func TestEachHostOfAnotherNamespaceIsAcceptedByName(t *testing.T) {
	for allow, want := range map[string]string{
		"migration":                          "add --allow host=db.paying.svc,host=mq.example.com",
		"host=paying,host=example.com":       "add --allow host=db.paying.svc,host=mq.example.com",
		"host=db.paying.svc":                 "add --allow host=mq.example.com",
		"host=DB.paying,host=mq.example.com": "",
	} {
		err := Config{Allow: strings.Split(allow, ",")}.checkHosts(deployed.Target{Namespace: "shop"}, mixedHosts())
		if (err == nil) != (want == "") || (err != nil && !strings.HasSuffix(fault.Message(err), want)) {
			t.Errorf("--allow %s: got %v, want %q", allow, err, want)
		}
	}
}

func TestAllowNeedsOneHost(t *testing.T) {
	for word, isValid := range map[string]bool{
		"host=db.paying": true, "host=fd00::1": true,
		"host": false, "host=": false, "host=*": false, "host=postgres://a:hidden@db": false, "host=a:hidden@db": false,
	} {
		err := Config{Allow: []string{word}}.ValidateAllow()
		if (err == nil) != isValid || (err != nil && strings.Contains(err.Error(), "hidden")) {
			t.Errorf("--allow %s: %v", word, err)
		}
	}
}

func TestPlanListsTheHosts(t *testing.T) {
	var text planLines
	hosts := deployed.Hosts{Named: mixedHosts()[1:], Unread: []string{"Secret web"}}
	text.hosts(kube.Plan{Version: &kube.VersionPlan{Deployed: true}, Hosts: hosts})
	const want = `  hosts    NEW, not used by the deployed version: mq.example.com (MQ of container app)
             the manifests are for namespace paying, and you have allowed this host
           NEW, not used by the deployed version: search (ES of container app)
             the namespace has no Service search
           as in the deployed version: cache
           any that are in Secret web, which Plimsoll has not searched
`
	if got := text.short.String(); got != want {
		t.Errorf("the plan says:\n%s", got)
	}

	var usual planLines
	usual.hosts(kube.Plan{Hosts: deployed.Hosts{Named: mixedHosts()[3:]}})
	if usual.short.Len() > 0 || !strings.Contains(usual.details.String(), "cache") {
		t.Errorf("the plan for the deployed version says %q, and in detail %q", &usual.short, &usual.details)
	}
}
