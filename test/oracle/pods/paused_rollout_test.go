package pods

import (
	"flag"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/support/tier"
)

var pauseLength = flag.Duration("paused", 10*time.Minute, "how long a rollout stays paused")

// The target is below what the Pods use, so the HPA keeps all three with today's values.
const hpaOfThree = `
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  minReplicas: 3
  maxReplicas: 3
  metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 10}}}]`

// TestPausedRollout applies lower requests to a paused Deployment under load. Its old Pods stay, and the real HPA
// must keep all of them.
func TestPausedRollout(t *testing.T) {
	tier.Proof(t, "make paused-rollout")
	const pods, untilMetrics = 3, 90 * time.Second
	h := heldServices[slices.IndexFunc(heldServices, func(h held) bool { return h.name == "caddy" })]
	h.rate *= pods
	h.rolling = true
	h.resources = "{requests: {cpu: 100m, memory: 128Mi}, limits: {memory: 512Mi}}"
	p := newProofs(t)(t, h, "paused")
	dir := p.begin("paused")
	kubectl := func(args ...string) string {
		return strings.TrimSpace(p.cluster.Kubectl(t, append([]string{"-n", p.namespace}, args...)...))
	}
	kubectl("scale", "deploy/web", fmt.Sprint("--replicas=", pods))
	p.cluster.Apply(t, p.namespace, hpaOfThree)
	kubectl("rollout", "status", "deploy/web", "--timeout=5m")
	if p.result(t, "paused-tune") == nil {
		p.search("tune", "paused-tune")
	}

	length := untilMetrics + *pauseLength + time.Minute
	soak := fmt.Sprintf("{name: hold, kind: soak, rate: %d/s, for: %v}", h.rate, length)
	p.writeLoad(dir, "paused-tune", "uniform", soak)
	loaded := p.startLoad(dir, p.serviceURL())
	p.wait(untilMetrics)
	kubectl("patch", "hpa/web", "--type=merge", "-p", `{"spec":{"minReplicas":1}}`)
	kubectl("rollout", "pause", "deploy/web")
	target := func() string { return kubectl("get", "hpa/web", "-o", "jsonpath={.spec.metrics[0].resource.target}") }
	before := target()
	p.apply("paused-tune", "paused-apply")
	if target() == before {
		t.Fatalf("apply has left the target at %s, so this run shows nothing", before)
	}
	fewest := pods
	for end := time.Now().Add(*pauseLength); time.Now().Before(end); p.wait(5 * time.Second) {
		wanted, err := strconv.Atoi(kubectl("get", "deploy/web", "-o", "jsonpath={.spec.replicas}"))
		must(t, err)
		fewest = min(fewest, wanted)
	}
	seen := kubectl("get", "hpa/web", "-o", "jsonpath={.status.currentMetrics[0].resource.current}")
	t.Logf("%d Pods before, and %d at least in %v. The target went from %s to %s, and the HPA saw %s. "+
		"Machine's load %.1f", pods, fewest, *pauseLength, before, target(), seen, loaded().Load)
	if seen == "" {
		t.Error("the HPA had no metrics, so this run shows nothing")
	}
	if fewest < pods {
		t.Error("the HPA removed Pods")
	}
}
