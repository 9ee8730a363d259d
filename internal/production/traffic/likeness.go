package traffic

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/input/recorded"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Reply is what one request got outside of a load.
type Reply struct {
	Status, Bytes int
	// RedirectsTo is like https://shop.example; empty unless a redirect leads to another host or scheme.
	RedirectsTo string
}

// Copy is what the first trial has shown of the copy.
type Copy struct {
	Hits []scenarios.Hit
	// Learned: they come from the live Pods.
	Learned bool
	// Replies are by the name of the hit. LiveReplies has those that a live Pod was asked too.
	Replies, LiveReplies map[string]Reply
	// Cores at Rate are those of its Pod, and LiveCores those of a live one; 0: not known.
	Cores, Rate, LiveCores float64
	// EmptyVolumes are claims in the live Pods.
	EmptyVolumes []string
	// NeedsLogin: its replies ask for one.
	NeedsLogin bool
	// File is the path of the scenario file.
	File string
}

const (
	// A reply is another page if it is otherSize times smaller or larger. Headers may explain leastBytes.
	otherSize, leastBytes = 2, 1000
	// samePages routes whose replies differ by less than sameSize have probably got one page.
	samePages, sameSize = 3, 1.01
	// The copy does other work if a live Pod takes otherWork times its CPU, and idleWork cores more.
	otherWork, idleWork = 3, 0.03
)

// Unlike is a doubt if the copy does not do the work of the live Pods, so that a test of it says nothing.
func (s Seen) Unlike(c Copy) (_ trial.Doubt, is bool) {
	sign := cmp.Or(s.otherReplies(c), s.otherCPU(c))
	if sign == "" {
		return trial.Doubt{}, false
	}
	return c.doubt("the copy does not do the work of the live Pods: "+sign, 0), true
}

// otherReplies describes the busiest route whose reply differs, if those of most requests do.
func (s Seen) otherReplies(c Copy) (sign string) {
	var all, differing, busiest float64
	for _, h := range c.Hits {
		all += h.Weight
		if text := s.otherReply(c, h); text != "" {
			differing += h.Weight
			if h.Weight > busiest {
				busiest, sign = h.Weight, text
			}
		}
	}
	if 2*differing <= all {
		return ""
	}
	return sign
}

func (s Seen) otherReply(c Copy, h scenarios.Hit) string {
	got, replied := c.Replies[h.Name]
	live, asked := c.LiveReplies[h.Name]
	switch {
	case !replied:
		return ""
	case asked && got.Status/100 != live.Status/100:
		return fmt.Sprintf("%s gets %d from the copy, and %d from a live Pod", h.Route(), got.Status, live.Status)
	case !asked && got.Status == http.StatusOK:
		live.Bytes = s.routeOf(c, h).LeastBytes
	}
	// A log may count compressed bytes, so a larger reply of the copy proves nothing there.
	differs := isSmaller(got.Bytes, live.Bytes) || asked && isSmaller(live.Bytes, got.Bytes)
	if got.Status/100 != 2 || live.Bytes == 0 || !differs && !s.isOnePage(c, got.Bytes) {
		return ""
	}
	return fmt.Sprintf("%s gets %d bytes from the copy, and %d from a live Pod", h.Route(), got.Bytes, live.Bytes)
}

func isSmaller(bytes, than int) bool { return otherSize*bytes < than && bytes+leastBytes < than }

// isOnePage is true if the copy answers several routes with that size, and the live Pods with different ones.
func (s Seen) isOnePage(c Copy, bytes int) bool {
	var live []int
	for _, h := range c.Hits {
		got, logged := c.Replies[h.Name].Bytes, s.routeOf(c, h).LeastBytes
		if logged > 0 && float64(max(got, bytes)) < sameSize*float64(min(got, bytes)) {
			live = append(live, logged)
		}
	}
	return len(live) >= samePages && isSmaller(slices.Min(live), slices.Max(live))
}

