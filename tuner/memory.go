package tuner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// settling lets a soak age the service, and go on until the service has settled, as far as the budget allows.
// Neither is needed if an earlier soak has shown the plateau.
func (s *search) settling(step trial.Step) trial.Step {
	step.Settle, step.Ageing, step.PlateauIn, step.KeptLimits, step.KnownLevels = nil, nil, 0, nil, nil
	switch {
	case !step.Soak() || !s.goal.MayGoOn(step.Scenario):
	case step.Purpose == trial.Confirm && s.plateauHolds(step.Settings):
		step.PlateauIn = s.soaks.plateau.Number
		if s.soaks.plateau.Observation.WasAged() {
			step = s.goal.Shortened(step)
		}
		if s.shrinksHeap(step.Settings) { // a smaller heap collects more often, which the CPU request has to cover
			step = withAgeing(s.goal, s.trials, step)
		}
	default:
		step = withAgeing(s.goal, s.trials, step)
		most := max(s.timeToSettle(step), step.Lengths.Window)
		if step.Purpose == trial.Room && s.soaks.last != nil { // it has to outlast the soak that it is to explain
			step.Lengths = &trial.Lengths{Warmup: step.Lengths.Warmup, Window: min(max(step.Lengths.Window, s.soaks.last.Observation.Window.Round(time.Second)), most)}
		}
		step.Settle = &trial.Settle{Most: most, Sizing: true}
		s.addKeptLimits(&step)
	}
	return step
}

// withAgeing returns the soak with a fast load before it, unless such a load has been of no use in the trials so far.
func withAgeing(goal trial.Goal, trials []trial.Trial, soak trial.Step) trial.Step {
	var passed trial.Trial
	var isolated *bool
	for _, t := range trials {
		if t.Observation.Aged != nil && !t.Observation.WasAged() {
			return soak
		}
		if t.Verdict.Judgement == trial.Pass && t.Step.Rate == 0 {
			passed = t
		}
		isolated = cmp.Or(t.Observation.Isolated, isolated)
	}
	passed.Observation.Isolated = isolated // a later trial that failed may have seen a shared dependency
	return goal.WithAgeing(soak, passed)
}

// addKeptLimits spares a soak the wait for a level that no limit depends on. The request still does, unless the live
// Pods have shown it.
func (s *search) addKeptLimits(soak *trial.Step) {
	for _, l := range s.goal.Limits {
		// Without a first trial that passed, this is the soak of an earlier result.
		if s.firstPass == nil && policy.LimitStays(s.goal, policy.Evidence{Searched: l}) {
			soak.KeptLimits = append(soak.KeptLimits, l.Container)
		}
	}
	for _, l := range s.limits {
		if l.Resource == trial.Memory && l.sizes.Limit.IsGenerous() {
			soak.KeptLimits = append(soak.KeptLimits, l.Container)
		}
		if !policy.LimitStays(s.goal, l.facts) || l.sizes.Limit.Floors[0].Source != trial.FromToday {
			continue
		}
		soak.KeptLimits = append(soak.KeptLimits, l.Container)
		if policy.ProductionShowsLevel(l.facts, mostInSeconds(s.firstPass, l.Container, 0, anonymous)) {
			soak.KnownLevels = append(soak.KnownLevels, l.Container)
		}
	}
}

// timeToSettle is the judged time that the budget has for a soak. The trials after it keep theirs, and one soak more: its limits may go up.
func (s *search) timeToSettle(soak trial.Step) time.Duration {
	spent, overhead := s.spent()
	left := s.goal.Tuning.MaxTime - spent - overhead - s.goal.Scenario(soak.Scenario).Warmup
	if soak.Ageing != nil {
		left -= soak.Ageing.Length
	}
	for _, step := range confirmingOf(s.goal) {
		left -= lengthOf(s.goal, step) + overhead
	}
	return left.Truncate(time.Second)
}

