package live

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/trial"
)

// Review is what the user has to know of new values beside production.
type Review struct {
	// Doubt says why they are not confirmed, although their trials passed; "" if they are.
	Doubt string
	// OnlyTested: no day of production is known, so a memory limit covers only the tested traffic.
	OnlyTested bool
	// Warnings have a remedy, and Notes need none.
	Warnings, Notes []string
}

// Tested is a test, and the values that came of it.
type Tested struct {
	Trials []trial.Trial
	Values trial.Settings
	// Scaled: the values are for another number of replicas, so the CPU of a live Pod is no measure for them.
	Scaled bool
	// Heavier says how to make the test more like production; "": nothing particular is known.
	Heavier string
}

// Review changes no value.
func (e *Evidence) Review(t Tested) (r Review) {
	unread := map[string]bool{}
	for _, searched := range e.Goal.Limits {
		l, facts := searched.Limit, e.policyFacts(searched, t.Trials)
		if facts.TestIsLighter() && (l.Resource == trial.Memory || !t.Scaled) {
			r.warn(e.lighterWarning(facts, t))
		}
		if why := e.unreadWarning(l, t); why != "" && !unread[l.Container] {
			unread[l.Container] = true
			r.warn(why)
		}
		if l.Resource != trial.Memory || e.isLeft(l) && t.Values.Limit(l) == e.Goal.Before.Limit(l) {
			continue
		}
		// A limit that stays anyway rests on neither the test nor the past, so nothing is missing.
		stays := e.staysAnyway(facts) && t.Values.Limit(l) == e.Goal.Before.Limit(l)
		r.warn(e.limitWarning(l, t.Values.Limit(l), stays))
		unknownDay := e.Ignored || !e.isLongEnough(e.peak(l)) && e.whyLimitStays(l) == ""
		r.OnlyTested = r.OnlyTested || unknownDay && !stays
		if !e.Ignored {
			if t.Values.Limit(l) == e.Goal.Before.Limit(l) {
				r.warn(e.nearlyFullWarning(l))
			}
			r.Doubt = cmp.Or(r.Doubt, policy.Outgrown(e.Goal, facts, t.Values.Limit(l)))
			r.Notes = append(r.Notes, e.outlivedNotes(l)...)
		}
	}
	if !e.Ignored && !t.Scaled {
		r.Warnings = slices.Concat(r.Warnings, e.gaps, e.warningsOfPast(t.Values))
	}
	return r
}

// staysAnyway is true of a memory limit that no evidence of production would lower.
func (e *Evidence) staysAnyway(f policy.Evidence) bool {
	f.FillsLimit = f.Heap != nil && f.Heap.Fillable && f.Heap.Share > 0
	return policy.LimitStays(e.Goal, f)
}

func (r *Review) warn(text string) {
	if text != "" {
		r.Warnings = append(r.Warnings, text)
	}
}

func (e *Evidence) lighterWarning(f policy.Evidence, t Tested) string {
	live := e.needOf(f.Limit).use
	tested, used := policy.AmountText(f.Resource, f.Soak.Amount), policy.AmountText(f.Resource, float64(live.Amount))
	if live.Rate > 0 && f.Soak.Rate > 0 {
		tested += " at " + units.Rate(f.Soak.Rate)
		used += " at " + units.Rate(live.Rate)
	}
	before, effect := e.Goal.Before, "so it does not lower the %s of %s"
	if t.Values.Request(f.Limit) < before.Request(f.Limit) || t.Values.Limit(f.Limit) < before.Limit(f.Limit) {
		effect = "so production's usage sets the %s of %s"
	}
	return fmt.Sprintf("the test is lighter than production, "+effect+": the soak used %s, and %s used %s. %s",
		f.Resource.Name(), f.Container, tested, live.Source, used,
		cmp.Or(t.Heavier, "Add the requests that production gets, or raise --rate"))
}

// unreadWarning is about the requests of a container whose usage is not known; "" if it is.
func (e *Evidence) unreadWarning(l trial.Limit, t Tested) string {
	if e.Ignored || !e.Deployed || e.Usage(l).Amount > 0 {
		return ""
	}
	why := cmp.Or(e.noMetrics, errors.New("the metrics API has no usage of a live Pod that has finished its start"))
	switch {
	case t.Scaled:
		return fmt.Sprintf("the values of %s were not compared with what the live Pods use now: %v. "+
			"Compare them with your monitoring before you apply them", l.Container, why)
	case e.whyRequestStays(l) != "":
		return fmt.Sprintf("a request of %s is not lowered, because what the live Pods use is not known: %v. "+
			"To lower it, %s; --ignore-production gives the values of the test alone",
			l.Container, why, e.orPrometheus("let plimsoll read metrics-server"))
	case t.Values.Request(l) < e.Goal.Before.Request(l) && e.Most(l, trial.LiveUsage).Amount == 0:
		return fmt.Sprintf("%s is less than a day old, so its test sizes it. What its live Pods use is not known: %v. "+
			"If they serve users, compare the values with your monitoring", l.Container, why)
	}
	return ""
}

