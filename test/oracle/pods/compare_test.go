package pods

import (
	"context"
	"flag"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/trial"
)

var (
	compared = flag.Duration("compare", 0, "how long each set of values carries the load; 0: TestCompare does not run")
	together = flag.Int("together", 1, "how many sets of values run at the same time")
)

// valueSet is one way to size a service. Its name is that of its step.
type valueSet struct {
	name, title string
	// needs is the step that its values come from.
	needs  string
	values func(*testing.T, held) scenarios.Resources
}

var valueSets = []valueSet{
	{"ours", "Plimsoll", "tune", func(t *testing.T, h held) scenarios.Resources {
		return h.result(t, "tune").Result.Settings[0].Resources
	}},
	{"krr-half", "KRR, history at half the peak", "half", func(t *testing.T, h held) scenarios.Resources { return h.history(t, "half").krr() }},
	{"krr", "KRR", "hold", func(t *testing.T, h held) scenarios.Resources { return h.history(t, "hold").krr() }},
	{"vpa", "VPA", "hold", func(t *testing.T, h held) scenarios.Resources {
		return h.history(t, "hold").vpa(h.result(t, "tune").Goal.Before[0].Resources)
	}},
}

const (
	// compareWarmup is not judged. The rollout later on is.
	compareWarmup = time.Minute
	// apart is the time between the loads of a round, and so between its rollouts: nobody deploys everything at once.
	apart = 10 * time.Second
	// busyShare of the node's CPU is what the neighbour fills up to.
	busyShare = 0.7
)

// TestCompare needs the results of TestHold.
func TestCompare(t *testing.T) {
	if *state == "" || *compared == 0 || *length == 0 {
		t.Skip("it takes hours: make compare")
	}
	t.Cleanup(func() { writeCompareTables(t, os.Stdout) })
	start := newProofs(t)
	t.Run("half", func(t *testing.T) {
		for i, h := range tunedServices(t) {
			t.Run(h.name, func(t *testing.T) {
				t.Parallel()
				if p := start(t, h, "half"); p.due("half") {
					p.wait(time.Duration(i) * apart)
					p.hold("half", p.result(t, "tune").Goal.Before)
				}
			})
		}
	})
	t.Run("hpa", func(t *testing.T) { rollOutUnderHPA(t, start) })
	for sets := range slices.Chunk(valueSets, *together) {
		t.Run(sets[0].name, func(t *testing.T) { compareRound(t, start, sets) })
	}
}

// tunedServices are those of the chosen ones that have confirmed values.
func tunedServices(t *testing.T) []held {
	return slices.DeleteFunc(chosenServices(t), func(h held) bool {
		r := h.result(t, "tune")
		if r == nil || r.Exit != 0 {
			t.Errorf("%s has no confirmed values", h.name)
		}
		return r == nil || r.Exit != 0
	})
}

// contender is one service with one set of values.
type contender struct {
	*proof
	step, dir string
	settings  trial.Settings
}

// compareRound runs all services side by side, with each of the sets.
func compareRound(t *testing.T, start starter, sets []valueSet) {
	var all []contender
	for _, set := range sets {
		for _, h := range tunedServices(t) {
			p := start(t, h, set.name)
			if !p.due(set.name) {
				continue
			}
			if h.result(t, set.needs) == nil {
				t.Errorf("%s: %s needs the step %s", h.name, set.name, set.needs)
				continue
			}
			values := set.values(t, h)
			p.owned.resources, p.owned.rolling = resourcesText(values), true
			all = append(all, contender{p, set.name, p.begin(set.name), trial.Settings{{Container: "app", Resources: values}}})
		}
	}
	if len(all) == 0 {
		return
	}
	t.Run("load", func(t *testing.T) {
		t.Run("neighbour", func(t *testing.T) {
			t.Parallel()
			p := *all[0].proof
			p.t = t
			p.wait(time.Duration(len(all))*apart + compareWarmup)
			p.addNeighbour()
		})
		for i, c := range all {
			t.Run(c.step+"-"+c.name, func(t *testing.T) {
				t.Parallel()
				p := *c.proof
				p.t, c.proof = t, &p
				c.wait(time.Duration(i) * apart)
				c.carry()
			})
		}
	})
}

