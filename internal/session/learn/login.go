package learn

import (
	"net/http"
	"slices"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// MissingLogin returns which kind of log-in the traffic seems to lack, judged by the replies to each kind of request.
// It returns "" unless a request without a secret is mostly denied, or mostly redirected to a log-in page.
func MissingLogin(t scenarios.Traffic, kinds []trial.KindLoad) trial.Lack {
	for _, k := range kinds {
		isAnonymous := func(hit scenarios.Hit) bool { return hit.Name == k.Name && !hasSecret(hit) }
		if t.Login != nil || !slices.ContainsFunc(t.Hits, isAnonymous) {
			continue
		}
		if failsMostlyWith(k, isDenial) {
			return trial.LacksLogin
		}
		if failsMostlyWith(k, isRedirect) && k.ToLoginPage {
			return trial.LacksSession
		}
	}
	return ""
}

// HasCredentials reports whether the traffic logs in, or has a request with a secret header.
func HasCredentials(t scenarios.Traffic) bool {
	return t.Login != nil || slices.ContainsFunc(t.Hits, hasSecret)
}

// hasSecret reports whether the request has a header that is marked as secret, such as a token.
func hasSecret(hit scenarios.Hit) bool {
	return slices.ContainsFunc(hit.Headers, func(h scenarios.Variable) bool { return h.Marked })
}

// isDenial reports whether the HTTP status is 401 or 403.
func isDenial(status int) bool {
	return status == http.StatusUnauthorized || status == http.StatusForbidden
}

// isRedirect reports whether the HTTP status is 3xx.
func isRedirect(status int) bool { return status/100 == 3 }

// failsMostlyWith reports whether more than half of the requests of k have failed with a status that matches.
func failsMostlyWith(k trial.KindLoad, matches func(status int) bool) bool {
	var replies int64
	for status, n := range k.Statuses {
		if matches(status) {
			replies += n
		}
	}
	return 2*min(replies, k.Hits-k.OK) > k.Hits
}
