package policy

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

const (
	// EnoughPast holds the nightly task and the daily peak. A workload that is younger has no past.
	EnoughPast = 24 * time.Hour
	// WholeWeek holds the weekly peak. It allows for the hours that the first and the last step lack.
	WholeWeek = 7*24*time.Hour - 3*time.Hour
	// A limit at which a live Pod was OOM-killed is doubled, and rises by leastKillStep at least, as with a VPA. Nobody
	// knows how much more the Pod wanted, and a limit costs nothing.
	leastKillStep = int64(100 * scenarios.MiB)
	// betweenSamples is added to the headroom if only samples show production's memory: a peak may lie between two.
	betweenSamples = 0.3
)

// IsUsed is true for the kinds that say how much a container has used.
func IsUsed(kind trial.LiveKind) bool {
	return slices.Contains([]trial.LiveKind{
		trial.LiveUsage, trial.LiveHeld, trial.LivePeak, trial.LiveSampled, trial.LiveEvicted,
	}, kind)
}

// addProductionToLimit adds production's floors of a memory limit:
//
//	production  what it has used, plus headroom; that never raises today's limit
//	production  more than today's limit, if that is nearly full. See production_full.go
//	production  a step above a limit at which it was killed
//	production  a heap for its live data. See production_heap.go
//	today       today's limit, if something of production is not known, or if the test is lighter
func (l *floors) addProductionToLimit() {
	for _, use := range l.Live {
		switch {
		case use.Kind == trial.LiveEvicted, IsUsed(use.Kind) && !l.heapIsMeasured():
			l.addUsed(use)
		case use.Kind == trial.LiveUnreclaimable:
			l.addUnreclaimable(use)
		case use.Kind == trial.LiveKilled:
			l.addKill(use)
		case use.Kind == trial.LiveScaled:
			l.addRoomForHPA(use)
		case use.Kind == trial.LiveUnseen:
			l.keepLimit("%s", use.Source)
		case use.Kind == trial.LiveUnknown && l.todaysRequest() > 0:
			l.exactly(trial.FromProduction, l.todaysRequest(), "not below today's request: %s", use.Source)
		}
	}
	if l.lowersNothing() {
		l.keepLimit(lighterTest)
	}
	if l.heapFollowsLimit() {
		l.addProductionsHeap()
		l.addBesideHeap(0)
	}
}

// addProductionToRequest adds production's floors of a request. limit is the new one; 0: none.
//
//	production  what the live Pods usually use; CPU gets its headroom
//	production  the CPU that an HPA lets a Pod use. See autoscaled.go
//	today       today's request, if that usage is not known, if the test is lighter, or after an eviction
func (l *floors) addProductionToRequest(limit int64) {
	for _, use := range l.Live {
		switch use.Kind {
		case trial.LiveUsage:
			l.addUsualUse(use, limit)
		case trial.LiveScaled:
			l.addCarried(use)
		case trial.LiveUnknown:
			l.keepRequest(use.Source)
		case trial.LiveEvicted: // a node first evicts the Pods that exceed their requests the most
			l.keepRequest(use.Source + " was evicted for memory" + Since(use))
		}
	}
	if l.lowersNothing() {
		l.keepRequest(lighterTest)
	}
}

// staysWithoutCPULimit is true for a container that has none, if nothing shows which one production could bear.
func (s sizing) staysWithoutCPULimit() bool {
	unknown := s.has(trial.LiveUnknown) || s.lowersNothing() || s.Keep != ""
	return unknown && s.goal.Before.Limit(s.Limit) == 0 && !guaranteed(s.goal)
}

func (l *floors) addUsualUse(use trial.LiveUse, limit int64) {
	switch used := float64(use.Amount); {
	case l.Resource == trial.CPU:
		l.add(trial.FromProduction, used*(1+l.headroom), "%s used %s%s", use.Source, l.text(used), plus(l.headroom))
	case l.heapIsMeasured() && limit > 0:
		l.addUsualUseOfJVM(use, limit)
	default:
		l.add(trial.FromProduction, used, "%s used %s", use.Source, l.text(used))
	}
}

func (l *floors) addUsed(use trial.LiveUse) {
	if l.outgrowsAnyLimit(use) {
		l.exactly(trial.FromToday, 0, "none, as today: %s", l.usedText(use))
		return
	}
	headroom := l.headroomOver(use)
	l.addUpToToday(float64(use.Amount)*(1+headroom), l.usedText(use), plus(headroom))
}

func (s sizing) headroomOver(use trial.LiveUse) float64 {
	if use.Kind == trial.LiveSampled {
		return s.headroom + betweenSamples
	}
	return s.headroom
}

// outgrowsAnyLimit is true if a container without a limit has used more than any may be, and that may be page cache.
func (s sizing) outgrowsAnyLimit(use trial.LiveUse) bool {
	mayBePageCache := IsUsed(use.Kind) && use.Kind != trial.LiveUsage
	return s.todaysLimit() == 0 && mayBePageCache && float64(use.Amount)*(1+s.headroomOver(use)) > float64(s.Max)
}

// addUpToToday never raises today's limit. Page cache and garbage fill any limit, so each run would raise it again.
func (l *floors) addUpToToday(need float64, why, onTop string) {
	if today := l.todaysLimit(); today > 0 && l.roundUp(need) > today {
		l.keepLimit("%s", why)
		return
	}
	l.add(trial.FromProduction, need, "%s%s", why, onTop)
}