// plateauHolds under these settings if no memory limit is smaller than in its soak. A smaller one will do if the policy has given a known
// heap its room, or if memory does not depend on the limit: it has run into one.
func (s *search) plateauHolds(settings trial.Settings) bool {
	t := s.soaks.plateau
	return t != nil && !slices.ContainsFunc(s.limits, func(l limit) bool {
		return l.Resource == trial.Memory && settings.Limit(l.Limit) < t.Step.Settings.Limit(l.Limit) && l.facts.Heap == nil && !l.ranOut
	})
}

// shrinksHeap reports whether the settings give a heap less room than it had in the soak that has shown the plateau.
func (s *search) shrinksHeap(settings trial.Settings) bool {
	before := s.soaks.plateau.Step.Settings
	return slices.ContainsFunc(s.limits, func(l limit) bool {
		return l.facts.Heap != nil && l.facts.Ceiling(settings.Limit(l.Limit)) < l.facts.Ceiling(before.Limit(l.Limit))
	})
}

// readSettling reads how a soak that passed has ended. It returns false if the soak confirms nothing, because the service had not settled.
func (s *search) readSettling(t *trial.Trial) (settled bool) {
	k := &s.soaks
	if at := slices.IndexFunc(k.unsettled, func(u trial.Unsettled) bool { return u.Outgrows(s.goal, t.Step) }); at >= 0 {
		k.filling = s.memoryOf(k.unsettled[at].Container)
		k.filling.ranOut = true
		return false
	}
	if k.growing = len(k.unsettled) > 0; k.growing {
		return false
	}
	if t.Step.Settle == nil {
		k.shown = k.shown || (!s.goal.MayGoOn(t.Step.Scenario) && t.Step.Purpose != trial.Room)
		return k.shown
	}
	for i := range s.limits {
		switch l := &s.limits[i]; {
		case slices.Contains(t.Step.CollectedHeaps, l.Container) && l.Resource == trial.Memory:
			if !s.readFullHeap(l, t) {
				return false
			}
		case l.collects:
			return false
		case l.hidesGrowth(t):
			k.filling = l
			return false
		}
	}
	k.plateau, k.shown = t, true
	return true
}

// addLevels adds to the facts of a memory limit the most that the container has held, and its slow growth. Probes do
// not count for a program that takes more memory under a higher limit, because they had other limits. Without a
// known heap, such a program may fill any limit, so only a soak counts that had to wait for its growth.
func (s *search) addLevels(l *limit) {
	f := &l.facts
	passesWithLess := f.Passed && float64(l.high) < l.held
	wasLucky := l.failed != nil && fineRatio*stepDown*float64(l.high) > l.held // one step down may pass by chance
	hasHeap := f.Heap != nil && f.Heap.Share > 0
	adapts := hasHeap || (passesWithLess && !wasLucky)
	usualFiles, _ := mappedInCluster(cmp.Or(l.passed, s.firstPass), l.Container)
	for i := range s.trials {
		t := &s.trials[i]
		showsLevel := t.Step.Purpose == trial.Room && t.Step.Change != nil && len(t.Observation.Kills) == 0
		isFurther := hasHeap && t.Step.Purpose == trial.Shape // such a scenario has the printed limit too
		showsNeed := !adapts || isFurther || (t.Step.Soak() && (hasHeap || t.WentOn()))
		counts := t.Verdict.Judgement == trial.Pass && t.Step.Purpose != trial.Stalled && showsNeed
		if t.Number < s.firstPass.Number || !(counts || showsLevel) || s.hadFullHeap(t, l.Container) {
			continue
		}
		files, _ := mappedInCluster(t, l.Container)
		held := heldOf(t, l.Container) - max(files-usualFiles, 0) // the other files count as f.Files
		f.Held = max(f.Held, held)
		if policy.Outgrew(s.goal, trial.Memory, max(f.Level.Amount, f.Need.Amount), held) {
			f.Level = figureOf(t, held)
		}
	}
	if t := s.soaks.plateau; t != nil {
		f.Growth = s.goal.SlowGrowth(*t, l.Container)
	}
}

