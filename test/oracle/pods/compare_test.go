package pods

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

var (
	dayIDs = flag.String("days", "", "days of TestCompare, separated by commas; all if empty")
)

// valueSet is one way to size a service.
type valueSet struct {
	name   string
	values func(t *testing.T, sized *result) trial.Settings
}

var tools = []valueSet{
	{"Plimsoll", func(_ *testing.T, r *result) trial.Settings { return r.Result.Settings }},
	{"scan", func(_ *testing.T, r *result) trial.Settings { return r.Scan.Settings() }},
	{"KRR", func(_ *testing.T, r *result) trial.Settings { return r.KRR }},
	{"VPA", func(_ *testing.T, r *result) trial.Settings { return r.VPA }},
	{"unchanged", func(_ *testing.T, r *result) trial.Settings { return r.Goal.Before }},
}

// headroomSets are what the tuner makes of the same trials with each headroom. No trial depends on a warm CPU request.
func headroomSets() (sets []valueSet) {
	for _, ratio := range headrooms {
		sets = append(sets, valueSet{fmt.Sprintf("%.0f-percent", 100*ratio), func(t *testing.T, r *result) trial.Settings {
			r.Goal.Tuning.Headroom.CPURequest = &ratio
			step := tuner.Decide(r.Goal, r.Trials)
			if step.Result == nil {
				t.Fatalf("the search would go on: %s", step.Reason)
			}
			return step.Result.Settings
		}})
	}
	return sets
}

// pass runs days once, with several sets of values.
type pass struct {
	name string
	sets []valueSet
	// neighbour adds a busy Pod, for a set that runs alone.
	neighbour bool
}

var (
	comparison = pass{name: "day", sets: tools}
	sweep      = pass{name: "headroom", sets: headroomSets()}
)

func (s pass) step(d hardDay, set valueSet) string { return d.step(s.name + "-" + set.name) }

const (
	// dayWarmup is not judged on the SLOs. Kills count from a Pod's start.
	dayWarmup = time.Minute
	// apart is the time between the Pods of a pass, and so between their rollouts: nobody deploys everything at once.
	apart = 10 * time.Second
)

// TestCompare sizes each of hardDays in four ways. These values and the owner's live through the day side by side.
func TestCompare(t *testing.T) {
	tier.Proof(t, "make compare")
	t.Cleanup(func() { writeCompareTables(t, os.Stdout) })
	start := newProofs(t)
	days := slices.DeleteFunc(slices.Clone(hardDays), func(d hardDay) bool { return !chosen(*dayIDs, d.id) || !chosen(*names, d.name) })
	if chosen(*steps, "tune") {
		t.Run("tune", func(t *testing.T) { sizeDays(t, start, days) })
	}
	var light []hardDay
	for _, d := range days {
		if d.light {
			light = append(light, d)
		} else if !d.isOrdinary() {
			comparison.runDue(t, start, []hardDay{d})
		}
	}
	comparison.runDue(t, start, light)
	if chosen(*dayIDs, stallDay) {
		t.Run("stall", func(t *testing.T) { compareStall(t, start) })
	}
	findHeadroom(t, start, slices.DeleteFunc(days, func(d hardDay) bool { return d.id != ordinary }))
}

// findHeadroom runs all days at once with one headroom after the other, until they hold.
func findHeadroom(t *testing.T, start starter, days []hardDay) {
	for _, set := range sweep.sets {
		pass{name: sweep.name, sets: []valueSet{set}, neighbour: true}.runDue(t, start, days)
		lost := slices.ContainsFunc(days, func(d hardDay) bool {
			r := d.result(t, sweep.step(d, set))
			return r != nil && len(r.faults()) > 0
		})
		if !lost {
			return
		}
	}
}

func (s pass) runDue(t *testing.T, start starter, days []hardDay) {
	if due := slices.DeleteFunc(slices.Clone(days), func(d hardDay) bool { return !s.isDue(t, d) }); len(due) > 0 {
		t.Run(s.name, func(t *testing.T) { s.run(t, start, due) })
	}
}

// isDue is true if any set lacks its result. Then all run again, because they must run at the same time.
func (s pass) isDue(t *testing.T, d hardDay) bool {
	return chosen(*steps, s.name) && d.sized(t) != nil &&
		slices.ContainsFunc(s.sets, func(set valueSet) bool { return d.result(t, s.step(d, set)) == nil })
}

func (s pass) run(t *testing.T, start starter, days []hardDay) {
	if s.neighbour {
		addNeighbour(t, days[0].service, 250*runtime.NumCPU())
	}
	for i, d := range days {
		for j, set := range s.sets {
			t.Run(s.step(d, set)+"-"+d.name, func(t *testing.T) {
				t.Parallel()
				p := start(t, held{service: d.service}, s.name)
				p.wait(time.Duration(i*len(s.sets)+j) * apart)
				d.live(p, s.step(d, set), set.values(t, d.sized(t)))
			})
		}
	}
}