// limitWarning says the most important thing about a new memory limit; "" if there is none.
func (e *Evidence) limitWarning(l trial.Limit, limit int64, stays bool) string {
	today := e.Goal.Before.Limit(l)
	used, killed := e.Most(l, trial.LiveUsage), e.worstHarm(l, trial.LiveKilled)
	lowered := limit > 0 && (today == 0 || limit < today)
	switch {
	case today > 0 && killed.Amount >= today:
		return fmt.Sprintf("today's memory limit of %s is too low: %s was OOM-killed at %s%s. "+
			"Nobody knows how much it wanted, so watch for kills after you apply the result",
			l.Container, killed.Source, policy.AmountText(l.Resource, float64(killed.Amount)), policy.Since(killed.Ago))
	case e.Ignored && limit > 0 && used.Amount > limit:
		return fmt.Sprintf("%s uses %s in %s, more than the new memory limit of %s; that does not count, "+
			"because of --ignore-production. Watch for OOM kills after you apply it",
			used.Source, policy.AmountText(l.Resource, float64(used.Amount)), l.Container, l.Resource.Text(limit))
	case e.Ignored:
		return ""
	case e.whyLimitStays(l) != "" && today > 0 && limit > today:
		return ""
	case e.cacheIsUnsized(l):
		return fmt.Sprintf("the memory of %s is not lowered: %s, and a test does not fill it. "+
			"Set that size in its command, or pass --ignore-production", l.Container, e.unsized[l.Container])
	case stays && e.Goal.Job == nil:
		return ""
	case e.PastIsUnknown(l):
		return e.unknownPastWarning(l)
	case e.heapIsUnknown(l):
		return e.unknownHeapWarning(l)
	case lowered && e.noHistory != nil:
		return fmt.Sprintf("the memory limit of %s was not compared with the peaks in Prometheus: %v",
			l.Container, e.noHistory)
	case lowered && e.blind != "":
		return fmt.Sprintf("the memory limit of %s is lowered, although %s", l.Container, e.blind)
	case lowered && e.HasPast && e.heapShrinks(l.Container) && !e.heapIsRecorded:
		return fmt.Sprintf("the heap of %s shrinks, because its live data is small now. If it holds far more at "+
			"other times, tune at such a time, or give Prometheus its metrics (docs/values.md)", l.Container)
	case lowered && e.Most(l, trial.LiveSampled).Amount > 0 && !e.isLongEnough(e.Most(l, trial.LivePeak)):
		return fmt.Sprintf("only samples show the past memory of %s, so its limit has a wider margin: %v. "+
			"Watch for OOM kills after you apply it", l.Container, e.WhyNoKernelPeak())
	}
	return ""
}

// WhyNoKernelPeak is the reason if the kernel's peak of a day is not known.
func (e *Evidence) WhyNoKernelPeak() error {
	if e.Goal.Job != nil {
		return errors.New("nothing has recorded the kernel's peak")
	}
	return cmp.Or(e.noKernel, errors.New("no live container has run for a day"))
}

func (e *Evidence) unknownPastWarning(l trial.Limit) string {
	if e.Goal.Job != nil {
		return fmt.Sprintf("the values of %s are not lowered, because nothing shows what its real runs used%s. "+
			"To lower them, %s; --ignore-production gives the values of the test alone",
			l.Container, because(e.noHistory), e.orPrometheus("let a VPA in Off mode watch a run"))
	}
	return fmt.Sprintf("the memory limit of %s is not lowered, because nothing shows its peak of the last day: %v. "+
		"To lower it, %s; --ignore-production gives the value of the test alone",
		l.Container, cmp.Or(e.noHistory, e.WhyNoKernelPeak()), e.orPrometheus("let plimsoll run cat in a day-old Pod"))
}

func (e *Evidence) unknownHeapWarning(l trial.Limit) string {
	why := cmp.Or(e.noCounters, e.noKernel, errors.New("no live JVM has shown its heap for a day"))
	return fmt.Sprintf("the heap of %s keeps its size, because its live data in production is not known: %v. "+
		"To shrink it, %s (docs/values.md); --ignore-production gives the value of the test alone", l.Container, why,
		"let plimsoll read the JVM's counters in a Pod that is a day old, or its metrics in Prometheus")
}

func (e *Evidence) orPrometheus(remedy string) string {
	if e.HasPrometheus {
		return remedy
	}
	return "pass --prometheus-url, or " + remedy
}

func because(err error) string {
	if err == nil {
		return ""
	}
	return ": " + err.Error()
}

func (e *Evidence) outlivedNotes(l trial.Limit) (notes []string) {
	for _, harm := range e.harms {
		if harm.Limit != l || !e.isOutlived(harm) {
			continue
		}
		what := "OOM kill"
		if harm.Kind == trial.LiveEvicted {
			what = "eviction"
		}
		notes = append(notes, fmt.Sprintf("the %s of %s%s does not count: its peak since then is %s",
			what, l.Container, policy.Since(harm.Ago), policy.AmountText(l.Resource, float64(e.peak(l).Amount))))
	}
	return notes
}
