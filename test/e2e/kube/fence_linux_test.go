package kube

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// allEgress is a NetworkPolicy that opens every fence in its namespace.
const allEgress = `{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: all-egress},
  spec: {podSelector: {}, policyTypes: [Egress], egress: [{}]}}`

// Each request to the copy calls the throwaway database, and then a live cache.
func TestFenceKeepsTheCopyIn(t *testing.T) {
	tier.Integration(t)
	cache := strings.NewReplacer("name: web", "name: cache", "app: web", "app: cache").Replace(small() + withService)
	s := newSite(t, "deploy/cache", cache).asEditor(t)
	s.object = "deploy/web"
	s.loadPlimsoll(t)
	s.startEnforcer(t, toAnyPort)
	s.write(t, file{Trials: 1, Rate: 5, For: 3 * time.Second, SLOs: "[errors < 1%]"})
	web := strings.NewReplacer(`"http://db"`, `"http://db,http://cache"`, // with a user, the copy starts only once
		"      initContainers:", "      securityContext: {runAsUser: 1000, runAsGroup: 1000}\n      initContainers:")
	s.writeAll(t, map[string]string{"k8s/web.yaml": web.Replace(webWithDatabase), "k8s/db.yaml": victimAsDatabase})
	before := s.everything(t)
	const check = "check k8s -f scenarios.yaml --with db --max-time 30s" // a busy machine repeats no trial
	_, printed := s.wantTexts(t, check, "the test shares no dependency")
	r := s.report(t, printed)
	if load := r.Trials[0].Observation.Load; load == nil || load.Hits == 0 || load.Outcomes["ok"] > 0 {
		t.Errorf("no request may reach the cache, and the load was %+v:\n%s", load, printed)
	}
	namesBoth := regexp.MustCompile(`tried to connect to cache\S* \([\d.]+:80\), .* add --allow host=cache`)
	if !slices.ContainsFunc(r.Warnings, namesBoth.MatchString) {
		t.Errorf("no warning names the address and the flag:\n%s", printed)
	}
	kube.Await(t, "the namespace as it was", func(context.Context) bool { return s.everything(t) == before })

	s.Apply(t, s.ns, allEgress)
	s.wantEnd(t, check, 2, "add --allow host=cache", "NetworkPolicy all-egress lets Pods of the test out")
}
