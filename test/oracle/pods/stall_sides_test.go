package pods

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/test/oracle/apps/gateway"
	"github.com/plimsoll/plimsoll/test/support/machine"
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
	// hold is nil if the stall comes after aroundStall, and nothing is measured before it.
	hold *steadyHold
}

// stallRecord is what a stall did to one side. Its kills are in the result's Hold.
type stallRecord struct {
	Length time.Duration `json:"length_ns"`
	Peaks  peaks         `json:"memory_peaks"`
	Visits visits        `json:"visits"`
	// HeapErrors counts the lines of the log that report one.
	HeapErrors int `json:"heap_errors,omitempty"`
	// HeavyFailure is the output of the heavy action after a hold, if that action has failed.
	HeavyFailure string `json:"heavy_failure,omitempty"`
	// Before is nil for a side without a hold.
	Before *steadyRecord `json:"before,omitempty"`
}

// stallIfDue runs one side at a time: after a stall, the backlog of two would overload the machine.
func (s *stallSite) stallIfDue(t *testing.T, sides []stallSide) {
	for _, side := range sides {
		if !s.due(t, side.step) {
			continue
		}
		s.startDatabase()
		node := ""
		if shared.VM {
			if node = s.database.cluster.VM; node == "" {
				t.Fatal("this cluster has no node with cgroup v2: make cluster VM=1")
			}
		}
		t.Run(side.step, func(t *testing.T) { s.stall(t, side, node) })
	}
}

// stall starts the Pod of a side, and makes its database wait once it is warm.
func (s *stallSite) stall(t *testing.T, side stallSide, node string) {
	p := s.open(t)
	dir, settings := p.begin(side.step), s.deploy(p, side.settings, node)
	address := addressOf(p)
	live := watchLive(t, p.cluster, p.livePod(), settings, filepath.Join(dir, "use.csv"))
	endPeaks := watchPeaks(p, live)
	awaitReadyOrKilled(p, live)
	var measure func(gateway.Hit)
	if side.hold != nil {
		side.hold.begin()
		measure = side.hold.add
	}
	endVisits := s.visit(p, address, *slower, measure)
	load := machine.WatchLoad()
	length := cmp.Or(*stallLength, usualStall) * time.Duration(*slower)
	var heavyFailure string
	if side.hold != nil {
		side.hold.wait(p)
		side.hold.group.inTurn(p, func() {
			s.lock(p, length)
			heavyFailure = s.doHeavyAction(p, address)
		})
		p.wait(aroundStall - afterLock)
	} else {
		p.wait(aroundStall)
		s.lock(p, length)
		p.wait(aroundStall)
	}
	mean, most := load()
	record := stallRecord{Length: length, Visits: endVisits(), Peaks: endPeaks(), HeavyFailure: heavyFailure}
	for line := range strings.Lines(p.cluster.Kubectl(t, "-n", p.namespace, "logs", "deploy/"+s.name)) {
		if runtimes.HeapErrorIn(line) != "" {
			record.HeapErrors++
		}
	}
	r := result{Stall: &record, Hold: live.end(0), Load: mean, MostLoad: most}
	if side.hold != nil {
		record.Before = side.hold.record(r.Hold.Containers[0].samples)
	}
	must(t, p.ctx.Err())
	r.save(t, dir)
}

// lock makes the database wait, and returns when that time is over.
func (s *stallSite) lock(p *proof, length time.Duration) {
	if s.app.Database == "" {
		return
	}
	began := time.Now()
	p.t.Logf("%s %s: the stall begins", began.Format(time.TimeOnly), s.name)
	inDatabase := []string{"-n", s.database.namespace, "exec", s.app.Database + "-0", "--"}
	p.cluster.Kubectl(p.t, slices.Concat(inDatabase, s.app.Stall(length))...)
	p.wait(time.Until(began.Add(length)))
}

// doHeavyAction runs the heavy.sh of the service, if it has one. It returns the script's output if the script fails.
func (s *stallSite) doHeavyAction(p *proof, address string) (failure string) {
	script := filepath.Join(top, appsFolder, s.name, "heavy.sh")
	if _, err := os.Stat(script); err != nil {
		return ""
	}
	action := exec.CommandContext(p.ctx, script)
	action.Env = append(p.cluster.Environment(), "NAMESPACE="+p.namespace, "ADDRESS="+address)
	if out, err := action.CombinedOutput(); err != nil {
		return fmt.Sprintf("%v: %s", err, out)
	}
	return ""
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
