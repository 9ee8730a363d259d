package tuner

import (
	"cmp"
	"slices"

	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// limit is all that a search knows of one limit. It collects facts, and the policy makes sizes of them.
type limit struct {
	bracket
	facts policy.Evidence
	// sizes are the values for the next trials, and recommended are those of the result. Both are set once all trials
	// are read.
	sizes, recommended policy.Sizes
	// warm: this CPU limit is not searched, and the request follows usage.
	warm bool
	// ranOut: memory has grown into its limit in a soak. hadAmple: a soak has had ample memory since.
	ranOut, hadAmple bool
	// unsettled: the search has ended before a trial showed where the memory settles.
	unsettled bool
	jvm
}

func (s *search) newLimit(searched trial.Searched) limit {
	l := limit{bracket: newBracket(searched, s.goal.Steps, s.firstPass), warm: policy.IsWarm(s.goal, searched.Limit)}
	l.facts.Searched = searched
	if l.Resource == trial.Memory {
		l.facts.Shared = sharedOf(s.firstPass, l.Container)
		l.facts.Production = policy.ProductionOf(l.Limit, s.liveUses(l.Limit))
		s.findHeap(&l)
		if policy.StaysUnlimited(s.goal, l.facts) { // without a limit, a full heap is a share of the node
			l.jvm, l.facts.Heap = jvm{unlimitedHeap: l.facts.Heap}, nil
		}
		if l.facts.Heap != nil {
			s.readResidentHeap(&l.facts)
		}
	}
	return l
}

// raise follows a trial that should have passed. Its load was that many times the one for which the need is known.
func (l *limit) raise(t *trial.Trial, heavier float64) {
	f := policy.Failure{Value: t.Step.Settings.Limit(l.Limit), Trial: t.Number}
	if l.Resource == trial.CPU {
		f.AboveRequest = t.Step.Purpose != trial.Probe && f.Value > t.Step.Settings.Request(l.Limit)
		if !slices.ContainsFunc(l.facts.Failures, func(f policy.Failure) bool { return f.Heavier >= heavier }) {
			f.Heavier = heavier
		}
	}
	if f.Value > 0 {
		l.facts.Failures = append(l.facts.Failures, f)
	}
}

// size completes the facts of each limit, and applies the policy.
func (s *search) size() {
	for i := range s.limits {
		l := &s.limits[i]
		f, shownBy := &l.facts, cmp.Or(l.passed, s.firstPass)
		f.Need = figureOf(shownBy, float64(l.high))
		f.Measured = l.measured
		f.Production = policy.ProductionOf(l.Limit, s.liveUses(l.Limit))
		f.Soak = policy.LightestSoak(s.trials, l.Limit)
		f.Passed = l.passed != nil && l.passed.Step.Settings.Limit(l.Limit) == l.high
		if stepDown*float64(l.high) <= float64(l.earlierNeed) {
			f.Earlier = 0
		}
		if l.Resource == trial.Memory {
			f.LiveDataUnread = l.collects && l.filled == nil
			f.FillsLimit = f.FillsLimit || f.Passed && float64(l.high) < l.held && l.earlierNeed == 0
			f.Used, f.Files = s.memoryUsed(l.Container), s.filesBeyond(l, cmp.Or(l.filled, shownBy))
			f.Stall = s.stallIn(l)
			s.addLevels(l)
		} else if f.Warm = s.warmUse(l.Container); l.warm {
			f.Need.Amount, _ = usageOf(s.firstPass, l.Container)
		}
		l.decide(s.goal, *f)
	}
}

// decide sets the values that the policy gives for the evidence.
func (l *limit) decide(goal trial.Goal, e policy.Evidence) {
	l.sizes = policy.SizeForTrials(goal, e)
	l.recommended = policy.Size(goal, e)
}

func figureOf(t *trial.Trial, amount float64) policy.Figure {
	return policy.Figure{Amount: amount, Trial: t.Number}
}

// liveUses are the newest facts from production. A figure that has hardly grown stays as it was, or the confirming trials would never end.
// A warm CPU request needs no new trial, so it follows the newest figure: the median of the first readings may be a
// spike.
func (s *search) liveUses(l trial.Limit) (all []trial.LiveUse) {
	sizedFor := map[trial.LiveKind]trial.LiveUse{}
	for _, t := range s.trials {
		if len(t.Observation.Live) > 0 {
			all = nil
		}
		for _, use := range t.Observation.Live {
			if use.Limit != l {
				continue
			}
			so, seen := sizedFor[use.Kind]
			outgrew := policy.Outgrew(s.goal, l.Resource, float64(so.Amount), float64(use.Amount))
			mayFill := use.Kind == trial.LiveUnreclaimable && // until it raises the limit, it changes no value
				!policy.IsNearlyFull(s.goal, float64(so.Amount), float64(s.goal.Before.Limit(l)))
			if !seen || outgrew || use.Amount == 0 || mayFill || policy.IsWarm(s.goal, l) {
				sizedFor[use.Kind] = use
			}
			kept := sizedFor[use.Kind]
			kept.Rate = use.Rate // it is read after the first soak
			all = append(slices.DeleteFunc(all, func(u trial.LiveUse) bool { return u.Kind == use.Kind }), kept)
		}
	}
	return all
}

// memoryUsed is the working set of the last soak that passed, or of the one that showed the plateau if that is larger. Before any has
// passed, it is that of the last short trial.
func (s *search) memoryUsed(container string) (used policy.Figure) {
	soaked := false
	for i := range s.trials {
		t := &s.trials[i]
		if t.Step.Purpose == trial.Stalled {
			continue
		}
		if memory := workingSetOf(t, container); memory > 0 && t.Verdict.Judgement == trial.Pass && !s.hadFullHeap(t, container) && (t.Step.Soak() || !soaked) {
			used, soaked = figureOf(t, memory), t.Step.Soak()
		}
	}
	if t := s.soaks.plateau; t != nil && !s.hadFullHeap(t, container) && workingSetOf(t, container) > used.Amount {
		return figureOf(t, workingSetOf(t, container))
	}
	return used
}

// filesBeyond compares the mapped files of all replicas, under test or not, with those that t paid for. The kernel charges the pages of a
// file to whoever reads them first: on a node of a cluster that is one Pod, and the next ones find them in the page cache. Local trials
// each begin without them.
func (s *search) filesBeyond(l *limit, t *trial.Trial) float64 {
	var most, covered float64
	for i := range s.trials {
		if own, beside := mappedInCluster(&s.trials[i], l.Container); max(own, beside) > most+covered {
			most = max(own, beside)
		}
		if s.trials[i].Number >= t.Number && s.trials[i].Verdict.Judgement == trial.Pass { // a few more pages are not worth new confirming trials
			covered = float64(l.high) * s.goal.Tuning.Headroom.Memory
		}
	}
	own, _ := mappedInCluster(t, l.Container)
	return max(most-own, 0)
}

// mostOf is the largest figure among the replicas of a container; 0 is "not known".
func mostOf(t *trial.Trial, container string, figure func(trial.ContainerUse) float64) (most float64) {
	for _, c := range t.Observation.Containers {
		if c.Container == container {
			most = max(most, figure(c))
		}
	}
	return most
}

// known is 0 for a figure that is not.
func known[T float64 | scenarios.Bytes](figure *T) float64 {
	if figure == nil {
		return 0
	}
	return float64(*figure)
}

// usageOf is the mean CPU in millicores and the largest working set in bytes.
func usageOf(t *trial.Trial, container string) (cpu, memory float64) {
	return 1000 * mostOf(t, container, func(c trial.ContainerUse) float64 { return known(c.CPU) }), workingSetOf(t, container)
}

func workingSetOf(t *trial.Trial, container string) float64 {
	return mostOf(t, container, func(c trial.ContainerUse) float64 { return known(c.WorkingSet) })
}

// heldOf is the memory that a container can't give back: its mapped files, and all that is not page cache. The kernel's high-water mark
// adds the start, and peaks between two samples. Without such figures it is the working set.
func heldOf(t *trial.Trial, container string) float64 { return mostOf(t, container, heldBy) }

// heldBy returns the most memory that one replica could not have given back.
func heldBy(c trial.ContainerUse) float64 {
	if c.AnonPeak == nil || c.MappedFile == nil {
		return known(c.WorkingSet)
	}
	held := *c.AnonPeak
	if c.MemoryPeak != nil && c.FilePeak != nil {
		held = max(held, *c.MemoryPeak-*c.FilePeak)
	}
	return float64(held + *c.MappedFile)
}

// mappedInCluster is 0 if the trial was local.
func mappedInCluster(t *trial.Trial, container string) (own, beside float64) {
	if !slices.ContainsFunc(t.Observation.Containers, func(c trial.ContainerUse) bool { return c.Source != "" }) {
		return 0, 0
	}
	return mostOf(t, container, func(c trial.ContainerUse) float64 { return known(c.MappedFile) }),
		mostOf(t, container, func(c trial.ContainerUse) float64 { return known(c.MappedBeside) })
}

// leastShared is more than the kernel's counts of a single process differ by.
const leastShared = float64(2 * scenarios.MiB)

// sharedOf is what forked processes share.
func sharedOf(t *trial.Trial, container string) float64 {
	if shared := mostOf(t, container, func(c trial.ContainerUse) float64 { return known(c.Shared) }); shared >= leastShared {
		return shared
	}
	return 0
}
