package trial

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial/metric"
)

type failure struct {
	mode    Mode
	culprit *Limit
	why     string
}

// oomFailure explains the first OOM kill; later ones may follow from it.
func (j *judging) oomFailure(m sloMargin) failure {
	if kills := killsOf(j.o.Kills, "", 0, isOOM); len(kills) > 0 {
		return j.endFailure(kills[0])
	}
	mode, what := ChildOOM, "a process in "
	if slices.ContainsFunc(j.o.Containers, func(c ContainerUse) bool { return c.Container == m.Container && c.Restarts > 0 }) {
		mode, what = OOM, ""
	}
	return failure{mode, j.limit(m.Container, Memory), fmt.Sprintf("the kernel counts %s of %s%s at a memory limit of %s",
		units.Count(int64(*m.Value), "OOM kill"), what, j.replica(m.Container, m.Replica), j.limitText(m.Container, Memory))}
}

func (j *judging) endFailure(k Kill) failure {
	who, when := j.replica(k.Container, k.Replica), "before the load"
	if k.At >= 0 {
		when = "after " + units.Time(k.At)
	}
	limit := j.limitText(k.Container, Memory)
	if k.Inferred != "" {
		limit += " (inferred: the runtime reports only exit code 137, and " + k.Inferred + ")"
	}
	switch k.Kind {
	case OOMAtStart:
		return failure{OOMStart, j.limit(k.Container, Memory), fmt.Sprintf("%s was OOM-killed before it was Ready, at a memory limit of %s", who, limit)}
	case OOMKill, OOMChild:
		f := failure{OOM, j.limit(k.Container, Memory), fmt.Sprintf("%s was OOM-killed %s at a memory limit of %s", who, when, limit)}
		if k.Kind == OOMChild {
			f.mode, f.why = ChildOOM, "a child process of "+f.why
		}
		for _, g := range j.growth { // more memory would only delay it
			if g.Metric == metric.MemoryUse && g.Container == k.Container && g.Trend == Grows {
				f.why += ", at the end of steady growth by " + g.amount(*g.PerHour) + " an hour"
			}
		}
		return f
	case LivenessKill:
		f := failure{Liveness, nil, fmt.Sprintf("%s was killed by its liveness probe %s", who, when)}
		if len(j.near) > 0 {
			f.culprit, f.why = &j.near[0].Limit, f.why+"; "+j.near[0].text
		}
		return f
	}
	f := failure{Crashed, nil, fmt.Sprintf("%s exited by itself %s", who, when)}
	if k.ExitCode != nil {
		f.why += fmt.Sprintf(" with code %d", *k.ExitCode)
	}
	if line := outOfMemory(k.Output); line != "" {
		f.culprit = j.limit(k.Container, Memory)
		f.why += fmt.Sprintf(", its runtime out of memory: %q", line)
	} else if line := lastError(k.Output); line != "" {
		f.why += fmt.Sprintf(": %q", line)
	}
	if k.Kind == Crash && k.ExitCode != nil && *k.ExitCode == 0 {
		f.why += "; a service has to stay in the foreground"
	}
	return f
}

// credentials of a URL, such as postgres://user:password@host.
var credentials = regexp.MustCompile(`://[^/@\s]+@`)

// lastError is the last line that speaks of an error, else the last one.
func lastError(output []string) (last string) {
	for _, line := range slices.Backward(output) {
		line = credentials.ReplaceAllString(strings.TrimSpace(line), "://…@")
		for _, word := range []string{"error", "fatal", "panic:"} {
			if strings.Contains(strings.ToLower(line), word) {
				return line
			}
		}
		last = cmp.Or(last, line)
	}
	return last
}

// outOfMemory finds the line in which a runtime says that its memory does not suffice.
func outOfMemory(output []string) string {
	line, _ := lists.Find(output, func(line string) bool { return outOfMemoryWords(line) != "" })
	return strings.TrimSpace(line)
}

