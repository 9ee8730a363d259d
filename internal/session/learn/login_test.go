package learn

import (
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestWhichRedirectsAskForALogin(t *testing.T) {
	traffic := scenarios.Traffic{Hits: []scenarios.Hit{{Name: "page"}}}
	for toLoginPage, want := range map[bool]trial.Lack{true: trial.LacksSession, false: ""} {
		got := trial.KindLoad{Name: "page", Hits: 1, Statuses: map[int]int64{302: 1}, ToLoginPage: toLoginPage}
		if lack := MissingLogin(traffic, []trial.KindLoad{got}); lack != want {
			t.Errorf("to a log-in page: %v, got %q, want %q", toLoginPage, lack, want)
		}
	}
}
