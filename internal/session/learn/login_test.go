package learn

import (
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestWhichRedirectsAskForALogin(t *testing.T) {
	traffic := scenarios.Traffic{Hits: []scenarios.Hit{{Name: "page"}}}
	for location, want := range map[string]trial.Lack{
		"/accounts/login/?next=/":                 trial.LacksSession,
		"/users/sign_in":                          trial.LacksSession,
		"/wp-login.php":                           trial.LacksSession,
		"https://id.example/oauth2/authorize?a=b": trial.LacksSession,
		"/install":                                "",
		"/authors/":                               "",
		"/espresso":                               "",
		"/en/ <a href=/login>":                    "",
	} {
		got := trial.KindLoad{Name: "page", Hits: 1, Statuses: map[int]int64{302: 1}, Unexpected: "302 to " + location}
		if lack := MissingLogin(traffic, []trial.KindLoad{got}); lack != want {
			t.Errorf("%s: %q, want %q", location, lack, want)
		}
	}
}
