package session

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/trial"
)

// liveUse is what production has shown. It may have run for days, and a trial runs for minutes.
type liveUse struct {
	// largest has one entry for each limit and kind. Its Covers is the longest of all entries.
	largest []trial.LiveUse
	// usual has the busiest Pod of each reading of the metrics.
	usual map[trial.Limit][]trial.LiveUse
	// uncapped says, by container, which setting of a cache could not be read.
	uncapped map[string]string
	// unread is why a reading of the metrics failed, noPeak why one of the kernel's peaks did, and unrecorded why Prometheus did.
	unread, noPeak, unrecorded error
}

// starting is how long the CPU usage of a container says more about its start than about its traffic.
const starting = 3 * time.Minute

// add takes one reading.
func (m *liveUse) add(seen ...trial.LiveUse) {
	if m.usual == nil {
		m.usual, m.uncapped = map[trial.Limit][]trial.LiveUse{}, map[string]string{}
	}
	busiest := map[trial.Limit]trial.LiveUse{}
	for _, use := range seen {
		if use.Kind == trial.LiveUnseen {
			m.uncapped[use.Container] = use.Source
			continue
		}
		if use.Kind == trial.LiveUsage && use.Amount > busiest[use.Limit].Amount && (use.Resource == trial.Memory || use.Covers == 0 || use.Covers > starting) {
			busiest[use.Limit] = use
		}
		at := slices.IndexFunc(m.largest, func(u trial.LiveUse) bool { return u.Limit == use.Limit && u.Kind == use.Kind })
		if at < 0 {
			at, m.largest = len(m.largest), append(m.largest, use)
		}
		so := &m.largest[at]
		if so.Covers = max(so.Covers, use.Covers); use.Amount > so.Amount {
			so.Amount, so.Source = use.Amount, use.Source
		}
	}
	for l, use := range busiest {
		m.usual[l] = append(m.usual[l], use)
	}
}

// addSeenIn takes from a trial the caches that its processes showed, and the peaks and kills of Pods that may be gone since.
func (m *liveUse) addSeenIn(programs []trial.Program, earlier []trial.LiveUse) {
	for _, p := range programs {
		for _, seen := range []*trial.LiveUse{p.Cache, p.Saving} {
			if seen != nil {
				use := *seen
				use.Container = p.Container
				m.add(use)
			}
		}
	}
	m.add(slices.DeleteFunc(slices.Clone(earlier), func(u trial.LiveUse) bool { return u.Kind != trial.LivePeak && u.Kind != trial.LiveKilled })...)
}

// most is zero if nothing of that kind was seen.
func (m liveUse) most(l trial.Limit, kind trial.LiveKind) trial.LiveUse {
	found, _ := lists.Find(m.largest, func(u trial.LiveUse) bool { return u.Limit == l && u.Kind == kind })
	return found
}

// usually is the median reading: a request is not for a rare spike.
func (m liveUse) usually(l trial.Limit) trial.LiveUse {
	all := slices.SortedStableFunc(slices.Values(m.usual[l]), func(a, b trial.LiveUse) int { return cmp.Compare(a.Amount, b.Amount) })
	if len(all) == 0 {
		return trial.LiveUse{}
	}
	return all[len(all)/2]
}

// liveFacts are what the policy has to know of production, one of each kind for each limit. Assumed traffic may be far lighter than the real
// one, so then all that the live Pods use counts, also with --ignore-production.
func (r *run) liveFacts() (all []trial.LiveUse) {
	assumed := len(r.bed.file.Traffic.Assumed) > 0 && r.bed.deployed != nil
	for _, searched := range r.bed.goal.Limits {
		l := searched.Limit
		add := func(kind trial.LiveKind, use trial.LiveUse) {
			if use.Kind = kind; use.Amount > 0 {
				all = append(all, use)
			}
		}
		most := r.live.most(l, trial.LiveUsage)
		if assumed && most.Amount == 0 {
			all = append(all, trial.LiveUse{Limit: l, Kind: trial.LiveUnknown, Source: "the traffic is assumed, and the live Pods' usage is not known"})
		}
		add(trial.LiveUsage, r.liveUsage(l, assumed))
		if r.Uncompared || l.Resource != trial.Memory {
			continue
		}
		add(trial.LiveHeld, most)
		for _, kind := range []trial.LiveKind{trial.LivePeak, trial.LiveKilled, trial.LiveCache, trial.LiveSaving, trial.LiveTmpfs} {
			add(kind, r.live.most(l, kind))
		}
		if given := r.live.most(l, trial.LiveLimit); given.Amount > r.bed.goal.Before.Limit(l) {
			add(trial.LiveLimit, given)
		}
		if why := r.unseen(l); why != "" {
			all = append(all, trial.LiveUse{Limit: l, Kind: trial.LiveUnseen, Source: why})
		}
		if r.uncapped(l) {
			all = append(all, trial.LiveUse{Limit: l, Kind: trial.LiveUnknown, Source: r.unseen(l)})
		}
	}
	return all
}

