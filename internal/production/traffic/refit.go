package traffic

import (
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/input/recorded"
	"github.com/plimsoll/plimsoll/trial"
)

// After returns the routes as the first trial shows them in the copy, and a sentence for each that has changed. It adds
// no request. A route that is mostly refused is no longer sent, nor is one that always fails with ample limits.
// One that is refused now and then, as for a deleted item, expects that status.
func (s Seen) After(o trial.Observation, ample bool) (_ Seen, changes []string) {
	s.Routes = slices.Clone(s.Routes)
	for _, k := range kindsOf(o) {
		at := slices.IndexFunc(s.Routes, func(r recorded.Route) bool { return r.Name == k.Name })
		if at < 0 {
			continue
		}
		r := &s.Routes[at]
		refused, status, unexpected := repliesTo(*r, k)
		isOther := func(target string) bool { return target != r.Targets[0] }
		oneOfMany := o.Load == nil && status == http.StatusNotFound && slices.ContainsFunc(r.Targets, isOther)
		switch {
		case 2*refused > k.Hits && !oneOfMany:
			r.Unsent = fmt.Sprintf("the copy answers %d%s", status, hint(status))
		case slices.ContainsFunc(unexpected, recorded.IsRedirect) && onlyAnswered(*r):
			// To expect a redirect would let a later run pass that sends everybody to the log-in.
			r.Unsent = "the copy redirects some of its requests, and production does not"
		case ample && k.OK+k.ExtraOK == 0 && k.Hits+k.ExtraHits >= 3 && len(unexpected) == 0:
			r.Unsent = "it always fails in the copy"
		case len(unexpected) > 0:
			r.Statuses = slices.Concat(r.Statuses, unexpected)
			changes = append(changes, fmt.Sprintf("%s: the copy answers some with %d, which now counts as ok",
				name(*r), unexpected[0]))
			continue
		default:
			continue
		}
		changes = append(changes, fmt.Sprintf("%s (%s of production's requests) is left out: %s",
			name(*r), units.Percent(r.Share), r.Unsent))
	}
	return s, changes
}

// kindsOf are the replies of the load, or else those that kept it from beginning.
func kindsOf(o trial.Observation) []trial.KindLoad {
	if o.Load != nil && len(o.Kills) == 0 {
		return o.Load.Kinds
	}
	return o.Refused
}

// onlyAnswered is true if production is known to have redirected none of the targets of r.
func onlyAnswered(r recorded.Route) bool {
	return !r.Redirects && slices.ContainsFunc(r.Statuses, func(status int) bool { return status/100 == 2 })
}

// repliesTo counts the refusals of a route, also those that its hit expects, and tells the most frequent one. A
// redirect is a refusal unless production mostly redirects too.
func repliesTo(r recorded.Route, k trial.KindLoad) (refused int64, most int, unexpected []int) {
	for _, status := range slices.Sorted(maps.Keys(k.Statuses)) {
		redirect := recorded.IsRedirect(status)
		overloaded := status == http.StatusRequestTimeout || status == http.StatusTooManyRequests
		if !redirect && (status/100 != 4 || overloaded) {
			continue
		}
		if !slices.Contains(r.Statuses, status) {
			unexpected = append(unexpected, status)
		}
		if redirect && r.Redirects {
			continue
		}
		refused += k.Statuses[status]
		if k.Statuses[status] > k.Statuses[most] {
			most = status
		}
	}
	return refused, most, unexpected
}

func hint(status int) string {
	switch {
	case status == http.StatusUnauthorized, status == http.StatusForbidden:
		return ", so it needs a log-in"
	case recorded.IsRedirect(status):
		return " and production does not, so it probably needs a log-in"
	case status == http.StatusBadRequest:
		return ", so it may need a query or a header"
	case status == http.StatusNotFound:
		return ", as it would if the data is on a volume: those of the copy are empty"
	case status == http.StatusMethodNotAllowed:
		return ", so it takes another method"
	}
	return ""
}