func (s sizing) usedText(use trial.LiveUse) string {
	amount := s.text(float64(use.Amount))
	switch use.Kind {
	case trial.LivePeak:
		return use.Source + " reached " + amount + Since(use)
	case trial.LiveSampled:
		return use.Source + " reached " + amount + " in a sample" + Since(use)
	case trial.LiveEvicted:
		return use.Source + " used at least " + amount + " when it was evicted" + Since(use)
	}
	return use.Source + " used " + amount
}

func (l *floors) addKill(use trial.LiveUse) {
	killed := fmt.Sprintf("%s was OOM-killed at %s%s", use.Source, l.text(float64(use.Amount)), Since(use))
	step := max(use.Amount, leastKillStep)
	raised, more := float64(use.Amount+step), l.text(float64(step))
	// A Pod that has been resized does not say at which of its limits it was killed.
	maybeAtToday := l.has(trial.LiveLimit)
	switch today := l.todaysLimit(); {
	case today > 0 && use.Amount >= today:
		amount := l.goal.Steps.Up(l.Resource, use.Amount+step) // twice 512Mi is round enough
		l.exactly(trial.FromProduction, amount, "today's limit is too low: %s; plus %s", killed, more)
	case today == 0 || use.Amount+step < today && !maybeAtToday:
		l.add(trial.FromProduction, raised, "%s; plus %s", killed, more)
	default: // the user has raised it since
		l.keepLimit("%s", killed)
	}
}

// Since is like " 3 days ago". It is empty within the first two days, and if the time is not known.
func Since(use trial.LiveUse) string {
	if use.Ago >= 48*time.Hour {
		return " " + units.Ago(use.Ago)
	}
	return ""
}

const notLowered = "not lowered: "

func (l *floors) keepLimit(why string, args ...any) {
	l.exactly(trial.FromToday, l.todaysLimit(), notLowered+why, args...)
}

func (l *floors) keepRequest(why string) {
	if today := l.todaysRequest(); today > 0 {
		l.exactly(trial.FromToday, today, notLowered+"%s", why)
	}
}

// todaysLimit is that of the live Pods if a LimitRange or a VPA has given them more; 0: none.
func (s sizing) todaysLimit() int64 {
	given, _ := s.live(trial.LiveLimit)
	return max(s.goal.Before.Limit(s.Limit), given.Amount)
}

// todaysRequest is the limit if the request is missing, as in Kubernetes. So it is for a CPU request that is to become
// the limit too.
func (s sizing) todaysRequest() int64 {
	request, limit := s.goal.Before.Request(s.Limit), s.goal.Before.Limit(s.Limit)
	if s.Resource == trial.CPU && !hasRoom(s.goal, s.Container) {
		return cmp.Or(limit, request)
	}
	return cmp.Or(request, limit)
}

// plus is like ", plus 20%".
func plus(headroom float64) string {
	if headroom == 0 {
		return ""
	}
	return ", plus " + units.Percent(headroom)
}

// StaysUnlimited is true if a container without a memory limit gets none, whatever the trials show.
func StaysUnlimited(g trial.Goal, f Facts) bool {
	least := Facts{Searched: f.Searched, Need: Figure{Amount: 1}, Live: f.Live, FillsLimit: f.FillsLimit}
	return sizing{least, g, g.Tuning.Headroom.Memory}.memoryLimit().Amount == 0
}

// Unmet says that a limit is below what production has used or will fill, because no more is allowed; "" if it is not.
func Unmet(g trial.Goal, l trial.Searched, limit Value) string {
	if limit.Amount == 0 || limit.Amount == MostForJob(g, l.Limit) {
		return ""
	}
	withHeadroom := float64(limit.Amount) * (1 + headroomOf(g, l.Resource))
	for _, f := range limit.Floors {
		ofProduction := f.Source == trial.FromProduction || f.Source == trial.FromConfigured
		if ofProduction && float64(f.Amount) > withHeadroom {
			return fmt.Sprintf("%s may be %s at most, and production needs more (%s). "+
				"Raise tuning.bounds, or pass --ignore-production",
				l.Limit, l.Resource.Text(l.Max), strings.TrimSuffix(f.Why, cutToBounds))
		}
	}
	return ""
}

// Outgrown says why production does not fit into a memory limit that was chosen before f was known; "" if it fits.
// It applies the same floors without headroom, because a search does not begin again for a figure that grew a little.
func Outgrown(g trial.Goal, f Facts, limit int64) string {
	if limit == 0 {
		return ""
	}
	l := floors{sizing: sizing{Facts: f, goal: g}}
	size, names := l.configured()
	l.add(trial.FromConfigured, size, "%s", names)
	l.addProductionToLimit()
	l.addBesideHeap(limit)
	for _, floor := range l.all {
		cut := limit >= f.Max && floor.Source != trial.FromToday // Unmet judges that
		if height(floor) > limit && !cut {
			return fmt.Sprintf("the trials passed, but the new memory limit of %s in %s may be too low: %s. "+
				"Run it again, or pass --ignore-production",
				l.Resource.Text(limit), f.Container, strings.TrimPrefix(floor.Why, notLowered))
		}
	}
	return ""
}
