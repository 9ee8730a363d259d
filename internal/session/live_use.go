package session

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// liveUse is what the live Pods were seen to use. They may have run for days, and a trial runs for minutes.
type liveUse struct {
	// most has the largest reading of each container and resource.
	most []trial.LiveUse
	// unread is why a reading failed.
	unread error
}

// liveUseTime limits one reading.
const liveUseTime = 20 * time.Second

// readLiveUse is called before the first trial and after each. With --live only the first reading counts: the trials replace the Pods.
func (r *run) readLiveUse(ctx context.Context) {
	if r.bed.deployed == nil { // a service of a Compose file
		return
	}
	ctx, cancel := context.WithTimeout(ctx, liveUseTime)
	defer cancel()
	seen, err := r.bed.deployed.LiveUse(ctx)
	r.live.unread = cmp.Or(r.live.unread, err)
	for _, use := range seen {
		if use.Amount > r.live.of(use.Limit).Amount {
			r.live.most = append(slices.DeleteFunc(r.live.most, func(u trial.LiveUse) bool { return u.Limit == use.Limit }), use)
		}
	}
}

// of is zero if no Pod of the container was seen.
func (m liveUse) of(l trial.Limit) trial.LiveUse {
	if at := slices.IndexFunc(m.most, func(u trial.LiveUse) bool { return u.Limit == l }); at >= 0 {
		return m.most[at]
	}
	return trial.LiveUse{}
}

// liveFacts are what the policy has to know of production. Assumed traffic may be far lighter than the real one, so then all that the live
// Pods use counts. Otherwise their memory counts for the limit.
func (r *run) liveFacts() (all []trial.LiveUse) {
	if r.past != nil {
		all = slices.Clone(r.past.used)
	}
	for _, l := range r.bed.goal.Limits {
		switch use, assumed := r.live.of(l.Limit), len(r.bed.file.Traffic.Assumed) > 0; {
		case assumed && use.Amount == 0:
			all = append(all, trial.LiveUse{Limit: l.Limit, Kind: trial.LiveUnknown, Source: "the traffic is assumed, and the live Pods' usage is not known"})
		case assumed:
			all = append(all, use)
		case use.Amount > 0 && l.Resource == trial.Memory && !r.Uncompared:
			use.Kind = trial.LiveHeld
			all = append(all, use)
		}
	}
	return all
}

// watchLive reads the live Pods once, before anything changes. A command that does not search takes their usage as its least values, if
// its traffic is assumed.
func (r *run) watchLive(ctx context.Context, p plan) (err error) {
	assumed := len(r.bed.file.Traffic.Assumed) > 0
	if r.bed.deployed == nil || !assumed && !recommends(p.command) {
		return nil
	}
	if r.readLiveUse(ctx); p.Search || !assumed {
		return nil
	}
	var least []trial.Range
	for _, l := range r.bed.goal.Limits {
		used := r.bed.goal.Steps.RoundUp(l.Resource, float64(cmp.Or(r.live.of(l.Limit).Amount, r.bed.goal.Before.Request(l.Limit))))
		least = append(least, trial.Range{Container: l.Container, Resource: l.Resource, Min: min(used, l.Max)})
	}
	r.bed.goal, err = r.bed.goal.Within(least...)
	return err
}

func recommends(command runlog.Command) bool {
	return command == runlog.Tune || command == runlog.Envelope
}

// withLive adds to each observation what production has shown so far, so that the confirming trials run at values that cover it.
type withLive struct {
	trial.Runner
	run *run
}

func (w withLive) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	o, err := w.Runner.RunTrial(ctx, step)
	o.Live = w.run.lookAtAllLive(ctx)
	return o, err
}

// resumedTrials are the trials of the log, with what production shows today. The search may end without a new trial, and the logs of
// earlier versions know nothing of production.
func (r *run) resumedTrials(ctx context.Context) []trial.Trial {
	trials := slices.Clone(r.contents.Trials)
	for i := range trials {
		if r.Uncompared {
			trials[i].Observation.Live = nil
		}
	}
	if len(trials) > 0 {
		if live := r.lookAtAllLive(ctx); len(live) > 0 {
			trials[len(trials)-1].Observation.Live = live
		}
	}
	return trials
}

// lookAtAllLive includes the workloads of an application.
func (r *run) lookAtAllLive(ctx context.Context) []trial.LiveUse {
	all := r.lookAtLive(ctx)
	for i, m := range r.members {
		workload := r.contents.Header.Goal.Application.Workloads[i]
		all = append(all, trial.QualifiedIn(workload, m.lookAtLive(ctx), func(u *trial.LiveUse) *string { return &u.Container })...)
	}
	return all
}

func (r *run) lookAtLive(ctx context.Context) []trial.LiveUse {
	if r.bed.deployed == nil {
		return nil
	}
	if r.kindOf(r.bed.file.Workload).onePod && ctx.Err() == nil {
		r.readLiveUse(ctx)
	}
	return r.liveFacts()
}

// outgrown names a live Pod that has grown past a memory limit since the limit was chosen; "" if there is none. A heap is the policy's
// business: it may be smaller under the new limit.
func (m liveUse) outgrown(goal trial.Goal, values *trial.Result) string {
	for _, l := range goal.Limits {
		heap, _ := goal.HeapOf(l.Container)
		hasHeap := heap.Share > 0 || slices.ContainsFunc(values.Evidence, func(e trial.Evidence) bool {
			return e.Limit == l.Limit && slices.ContainsFunc(e.Floors, func(f trial.Floor) bool { return f.Source == trial.FromHeap })
		})
		if use, limit := m.of(l.Limit), values.Settings.Limit(l.Limit); l.Resource == trial.Memory && !hasHeap && limit > 0 && use.Amount > limit {
			return fmt.Sprintf("the trials passed, but %s now uses %s in %s, more than the new memory limit of %s. Run it again, or pass --ignore-production",
				use.Source, units.Memory(scenarios.Bytes(use.Amount)), l.Container, trial.Memory.Text(limit))
		}
	}
	return ""
}

// warnings name each memory limit that was lowered without the live Pods, or against them because the user asked for that.
func (m liveUse) warnings(goal trial.Goal, ignored bool, values trial.Settings) (all []string) {
	var unseen []string
	for _, l := range goal.Limits {
		switch use, limit, before := m.of(l.Limit), values.Limit(l.Limit), goal.Before.Limit(l.Limit); {
		case l.Resource != trial.Memory || limit == 0:
		case ignored && use.Amount > limit:
			all = append(all, fmt.Sprintf("%s uses %s in %s, more than the new memory limit of %s; that does not count, because of --ignore-production. "+
				"Watch for OOM kills after you apply it", use.Source, units.Memory(scenarios.Bytes(use.Amount)), l.Container, trial.Memory.Text(limit)))
		case !ignored && use.Amount == 0 && (before == 0 || limit < before):
			unseen = append(unseen, l.Container)
		}
	}
	if len(unseen) == 0 {
		return all
	}
	why := "the metrics API has no usage of the live Pods"
	if m.unread != nil {
		why = m.unread.Error()
	}
	return append(all, fmt.Sprintf("the memory limit of %s was not compared with what the live Pods use: %s. Compare it with your monitoring before you apply it", strings.Join(unseen, " and "), why))
}