// outOfMemoryWords returns the words in text by which a runtime says that it lacks memory, or "" if there are none.
func outOfMemoryWords(text string) string {
	words, _ := lists.Find([]string{
		"java.lang.OutOfMemoryError", "insufficient memory for the Java Runtime", "Could not reserve enough space",
		"JavaScript heap out of memory", "MemoryError", "std::bad_alloc", "Cannot allocate memory",
		"cannot allocate memory", "runtime: out of memory",
	}, func(words string) bool { return strings.Contains(text, words) })
	return words
}

// HideInOutput returns what hide makes of a container's output. If that destroys the words by which a runtime says that
// it lacks memory, HideInOutput returns only those words, because the verdict depends on them.
func HideInOutput(text string, hide func(string) string) string {
	hidden := hide(text)
	if words := outOfMemoryWords(text); !strings.Contains(hidden, words) {
		return words
	}
	return hidden
}

// sloFailure names how SLOs were missed, and the limit that explains it.
func (j *judging) sloFailure(missed []scenarios.SLO, why string) failure {
	f := failure{mode: j.symptom(missed), why: why}
	if f.mode == Errors || f.mode == DroppedHits {
		f.why += prefixed("; ", repliesText(j.o.Load))
	}
	if len(j.near) > 0 {
		near := &j.near[0]
		f.culprit, f.why = &near.Limit, near.text+"; "+f.why
		f.mode = cmp.Or(near.mode, f.mode)
	}
	for _, g := range j.growth {
		if g.Metric != metric.MemoryUse && g.Trend == Grows {
			f.why += "; " + g.Why
			break
		}
	}
	switch {
	case len(j.near) > 0:
	case j.limitsSeen():
		f.why += "; no container is near a limit"
		if f.mode == HighLatency {
			f.mode = Saturation
		}
	default:
		f.why += "; whether a container is near a limit is not known"
	}
	return f
}

// limitsSeen says whether "no container is near a limit" can be said: usage and throttling of all of them are known.
func (j *judging) limitsSeen() bool {
	return len(j.o.Containers) > 0 && !slices.ContainsFunc(j.o.Containers, func(c ContainerUse) bool {
		return c.CPULimit > 0 && (c.CPU == nil || c.Periods == nil || c.ThrottledPeriods == nil) || c.MemoryLimit > 0 && c.WorkingSet == nil
	})
}

// symptom names a failure by what a caller sees.
func (j *judging) symptom(missed []scenarios.SLO) Mode {
	load := j.o.Load
	if j.o.NotBegun != "" {
		return DroppedHits
	}
	for _, s := range missed {
		switch s.Metric {
		case metric.ErrorRatio, metric.ThroughputRate:
			wrong := load.Outcomes["unexpected_status"] + load.Outcomes["unexpected_body"] + load.Outcomes["protocol"] + load.Outcomes["tls"]
			if wrong > 0 && wrong >= load.Hits-load.Outcomes["ok"]-wrong {
				return Errors
			}
			return DroppedHits
		case metric.CPUUse:
			return CPUPegged
		case metric.ThrottledRatio:
			if slices.ContainsFunc(j.o.Containers, func(c ContainerUse) bool { return c.CPULimit > 0 && cpuMode(c) == CPUPegged }) {
				return CPUPegged
			}
			return Throttled
		case metric.MemoryUse:
			return MemoryHigh
		case metric.ResponseTime: // below
		default:
			return Mode(s.Metric)
		}
	}
	for _, s := range missed {
		if float64(neverAnswered(load)) > (1-s.Quantile)*float64(load.Hits) {
			return DroppedHits
		}
		if median, ok := load.Quantile(0.5); ok && s.Quantile > 0.5 && !median.AtLeast && median.Time < s.Time/2 {
			return LatencyVariance
		}
	}
	return HighLatency
}

