package e2e

import (
	"net/http"
	"net/http/httptest"
	"os/exec"
	"testing"

	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

func TestVerdictsOfLoad(t *testing.T) {
	program := built.Program(t, "cmd/plimsoll")
	for status, want := range map[int]int{http.StatusOK: 0, http.StatusInternalServerError: 1} {
		answer := func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) }
		server := httptest.NewServer(http.HandlerFunc(answer))
		t.Cleanup(server.Close)
		// Without an SLO on the response time, a lag of 1 ms would already spoil the load.
		args := []string{"load", "--rate=200", "--duration=2s", "--slo=errors < 10%", "--slo=p90 < 2s", server.URL}
		code, printed := 3, ""
		for try := 0; try < 5 && code == 3; try++ { // one hiccup spoils so short a load
			code, printed = finish(t, exec.CommandContext(t.Context(), program, args...))
		}
		if code == 3 && tier.Busy(printed) {
			tier.SkipBusy(t, printed)
		}
		if code != want {
			t.Errorf("status %d: exit code %d, want %d\n%s", status, code, want, printed)
		}
	}
}
