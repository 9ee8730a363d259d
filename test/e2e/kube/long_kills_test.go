package kube

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/built"
)

// kills is how many runs a test kills, in so many namespaces side by side.
const kills, lanes = 50, 5

// Whole runs on a copy, with its Service, its sidecar and a Job for the load, are killed at random instants. After one restore, after
// the next run, or after 90 s in which nobody acts, everything is as it was, and nothing of the run is left. In three namespaces the
// user has only the role edit, in the others the roles of deploy/rbac.yaml.
func TestLongKills(t *testing.T) {
	killRuns(t, "deploy/web", "-f", "scenarios.yaml", "--metrics", "auto")
}

// The same with --live, which pins the autoscalers and has a guard.
func TestLongLiveKills(t *testing.T) { killRuns(t, "--live", "--metrics", "metrics-server") }

func killRuns(t *testing.T, subject ...string) {
	whole(t)
	from := cmp.Or(*seed, time.Now().UnixNano())
	t.Logf("seed %d; go on with it by: make e2e-long SEED=%d", from, from)
	const image = kube.PlimsollImage + "-killed"
	shared.Start(t).PlimsollAs(t, built.Program(t, "cmd/plimsoll"), image)
	args := slices.Concat(subject, []string{"--load-from", "job", "--image", image})
	var running sync.WaitGroup
	for lane := range lanes { // not t.Parallel: they mostly wait, so the number of cores is no limit
		running.Go(func() {
			t.Run(fmt.Sprint("namespace ", lane+1), func(t *testing.T) {
				killInTurn(t, rand.New(rand.NewPCG(uint64(from), uint64(lane))), lane%2 == 0, args)
			})
		})
	}
	running.Wait()
}

func killInTurn(t *testing.T, chance *rand.Rand, editor bool, args []string) {
	// Small requests, and autoscalers that leave them alone: a live Pod that is evicted pauses a run.
	s := newSite(t, "deploy/web", strings.NewReplacer("cpu: 100m", "cpu: 20m", "averageUtilization: 80", "averageUtilization: 4000",
		"name: web}}\n", "name: web}, updatePolicy: {updateMode: Initial}, resourcePolicy: {containerPolicies: [{containerName: '*', mode: 'Off'}]}}\n",
	).Replace(workloadOf("Deployment", "")+withService+autoscalers))
	if slices.Contains(args, "--live") {
		s.grantGuard(t)
	} else if editor {
		s = s.asEditor(t)
	}
	s.write(t, file{Trials: 2, Rate: 2, Start: "current", Startup: time.Minute, SLOs: "[restarts <= 0]"})
	args = slices.Concat(args, s.smallAgents(t))
	before := s.snapshot(t)
	began := time.Now()
	code, printed := s.run(t, slices.Concat([]string{"tune"}, args, []string{"--yes"})...)
	lasts := time.Since(began)
	s.shortSearch(t, 2, code, printed)
	t.Logf("a whole run takes %v", lasts.Round(time.Second))
	s.unchanged(t, before, printed)
	for i := range kills / lanes {
		after := time.Duration(chance.Int64N(int64(lasts)))
		if !t.Run(fmt.Sprintf("%d, after %v, then %s", i+1, after.Round(time.Millisecond), healers[i%len(healers)]), func(t *testing.T) { s.killAt(t, after, healers[i%len(healers)], before, args) }) {
			break // what one leaves would be found by all that follow
		}
	}
}

// smallAgents are flags that put the Pods of a run beside the workload, with little CPU reserved: several runs share that node.
func (s site) smallAgents(t *testing.T) []string {
	t.Helper()
	text := "spec: {nodeSelector: {kubernetes.io/hostname: " + s.pods(t)[0].Spec.NodeName + "}, containers: [{name: plimsoll, resources: {requests: {cpu: 20m}}}]}"
	if err := os.WriteFile(filepath.Join(s.dir, "agents.yaml"), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return []string{"--pod-template", "agents.yaml"}
}

// healers take turns to undo what a killed run left.
var healers = []string{"nobody", "restore", "the next run", "restore"}

// killAt kills a run after that long, and has one of healers undo what it left.
func (s site) killAt(t *testing.T, after time.Duration, healer string, before map[string]any, args []string) {
	cmd, said := s.command(t, slices.Concat([]string{"tune"}, args, []string{"--yes"})...)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_ = cmd.Wait() // killed, mostly: an error
	}()
	timer := time.NewTimer(after)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ended:
	}
	_ = cmd.Process.Kill() // an error where it has ended
	<-ended
	killed := time.Now()
	t.Logf("it left %q", strings.Fields(s.Kubectl(t, "-n", s.ns, "get", "deploy,jobs,leases", "-o", "name")))
	code, printed := 0, ""
	switch healer {
	case "the next run":
		code, printed = s.run(t, slices.Concat([]string{"tune"}, args, []string{"--yes", "--max-trials", "1"})...)
	case "restore":
		code, printed = s.run(t, "restore", "-n", s.ns)
	default:
		left := "not looked at"
		for looked := killed; left != "" && looked.Sub(killed) < restoredWithin; time.Sleep(time.Second) {
			looked, left = time.Now(), gocmp.Diff(before, s.snapshot(t))+s.leftOfRuns(t)
		}
		if t.Logf("the cluster took %v", time.Since(killed).Round(time.Second)); left != "" {
			t.Errorf("%v after the kill there is still:\n%s", restoredWithin, left)
		}
	}
	if code == 4 || healer == "restore" && code != 0 {
		t.Errorf("what puts back ended with %d", code)
	}
	s.awaitReady(t)
	kube.Await(t, "the end of the Pods of every Job", func(context.Context) bool { return s.leftOfRuns(t) == "" })
	s.unchanged(t, before, "(the run that was killed)\n"+said.String()+"\n(the one that restored)\n"+printed)
}
