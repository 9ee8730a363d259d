package session

import (
	"context"
	"slices"

	"github.com/plimsoll/plimsoll/internal/production/traffic"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// comparesCopy reports whether the copy has to do the work of the live Pods. Nobody expects that of the path of a
// probe, nor of a patched copy, whose data the user has chosen.
func (r *run) comparesCopy() bool {
	t := r.bed.File.Traffic
	probe := slices.Contains(t.Assumed, scenarios.AssumedPath) && !t.Learned
	sendsHTTP := len(t.Hits) > 0 && t.Queue == nil && t.Protocol != scenarios.GRPCP
	patched := r.bed.File.Workload.CopyPatch.Reveal() != "" && !r.CloneVolumes
	plainCopy := r.bed.Replies != nil && len(r.bed.Members) == 0 && !patched
	return r.plan.Search && plainCopy && !r.Uncompared && sendsHTTP && !probe
}

// compareCopyWithLive adds a doubt to o if the copy does not do the work of the live Pods. That doubt ends a search.
func (r *run) compareCopyWithLive(ctx context.Context, o *trial.Observation) {
	if !r.comparesCopy() || r.isLikeLive || o.Load == nil || len(o.Kills) > 0 || o.Has(trial.UnlikeLive) {
		return
	}
	if doubt, unlike := r.seenLive(ctx).Unlike(r.describeCopy(*o)); unlike {
		o.Invalid = slices.Insert(o.Invalid, 0, doubt)
	} else {
		r.isLikeLive = o.Complete // the CPU of an incomplete trial is not compared
	}
}

// seenLive returns the requests of the live Pods, or the zero value if nothing shows them.
func (r *run) seenLive(ctx context.Context) traffic.Seen {
	if l := r.Learned; l != nil && !l.FromEarlierRun {
		return l.Seen
	}
	if r.Untouched != nil {
		return r.Untouched.Traffic
	}
	seen, _ := r.Production().ReadTrafficOfFile(ctx, r.bed.File)
	return seen
}

// describeCopy returns what a trial shows of the copy, beside a live Pod.
func (r *run) describeCopy(o trial.Observation) traffic.Copy {
	b := r.bed
	c := traffic.Copy{Hits: b.File.Traffic.Hits, EmptyVolumes: b.EmptyVolumes, File: r.subject.Path}
	c.Learned = b.File.Traffic.Learned
	c.NeedsLogin = r.lackIn(o, false) != ""
	if b.Replies != nil {
		c.Replies = repliesOf(b.Replies.Copy)
		c.LiveReplies = repliesOf(b.Replies.Live)
	}
	if o.Load != nil && o.Complete {
		c.Rate = o.Load.Throughput
	}
	for _, use := range o.Containers {
		if l := (trial.Limit{Container: use.Container, Resource: trial.CPU}); use.CPU != nil && b.Goal.Derives(l) {
			c.Cores += *use.CPU
			c.LiveCores += float64(r.evidence.Live.Median(l).Amount) / 1000
		}
	}
	return c
}

// repliesOf returns the replies among the answers, by the name of their hit.
func repliesOf(answers []loadgen.Answer) map[string]traffic.Reply {
	all := map[string]traffic.Reply{}
	for _, a := range answers {
		if a.Replied {
			all[a.Hit] = traffic.Reply{Status: a.Status, Bytes: a.BodyBytes, RedirectsTo: a.RedirectsTo}
		}
	}
	return all
}
