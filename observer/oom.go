package observer

import (
	"cmp"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// EndReason says why a container ended.
type EndReason string

const (
	OOMKilled    EndReason = "OOMKilled"
	ChildOOM     EndReason = "ChildOOMKilled" // it ended after the kernel had killed a child
	NodeOOM      EndReason = "NodeOOMKilled"  // the whole node was out of memory
	ExitedError  EndReason = "Error"          // not code 0
	Completed    EndReason = "Completed"
	LivenessKill EndReason = "Liveness" // its liveness or startup probe failed
	Evicted      EndReason = "Evicted"
	Deleted      EndReason = "Deleted"
	Unseen       EndReason = "Unseen" // nothing says how
)

// End says how a container ended.
type End struct {
	Container string
	Replica   int
	At        time.Time
	// Reason is empty if only the code is known.
	Reason EndReason
	// Code as in a shell (128 + signal); nil: not known.
	Code *int
	// The replica had not been Ready since it started.
	BeforeReady bool
	Output      []string
}

// Other reasons need the code and the counters.
var reasonKinds = map[EndReason]trial.KillKind{
	LivenessKill: trial.LivenessKill,
	ChildOOM:     trial.OOMChild,
	NodeOOM:      trial.NodeOOM,
	Evicted:      trial.Evicted,
	Deleted:      trial.Deleted,
	Unseen:       trial.UnknownKill,
}

// SIGKILL in a shell
const codeKilled = 137

// Classify returns every kill once, in order of time. OOM kills that only the kernel counted were of child processes.
// Other kills by SIGKILL stay unknown: it may have been the node's memory, or a person. fresh is as for Use; times
// count from start.
func Classify(ends []End, series []Series, fresh bool, start time.Time) []trial.Kill {
	counted := lists.Map(series, func(s Series) []time.Time { return killTimes(s.Samples, fresh) })
	// Certain OOM kills use up counts before doubtful ends do.
	ends = slices.Clone(ends)
	slices.SortStableFunc(ends, func(a, b End) int { return a.At.Compare(b.At) })
	for i := range ends {
		if ends[i].Reason == OOMKilled || ends[i].Reason == ChildOOM {
			take(counted, series, ends[i])
		}
	}
	var kills []trial.Kill
	for _, e := range ends {
		kills = append(kills, e.kill(start, func() bool { return take(counted, series, e) }))
	}
	for i, times := range counted {
		for _, at := range times {
			kills = append(kills, trial.Kill{Kind: trial.OOMChild, Container: series[i].Container,
				Replica: series[i].Replica, At: at.Sub(start)})
		}
	}
	slices.SortStableFunc(kills, func(a, b trial.Kill) int { return cmp.Compare(a.At, b.At) })
	return kills
}

func (e End) kill(start time.Time, counted func() bool) trial.Kill {
	k := trial.Kill{Container: e.Container, Replica: e.Replica, At: e.At.Sub(start), ExitCode: e.Code, Output: e.Output}
	kind, known := reasonKinds[e.Reason]
	switch {
	case known:
		k.Kind = kind
	case e.Reason == OOMKilled, e.Code != nil && *e.Code == codeKilled && counted():
		k.Kind = trial.OOMKill
		if e.BeforeReady {
			k.Kind = trial.OOMAtStart
		}
	case e.Code == nil, *e.Code == codeKilled:
		k.Kind = trial.UnknownKill
	default:
		k.Kind = trial.Crash
	}
	return k
}

func take(counted [][]time.Time, series []Series, e End) bool {
	for i, s := range series {
		if s.Container != e.Container || s.Replica != e.Replica || len(counted[i]) == 0 {
			continue
		}
		nearest := 0
		for j, at := range counted[i] {
			if at.Sub(e.At).Abs() < counted[i][nearest].Sub(e.At).Abs() {
				nearest = j
			}
		}
		counted[i] = slices.Delete(counted[i], nearest, nearest+1)
		return true
	}
	return false
}

// killTimes returns when each OOM kill first showed. A counter that fell began again from 0.
func killTimes(samples []Sample, fresh bool) []time.Time {
	var times []time.Time
	var before int64
	instance, known := 0, fresh
	for i, s := range samples {
		if i == 0 {
			instance = s.Instance
		}
		if s.OOMKills == nil {
			continue
		}
		now := *s.OOMKills
		if now < before || s.Instance != instance {
			before, known = 0, known || s.Instance != instance
		}
		instance = s.Instance
		for range now - before {
			if known {
				times = append(times, s.At)
			}
		}
		before, known = now, true
	}
	return times
}

// A fresh container's kills count from its start, others from the first sample.
func oomKills(samples []Sample, fresh bool) (*int64, error) {
	grown, err := increase(samples, killCount, "OOM kills")
	if err != nil || grown == nil || !fresh {
		return grown, err
	}
	last := func(part []Sample) int64 { return *part[len(part)-1].OOMKills } // known: grown is
	return new(lists.Sum(instances(samples), last)), nil
}