// liveUsage is what a request has to cover.
func (r *run) liveUsage(l trial.Limit, assumed bool) (use trial.LiveUse) {
	switch {
	case assumed:
		use = r.live.most(l, trial.LiveUsage)
	case !r.Uncompared:
		use = r.live.usually(l)
	}
	for _, past := range cmp.Or(r.past, &past{}).used {
		if past.Limit == l && past.Amount > use.Amount {
			use = past
		}
	}
	return use
}

// unseen says why nothing shows how much memory production may need; "" if something does, or if there is no production yet.
func (r *run) unseen(l trial.Limit) string {
	if r.uncapped(l) {
		return r.live.uncapped[l.Container]
	}
	if r.bed.age > policy.EnoughPast && !r.coversADay(l) {
		return "its last day is not known"
	}
	return ""
}

// uncapped: the container has a cache, and neither its settings nor its processes tell the size.
func (r *run) uncapped(l trial.Limit) bool {
	return r.live.uncapped[l.Container] != "" && r.live.most(l, trial.LiveCache).Amount == 0
}

// coversADay: a source has watched for long enough. For a Job, one run is enough.
func (r *run) coversADay(l trial.Limit) bool {
	peak := r.live.most(l, trial.LivePeak)
	return peak.Covers >= policy.EnoughPast || peak.Amount > 0 && r.bed.goal.Job != nil
}

// finishLive says what production means for the values of an answer.
func (r *run) finishLive(trials []trial.Trial, a answer) {
	values := a.values()
	values.OnlyTested = slices.ContainsFunc(values.Parts, func(p trial.Result) bool { return p.OnlyTested })
	if len(r.members) > 0 || values.Settings == nil {
		return
	}
	for _, l := range r.bed.goal.Limits {
		warnings := []string{r.lighter(l.Limit, trials, values)}
		if l.Resource == trial.Memory {
			if why := r.outgrown(l.Limit, values); why != "" && !r.Uncompared {
				a.doubt(why)
			}
			values.OnlyTested = values.OnlyTested || r.Uncompared || !r.coversADay(l.Limit) && r.unseen(l.Limit) == ""
			warnings = append(warnings, r.memoryWarning(l.Limit, values.Settings))
		}
		values.Warnings = append(values.Warnings, slices.DeleteFunc(warnings, func(text string) bool { return text == "" })...)
	}
}

// outgrown says why production does not fit into a memory limit that was chosen before that was known; "" if it fits. A heap is the
// policy's business: it may be smaller under the new limit.
func (r *run) outgrown(l trial.Limit, values *trial.Result) string {
	limit, today := values.Settings.Limit(l), r.bed.goal.Before.Limit(l)
	if why := r.unseen(l); why != "" && limit > 0 && (today == 0 && r.live.most(l, trial.LiveLimit).Amount == 0 || limit < today) {
		return fmt.Sprintf("the trials passed, but the memory limit of %s may be too low: %s. Pass --ignore-production to accept it", l.Container, why)
	}
	heap, _ := r.bed.goal.HeapOf(l.Container)
	hasHeap := heap.Fillable && heap.Share > 0 || slices.ContainsFunc(values.Evidence, func(e trial.Evidence) bool {
		return e.Limit == l && slices.ContainsFunc(e.Floors, func(f trial.Floor) bool { return f.Source == trial.FromHeap })
	})
	lowered := today == 0 || limit < today
	for _, kind := range []trial.LiveKind{trial.LiveUsage, trial.LivePeak, trial.LiveKilled, trial.LiveCache} {
		use := r.live.most(l, kind)
		if excused := hasHeap && (kind == trial.LiveUsage || kind == trial.LivePeak) || kind == trial.LivePeak && !lowered; !excused && limit > 0 && use.Amount >= limit {
			return fmt.Sprintf("the trials passed, but the new memory limit of %s in %s does not cover %s (%s). Run it again, or pass --ignore-production",
				trial.Memory.Text(limit), l.Container, amountText(use), use.Source)
		}
	}
	return ""
}

