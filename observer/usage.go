package observer

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Use returns what a container used between two instants. fresh: it was started for this trial, so OOM kills count from
// its start. Problems name counters without which the trial can't be judged. Unknown fields are nil.
func Use(series Series, from, to time.Time, fresh bool) (trial.ContainerUse, []string) {
	u := trial.ContainerUse{
		Container: series.Container, Replica: series.Replica, Source: series.Source, MetricsServer: metricsUse(series.Metrics, from, to),
		MappedBeside: series.MappedBeside, PodReceived: received(series.Network, from, to), KillsUncounted: series.KillsUncounted,
	}
	f := figures{target: series.Target}
	f.kills(&u, series.Samples, fresh)
	f.limits(&u, series.Samples)
	samples, err := window(series, from, to)
	if err != nil {
		f.problem(err.Error())
	} else {
		f.cpu(&u, samples)
		f.memory(&u, samples)
	}
	if len(f.problems) > 0 {
		for _, text := range series.Problems { // the likely cause
			f.problem(text)
		}
	}
	return u, f.problems
}

// Unread names the counters that a verdict needs and that the newest sample does not have; nil if it has all of them.
func Unread(series Series) []string {
	if len(series.Samples) == 0 {
		return []string{"no sample"}
	}
	s := series.Samples[len(series.Samples)-1]
	var names []string
	for name, known := range map[string]bool{
		"CPU time": s.CPU != nil, "working set": s.WorkingSet != nil, "OOM kills": s.OOMKills != nil || series.KillsUncounted,
		"CPU limit": s.CPULimit != nil, "memory limit": s.MemoryLimit != nil,
		"throttled periods": s.ThrottledPeriods != nil || s.CPULimit != nil && *s.CPULimit == 0,
	} {
		if !known {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// Newest returns the limits and the memory use over the newest samples that span least. ok is false if the present
// instance is younger.
func Newest(series Series, least time.Duration) (u trial.ContainerUse, span time.Duration, ok bool) {
	all := instances(series.Samples)
	if len(all) == 0 {
		return u, 0, false
	}
	samples := all[len(all)-1]
	last := samples[len(samples)-1]
	for len(samples) > 1 && last.At.Sub(samples[1].At) >= least {
		samples = samples[1:]
	}
	span = last.At.Sub(samples[0].At)
	u = trial.ContainerUse{Container: series.Container, Replica: series.Replica, Source: series.Source, MemoryPeak: last.Peak}
	f := figures{target: series.Target}
	f.limits(&u, samples)
	f.memory(&u, samples)
	return u, span, span >= least
}

// Between returns the mean use from one sample to a later one of the same instance; nil: not known.
func Between(before, now Sample) trial.ContainerUse {
	var u trial.ContainerUse
	f, samples := figures{}, []Sample{before, now}
	f.limits(&u, samples)
	f.cpu(&u, samples)
	f.memory(&u, samples)
	return u
}

// StartUp returns the CPU seconds and the throttled ratio (0–1) of a container from its start until ready; nil: not
// known.
func StartUp(series Series, ready time.Time) (cpu, throttled *float64) {
	i := nearest(series.Samples, ready)
	if i < 0 || series.Samples[i].At.Sub(ready).Abs() > maxGap {
		return nil, nil
	}
	s := series.Samples[i]
	if s.CPU != nil {
		cpu = new(s.CPU.Seconds())
	}
	return cpu, s.ThrottledRatio()
}

// Second returns the rates of the second that ends at t; nil: not known.
func Second(series Series, t time.Time) trial.ContainerSecond {
	i := nearest(series.Samples, t)
	if series.Every > 0 { // a sample counts only in its own second
		i = sort.Search(len(series.Samples), func(i int) bool { return series.Samples[i].At.After(t.Add(-interval)) })
		if i == len(series.Samples) || series.Samples[i].At.After(t) {
			return trial.ContainerSecond{}
		}
	}
	if i < 1 || series.Samples[i].At.Sub(t).Abs() > interval || series.Samples[i].Instance != series.Samples[i-1].Instance {
		return trial.ContainerSecond{}
	}
	pair := series.Samples[i-1 : i+1]
	cpu, _ := increase(pair, cpuTime, "CPU time")
	periods, _ := increase(pair, periods, "periods")
	throttled, _ := increase(pair, throttledPeriods, "throttled periods")
	kills, _ := increase(endsOfInstances(series.Samples[:i+1]), killCount, "OOM kills")
	return trial.ContainerSecond{
		CPU:       ratio(cpu, pair[1].At.Sub(pair[0].At)),
		Throttled: share(throttled, periods),
		Memory:    pair[1].WorkingSet,
		Anonymous: pair[1].Anon,
		LiveData:  newLiveData(pair[0].Runtime, pair[1].Runtime),
		Inventory: cmp.Or(pair[1].Runtime, &Runtime{}).Inventory,
		OOMKills:  kills,
	}
}

// Latest is like Second, but takes the newest sample of a source whose samples arrive late, unless that is overdue.
func Latest(series Series, t time.Time) trial.ContainerSecond {
	if n := len(series.Samples); n > 0 && series.Source != "" {
		if newest := series.Samples[n-1].At; newest.Before(t) && t.Sub(newest) <= series.Every+maxGap {
			t = newest
		}
	}
	return Second(series, t)
}

// page is the largest unit to which a kernel rounds memory limits; most use 4 KiB.
const page = 64 * scenarios.KiB

// OtherMemoryLimit says how the limit in force differs from the one that was set; "" if it does not.
func OtherMemoryLimit(limit, inForce scenarios.Bytes) string {
	if inForce > limit+page || inForce < limit-page {
		return fmt.Sprintf("its memory limit was %v instead of %v", inForce, limit)
	}
	return ""
}

// Readings count if their own windows lie within this one.
func metricsUse(samples []MetricsSample, from, to time.Time) *trial.MetricsUse {
	var u trial.MetricsUse
	for _, s := range samples {
		if s.At.Add(-s.Window).Before(from) || s.At.After(to) {
			continue
		}
		u.Samples++
		u.Window = max(u.Window, s.Window)
		u.CPU += s.CPU
		u.CPUMax = max(u.CPUMax, s.CPU)
		u.WorkingSet = max(u.WorkingSet, s.WorkingSet)
	}
	if u.Samples == 0 {
		return nil
	}
	u.CPU /= float64(u.Samples)
	return &u
}

// received is in bytes per second, between the first and the last sample inside the window; nil without two, or if the count fell.
func received(samples []NetworkSample, from, to time.Time) *float64 {
	inside := slices.DeleteFunc(slices.Clone(samples), func(s NetworkSample) bool { return s.At.Before(from) || s.At.After(to) })
	if len(inside) < 2 || !slices.IsSortedFunc(inside, func(a, b NetworkSample) int { return cmp.Compare(a.Received, b.Received) }) {
		return nil
	}
	first, last := inside[0], inside[len(inside)-1]
	if !last.At.After(first.At) {
		return nil
	}
	return new(float64(last.Received-first.Received) / last.At.Sub(first.At).Seconds())
}

type figures struct {
	target   Target
	problems []string
}

func (f *figures) problem(text string) {
	f.problems = append(f.problems, fmt.Sprintf("container %s of replica %d: %s", f.target.Container, f.target.Replica, text))
}

func (f *figures) require(known bool, err error, name string) {
	switch {
	case err != nil:
		f.problem(err.Error())
	case !known:
		f.problem(name + " could not be read")
	}
}

func (f *figures) kills(u *trial.ContainerUse, samples []Sample, fresh bool) {
	var err error
	u.OOMKills, err = oomKills(samples, fresh)
	f.require(u.OOMKills != nil || u.KillsUncounted, err, "OOM kills")
	if n := len(samples); n > 0 {
		if samples[0].Instance == samples[n-1].Instance { // a dead one may have held more after its last sample
			u.MemoryPeak = peakOf(samples[0], samples[n-1], fresh)
		}
	}
}

// peakOf is nil if the kernel's high-water mark may be from an earlier trial.
func peakOf(first, last Sample, fresh bool) *scenarios.Bytes {
	if fresh || last.Peak == nil || first.Peak != nil && *last.Peak > *first.Peak {
		return last.Peak
	}
	return nil
}

func (f *figures) limits(u *trial.ContainerUse, samples []Sample) {
	if len(samples) == 0 {
		return // window reports it
	}
	last := samples[len(samples)-1]
	if last.CPULimit == nil {
		f.problem("CPU limit could not be read")
	} else {
		u.CPULimit = *last.CPULimit
	}
	if last.MemoryLimit == nil {
		f.problem("memory limit could not be read")
	} else {
		u.MemoryLimit = *last.MemoryLimit
	}
}

func (f *figures) cpu(u *trial.ContainerUse, samples []Sample) {
	var err error
	u.CPU, err = rate(samples, cpuTime, "CPU time")
	f.require(u.CPU != nil, err, "CPU time")
	if err == nil {
		u.CPUP95, u.CPUMax = rates(samples)
	}
	u.CPUStall, _ = rate(samples, func(s Sample) *time.Duration { return s.CPUStall }, "CPU pressure")
	u.CPUWait, u.MachineCores = waitOf(samples), samples[0].MachineCores
	u.MachineCPU, _ = rate(samples, func(s Sample) *time.Duration { return s.MachineCPU }, "CPU time of the machine")
	if u.CPULimit == 0 {
		return // no throttling, or limits has reported it
	}
	if u.Periods, err = increase(samples, periods, "periods"); u.Periods == nil {
		f.require(false, err, "periods")
	}
	if u.ThrottledPeriods, err = increase(samples, throttledPeriods, "throttled periods"); u.ThrottledPeriods == nil {
		f.require(false, err, "throttled periods")
	}
	u.ThrottledTime, _ = increase(samples, func(s Sample) *time.Duration { return s.ThrottledTime }, "throttled time")
	// A restart of the container does not reset the Pod's counters.
	all, _ := growth(samples, func(s Sample) *int64 { return s.PodPeriods }, "periods of the Pod")
	throttled, _ := growth(samples, func(s Sample) *int64 { return s.PodThrottledPeriods }, "throttled periods of the Pod")
	if pod, own := share(throttled, all), u.ThrottledRatio(); own != nil && pod != nil && *pod > *own {
		u.Periods, u.ThrottledPeriods = all, throttled // the Pod's quota is the tighter one
	}
}

// waitOf leaves out the intervals in which the sum fell because a thread ended.
func waitOf(samples []Sample) *float64 {
	var sum, span time.Duration
	for i, now := range samples[1:] {
		if before := samples[i]; before.CPUWait != nil && now.CPUWait != nil && *now.CPUWait >= *before.CPUWait {
			sum, span = sum+*now.CPUWait-*before.CPUWait, span+now.At.Sub(before.At)
		}
	}
	return ratio(&sum, span)
}

func (f *figures) memory(u *trial.ContainerUse, samples []Sample) {
	u.WorkingSet = largest(samples, func(s Sample) *scenarios.Bytes { return s.WorkingSet })
	u.AnonPeak = largest(samples, func(s Sample) *scenarios.Bytes { return s.Anon })
	u.Shared = shared(samples)
	u.FilePeak = largest(samples, func(s Sample) *scenarios.Bytes { return s.File })
	u.MappedFile = largest(samples, func(s Sample) *scenarios.Bytes { return s.MappedFile })
	f.require(u.WorkingSet != nil, nil, "working set")
	u.Refaults, _ = increase(samples, func(s Sample) *int64 { return s.Refaults }, "refaults")
	u.MajorFaults, _ = increase(samples, func(s Sample) *int64 { return s.MajorFaults }, "major faults")
	u.LimitHits, _ = increase(samples, func(s Sample) *int64 { return s.LimitHits }, "limit hits")
	u.MemoryStall, _ = rate(samples, func(s Sample) *time.Duration { return s.MemoryStall }, "memory pressure")
}

func cpuTime(s Sample) *time.Duration  { return s.CPU }
func periods(s Sample) *int64          { return s.Periods }
func throttledPeriods(s Sample) *int64 { return s.ThrottledPeriods }
func killCount(s Sample) *int64        { return s.OOMKills }

func share(part, whole *int64) *float64 {
	if part == nil || whole == nil || *whole == 0 {
		return nil
	}
	return new(float64(*part) / float64(*whole))
}

// rates returns p95 and maximum in cores. It joins samples less than half an interval apart: their rates are noise.
func rates(samples []Sample) (p95, most *float64) {
	var cores []float64
	before := samples[0]
	for _, now := range samples[1:] {
		span := now.At.Sub(before.At)
		if now.CPU == nil || before.CPU == nil || span < interval/2 || now.Instance != before.Instance {
			if before.CPU == nil || now.Instance != before.Instance {
				before = now
			}
			continue
		}
		cores = append(cores, (*now.CPU-*before.CPU).Seconds()/span.Seconds())
		before = now
	}
	if len(cores) == 0 {
		return nil, nil
	}
	slices.Sort(cores)
	// Nearest rank: of 10 the 10th, of 20 the 19th.
	rank := (len(cores)*95 + 99) / 100
	return new(cores[rank-1]), new(cores[len(cores)-1])
}

// maxGap between an end of a window and the nearest sample: one second, and another for a busy machine.
const maxGap = 2 * time.Second

// maxIntervals is the same for a source with its own interval.
const maxIntervals = 1.5

// window returns the samples nearest to its ends. If the source has its own interval it returns those inside, so that
// no rate includes time without load.
func window(s Series, from, to time.Time) ([]Sample, error) {
	if s.Every > 0 {
		return samplesInside(s, from, to)
	}
	samples := s.Samples
	first, last := nearest(samples, from), nearest(samples, to)
	if first < 0 || last <= first {
		return nil, fmt.Errorf("the load of %s was too short to measure the usage", to.Sub(from))
	}
	if off := samples[first].At.Sub(from).Abs(); off > maxGap {
		return nil, fmt.Errorf("no sample within %s of the window's start: the nearest is %s off", maxGap, off)
	}
	if off := samples[last].At.Sub(to).Abs(); off > maxGap {
		return nil, fmt.Errorf("no sample within %s of the window's end: the nearest is %s off", maxGap, off)
	}
	return samples[first : last+1], nil
}

func samplesInside(s Series, from, to time.Time) ([]Sample, error) {
	within := s.Samples
	for len(within) > 0 && within[0].At.Before(from) {
		within = within[1:]
	}
	for len(within) > 0 && within[len(within)-1].At.After(to) {
		within = within[:len(within)-1]
	}
	if len(within) < 2 {
		return nil, fmt.Errorf("%d samples inside the window of %s, want 2 or more: %s has one every %s or less; run the load for longer",
			len(within), to.Sub(from).Round(time.Second), s.Source, s.Every)
	}
	allowed := time.Duration(maxIntervals * float64(s.Every))
	if off := within[0].At.Sub(from); off > allowed {
		return nil, fmt.Errorf("%s has no sample for %s from the window's start", s.Source, off.Round(time.Second))
	}
	if off := to.Sub(within[len(within)-1].At); off > allowed {
		return nil, fmt.Errorf("%s has no sample for %s before the window's end", s.Source, off.Round(time.Second))
	}
	return within, nil
}

func instances(samples []Sample) [][]Sample {
	var all [][]Sample
	for from, i := 0, 1; i <= len(samples); i++ {
		if i == len(samples) || samples[i].Instance != samples[from].Instance {
			all, from = append(all, samples[from:i:i]), i
		}
	}
	return all
}

// endsOfInstances returns the first and the last sample of each instance, which show by how much a counter rose. It
// does not read the samples between them, because a soak asks once for each of its seconds.
func endsOfInstances(samples []Sample) (ends []Sample) {
	for len(samples) > 0 {
		n := sort.Search(len(samples), func(i int) bool { return samples[i].Instance != samples[0].Instance })
		ends, samples = append(ends, samples[0], samples[n-1]), samples[n:]
	}
	return ends
}

// nearest takes the earlier of two that are as near; -1 without samples. A soak asks for each of thousands of seconds.
func nearest(samples []Sample, t time.Time) int {
	i, _ := slices.BinarySearchFunc(samples, t, func(s Sample, t time.Time) int { return s.At.Compare(t) })
	if i == len(samples) || i > 0 && t.Sub(samples[i-1].At) <= samples[i].At.Sub(t) {
		return i - 1
	}
	return i
}

type counter[N ~int64] func(Sample) *N

// increase counts later instances whole, since they began at 0. nil: not known. The error is for a counter that fell
// within an instance.
func increase[N ~int64](samples []Sample, read counter[N], name string) (*N, error) {
	var sum *N
	for i, part := range instances(samples) {
		grown, err := growth(part, read, name)
		if err == nil && i > 0 {
			grown = read(part[len(part)-1])
		}
		if err != nil || grown == nil {
			return nil, err
		}
		if sum == nil {
			sum = new(N)
		}
		*sum += *grown
	}
	return sum, nil
}

func growth[N ~int64](samples []Sample, read counter[N], name string) (*N, error) {
	first, last := read(samples[0]), read(samples[len(samples)-1])
	var before *N
	for _, s := range samples {
		now := read(s)
		if now != nil && before != nil && *now < *before {
			return nil, fmt.Errorf("%s went backwards, from %d to %d", name, *before, *now)
		}
		if now != nil {
			before = now
		}
	}
	if first == nil || last == nil {
		return nil, nil
	}
	return new(*last - *first), nil
}

func largest[N ~int64](samples []Sample, read func(Sample) *N) *N {
	var most *N
	for _, s := range samples {
		if now := read(s); now != nil && (most == nil || *now > *most) {
			most = new(*now)
		}
	}
	return most
}

// rate leaves out the time between two instances.
func rate(samples []Sample, read counter[time.Duration], name string) (*float64, error) {
	var sum, span time.Duration
	for _, part := range instances(samples) {
		grown, err := growth(part, read, name)
		if err != nil || grown == nil {
			return nil, err
		}
		sum += *grown
		span += part[len(part)-1].At.Sub(part[0].At)
	}
	return ratio(&sum, span), nil
}

func ratio(part *time.Duration, whole time.Duration) *float64 {
	if part == nil || whole <= 0 {
		return nil
	}
	return new(part.Seconds() / whole.Seconds())
}

// shared takes the median, so that a process does not count which was forked only to start another program. nil: not known.
func shared(samples []Sample) *scenarios.Bytes {
	var all []scenarios.Bytes
	for _, s := range samples {
		if s.Anon != nil && s.AnonOfProcesses != nil {
			all = append(all, max(*s.AnonOfProcesses-*s.Anon, 0))
		}
	}
	if len(all) == 0 {
		return nil
	}
	slices.Sort(all)
	return &all[len(all)/2]
}

// newLiveData is nil unless a collection has ended between two samples. A reading that is carried on would look like data that is level.
func newLiveData(before, after *Runtime) *scenarios.Bytes {
	if after == nil || before != nil && before.Collections == after.Collections {
		return nil
	}
	return after.LiveData
}
