package pods

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

// These are the loads after a launch's search: the tested values on a quiet node and on a node whose CPU is mostly
// requested, and then the values of scan on such a node.
const (
	onQuietNode    = "quiet"
	onFullNode     = "full"
	scanOnFullNode = "scan-full"
)

var launchSteps = []string{onQuietNode, onFullNode, scanOnFullNode}

const (
	// requestedShare is how much of the node's CPU the service and its neighbour request together.
	requestedShare = 0.8
	// launchVisit is how long the traffic of a launch is judged.
	launchVisit = 2 * time.Minute
	// appliedHPA is the file that keeps the HPA as apply has left it.
	appliedHPA = "hpa.json"
)

// tuneAndApply tunes for the launch with one command, and applies the result.
func (l plannedLaunch) tuneAndApply(p *proof) {
	t := p.t
	l.history = releaseHistory
	h := l.beginHistory(p, startPrometheus(t, shared.Start(t)))
	if l.hpa != "" {
		p.cluster.Apply(t, p.namespace, l.hpa)
	}
	scanned := p.scan(p.begin(l.step("scan")), h)
	dir := p.begin(l.step("tune"))
	l.writeTraffic(p, dir)
	aged := []string{"--yes", "--kubeconfig", p.developerConfig(p.cluster.Aged(t, 2*24*time.Hour))}
	tune := append([]string{"tune", "deploy/web", "--rate", fmt.Sprint(launchFactor, "x"), "--image", p.image}, aged...)
	var tuned result
	inLane(func() { tuned = p.succeed(dir, tune...) })
	must(t, tuned.readReport(dir))
	tuned.Scan = scanned
	p.succeed(p.begin(l.step("apply")), append([]string{"apply", reportIn(dir)}, aged...)...)
	if l.hpa != "" {
		spec := p.cluster.Kubectl(t, "-n", p.namespace, "get", "hpa/web", "-o", "jsonpath={.spec}")
		hpa := "{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web}, spec: " + spec + "}"
		must(t, os.WriteFile(filepath.Join(dir, appliedHPA), []byte(hpa), 0o644))
	}
	tuned.save(t, dir)
}

// sendLaunch deploys the values of the step, and sends them the traffic of the launch. All sets of values begin with
// the same number of Pods, as a team would scale up before its launch.
func (l plannedLaunch) sendLaunch(p *proof, step string, tuned *result) {
	t := p.t
	settings, hpa := l.valuesOf(t, step, tuned)
	pods := tuned.Result.Launch.Pods
	l.deploy(p, settings, l.env)
	p.cluster.Kubectl(t, "-n", p.namespace, "scale", "deploy/web", fmt.Sprint("--replicas=", pods))
	p.cluster.Kubectl(t, "-n", p.namespace, "rollout", "status", "deploy/web", "--timeout=5m")
	requested, _ := settings.Requested()
	others := int(requestedShare*1000*float64(runtime.NumCPU())) - pods*int(requested)
	if step != onQuietNode && others > 0 {
		addNeighbour(t, l.service, others)
	}
	p.awaitService()
	d := l.hardDay
	d.launch = launchFactor * d.rate
	d.visit = launchVisit
	dir := p.begin(d.step(step))
	busy := watchBusy(t)
	loaded := d.startLoad(p, dir, d.scenario(), false)
	if hpa != "" {
		p.wait(dayWarmup / 2) // before the load, the HPA would remove the Pods
		p.cluster.Apply(t, p.namespace, hpa)
	}
	r, _ := loaded()
	must(t, p.ctx.Err())
	r.Busy = busy()
	r.Hold = &holding{}
	p.finish(r, dir)
}

// valuesOf returns the settings and the HPA of a step. The HPA is empty if the service has none.
func (l plannedLaunch) valuesOf(t *testing.T, step string, tuned *result) (trial.Settings, string) {
	if step == scanOnFullNode {
		return tuned.Scan.Settings(), l.hpa
	}
	if l.hpa == "" {
		return tuned.Result.Settings, ""
	}
	hpa, err := os.ReadFile(filepath.Join(l.folder(l.step("tune")), appliedHPA))
	must(t, err)
	return tuned.Result.Settings, string(hpa)
}