// lackedMemory returns the memory limit that a failed soak outgrew, or nil. A heap that is too small for its live data stays far below the
// limit, and shows as CPU per hit that rises.
func (s *search) lackedMemory(t *trial.Trial) *limit {
	if s.filledUp(t) {
		l := s.limitOf(*t.Verdict.Culprit)
		if l != nil && len(t.Observation.Kills) > 0 && t.Verdict.Mode != trial.Crashed {
			l.ranOut = true
		}
		return l
	}
	for _, u := range s.soaks.unsettled {
		if l := s.memoryOf(u.Container); l != nil && u.Metric == metric.CPUUse {
			return l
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

// notSettled ends a search whose memory still grew, and lowers none.
func (s *search) notSettled() trial.Step {
	t := s.soaks.last
	length := units.Time((t.Observation.Warmup + t.Observation.Window).Round(time.Second))
	why := fmt.Sprintf("the service had not settled after a soak of %s", length)
	if len(t.Observation.Kills) > 0 {
		why = "memory grew into its limit: " + t.Verdict.Why
	}
	step := s.end(trial.NotConfirmed, "")
	r := step.Result
	var facts []string
	for _, u := range s.soaks.unsettled {
		if c, _ := r.Settings.Of(u.Container); u.Metric == metric.MemoryUse && !u.LiveData && c.MemoryLimit > 0 && t.Step.Settle != nil {
			u.Limit = c.MemoryLimit // the one that the user will have
		}
		r.Unsettled, facts = append(r.Unsettled, u), append(facts, fromTheStart(u, t))
	}
	if len(facts) > 0 {
		why += ": " + strings.Join(facts, "; ")
	}
	r.Why = why + nothingLowered
	if !s.goal.Scenario(t.Step.Scenario).AutoLength && len(t.Observation.Kills) == 0 {
		r.Why += fmt.Sprintf(". With \"for: auto\" in scenario %s, the soak goes on until memory has settled", t.Step.Scenario)
	}
	r.Covered, r.NotCovered = s.covered(t, nil)
	r.Warnings, r.Notes = trial.Warnings(*t), trial.Notes(*t) // a session for each hit may be why it grows
	if len(t.Observation.Kills) > 0 {
		r.Warnings = append(r.Warnings, "if this is a leak, a higher memory limit only delays the OOM kill: compare heap profiles from the start and the end of a soak")
	}
	step.Reason = r.Why
	return step
}

// fromTheStart is u in words, with the time to the limit as a new Pod would have it: a soak with ample memory may have passed that limit.
func fromTheStart(u trial.Unsettled, soak *trial.Trial) string {
	if _, reaches := u.TimeToLimit(); !reaches || u.LiveData {
		return u.String()
	}
	hours := (soak.Observation.Warmup + soak.Observation.Window).Hours() + min((float64(u.Limit)-u.Level)/u.PerHour, 1e6)
	after, limit := max(time.Duration(hours*float64(time.Hour)).Round(time.Minute), time.Minute), trial.Memory.Text(int64(u.Limit))
	u.Limit = 0
	return fmt.Sprintf("%s, and would reach a limit of %s about %s after its start", u, limit, units.Time(after))
}

// memoryEvidence says in a clause how long the memory was watched; "" if no memory limit is searched.
func (s *search) memoryEvidence() string {
	if !slices.ContainsFunc(s.limits, func(l limit) bool { return l.Resource == trial.Memory }) {
		return ""
	}
	if t := s.soaks.plateau; t != nil {
		return fmt.Sprintf("; memory had settled after %s in trial %d", units.Time((t.Observation.Warmup + t.Observation.Window).Round(time.Second)), t.Number)
	}
	o := s.soaks.passed.Observation
	return fmt.Sprintf("; memory was watched for only %s, so slower growth is not ruled out", units.Time((o.Warmup + o.Window).Round(time.Second)))
}
