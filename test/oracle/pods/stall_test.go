package pods

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/oracle/apps/catalog"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

var (
	stallLength = flag.Duration("stall", 0, "how long a database waits")
	withLowest  = flag.Bool("lowest", true, "false: TestStall leaves out \"tune --memory-limit lowest\"")
	lanes       = flag.Int("lanes", 1, "how many services or tests of a proof run side by side")
	visitsFirst = flag.Duration("before", 3*time.Minute, "how long a live Pod of TestStall has visitors before tune")
	tuneFlags   = flag.String("tune-flags", "", "more flags for tune in a stall's test, such as --max-time=15m")
)

// oldValues is the side with the owner's values.
const oldValues = "old"

// tuneWay is one way to call tune, and the side that gets its values.
type tuneWay struct {
	name  string
	flags []string
}

func tuneWays() []tuneWay {
	ways := []tuneWay{{name: "default"}}
	if *withLowest {
		ways = append(ways, tuneWay{"lowest", []string{"--memory-limit", "lowest"}})
	}
	return ways
}

func (w tuneWay) step() string { return "tune-" + w.name }

// stallStep is the folder of a side.
func stallStep(side string) string {
	if shared.VM {
		return "stall-v2-" + side
	}
	return "stall-" + side
}

// TestStall tunes each service, and lets the old and the new values live through a stall of its database.
// With -vm the stall is on the node with cgroup v2; tune is not.
func TestStall(t *testing.T) {
	tier.Proof(t, "make stall")
	t.Cleanup(func() { writeStallTables(t, os.Stdout) })
	start := newProofs(t)
	name := func(s catalog.Stalled) string { return s.Name }
	together(t, *lanes, chosenStalled(t), name, func(t *testing.T, s catalog.Stalled) { proveStall(t, start, s) })
}

func chosenStalled(t *testing.T) []catalog.Stalled {
	all := catalog.AllStalled()
	for name := range strings.SplitSeq(*names, ",") {
		if name != "" && !slices.ContainsFunc(all, func(s catalog.Stalled) bool { return s.Name == name }) {
			t.Fatalf("-services: %q is not among those of test/oracle/apps/catalog/stalled.go", name)
		}
	}
	return slices.DeleteFunc(all, func(s catalog.Stalled) bool { return !chosen(*names, s.Name) })
}

func proveStall(t *testing.T, start starter, s catalog.Stalled) {
	site := newStallSite(t, start, s)
	ways := slices.DeleteFunc(tuneWays(), func(w tuneWay) bool { return !site.due(t, w.step()) })
	if len(ways) > 0 {
		site.startDatabase()
	}
	together(t, 1, ways, tuneWay.step, func(t *testing.T, w tuneWay) {
		earlier, err := filepath.Glob(site.folder("stall-*" + w.name))
		must(t, err)
		for _, dir := range earlier { // they were of other values
			must(t, os.RemoveAll(dir))
		}
		p := site.visited(t)
		p.wait(*visitsFirst)
		dir := p.begin(w.step())
		r := site.tune(p, dir, p.cluster.Kubeconfig, w.flags...)
		r.save(t, dir)
	})
	sides := []stallSide{{step: stallStep(oldValues)}}
	for _, w := range tuneWays() {
		if tuned := site.result(t, w.step()); tuned != nil {
			sides = append(sides, stallSide{step: stallStep(w.name), settings: tuned.Result.Settings})
		}
	}
	site.stallIfDue(t, sides)
}

// tune may end without confirming the values that it prints. The table shows that.
func (s *stallSite) tune(p *proof, dir, kubeconfig string, flags ...string) result {
	traffic := []string{"--learn"} // what it does unasked at a terminal
	if s.app.TunedPath != "" {
		traffic = []string{"--path", s.app.TunedPath}
	}
	// With --yes, nobody would answer its question for the peak, and the rate would count as assumed.
	traffic = append(traffic, "--rate", fmt.Sprintf("%v/s", s.app.Rate))
	flags = slices.Concat(traffic, flags, strings.Fields(*tuneFlags))
	// The node has no room for the requests of so many load Pods.
	r, printed := p.plimsoll(dir, slices.Concat([]string{"tune", "deploy/" + s.name}, flags, []string{
		"--yes", "--as", developer, "-n", p.namespace, "--kubeconfig", kubeconfig,
		"--image", p.image, "--load-from", "here"})...)
	if err := r.readReport(dir); err != nil || len(r.Result.Settings) == 0 {
		p.t.Fatalf("tune ended with exit code %d, and without values: %v\n%s", r.Exit, err, printed)
	}
	if !r.Result.Verified && r.Trials[len(r.Trials)-1].Verdict.Judgement == trial.Inconclusive {
		p.t.Fatalf("tune could judge nothing on this machine: %s", r.Result.Why)
	}
	return r
}

// together runs a subtest for each item, in their order and so many at once. It returns when all have ended.
func together[T any](t *testing.T, atOnce int, items []T, name func(T) string, run func(*testing.T, T)) {
	var all sync.WaitGroup
	busy := make(chan struct{}, max(1, atOnce))
	for _, item := range items {
		busy <- struct{}{}
		all.Go(func() {
			defer func() { <-busy }()
			t.Run(name(item), func(t *testing.T) { run(t, item) })
		})
	}
	all.Wait()
}
