// Package tier decides which tests a run leaves out. `make test` passes -short; `make e2e` does not.
package tier

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// E2E leaves a test to `make e2e`: it takes minutes of real time, or a program that takes minutes to get.
func E2E(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("make e2e runs it")
	}
}

// SkipBusy skips a test that could not measure because the machine had too much else to do. test/all.sh counts these skips by their
// first words, and fails a run that has many.
func SkipBusy(t testing.TB, evidence string) {
	t.Helper()
	t.Skip("the machine was too busy to measure:\n" + evidence)
}

// Busy says whether plimsoll, which measured nothing, names what a busy machine does to it: it or the service got no CPU, or the same
// trial failed and passed. Whatever else keeps it from measuring is its own fault.
func Busy(printed string) bool {
	causes := []string{"requests were sent late: lag p99", "the generator was too late for them", "the generator was throttled by its own CPU quota",
		"the generator was out of CPU", "too noisy to tell", "so this says nothing about the service", "may not be the service's fault",
		"could not be judged: the machine is busy", "the machine is busy: others used"}
	return slices.ContainsFunc(causes, func(cause string) bool { return strings.Contains(printed, cause) })
}

// CI leaves a test to `CI=true make test` and `make e2e`: it installs a program, which a first run on a laptop should not wait for.
func CI(t testing.TB) {
	t.Helper()
	if testing.Short() && os.Getenv("CI") != "true" {
		t.Skip("CI=true make test runs it")
	}
}
