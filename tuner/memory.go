package tuner

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// memory is what the soaks have shown of memory over time.
type memory struct {
	// plateau is the last soak that went on until the service had settled.
	plateau *trial.Trial
	// shown: such a soak, or one of the length that the file gives, passed without memory that is about to reach its limit.
	shown bool
	// filling is a limit that was too small late in a soak. A soak with ample memory finds the plateau.
	filling *bracket
	// last is the newest soak, and unsettled what had not settled at its end.
	last      *trial.Trial
	unsettled []trial.Unsettled
	// growing: it had not settled, and no more memory is worth a soak.
	growing bool
}

// settling lets a soak go on until the service has settled, as far as the budget allows, unless an earlier soak has shown the plateau.
func (s *search) settling(step trial.Step) trial.Step {
	step.Settle, step.PlateauIn = nil, 0
	switch {
	case !step.Soak() || !s.goal.MayGoOn(step.Scenario):
	case step.Purpose == trial.Confirm && s.plateauHolds(step.Settings):
		step.PlateauIn = s.memory.plateau.Number
	default:
		most := max(s.timeToSettle(step), step.Lengths.Window)
		if step.Purpose == trial.Room && s.memory.last != nil { // it has to outlast the soak that it is to explain
			step.Lengths = &trial.Lengths{Warmup: step.Lengths.Warmup, Window: min(max(step.Lengths.Window, s.memory.last.Observation.Window.Round(time.Second)), most)}
		}
		step.Settle = &trial.Settle{Most: most, Sizing: true}
	}
	return step
}

// timeToSettle is the judged time that the budget has for a soak. The trials after it keep theirs, and one soak more: its limits may go up.
func (s *search) timeToSettle(soak trial.Step) time.Duration {
	spent, overhead := s.spent()
	left := s.goal.Tuning.MaxTime - spent - overhead - s.goal.Scenario(soak.Scenario).Warmup
	for _, step := range confirmingOf(s.goal) {
		left -= lengthOf(s.goal, step) + overhead
	}
	return left.Truncate(time.Second)
}

// plateauHolds under these settings if no memory limit is smaller than in its soak. A smaller one will do if the heap that it gives has room
// for the plateau, or if memory does not depend on the limit: it has run into one.
func (s *search) plateauHolds(settings trial.Settings) bool {
	t := s.memory.plateau
	return t != nil && !slices.ContainsFunc(s.limits, func(b bracket) bool {
		switch limit := settings.Limit(b.Limit); {
		case b.Resource != trial.Memory || limit >= t.Step.Settings.Limit(b.Limit):
			return false
		case b.sizesHeap():
			return b.withFullHeap(limit) < b.looseLevel(t)
		}
		return !b.ranOut
	})
}

// readMemory reads how a soak that passed has ended. It returns false if the soak confirms nothing, because the service had not settled.
func (s *search) readMemory(t *trial.Trial) (settled bool) {
	m := &s.memory
	unsettled := m.unsettled
	if at := slices.IndexFunc(unsettled, func(u trial.Unsettled) bool { return u.Outgrows(s.goal, t.Step) }); at >= 0 {
		m.filling = s.bracketOf(trial.Limit{Container: unsettled[at].Container, Resource: trial.Memory})
		m.filling.ranOut = true
		return false
	}
	if len(unsettled) > 0 {
		m.growing = true
		return false
	}
	if t.Step.Settle == nil {
		// An earlier version ended an open soak after two minutes. That says nothing of the plateau.
		m.shown = m.shown || !s.goal.MayGoOn(t.Step.Scenario)
		return m.shown
	}
	for i := range s.limits {
		if b := &s.limits[i]; b.hidesGrowth(t) {
			m.filling = b
			return false
		}
	}
	m.plateau, m.shown = t, true
	for i := range s.limits {
		if b := &s.limits[i]; b.Resource == trial.Memory && t.WentOn() {
			b.plateau = max(b.plateau, levelOf(t, b.Container))
		}
	}
	return true
}

// levelOf is the memory that a container can't give back, or its working set if that is not known.
func levelOf(t *trial.Trial, container string) float64 {
	if held := heldOf(t, container); held > 0 {
		return held
	}
	_, used := usageOf(t, container)
	return used
}

// lackedMemory returns the memory limit that a failed soak outgrew, or nil. A heap that is too small for its live data stays far below the
// limit, and shows as CPU per hit that rises.
func (s *search) lackedMemory(t *trial.Trial) *bracket {
	if s.filledUp(t) {
		b := s.bracketOf(*t.Verdict.Culprit)
		if b != nil && len(t.Observation.Kills) > 0 && t.Verdict.Mode != trial.Crashed {
			b.ranOut = true
		}
		return b
	}
	for _, u := range s.memory.unsettled {
		if b := s.bracketOf(trial.Limit{Container: u.Container, Resource: trial.Memory}); b != nil && u.Metric == metric.CPUUse {
			return b
		}
	}
	return nil
}

