package trial

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// refused explains missed SLOs by hits that the service refused for a reason that no limit explains. forgiven is the ratio of failed
// hits that is no failure. why is empty if they do not explain it.
func (j *judging) refused(forgiven float64) (why, fix string) {
	l := j.o.Load
	if l == nil || l.LateLogin != "" { // which a limit may explain
		return "", ""
	}
	all, worst := int64(0), refusals{}
	for _, k := range l.Kinds {
		r := refusals{kind: k}
		for status, n := range k.Statuses {
			if !refusal(status) || status == 429 && len(j.near) > 0 { // a service may shed load for lack of CPU
				continue
			}
			r.sum += n
			if n > r.of || n == r.of && status < r.most {
				r.most, r.of = status, n
			}
		}
		if pages := k.ErrorPages[scenarios.LoginPage]; pages > r.of {
			r.sum += pages
			r.errorPage = scenarios.LoginPage
		}
		r.sum = min(r.sum, k.Hits-k.OK) // the file may expect a 404
		all += r.sum
		if r.sum > worst.sum {
			worst = r
		}
	}
	if all == 0 || float64(all) <= forgiven*float64(l.Hits) || 2*all <= l.Hits-l.Outcomes["ok"] {
		return "", ""
	}
	fix = cmp.Or(ErrorPageAdvice(worst.errorPage), Advice(worst.most))
	return fmt.Sprintf("no limit explains the replies to %s", worst.kind), fix
}

// repliesAreWrong reports whether no request was ok, and most got a reply with a wrong status. Neither a busy machine
// nor a late load generator explains that.
func (j *judging) repliesAreWrong() bool {
	l := j.o.Load
	return l != nil && l.Outcomes["ok"] == 0 && 2*l.Outcomes["unexpected_status"] > l.Hits
}

// refusals of one kind of hit: their sum, and the most frequent status.
type refusals struct {
	kind    KindLoad
	sum, of int64
	most    int
	// errorPage is set if more replies were that page than had any one refusing status.
	errorPage string
}

// refusal is a status by which a service with any amount of CPU and memory would refuse the same hit.
func refusal(status int) bool {
	switch status {
	case 3, 5, 6, 7, 9, 11, 12, 16: // gRPC
		return true
	case 408, 425: // too slow
		return false
	}
	return status >= 300 && status < 500
}

// forgiven is the ratio of hits that may fail before the SLO is missed; 1 if it does not count them.
func forgiven(s scenarios.SLO) float64 {
	share := cmp.Or(s.Share, 1)
	switch s.Metric {
	case metric.ErrorRatio:
		return s.Value * share
	case metric.ThroughputRate:
		return 1 - s.Value
	case metric.ResponseTime:
		return (1 - s.Quantile) * share
	}
	return 1
}

// Advice says what to change if hits are answered with a status that the scenario file does not expect.
func Advice(status int) string {
	switch {
	case status == 401 || status == 403 || status == 7 || status == 16:
		advice := "The service requires authentication. Give it a test user's token: " +
			"with --header-from in tune and check, or in traffic.headers. traffic.login gets a fresh one."
		if status == 403 {
			advice += " A write may also lack its CSRF token, or an Origin header."
		}
		return advice
	case status == 419: // Laravel
		return "The service refuses the CSRF token. Save the token in an earlier step of a visit, and send it back."
	case status == 404 || status == 410 || status == 5:
		return "There is no such page or object. Correct the path or the data of this request, or workload.port in the scenario file."
	case status == 405 || status == 12 || status == 501:
		return "The service does not allow this method on this path. Correct method or path of this request."
	case status == 409 || status == 6:
		return "The object already exists. Send values that never repeat: {{.uuid}}, or {{.run}} with {{.hit}}."
	case status == 415:
		return "The service does not accept this content type. Give this request the right Content-Type header."
	case status == 421:
		return "The service does not serve this host. Correct the Host header or traffic.url."
	case status == 429:
		return "A rate limit rejects the requests. Lift it for the test, or use more users (traffic.login with data)."
	case status >= 300 && status < 400:
		return "A load test would measure the redirect. Send what the page needs (headers of this request, traffic.login), use another path, or expect it (expect.status)."
	case status >= 200 && status < 300:
		return "This is not what the file expects. Correct expect or save of this request."
	case status < 500:
		return "The service refuses this request. Correct its method, path, headers, body or data."
	}
	return "The service fails without any load. Look at its log first."
}

// ErrorPageAdvice says what to change if hits are answered with scenarios.LoginPage or scenarios.GraphQLErrors.
// It is empty for any other text.
func ErrorPageAdvice(page string) string {
	switch page {
	case scenarios.LoginPage:
		return "The service shows its log-in page, so the user is not logged in. Add or correct the log-in, " +
			"and check its password, or renew the Cookie header. " +
			"If you mean to load that page, set expect.login_page to true."
	case scenarios.GraphQLErrors:
		return "The reply has GraphQL errors. Correct the query or its variables, or look at the service's log. " +
			"If such errors are normal, set expect.graphql_errors to true."
	}
	return ""
}

// LoadAdvice says what to change about the kind of hit that was refused most often. It is empty if none was refused.
func LoadAdvice(l Load) string {
	advice := ""
	most := int64(0)
	for _, k := range l.Kinds {
		for _, status := range slices.Sorted(maps.Keys(k.Statuses)) {
			// The file may expect a 404, so the first unexpected reply has to have this status.
			if n := min(k.Statuses[status], k.Hits-k.OK); refusal(status) && status == k.UnexpectedStatus && n > most {
				advice = k.Name + ": " + Advice(status)
				most = n
			}
		}
		for _, page := range slices.Sorted(maps.Keys(k.ErrorPages)) {
			if n := k.ErrorPages[page]; n >= most {
				advice = k.Name + ": " + ErrorPageAdvice(page)
				most = n
			}
		}
	}
	return advice
}

// RedirectAdvice is for a service that sends its callers to an address such as https://shop.example.
func RedirectAdvice(public string) string {
	scheme, host, _ := strings.Cut(public, "://")
	return fmt.Sprintf("It redirects to %s. If that is its own address, set traffic.headers to "+
		"{Host: %s, X-Forwarded-Proto: %s}; if it is a log-in, add traffic.login.", public, host, scheme)
}

// repliesText tells what the worst kind of hit was answered with; "" if all hits were ok or nothing is known.
func repliesText(l *Load) string {
	if l == nil {
		return ""
	}
	worst, failed := -1, int64(0)
	for i, k := range l.Kinds {
		if n := k.Hits - k.OK; n > failed && (k.Unexpected != "" || k.FirstError != "") {
			worst, failed = i, n
		}
	}
	if worst < 0 {
		return ""
	}
	return l.Kinds[worst].String() + prefixed("; a log-in failed or was late: ", l.LateLogin)
}

// String is like "orders: 200 ×14980, 503 ×20; first unexpected reply: 503 overloaded".
func (k KindLoad) String() string {
	text := k.Name + ": " + scenarios.StatusCounts(k.Statuses)
	if k.Statuses == nil && k.Hits > 0 { // messages have none
		text += fmt.Sprintf("%d of %d ok", k.OK, k.Hits)
	} else if k.Hits == 0 && k.ExtraHits > 0 {
		text += fmt.Sprintf("%d of %d ok, after the load", k.ExtraOK, k.ExtraHits)
	} else if len(k.Statuses) == 0 {
		text += "no reply"
	}
	text += prefixed("; ", scenarios.ErrorPageCounts(k.ErrorPages))
	return text + prefixed("; first unexpected reply: ", k.Unexpected) + prefixed("; first error: ", k.FirstError)
}
