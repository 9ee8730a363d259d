// Package tier decides which tests a run leaves out. `make test` passes -short; `make e2e` does not.
package tier

import (
	"os"
	"testing"
)

// E2E leaves a test to `make e2e`: it takes minutes of real time, or a program that takes minutes to get.
func E2E(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("make e2e runs it")
	}
}

// CI leaves a test to `CI=true make test` and `make e2e`: it installs a program, which a first run on a laptop should not wait for.
func CI(t testing.TB) {
	t.Helper()
	if testing.Short() && os.Getenv("CI") != "true" {
		t.Skip("CI=true make test runs it")
	}
}

// Slow leaves a test out of `make unit`: it starts a browser or a server, or takes seconds.
func Slow(t testing.TB) {
	t.Helper()
	if os.Getenv("PLIMSOLL_TIER") == "unit" {
		t.Skip("make test runs it")
	}
}