func amountText(use trial.LiveUse) string {
	return use.Resource.Text(use.Resource.RoundUp(float64(use.Amount)))
}

// memoryWarning says what the user has to know of new memory values beside production; "" if nothing.
func (r *run) memoryWarning(l trial.Limit, values trial.Settings) string {
	before, limit := r.bed.goal.Before, values.Limit(l)
	today, used, killed := before.Limit(l), r.live.most(l, trial.LiveUsage), r.live.most(l, trial.LiveKilled)
	lowered := limit > 0 && (today == 0 || limit < today)
	switch {
	case today > 0 && killed.Amount >= today:
		return fmt.Sprintf("today's memory limit of %s is too low: %s was OOM-killed at %s. Nobody knows how much it wanted, so watch for kills after you apply the result",
			l.Container, killed.Source, amountText(killed))
	case r.Uncompared && limit > 0 && used.Amount > limit:
		return fmt.Sprintf("%s uses %s in %s, more than the new memory limit of %s; that does not count, because of --ignore-production. "+
			"Watch for OOM kills after you apply it", used.Source, amountText(used), l.Container, trial.Memory.Text(limit))
	case r.Uncompared, r.unseen(l) != "" && today > 0 && limit > today:
	case r.uncapped(l):
		return fmt.Sprintf("the memory of %s is not lowered: %s, and a test does not fill it. Set that size in its command, or pass --ignore-production",
			l.Container, r.unseen(l))
	case r.unseen(l) != "":
		return r.unknownPast(l)
	case r.live.unrecorded != nil && lowered:
		return fmt.Sprintf("the memory limit of %s was not compared with the peaks in Prometheus: %v", l.Container, r.live.unrecorded)
	case r.bed.deployed != nil && used.Amount == 0 && (lowered || values.Request(l) < before.Request(l)):
		return fmt.Sprintf("the values of %s were not compared with what the live Pods use now: %v. Compare them with your monitoring before you apply them",
			l.Container, cmp.Or(r.live.unread, errors.New("the metrics API has no usage of the live Pods")))
	}
	return ""
}

// unknownPast says why the memory limit stays, and how to get the evidence.
func (r *run) unknownPast(l trial.Limit) string {
	why, remedy := cmp.Or(r.live.unrecorded, r.live.noPeak, errors.New("no live container has run for a day")), "let a VPA in Off mode watch for a day"
	if r.bed.goal.Job != nil {
		why, remedy = cmp.Or(r.live.unrecorded, errors.New("the cluster has kept none of its runs")), "keep a successful run"
	}
	if r.Prometheus.URL == "" {
		remedy = "pass --prometheus-url, or " + remedy
	}
	return fmt.Sprintf("the memory limit of %s is not lowered, because nothing shows its peak of the last day: %v. "+
		"To lower it, %s; --ignore-production gives the value of the test alone", l.Container, why, remedy)
}

// lighter has both figures if the live Pods use clearly more than the last soak that passed; else it is "".
func (r *run) lighter(l trial.Limit, trials []trial.Trial, values *trial.Result) string {
	var tested float64
	for _, t := range trials {
		for _, c := range t.Observation.Containers {
			switch {
			case c.Container != l.Container || !t.Step.Soak() || t.Verdict.Judgement != trial.Pass:
			case l.Resource == trial.CPU && c.CPU != nil:
				tested = 1000 * *c.CPU
			case l.Resource == trial.Memory && c.WorkingSet != nil:
				tested = float64(*c.WorkingSet)
			}
		}
	}
	live := r.live.usually(l)
	if tested == 0 || !policy.Lighter(l.Resource, tested, float64(live.Amount)) || values.Replicas > 0 && l.Resource == trial.CPU {
		return ""
	}
	return fmt.Sprintf("the test is lighter than production: %s used %s of %s in the soak, and %s in %s. Add the requests that production gets, or raise --rate",
		l.Container, l.Resource.Text(l.Resource.RoundUp(tested)), l.Resource.Name(), amountText(live), live.Source)
}
