package loadgen

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/scenarios"
)

func TestAHiddenReplyStillShowsALoginPage(t *testing.T) {
	r := Result{Answers: []Answer{{Hit: "user", Replied: true, Status: 302, Got: "302 to /login?next=/users/anna"}}}
	r.hideLearned([]scenarios.Hit{{Name: "user", Method: "GET", Data: &scenarios.Data{}}})
	if got := r.Answers[0].Got; strings.Contains(got, "anna") || redact.LoginPageIn(got) == "" {
		t.Error(got)
	}
}
