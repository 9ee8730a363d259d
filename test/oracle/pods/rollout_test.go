package pods

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/support/tier"
)

// rollouts are the Pods that the real HPA wanted at steady load.
type rollouts struct {
	// Before the first rollout, the most during it, and the most during a second one without the behavior that tune gave the HPA.
	Before  int `json:"before"`
	With    int `json:"with_behavior"`
	Without int `json:"without_behavior"`
}

// autoscaled is Tomcat, whose new Pods take most CPU. Its users send their cookies back, so that it settles soon.
func autoscaled() held {
	h := heldServices[0]
	h.rolling, h.resources = true, "{requests: {cpu: 250m, memory: 512Mi}, limits: {memory: 1Gi}}"
	h.hits += ", users: {count: 50, hits_per_visit: 10000}"
	return h
}

// TestRolloutUnderHPA tunes two replicas with their HPA, applies the result, and then replaces the Pods twice under the tested load.
func TestRolloutUnderHPA(t *testing.T) {
	tier.Proof(t, "make rollout")
	const warm, steady, watched = 5 * time.Minute, 30 * time.Second, 4 * time.Minute
	p := newProofs(t)(t, autoscaled(), "hpa")
	dir := p.begin("hpa")
	kubectl := func(args ...string) string {
		return strings.TrimSpace(p.cluster.Kubectl(t, append([]string{"-n", p.namespace}, args...)...))
	}
	kubectl("scale", "deploy/web", "--replicas=2")
	p.cluster.Apply(t, p.namespace, `
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  minReplicas: 2
  maxReplicas: 5
  metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 60}}}]`)
	kubectl("rollout", "status", "deploy/web", "--timeout=5m")
	if p.result(t, "hpa-tune") == nil {
		p.search("tune", "hpa-tune")
	}
	p.apply("hpa-tune", "hpa-apply")

	tuned := p.result(t, "hpa-tune")
	rate := tuned.Goal.Scenario("soak").PeakRate() * float64(tuned.Goal.Pods)
	p.writeLoad(dir, "hpa-tune", "poisson", fmt.Sprintf("{name: hold, kind: soak, rate: %.0f/s, warmup: %v, for: %v}", rate, warm, warm+steady+watched))
	kubectl("patch", "hpa/web", "--type=merge", "-p", `{"spec":{"maxReplicas":2}}`) // the load begins on cold Pods, which is no rollout
	loaded := p.startLoad(dir, p.serviceURL())
	most := func(span time.Duration) (n int) {
		for end := time.Now().Add(span); time.Now().Before(end); p.wait(5 * time.Second) {
			wanted, err := strconv.Atoi(kubectl("get", "deploy/web", "-o", "jsonpath={.spec.replicas}"))
			must(t, err)
			n = max(n, wanted)
		}
		return n
	}
	p.wait(warm)
	kubectl("patch", "hpa/web", "--type=merge", "-p", `{"spec":{"maxReplicas":5}}`)
	seen := rollouts{Before: most(steady)}
	kubectl("rollout", "restart", "deploy/web")
	seen.With = most(watched)
	r := loaded()
	r.Hold, r.Rollouts = &holding{}, &seen

	control := p.emptyFolder("hpa-control")
	p.writeLoad(control, "hpa-tune", "poisson", fmt.Sprintf("{name: hold, kind: soak, rate: %.0f/s, for: %v}", rate, watched/2))
	kubectl("patch", "hpa/web", "--type=merge", "-p", `{"spec":{"behavior":null}}`)
	loaded = p.startLoad(control, p.serviceURL())
	kubectl("rollout", "restart", "deploy/web")
	seen.Without = most(watched / 2)
	loaded()
	p.finish(r, dir)
	t.Logf("%d Pods before the rollout, %d at most; without the behavior, %d. %s. Machine's load %.1f", seen.Before, seen.With, seen.Without, r.slosText(), r.Load)
	if seen.With > seen.Before {
		t.Error("the HPA added Pods for a rollout")
	}
}