// Within 5% of the CPU limit, throttling jumps from a few percent to most periods, and slows a service before its mean usage
// reaches the limit.
const (
	nearThrottled, fullThrottled = 0.05, 0.5  // throttled ratio: explains slow hits; limit used up
	nearCPU, fullCPU             = 0.85, 0.95 // the same for mean usage over the limit
	// The kernel reclaims pages from nearMemory of the limit on; from reclaimMemory if memory with page cache has reached it.
	nearMemory, reclaimMemory = 0.9, 0.75
)

type nearLimit struct {
	Limit
	mode   Mode // of the failure if the limit is used up; empty if it is only near
	text   string
	weight float64 // larger explains more
}

// nearLimits returns the likeliest culprit first. slow is the tightest SLO on response times. Thrashing comes before CPU: reading pages back takes CPU too.
func nearLimits(o Observation, slow time.Duration) []nearLimit {
	var all []nearLimit
	for i, c := range o.Containers {
		cpu, memory, throttled := cpuOfLimit(c), memoryOfLimit(c), c.ThrottledRatio()
		if text, ok := thrashing(c, o.Window, fullRefaults); ok {
			all = append(all, nearLimit{Limit{c.Container, Memory}, Thrashing, text, 4})
		} else if text, ok := thrashing(c, o.Window, nearRefaults); ok {
			all = append(all, nearLimit{Limit{c.Container, Memory}, "", text, 2 + fullThrottled})
		} else if atLeast(memory, nearMemory) {
			all = append(all, nearLimit{Limit: Limit{c.Container, Memory}, text: heldText(c), weight: *memory})
		}
		near := nearLimit{Limit: Limit{c.Container, CPU}}
		if atLeast(throttled, fullThrottled) || atLeast(cpu, fullCPU) {
			near.mode = cpuMode(c)
		}
		limit := CPU.Text(int64(c.CPULimit))
		burst := throttledWhenSlow(o, i, slow)
		switch {
		case atLeast(burst, fullThrottled) && near.mode == "":
			near.weight = 2 + *burst
			near.text = fmt.Sprintf("%s was throttled in %s of periods at %s while requests were slow", c.Container, units.Percent(*burst), limit)
		case atLeast(throttled, nearThrottled):
			near.weight = 2 + *throttled
			near.text = fmt.Sprintf("%s was throttled in %s of periods at %s", c.Container, units.Percent(*throttled), limit)
			if cpu != nil {
				near.text += fmt.Sprintf(", using %s of it", units.Percent(*cpu))
			}
		case atLeast(cpu, nearCPU):
			near.weight, near.text = *cpu, fmt.Sprintf("%s used %s of its CPU limit of %s", c.Container, units.Percent(*cpu), limit)
		default:
			continue
		}
		all = append(all, near)
	}
	slices.SortStableFunc(all, func(a, b nearLimit) int { return cmp.Compare(b.weight, a.weight) })
	return all
}

// cpuMode names a failure for a CPU limit.
func cpuMode(c ContainerUse) Mode {
	if used := cpuOfLimit(c); used != nil && *used < nearCPU {
		return Throttled
	}
	return CPUPegged
}

// throttledWhenSlow is the throttled ratio of the seconds with a p99 above slow: a short burst of work hardly shows in the whole trial.
// nil: not known, or there were none.
func throttledWhenSlow(o Observation, container int, slow time.Duration) *float64 {
	var sum, n float64
	for _, s := range o.Seconds {
		if s.Warmup || slow == 0 || s.P99 == nil || *s.P99 <= slow || container >= len(s.Containers) || s.Containers[container].Throttled == nil {
			continue
		}
		sum, n = sum+*s.Containers[container].Throttled, n+1
	}
	if n == 0 {
		return nil
	}
	return new(sum / n)
}

func atLeast(value *float64, least float64) bool { return value != nil && *value >= least }

func heldText(c ContainerUse) string {
	return fmt.Sprintf("%s used %s of its memory limit of %s",
		c.Container, units.Percent(*memoryOfLimit(c)), Memory.Text(int64(c.MemoryLimit)))
}
