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
func linesOf(series []observer.Series, sent loadgen.Result, loadBegan time.Time) (lines []trial.PileUpLine) {
	unread := map[string]bool{}
	for _, s := range series {
		line, known := lineOf(s, sent, loadBegan)
		at := slices.IndexFunc(lines, func(l trial.PileUpLine) bool { return l.Container == s.Container })
		switch {
		case !known:
			unread[s.Container] = true
		case at < 0:
			lines = append(lines, line)
		default:
			lines[at].Spare += line.Spare
			lines[at].Busy += line.Busy
			for i, p := range line.Points {
				lines[at].Points[i].Memory += p.Memory - line.Points[0].Memory
			}
		}
	}
	return slices.DeleteFunc(lines, func(l trial.PileUpLine) bool { return unread[l.Container] })
}

// killedLines name the containers that ran out of memory.
func killedLines(kills []trial.Kill) (lines []trial.PileUpLine) {
	for _, k := range kills {
		if k.Kind == trial.OOMKill || k.Kind == trial.OOMChild {
			lines = append(lines, trial.PileUpLine{Container: k.Container, OOMKilled: true})
		}
	}
	return lines
}

// lineOf never falls: memory that a runtime gives back meanwhile says nothing about the requests.
func lineOf(s observer.Series, sent loadgen.Result, loadBegan time.Time) (line trial.PileUpLine, known bool) {
	line.Container = s.Container
	var most scenarios.Bytes
	for i, step := range sent.PileUp.Steps {
		before, during := heldAround(s.Samples, sent.Started.Add(step.From), sent.Started.Add(step.To))
		if during == 0 {
			return line, false
		}
		if i == 0 && before > 0 && step.Sent > 0 {
			line.Garbage = max(during-before, 0) / scenarios.Bytes(step.Sent)
		}
		if step.KeptBusy {
			line.Busy = max(during-most, 0)
			line.Points[len(line.Points)-1].Memory += line.Busy
			continue
		}
		most = max(most, during)
		line.Points = append(line.Points, trial.PileUpPoint{InFlight: step.AtOnce, Memory: most})
	}
	first := line.Points[0].Memory
	line.Spare = first - leastHeld(s.Samples, loadBegan.Add(firstRequests), first)
	return line, true
}

// firstRequests is the time in which a server loads the code that every request needs.
const firstRequests = 2 * time.Second

// leastHeld returns the least memory without page cache of the samples from that time on, and atMost if that is less.
func leastHeld(samples []observer.Sample, from time.Time, atMost scenarios.Bytes) scenarios.Bytes {
	least := atMost
	for _, s := range samples {
		if s.Usage != nil && s.File != nil && !s.At.Before(from) {
			least = min(least, *s.Usage-*s.File)
		}
	}
	return least
}

// heldAround is the memory without page cache just before a step, and the most during it; 0: no sample shows it.
// The handlers overlap for less than the second between two samples, but they may move the kernel's high-water mark.
func heldAround(samples []observer.Sample, from, to time.Time) (before, during scenarios.Bytes) {
	var mark *scenarios.Bytes
	for _, s := range samples {
		if s.Usage == nil || s.File == nil || s.At.After(to) {
			continue
		}
		held := *s.Usage - *s.File
		if s.At.Before(from) {
			before, mark = held, s.Peak
			continue
		}
		if mark != nil && s.Peak != nil && *s.Peak > *mark {
			held = max(held, *s.Peak-*s.File)
		}
		during, mark = max(during, held), s.Peak
	}
	return before, during
}
