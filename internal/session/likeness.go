package session

import (
	"context"
	"slices"

	"github.com/plimsoll/plimsoll/internal/production/traffic"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// comparing ends a search after its first trial if the copy does not do the work of the live Pods.
type comparing struct {
	trial.Runner
	run *run
	// alike: a trial has shown no difference.
	alike bool
}

// comparesCopy is false for the path of a probe, which nobody takes for the work of the live Pods.
// Nor is a patched copy compared: the user has chosen its data.
func (r *run) comparesCopy(p plan) bool {
	t := r.bed.file.Traffic
	probe := slices.Contains(t.Assumed, scenarios.AssumedPath) && !t.Learned
	sendsHTTP := len(t.Hits) > 0 && t.Queue == nil && t.Protocol != scenarios.GRPCP
	patched := r.bed.file.Workload.CopyPatch.Reveal() != "" && !r.CloneVolumes
	plainCopy := r.bed.replies != nil && len(r.bed.members) == 0 && !patched
	return p.Search && plainCopy && !r.Uncompared && sendsHTTP && !probe
}

func (c *comparing) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	o, err := c.Runner.RunTrial(ctx, step)
	if err != nil || c.alike || ctx.Err() != nil || o.Load == nil || len(o.Kills) > 0 || o.Has(trial.UnlikeLive) {
		return o, err
	}
	r := c.run
	if doubt, unlike := r.seenLive(ctx).Unlike(r.copyIn(o)); unlike {
		o.Invalid = slices.Insert(o.Invalid, 0, doubt)
	} else {
		c.alike = o.Complete // else its CPU was not compared
	}
	return o, nil
}

// seenLive is zero if nothing shows the requests of the live Pods.
func (r *run) seenLive(ctx context.Context) traffic.Seen {
	if l := r.learned; l != nil && !l.FromEarlierRun {
		return l.Seen
	}
	if r.Untouched != nil {
		return r.Untouched.Traffic
	}
	seen, _ := r.Production().ReadTrafficOfFile(ctx, r.bed.file)
	return seen
}

// copyIn is what a trial shows of the copy, beside a live Pod.
func (r *run) copyIn(o trial.Observation) traffic.Copy {
	b := r.bed
	c := traffic.Copy{Hits: b.file.Traffic.Hits, EmptyVolumes: b.emptyVolumes, File: r.subject.path}
	c.Learned = b.file.Traffic.Learned
	c.NeedsLogin = r.lackIn(o, false) != ""
	if b.replies != nil {
		c.Replies, c.LiveReplies = repliesOf(b.replies.Copy), repliesOf(b.replies.Live)
	}
	if o.Load != nil && o.Complete {
		c.Rate = o.Load.Throughput
	}
	for _, use := range o.Containers {
		if l := (trial.Limit{Container: use.Container, Resource: trial.CPU}); use.CPU != nil && b.goal.Derives(l) {
			c.Cores += *use.CPU
			c.LiveCores += float64(r.evidence.Live.Median(l).Amount) / 1000
		}
	}
	return c
}

func repliesOf(answers []loadgen.Answer) map[string]traffic.Reply {
	all := map[string]traffic.Reply{}
	for _, a := range answers {
		if a.Replied {
			all[a.Hit] = traffic.Reply{Status: a.Status, Bytes: a.BodyBytes, RedirectsTo: a.RedirectsTo}
		}
	}
	return all
}
