package pulls

import (
	"context"
	"crypto/sha256"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/plimsoll/plimsoll/test/chart"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

var (
	state = flag.String("state", "", "folder for the results; a case that has one there is not run again")
	names = flag.String("cases", "", "cases, separated by commas; all of the proof if empty")
)

var shared kube.Shared

func TestMain(m *testing.M) {
	code := m.Run()
	shared.Close()
	os.Exit(code)
}

// proof is what all cases of a run share.
type proof struct {
	// ctx ends when the run is interrupted.
	ctx     context.Context
	cluster *kube.Cluster
	// program is the plimsoll under test, and ownImage is its image.
	program, ownImage string
	images            images
}

// TestPullRequests runs the job for each chosen case that has no result yet, and judges all chosen cases. The flag
// -parallel says how many jobs run at once.
func TestPullRequests(t *testing.T) {
	tier.Proof(t, "make pull-requests")
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	t.Cleanup(stop)
	run := proof{ctx: ctx, program: built.Program(t, "cmd/plimsoll")}
	folder := resultsFolder(t, run.program)
	chosen := chosenCases(t)
	t.Cleanup(func() {
		text := tables(t, folder)
		writeFile(t, filepath.Join(folder, "table.md"), text)
		fmt.Printf("\n%s\nThe results are in %s\n", text, folder)
	})
	hasEnded := func(p pullRequest) bool { return readResult(t, filepath.Join(folder, p.name)) != nil }
	if due := slices.DeleteFunc(slices.Clone(chosen), hasEnded); len(due) > 0 {
		must(t, os.Setenv("PATH", chart.PathWithHelm(t))) // t.Setenv would forbid the parallel cases
		run.cluster = shared.Start(t)
		run.ownImage = run.cluster.PlimsollByContent(t, run.program)
		run.images = loadImages(t, run.cluster, due)
	}
	for _, p := range chosen {
		t.Run(p.name, func(t *testing.T) {
			t.Parallel()
			own := filepath.Join(folder, p.name)
			if readResult(t, own) == nil {
				run.test(t, p, own).save(t, own)
			}
			for _, fault := range p.faults(*readResult(t, own)) {
				t.Error(fault)
			}
		})
	}
}

// resultsFolder returns the folder for the results of this commit and this program, so that no table mixes two builds.
func resultsFolder(t *testing.T, program string) string {
	if *state == "" {
		t.Fatal("-state names no folder for the results; make pull-requests sets it")
	}
	commit := git(t, ".", "describe", "--always", "--dirty", "--exclude=*")
	folder := fmt.Sprintf("%s-%.4x", commit, sha256.Sum256([]byte(readFile(t, program))))
	return filepath.Join(*state, folder)
}

// chosenCases returns the cases that -cases names.
func chosenCases(t *testing.T) (chosen []pullRequest) {
	if *names == "" {
		return cases
	}
	known := slices.Concat(cases, moreCases)
	for name := range strings.SplitSeq(*names, ",") {
		i := slices.IndexFunc(known, func(p pullRequest) bool { return p.name == name })
		if i < 0 {
			t.Fatalf("there is no case %q; test/oracle/pulls/*cases_test.go list the cases", name)
		}
		chosen = append(chosen, known[i])
	}
	return chosen
}