// routeOf is the route that a hit was learned from; zero if there is none. The user's own request to the same path
// may ask for less.
func (s Seen) routeOf(c Copy, h scenarios.Hit) recorded.Route {
	found, _ := lists.Find(s.Routes, func(r recorded.Route) bool { return r.Name == h.Name && c.Learned })
	return found
}

func goesTo(h scenarios.Hit, r recorded.Route) bool {
	only := production.Mix{{Method: r.Method, Path: r.Path, Share: 1}}
	return h.Name == r.Name || only.Covered([]scenarios.Hit{h}) > 0
}

// otherCPU compares the CPU of a request. A copy may be cheaper for harmless reasons: it gets only the cheap routes, or
// it shares the same idle work among more requests. These count in its favour, unless it is known to lack data.
func (s Seen) otherCPU(c Copy) string {
	liveRate, lacksData := s.Lately/float64(max(s.Pods, 1)), len(c.EmptyVolumes) > 0
	covered := shareOf(lists.Filter(s.Routes, func(r recorded.Route) bool {
		return r.Unsent == "" && slices.ContainsFunc(c.Hits, func(h scenarios.Hit) bool { return goesTo(h, r) })
	}))
	if c.Cores == 0 || c.Rate == 0 || liveRate == 0 || covered < production.EnoughCovered && !lacksData {
		return ""
	}
	expected := c.Cores * liveRate / c.Rate
	if !lacksData {
		expected = max(expected, c.Cores)
	}
	if c.LiveCores <= otherWork*expected+idleWork {
		return ""
	}
	each := func(cores, rate float64) string {
		return units.Time(time.Duration(cores / rate * float64(time.Second)))
	}
	return fmt.Sprintf("a request takes %s of CPU in the copy, and %s in a live Pod",
		each(c.Cores, c.Rate), each(c.LiveCores, liveRate))
}

// Refused is a doubt if the routes that are left after the copy's refusals have under half of the requests that a
// test had at first. Those are often only the static files.
func (s Seen) Refused(atFirst float64, o trial.Observation, c Copy) (_ trial.Doubt, is bool) {
	if s.Covered() > 0 && 2*s.Covered() >= atFirst {
		return trial.Doubt{}, false
	}
	replies, status := map[int]int64{}, 0
	for _, k := range kindsOf(o) {
		for _, other := range slices.Sorted(maps.Keys(k.Statuses)) {
			if replies[other] += k.Statuses[other]; other >= 300 && (status == 0 || replies[other] > replies[status]) {
				status = other
			}
		}
	}
	share := units.Percent(1 - s.Covered()/atFirst)
	if status == 0 {
		return c.doubt(share+" of the live requests get no reply from the copy", 0), true
	}
	return c.doubt(fmt.Sprintf("%s of the live requests fail in the copy, most with %d", share, status), status), true
}

func (c Copy) doubt(sign string, status int) trial.Doubt {
	return trial.Doubt{Kind: trial.UnlikeLive, Text: sign + ". " + strings.TrimSuffix(c.remedy(status), ".")}
}

// remedy begins with the likely cause. status is the copy's usual refusal; 0: not known.
func (c Copy) remedy(status int) string {
	var public string
	for _, h := range c.Hits {
		public = cmp.Or(public, c.Replies[h.Name].RedirectsTo)
	}
	logIn := "needs a log-in: give a test user's token with --header-from, or add traffic.login to " + c.File
	switch {
	case public != "":
		return trial.RedirectAdvice(public)
	case c.NeedsLogin, status == 401, status == 403:
		return "The service " + logIn
	case len(c.EmptyVolumes) > 0:
		return fmt.Sprintf("It probably lacks data, as its volume %s is empty: add --clone-volumes",
			strings.Join(c.EmptyVolumes, ", "))
	case status == 400, status == 404, status == 421:
		return "It may need a host name: set Host in traffic.headers of " + c.File
	case status >= 500:
		return "It may not reach its database: see whether a policy or an allow list admits the copy (docs/safety.md)"
	}
	return "It probably " + logIn
}
