package session

import (
	"net/http"
	"slices"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// loginLack is empty unless a request that carries no secret is mostly refused for that.
func loginLack(t scenarios.Traffic, kinds []trial.KindLoad) trial.Lack {
	for _, k := range kinds {
		isAnonymous := func(hit scenarios.Hit) bool { return hit.Name == k.Name && !hasSecret(hit) }
		if t.Login != nil || !slices.ContainsFunc(t.Hits, isAnonymous) {
			continue
		}
		if failsMostlyWith(k, isDenial) {
			return trial.LacksLogin
		}
		if failsMostlyWith(k, isRedirect) && redact.LoginPageIn(k.Unexpected) != "" {
			return trial.LacksSession
		}
	}
	return ""
}

// loggedLack is empty unless the live logs show a log-in that t does not have.
func (s *session) loggedLack(t scenarios.Traffic) trial.Lack {
	if s.logsShowLogin && t.Login == nil && !slices.ContainsFunc(t.Hits, hasSecret) {
		return trial.LacksLogin
	}
	return ""
}

func hasSecret(hit scenarios.Hit) bool {
	return slices.ContainsFunc(hit.Headers, func(h scenarios.Variable) bool { return h.Marked })
}

func isDenial(status int) bool {
	return status == http.StatusUnauthorized || status == http.StatusForbidden
}

func isRedirect(status int) bool { return status/100 == 3 }

func failsMostlyWith(k trial.KindLoad, matches func(status int) bool) bool {
	var replies int64
	for status, n := range k.Statuses {
		if matches(status) {
			replies += n
		}
	}
	return 2*min(replies, k.Hits-k.OK) > k.Hits
}
