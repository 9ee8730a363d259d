package traffic

import (
	"net/http"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/input/recorded"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Saved has the routes of a learned file, so that they can be fitted to the copy. The run that wrote it may have ended
// at its question. A write was added by the user, and is never left out.
func Saved(hits []scenarios.Hit) (s Seen) {
	all := weightOf(hits)
	for _, h := range hits {
		if !recorded.Reads(h.Method) {
			continue
		}
		r := recorded.Route{Name: h.Name, Method: h.Method, Path: strings.TrimPrefix(h.Route(), h.Method+" ")}
		r.Share = h.Weight / max(all, 100) // each weight is a percentage of production's requests
		r.Targets, r.Statuses = []string{r.Path}, h.Status
		if h.Data != nil {
			r.Targets = lists.Map(h.Data.Rows, func(row []string) string { return strings.Join(row, ",") })
		}
		if len(r.Statuses) == 0 {
			r.Statuses = []int{http.StatusOK, http.StatusNotModified}
		}
		r.Redirects = slices.ContainsFunc(r.Statuses, recorded.IsRedirect)
		s.Routes = append(s.Routes, r)
	}
	return s
}

// Fitted are the hits of that file, without the routes that are no longer sent, and with the statuses that the others
// have come to expect.
func (s Seen) Fitted(hits []scenarios.Hit) (kept []scenarios.Hit) {
	before := Saved(hits).Routes
	for _, h := range hits {
		isIt := func(r recorded.Route) bool { return r.Name == h.Name }
		was, _ := lists.Find(before, isIt)
		now, _ := lists.Find(s.Routes, isIt)
		if len(now.Statuses) > len(was.Statuses) {
			h.Status = now.Statuses
		}
		if now.Unsent == "" {
			kept = append(kept, h)
		}
	}
	return kept
}

func weightOf(hits []scenarios.Hit) float64 {
	return lists.Sum(hits, func(h scenarios.Hit) float64 { return h.Weight })
}
