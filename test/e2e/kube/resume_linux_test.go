package kube

import (
	"context"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// A search that was killed goes on after its node was replaced by one of another name.
func TestNodeReplacedBeforeResume(t *testing.T) {
	tier.E2E(t)
	s := newSite(t, "deploy/web", workloadOf("Deployment", "")+withService)
	s.write(t, file{Trials: 3})
	args := append([]string{"tune", s.object, "-n", s.ns, "-f", "scenarios.yaml", "--yes"}, s.swiftly(t)...)
	before := s.snapshot(t)
	cmd, out := s.command(t, args...)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	var first []trial.Trial
	kube.Await(t, "a trial", func(context.Context) bool {
		logs, _ := filepath.Glob(filepath.Join(s.dir, "plimsoll-report", "*", "run.plimsoll")) // the pattern is right
		if len(logs) == 0 {
			return false
		}
		saved, err := runlog.Open(logs[0])
		first = saved.Trials
		return err == nil && len(first) > 0
	})
	if err := cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = cmd.Wait() // killed: an error
	s.ReplaceNode(t)
	s.awaitReady(t)
	code, printed := s.run(t, append(args, "--resume")...)
	r := s.shortSearch(t, 3, code, printed)
	if len(r.Trials) <= len(first) || !cmp.Equal(r.Trials[0].Step.Settings, first[0].Step.Settings) || r.Trials[len(first)].Observation.Load == nil {
		t.Errorf("code %d, and a loaded trial more than the %d of before is wanted: %s\n%s\nbefore:\n%s", code, len(first), brief(r), printed, out)
	}
	if strings.Contains(printed, "starts over") {
		t.Errorf("it does not go on:\n%s", printed)
	}
	s.unchanged(t, before, printed)
}