// addNeighbour starts a Pod that requests and uses so many millicores, and does not give way to a start or a burst.
func addNeighbour(t *testing.T, withShell service, cpu int) {
	c := shared.Start(t)
	namespace := c.Namespace(t, nil)
	c.Apply(t, namespace, fmt.Sprintf(`{apiVersion: v1, kind: Pod, metadata: {name: neighbour}, spec: {terminationGracePeriodSeconds: 0, activeDeadlineSeconds: %.0f,
  containers: [{name: spin, image: %q, command: [sh, -c, '%swait'], resources: {limits: {cpu: %dm}}}]}}`,
		(*length+10*time.Minute).Seconds(), withShell.loadImage(t, c), strings.Repeat("while :; do :; done & ", cpu/1000+1), cpu))
	c.Kubectl(t, "-n", namespace, "wait", "pod/neighbour", "--for=condition=Ready", "--timeout=2m")
}

// live runs the day with one set of values.
func (d hardDay) live(p *proof, step string, settings trial.Settings) {
	d.deploy(p, settings, cmp.Or(d.release, d.env))
	d.carry(p, step, settings)
}

// carry sends the visitors of the day to the deployed Pod, which must have the settings. It ends at the first kill,
// because a Pod that restarts all the time would disturb the others.
func (d hardDay) carry(p *proof, step string, settings trial.Settings) {
	t, alive := p.t, *p
	var end context.CancelFunc
	alive.ctx, end = context.WithCancel(p.ctx)
	defer end()
	dir, pod, busy := alive.begin(step), alive.livePod(), watchBusy(t)
	watch := func(pod, file string) *liveWatch {
		w := watchLive(t, alive.cluster, pod, settings, filepath.Join(dir, file))
		context.AfterFunc(w.unharmed, end)
		return w
	}
	w, v := watch(pod, "use.csv"), alive.visitor()
	var r result
	var replaced []*liveUse
	if alive.awaitService(); alive.ctx.Err() == nil {
		loaded := d.startLoad(&alive, dir, d.scenario(), false)
		select {
		case <-alive.ctx.Done():
		case <-time.After(dayWarmup + *length/4):
			if d.event != nil {
				d.event(&alive, v, true)
			} else if d.isOrdinary() {
				replaced = w.end(dayWarmup).Containers
				alive.cluster.Kubectl(t, "-n", alive.namespace, "rollout", "restart", "deploy/web")
				w = watch(alive.podBesides(pod), "use-after.csv")
			}
		}
		r, _ = loaded()
		if alive.ctx.Err() == nil { // a rollout that waits for room has tested nothing
			alive.cluster.Kubectl(t, "-n", alive.namespace, "rollout", "status", "deploy/web", "--timeout=1m")
		}
	}
	must(t, p.ctx.Err())
	r.Busy, r.Hold = busy(), w.end(dayWarmup)
	r.Hold.Containers = append(r.Hold.Containers, replaced...)
	if r.Hold.killed() {
		r.save(t, dir)
		return
	}
	if len(v.failures) > 0 {
		r.Hold.FailedEvent = (<-v.failures).Error()
	}
	p.finish(r, dir)
}

// scenario of the ordinary day doubles the rate for 15 s.
func (d hardDay) scenario() string {
	if d.isOrdinary() {
		return fmt.Sprintf("kind: spike, base: %d/s, peak: %d/s, warmup: %v, at: %v, for: 15s, total: %v", d.rate, 2*d.rate, dayWarmup, dayWarmup+*length*3/4, dayWarmup+*length)
	}
	total := dayWarmup + cmp.Or(d.visit, *length)
	return fmt.Sprintf("kind: soak, rate: %d/s, warmup: %v, for: %v", cmp.Or(d.launch, d.rate), dayWarmup, total)
}

// watchBusy returns the share of the machine's CPU time that has been in use since.
func watchBusy(t *testing.T) (since func() float64) {
	read := func() (idle, all float64) {
		text, err := os.ReadFile("/proc/stat")
		must(t, err)
		var user, nice, system, wait, irq, soft, steal float64
		_, err = fmt.Sscanf(string(text), "cpu %f %f %f %f %f %f %f %f", &user, &nice, &system, &idle, &wait, &irq, &soft, &steal)
		must(t, err)
		return idle + wait, user + nice + system + idle + wait + irq + soft + steal
	}
	idle, all := read()
	return func() float64 {
		idleNow, allNow := read()
		return 1 - (idleNow-idle)/(allNow-all)
	}
}
