package pods

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

// launchSteps are the loads after a launch's search: the tested values on a quiet node and on a node whose CPU is
// mostly requested, and then the values of scan on such a node.
var launchSteps = []string{"quiet", "full", "scan-full"}

// requestedShare is how much of the node's CPU the service and its neighbour request together.
const requestedShare = 0.8

// prove tunes for the launch with one command, applies the result, and then sends the traffic of the launch.
func (l plannedLaunch) prove(p *proof) {
	t := p.t
	h, stopVisitors := l.beginHistory(p, startPrometheus(t, shared.Start(t)))
	if l.hpa != "" {
		p.cluster.Apply(t, p.namespace, l.hpa)
	}
	scanned := p.scan(p.begin(l.step("scan")), h)
	dir := p.begin(l.step("tune"))
	l.writeTraffic(p, dir)
	aged := []string{"--yes", "--kubeconfig", p.developerConfig(p.cluster.Aged(t, 2*24*time.Hour))}
	tuned := p.succeed(dir, append(aged, "tune", "deploy/web", "--rate", fmt.Sprint(launchFactor, "x"), "--image",
		p.image)...)
	must(t, tuned.readReport(dir))
	tuned.Scan = scanned
	tuned.save(t, dir)
	p.succeed(p.begin(l.step("apply")), append(aged, "apply", reportIn(dir))...)
	stopVisitors()

	pods := tuned.Result.Launch.Pods
	l.sendLaunch(p, launchSteps[0], tuned.Result.Settings, pods)
	l.sendLaunch(p, launchSteps[1], tuned.Result.Settings, pods)
	p.cluster.Apply(t, p.namespace, l.manifests(p, scanned.Settings(), l.env))
	l.sendLaunch(p, launchSteps[2], scanned.Settings(), pods)
}

// sendLaunch sends the traffic of the launch to so many Pods with the settings. All sets of values begin with the same
// number of Pods, as a team would scale up before its launch.
func (l plannedLaunch) sendLaunch(p *proof, step string, settings trial.Settings, pods int) {
	p.t.Run(step, func(t *testing.T) {
		own := *p
		own.t = t
		p.cluster.Kubectl(t, "-n", p.namespace, "scale", "deploy/web", fmt.Sprint("--replicas=", pods))
		p.cluster.Kubectl(t, "-n", p.namespace, "rollout", "status", "deploy/web", "--timeout=5m")
		requested, _ := settings.Requested()
		others := int(requestedShare*1000*float64(runtime.NumCPU())) - pods*int(requested)
		if step != launchSteps[0] && others > 0 {
			addNeighbour(t, l.service, others)
		}
		d := l.hardDay
		d.launch = launchFactor * d.rate
		dir := own.begin(d.step(step))
		busy := watchBusy(t)
		r, _ := d.startLoad(&own, dir, d.scenario(), false)()
		must(t, p.ctx.Err())
		r.Busy = busy()
		r.Hold = &holding{}
		own.finish(r, dir)
	})
}
