package kube

import (
	"flag"
	"os"
	"reflect"
	"runtime"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/kube"
)

// Flags of `make e2e-long`.
var (
	longRuns      = flag.Bool("long", false, "whole searches too, of an hour or two in all")
	strangerKills = flag.Int("kills", 3, "how often the commands of the tutorial are killed")
	seed          = flag.Int64("seed", 0, "of the instants at which runs are killed; 0: one by the clock")
)

var shared kube.Shared

// firstTier are the tests that -short runs, and so `make test`: the main job, and restoring. `make e2e` runs all.
var firstTier = []func(*testing.T){
	TestTunedOnCopyThenApplied, TestSetup, TestOutOfMemory, TestRefusedOnCopy, TestDryRunChangesNothing,
	TestTunedAndRestored, TestKilledRunIsRestored, TestNextRunRestores, TestGuardRestores, TestForeignChangeIsNamedAndLeft,
	TestKindServiceWithALivePeak, TestKindApplication, TestKindJob,
	TestFeaturesOnACopy, TestManifestsAreTestedWithoutADeploy,
}

// pattern matches these tests and no others.
func pattern(tests []func(*testing.T)) string {
	var names []string
	for _, test := range tests {
		name := runtime.FuncForPC(reflect.ValueOf(test).Pointer()).Name()
		names = append(names, name[strings.LastIndex(name, ".")+1:])
	}
	return "^(" + strings.Join(names, "|") + ")$"
}

func TestMain(m *testing.M) {
	flag.BoolVar(&shared.VM, "vm", false, "add the node with systemd and cgroup v2 to the cluster that is started: make e2e-v2")
	flag.Parse()
	if run := flag.Lookup("test.run").Value; testing.Short() && run.String() == "" {
		_ = run.Set(pattern(firstTier)) // it takes any text
	}
	code := m.Run()
	shared.Close()
	os.Exit(code)
}
