package runner

import (
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// linesOf leaves out a container if a step has no sample of it. The requests may spread over the replicas of a
// workload behind the entry, so what each replica has grown by is added to the line of the first.
func linesOf(series []observer.Series, sent loadgen.Result) (lines []trial.PileUpLine) {
	unread := map[string]bool{}
	for _, s := range series {
		line, known := lineOf(s, sent)
		at := slices.IndexFunc(lines, func(l trial.PileUpLine) bool { return l.Container == s.Container })
		switch {
		case !known:
			unread[s.Container] = true
		case at < 0:
			lines = append(lines, line)
		default:
			for i, p := range line.Points {
				lines[at].Points[i].Memory += p.Memory - line.Points[0].Memory
			}
		}
	}
	return slices.DeleteFunc(lines, func(l trial.PileUpLine) bool { return unread[l.Container] })
}

// lineOf never falls: memory that a runtime gives back meanwhile says nothing about the requests. What a server has
// added while it was kept busy belongs to the last point.
func lineOf(s observer.Series, sent loadgen.Result) (line trial.PileUpLine, known bool) {
	line.Container = s.Container
	var most scenarios.Bytes
	for _, step := range sent.PileUp.Steps {
		held := mostHeld(s.Samples, sent.Started.Add(step.From), sent.Started.Add(step.To))
		if held == 0 {
			return line, false
		}
		most = max(most, held)
		if step.KeptBusy {
			line.Points = line.Points[:len(line.Points)-1]
		}
		line.Points = append(line.Points, trial.PileUpPoint{InFlight: step.AtOnce, Memory: most})
	}
	return line, true
}

// mostHeld returns the most memory without page cache during a step, or 0 if no sample shows it. The handlers overlap
// for less than the second between two samples, but they may move the kernel's high-water mark.
func mostHeld(samples []observer.Sample, from, to time.Time) (most scenarios.Bytes) {
	var mark *scenarios.Bytes
	for _, s := range samples {
		if s.Usage == nil || s.File == nil || s.At.After(to) {
			continue
		}
		if !s.At.Before(from) {
			most = max(most, *s.Usage-*s.File)
			if mark != nil && s.Peak != nil && *s.Peak > *mark {
				most = max(most, *s.Peak-*s.File)
			}
		}
		mark = s.Peak
	}
	return most
}
