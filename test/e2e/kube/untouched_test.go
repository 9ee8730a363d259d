package kube

import (
	"context"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// The front is tested first, with typed paths. Its copy calls the live API on a route that no user calls, and makes it
// keep 150Mi. It is not parallel, because it changes the folder.
func TestTheTestOfAFrontDoesNotShapeItsAPI(t *testing.T) {
	tier.E2E(t)
	const ofAPI = " {requests: {cpu: 50m, memory: 256Mi}, limits: {memory: 1Gi}}"
	s := newSite(t, "deploy/api", shopService("api", "shop", ofAPI))
	api := s.Kubectl(t, "-n", s.ns, "get", "service", "api", "-o", "jsonpath={.spec.clusterIP}")
	calls := "\n          args: ['-calls=http://" + api + "/work,http://" + api + "/keep?mib=150']"
	s.Apply(t, s.ns, shopService("a-front", "shop", " {requests: {cpu: 300m, memory: 1Gi}}"+calls))
	s.Kubectl(t, "-n", s.ns, "rollout", "status", "deploy/a-front")
	s.loadPlimsoll(t)
	s.visitWithToken(t, api, "/orders")

	answer := func(_ context.Context, question string) (string, error) {
		if strings.HasPrefix(question, "Which paths") {
			return "/orders", nil
		}
		return "10/s", nil
	}
	report, _ := s.tuneNamespace(t, session.Config{Prompt: answer})
	front, tested := report.Rows[0], report.Rows[1]
	if front.Name != "a-front" || front.State != reports.FleetPassed || tested.State != reports.FleetPassed {
		t.Fatalf("want the front and then the API confirmed: %+v", report.Rows)
	}
	counted := s.Kubectl(t, "get", "--raw", "/api/v1/namespaces/"+s.ns+"/services/api:80/proxy/metrics")
	if !strings.Contains(counted, `"/work"`) {
		t.Fatal("the copy of the front has not called the live API")
	}
	s.script(t, "grep /orders "+tested.File+" && ! grep /work "+tested.File)
	if request := tested.Containers[0].Tested.MemoryRequest; request > 100*scenarios.MiB {
		t.Errorf("the API requests %v: that counts what the test of the front has left in it", request)
	}
}
