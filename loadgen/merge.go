package loadgen

import (
	"cmp"
	"errors"
	"slices"
)

// merge adds what another generator did with its part of the same load. It leaves out what is said about one generator:
// Invalid, Blamed, TooLittle, Notes and Remote. r may be empty, and other has a window.
func (r *Result) merge(other Result) error {
	if r.Window == 0 {
		other.Invalid, other.Blamed, other.TooLittle, other.Notes, other.Remote = r.Invalid, r.Blamed, r.TooLittle, r.Notes, r.Remote
		*r = other
		return nil
	}
	if len(r.ReplicaOK) != len(other.ReplicaOK) || r.Warmup != other.Warmup {
		return errors.New("its result is of another load")
	}
	r.Window = min(r.Window, other.Window) // from the first interruption on, the load was not whole
	r.Complete = r.Complete && other.Complete
	r.Offered += other.Offered
	r.Achieved += other.Achieved
	r.Throughput += other.Throughput
	r.Hits += other.Hits
	r.MaxInFlight += other.MaxInFlight
	r.LateLogin = cmp.Or(r.LateLogin, other.LateLogin)
	r.NewCookies = r.NewCookies.plus(other.NewCookies)
	r.Outcomes = joined(r.Outcomes, other.Outcomes, plus)
	r.Errors = joined(r.Errors, other.Errors, func(first, _ string) string { return first })
	for i, n := range other.ReplicaOK {
		r.ReplicaOK[i] += n
	}
	problems := []error{
		r.Response.Merge(other.Response), r.Service.Merge(other.Service), r.Wait.Merge(other.Wait), r.Lag.Merge(other.Lag),
	}
	r.ByOutcome = joined(r.ByOutcome, other.ByOutcome, func(a, b Distribution) Distribution {
		problems = append(problems, a.Merge(b))
		return a
	})
	for _, stage := range other.Stages {
		problems = append(problems, r.mergeStage(stage))
	}
	for _, kind := range other.Kinds {
		problems = append(problems, r.mergeKind(kind))
	}
	r.Generator.add(other.Generator)
	return errors.Join(problems...)
}

func (r *Result) mergeStage(other StageResult) error {
	i := slices.IndexFunc(r.Stages, func(s StageResult) bool { return s.Number == other.Number })
	if i < 0 { // r was interrupted before it
		r.Stages = append(r.Stages, other)
		return nil
	}
	s := &r.Stages[i]
	s.Window = min(s.Window, other.Window)
	s.Offered += other.Offered
	s.Throughput += other.Throughput
	s.Outcomes = joined(s.Outcomes, other.Outcomes, plus)
	return s.Response.Merge(other.Response)
}

func (r *Result) mergeKind(other KindResult) error {
	i := slices.IndexFunc(r.Kinds, func(k KindResult) bool { return k.Name == other.Name })
	if i < 0 { // commands name their hits when they send the first
		r.Kinds = append(r.Kinds, other)
		return nil
	}
	k := &r.Kinds[i]
	k.Outcomes = joined(k.Outcomes, other.Outcomes, plus)
	k.Statuses = joined(k.Statuses, other.Statuses, plus)
	k.Unexpected = cmp.Or(k.Unexpected, other.Unexpected)
	k.FirstError = cmp.Or(k.FirstError, other.FirstError)
	k.ErrorPages = joined(k.ErrorPages, other.ErrorPages, plus)
	k.Redirected += other.Redirected
	k.RedirectedTo = cmp.Or(k.RedirectedTo, other.RedirectedTo)
	return k.Response.Merge(other.Response)
}

// joined has the keys of both, and adds the values of those that both have. It may change a, which may be nil.
func joined[K comparable, V any](a, b map[K]V, add func(a, b V) V) map[K]V {
	if a == nil {
		return b
	}
	for key, v := range b {
		if old, both := a[key]; both {
			v = add(old, v)
		}
		a[key] = v
	}
	return a
}

func plus(a, b int64) int64 { return a + b }

// add leaves unknown what one of them does not know.
func (g *GeneratorUse) add(other GeneratorUse) {
	g.CPU += other.CPU
	g.Cores += other.Cores
	g.Allowed += other.Allowed
	g.PeakMemory += other.PeakMemory
	g.Periods = sumOfKnown(g.Periods, other.Periods)
	g.ThrottledPeriods = sumOfKnown(g.ThrottledPeriods, other.ThrottledPeriods)
	g.RunDelay = sumOfKnown(g.RunDelay, other.RunDelay)
}

func sumOfKnown[T ~int64](a, b *T) *T {
	if a == nil || b == nil {
		return nil
	}
	return new(*a + *b)
}