func resourcesText(r scenarios.Resources) string {
	limit := ""
	if r.CPULimit > 0 {
		limit = fmt.Sprintf("cpu: %dm, ", r.CPULimit)
	}
	return fmt.Sprintf("{requests: {cpu: %dm, memory: %d}, limits: {%smemory: %d}}", r.CPURequest, r.MemoryRequest, limit, r.MemoryLimit)
}

// carry sends Poisson arrivals to the Service. In the middle the Pod is replaced, and after three quarters the rate doubles for 15 s.
func (c contender) carry() {
	t := c.t
	c.writeLoad(c.dir, "tune", "poisson", fmt.Sprintf("{name: hold, kind: spike, base: %d/s, peak: %d/s, warmup: %v, at: %v, for: 15s, total: %v}",
		c.rate, 2*c.rate, compareWarmup, compareWarmup+*compared*3/4, compareWarmup+*compared))
	old := c.livePod()
	first := watchLive(t, c.cluster, old, c.settings, c.dir+"/use.csv")
	loaded := c.startLoad(c.dir, c.serviceURL())
	c.wait(compareWarmup + *compared/4)
	busy := watchBusy(t)
	c.wait(*compared / 4)
	before := first.end(compareWarmup)
	c.cluster.Kubectl(t, "-n", c.namespace, "rollout", "restart", "deploy/web")
	second := watchLive(t, c.cluster, c.podBesides(old), c.settings, c.dir+"/use-after.csv")
	r := loaded()
	r.Busy, r.Hold = busy(), second.end(0)
	r.Hold.Containers, r.Hold.Gone = append(before.Containers, r.Hold.Containers...), before.Gone || r.Hold.Gone
	c.finish(r, c.dir)
}

func (p *proof) serviceURL() string {
	return "http://" + strings.TrimSpace(p.cluster.Kubectl(p.t, "-n", p.namespace, "get", "service", "web", "-o", "jsonpath={.spec.clusterIP}"))
}

// podBesides waits for another Pod than old, Ready or not.
func (p *proof) podBesides(old string) (pod string) {
	kube.Await(p.t, "the new Pod", func(context.Context) bool {
		for name := range strings.FieldsSeq(p.cluster.Kubectl(p.t, "-n", p.namespace, "get", "pods", "-l", "app=web", "-o", "jsonpath={.items[*].metadata.name}")) {
			if name = p.namespace + "/" + name; name != old {
				pod = name
			}
		}
		return pod != ""
	})
	return pod
}

// addNeighbour starts a Pod that requests and uses what the node lacks to busyShare. It does not give way to a start or a burst.
func (p *proof) addNeighbour() {
	busy := watchBusy(p.t)
	p.wait(30 * time.Second)
	cpu := max(int((busyShare-busy())*float64(runtime.NumCPU())*100)*10, 50)
	p.t.Logf("%s the neighbour takes %dm", time.Now().Format(time.TimeOnly), cpu)
	p.cluster.Apply(p.t, p.namespace, fmt.Sprintf(`
apiVersion: v1
kind: Pod
metadata: {name: neighbour}
spec:
  terminationGracePeriodSeconds: 0
  activeDeadlineSeconds: %.0f
  containers:
  - name: spin
    image: %s
    command: [sh, -c, '%swait']
    resources: {limits: {cpu: %dm, memory: 32Mi}}`,
		(*compared+compareWarmup).Seconds(), p.loadImage(p.t, p.cluster), strings.Repeat("while :; do :; done & ", cpu/1000+1), cpu))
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
