package pods

import (
	"cmp"
	"flag"
	"path/filepath"
	"slices"
	"testing"
	"time"

	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/trial"
)

// slower keeps the number of hits that pile up, on a node that can't carry their rate.
var slower = flag.Int("slower", 1, "the sides of a stall get so many times fewer visitors, and wait so much longer")

const (
	// usualStall is that of the day in make compare.
	usualStall = 30 * time.Second
	// aroundStall is how long the visitors come before a stall, and after it.
	aroundStall = time.Minute
)

// stallSide is a Pod that lives through a stall.
type stallSide struct {
	step string
	// settings are nil for the owner's values.
	settings trial.Settings
}

// stallRecord is what a stall did to one side. Its kills are in the result's Hold.
type stallRecord struct {
	Length time.Duration `json:"length_ns"`
	Peaks  peaks         `json:"memory_peaks"`
	Visits visits        `json:"visits"`
}

// stallIfDue runs all sides again if one lacks its result, because they must have the same stall.
func (s *stallSite) stallIfDue(t *testing.T, sides []stallSide) {
	if !slices.ContainsFunc(sides, func(side stallSide) bool { return s.due(t, side.step) }) {
		return
	}
	s.startDatabase()
	if !shared.VM {
		t.Run("stall", func(t *testing.T) { s.stall(t, sides, "") })
		return
	}
	node := s.database.cluster.VM
	if node == "" {
		t.Fatal("this cluster has no node with cgroup v2: make cluster VM=1")
	}
	for _, side := range sides { // an emulator can carry only one
		if s.due(t, side.step) {
			t.Run(side.step, func(t *testing.T) { s.stall(t, []stallSide{side}, node) })
		}
	}
}

// stall starts a Pod for each side, and makes their database wait once they are warm.
func (s *stallSite) stall(t *testing.T, sides []stallSide, node string) {
	var pods []*stallPod
	for _, side := range sides {
		p := s.open(t)
		pods = append(pods, &stallPod{proof: p, dir: p.begin(side.step), settings: s.deploy(p, side.settings, node)})
	}
	for _, pod := range pods {
		pod.watch()
	}
	for _, pod := range pods {
		awaitReadyOrKilled(pod.proof, pod.live)
		pod.endVisits = s.visit(pod.proof, pod.address, *slower)
	}
	p, load, length := pods[0], watchLoad(), cmp.Or(*stallLength, usualStall)*time.Duration(*slower)
	p.wait(aroundStall)
	began := time.Now()
	t.Logf("%s %s: the stall begins", began.Format(time.TimeOnly), s.name)
	inDatabase := []string{"-n", s.database.namespace, "exec", s.app.Database + "-0", "--"}
	p.cluster.Kubectl(t, slices.Concat(inDatabase, s.app.Stall(length))...)
	p.wait(time.Until(began.Add(length)))
	p.wait(aroundStall)
	mean, most := load()
	for _, pod := range pods {
		record := stallRecord{Length: length, Visits: pod.endVisits(), Peaks: pod.endPeaks()}
		r := result{Stall: &record, Hold: pod.live.end(0), Load: mean, MostLoad: most}
		must(t, p.ctx.Err())
		r.save(t, pod.dir)
	}
}

// stallPod is a side that runs.
type stallPod struct {
	*proof
	dir, address string
	settings     trial.Settings
	live         *liveWatch
	endPeaks     func() peaks
	endVisits    func() visits
}

func (p *stallPod) watch() {
	p.address = addressOf(p.proof)
	p.live = watchLive(p.t, p.cluster, p.livePod(), p.settings, filepath.Join(p.dir, "use.csv"))
	p.endPeaks = watchPeaks(p.proof, p.live)
}

// awaitReadyOrKilled does not fail for values with which the Pod can't start: that is a result.
func awaitReadyOrKilled(p *proof, w *liveWatch) {
	for began := time.Now(); w.unharmed.Err() == nil; p.wait(time.Second) {
		d, err := p.cluster.Clients.AppsV1().Deployments(p.namespace).Get(p.ctx, p.workload, meta.GetOptions{})
		if must(p.t, err); d.Status.ReadyReplicas > 0 {
			return
		}
		if time.Since(began) > 10*time.Minute {
			p.t.Fatalf("the Pod in %s does not become Ready", p.namespace)
		}
	}
}
