package kube

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/support/tier"
)

// It renders each page with a call to its public name, which leads to the live Pod.
func TestACopyThatCallsItsPublicAddress(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	const calls = " {limits: {cpu: 500m, memory: 128Mi}}\n          args: [-calls=http://shop.example/ready]"
	s := newSite(t, "deploy/web", shopService("web", "shop", calls))
	ip := s.Kubectl(t, "-n", s.ns, "get", "service", "web", "-o", "jsonpath={.spec.clusterIP}")
	s.Kubectl(t, "-n", s.ns, "patch", s.object, "-p",
		`{"spec": {"template": {"spec": {"hostAliases": [{"ip": "`+ip+`", "hostnames": ["shop.example"]}]}}}}`)
	s.Kubectl(t, "-n", s.ns, "rollout", "status", s.object)
	tune := s.tuneCopy(t, "traffic: {", "traffic: {headers: {Host: shop.example}, ")
	_, printed := s.run(t, append(tune, "--max-trials=2")...)
	want := "the copy calls " + ip + ", the address of shop.example"
	if warnings := strings.Join(s.report(t, printed).Result.Warnings, "\n"); !strings.Contains(warnings, want) {
		t.Error(printed)
	}
}
