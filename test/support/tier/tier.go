// Package tier decides which tests a run leaves out. A test without a marker belongs to `make test`, and each later
// tier has one marker: Integration, E2E or Proof. A helper that starts another program calls the marker for its tests.
//
// The variable PLIMSOLL_TIER names the last tier that runs. Without the variable, `go test` runs the tests of
// `make test`, and `go test -run NAME` runs the named tests of every tier but the proofs.
package tier

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"testing"
)

// LeftOut begins the message of a test that belongs to a later tier. The command that runs the test follows.
const LeftOut = "left out, and run by: "

// Integration leaves a test to `make integration`. The test needs a program other than Go, Git and a shell, or it runs
// Plimsoll in real time.
func Integration(t testing.TB) {
	t.Helper()
	if !RunsIntegration() {
		t.Skip(LeftOut + "make integration")
	}
}

// E2E leaves a test to `make e2e`. The test takes minutes, or it needs a program that takes minutes to get.
func E2E(t testing.TB) {
	t.Helper()
	if !RunsE2E() {
		t.Skip(LeftOut + "make e2e")
	}
}

// Proof leaves a test to a command of its own, such as "make hold".
func Proof(t testing.TB, command string) {
	t.Helper()
	if !RunsProofs() {
		t.Skip(LeftOut + command)
	}
}

// RunsIntegration reports whether this run includes the tier of `make integration`. The flags must have been parsed.
func RunsIntegration() bool { return includes(chosen(), "integration") }

// RunsE2E reports whether this run includes the tier of `make e2e`, in which a property test tries more cases.
func RunsE2E() bool { return includes(chosen(), "e2e") }

// RunsProofs reports whether this run is one of the long proofs.
func RunsProofs() bool { return includes(chosen(), "proof") }

// chosen returns the last tier of this run.
func chosen() string {
	if name := os.Getenv("PLIMSOLL_TIER"); name != "" {
		return name
	}
	if named := flag.Lookup("test.run"); named != nil && named.Value.String() != "" {
		return "e2e"
	}
	return "test"
}

// includes reports whether a run up to the tier last includes the tier wanted. It panics if last is misspelled,
// because such a run would otherwise leave out tests and pass.
func includes(last, wanted string) bool {
	order := []string{"test", "integration", "e2e", "proof"}
	if !slices.Contains(order, last) {
		panic(fmt.Sprintf("PLIMSOLL_TIER is %q; set it to one of %q", last, order))
	}
	return slices.Index(order, wanted) <= slices.Index(order, last)
}