// filledUp: the memory ran out later than a short trial lasts.
func (s *search) filledUp(t *trial.Trial) bool {
	if culprit := t.Verdict.Culprit; culprit == nil || culprit.Resource != trial.Memory {
		return false
	}
	short := s.goal.Scenario(s.goal.Tuning.Probe).Duration()
	if kills := t.Observation.Kills; len(kills) > 0 {
		return kills[0].At > short
	}
	return t.Observation.Warmup+t.Observation.Window > 2*short
}

// takesAllMemory: the container takes far more memory than it needs if it may, so ample memory shows no need.
func (s *search) takesAllMemory(b *bracket) bool {
	_, memory := usageOf(s.firstPass, b.Container)
	return memory > 1.5*float64(b.high)
}

// notSettled ends a search whose memory still grew, and lowers none.
func (s *search) notSettled() trial.Step {
	t := s.memory.last
	length := units.Time((t.Observation.Warmup + t.Observation.Window).Round(time.Second))
	why := fmt.Sprintf("the service had not settled after a soak of %s", length)
	if len(t.Observation.Kills) > 0 {
		why = "memory grew into its limit: " + t.Verdict.Why
	}
	step := s.end(trial.NotConfirmed, "")
	r := step.Result
	var facts []string
	for _, u := range s.memory.unsettled {
		if c, _ := r.Settings.Of(u.Container); u.Metric == metric.MemoryUse && c.MemoryLimit > 0 && t.Step.Settle != nil {
			u.Limit = c.MemoryLimit // the one that the user will have
		}
		r.Unsettled, facts = append(r.Unsettled, u), append(facts, fromTheStart(u, t))
	}
	if len(facts) > 0 {
		why += ": " + strings.Join(facts, "; ")
	}
	r.Why = why + ". No memory request or limit is lowered"
	if !s.goal.Scenario(t.Step.Scenario).AutoLength && len(t.Observation.Kills) == 0 {
		r.Why += fmt.Sprintf(". With \"for: auto\" in scenario %s, the soak goes on until memory has settled", t.Step.Scenario)
	}
	r.Covered, r.NotCovered = s.covered(t, nil)
	r.Warnings, r.Notes = trial.Warnings(*t), trial.Notes(*t) // a session for each hit may be why it grows
	if len(t.Observation.Kills) > 0 || slices.ContainsFunc(r.Unsettled, func(u trial.Unsettled) bool { return u.Metric == metric.MemoryUse }) {
		r.Warnings = append(r.Warnings, "no memory limit is enough for a leak: compare heap profiles from the start and the end of a soak")
	}
	step.Reason = r.Why
	return step
}

// fromTheStart is u in words, with the time to the limit as a new Pod would have it: a soak with ample memory may have passed that limit.
func fromTheStart(u trial.Unsettled, soak *trial.Trial) string {
	if _, reaches := u.TimeToLimit(); !reaches {
		return u.String()
	}
	hours := (soak.Observation.Warmup + soak.Observation.Window).Hours() + min((float64(u.Limit)-u.Level)/u.PerHour, 1e6)
	after, limit := max(time.Duration(hours*float64(time.Hour)).Round(time.Minute), time.Minute), trial.Memory.Text(int64(u.Limit))
	u.Limit = 0
	return fmt.Sprintf("%s, and would reach a limit of %s about %s after its start", u, limit, units.Time(after))
}

// keepMemory lowers no memory of a result without a soak that shows it. If memory was seen to grow, the present values stay as they are,
// unless short trials have shown them to be too low.
func (s *search) keepMemory(r *trial.Result) {
	grows := s.memory.growing || s.memory.filling != nil
	if s.memory.shown && !grows {
		return
	}
	for i := range s.limits {
		b := &s.limits[i]
		now, _ := s.goal.Before.Of(b.Container)
		found, _ := r.Settings.Of(b.Container)
		switch {
		case b.Resource != trial.Memory, now.MemoryLimit == 0 && now.MemoryRequest == 0 && !grows:
		case now.MemoryLimit == 0, now.MemoryLimit >= found.MemoryLimit, grows && int64(now.MemoryLimit) >= b.high:
			r.KeepMemory(now, "no soak has shown where the memory settles")
		case now.MemoryRequest > found.MemoryRequest:
			now.MemoryLimit = found.MemoryLimit
			r.KeepMemory(now, "no soak has shown where the memory settles")
		}
	}
}

// memoryEvidence says in a clause how long the memory was watched; "" if no memory limit is searched.
func (s *search) memoryEvidence() string {
	if !slices.ContainsFunc(s.limits, func(b bracket) bool { return b.Resource == trial.Memory }) {
		return ""
	}
	if t := s.memory.plateau; t != nil {
		return fmt.Sprintf("; memory had settled after %s in trial %d", units.Time((t.Observation.Warmup + t.Observation.Window).Round(time.Second)), t.Number)
	}
	o := s.soaks.passed.Observation
	return fmt.Sprintf("; memory was watched for only %s, so slower growth is not ruled out", units.Time((o.Warmup + o.Window).Round(time.Second)))
}
