package runner

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// changeHeaps also passes on that there is no change, which ends what an earlier step asked for.
func (r *Runner) changeHeaps(step trial.Step) error {
	if r.Heaps == nil {
		r.Heaps = runtimes.Readings{}
	}
	changes := runtimes.HeapChanges{Full: step.FullHeaps, Collected: step.CollectedHeaps, Read: r.Heaps}
	if step.Purpose == trial.LiveData {
		changes.LeakTest = runtimes.ReadsHeaps
	}
	if step.DumpsGoroutines {
		changes.LeakTest = runtimes.DumpsGoroutines
	}
	if changer, ok := r.Workload.(workload.HeapChanger); ok {
		return changer.ChangeHeaps(changes)
	}
	if changes.Any() {
		return errors.New("the heaps of this workload can't be changed")
	}
	return nil
}

// jvms is empty unless the step fills the heaps of a copy.
func (t *activeTrial) jvms(ctx context.Context) []string {
	if logs, ok := t.Workload.(interface {
		JVMs(context.Context) []string
	}); ok && len(t.step.FullHeaps) > 0 {
		return logs.JVMs(ctx)
	}
	return nil
}

// programs has what was read of each container, in the first replica that tells, and adds it to earlier. A start script may run long
// before the runtime does: so "no heap" holds only for a container that has started, and never had one.
func programs(step trial.Step, series []observer.Series, started bool, earlier runtimes.Readings) (all []trial.Program) {
	for _, s := range series {
		sample, now := lastRead(s), earlier[s.Container]
		switch {
		case sample.Runtime == nil || slices.ContainsFunc(all, func(p trial.Program) bool { return p.Container == s.Container }):
			continue
		case sample.Runtime.Heap != nil && sample.Runtime.Heap.Assumed:
			now.Heap = new(*sample.Runtime.Heap)
			now.Heap.Container = s.Container
		case sample.Runtime.Heap != nil:
			now = now.With(*sample.Runtime.Heap, *sample.MemoryLimit)
			now.Heap.Container = s.Container
			if !slices.Contains(slices.Concat(step.FullHeaps, step.CollectedHeaps), s.Container) {
				now.LastOptions = sample.Runtime.LastOptions
			}
			earlier[s.Container] = now
		case !started || now.Heap != nil:
			continue
		}
		read := sample.Runtime
		all = append(all, trial.Program{Container: s.Container, Heap: now.Heap, Cache: read.Cache, Saving: read.Saving})
	}
	return all
}

// heapReading is the memory in the heap of a container at one moment, and the anonymous memory beside that heap.
type heapReading struct{ inHeap, beside scenarios.Bytes }

// askForHeaps returns a reading for each container with a known heap whose processes the source has not read. A JVM
// whose heap can be filled needs none, because a trial with a full heap shows more.
func (t *activeTrial) askForHeaps(ctx context.Context) map[int]heapReading {
	const within = 10 * time.Second
	if t.ResidentHeap == nil || t.result == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	all := map[int]heapReading{}
	for i, s := range t.watch.Series() {
		heap, known := t.Goal.HeapOf(s.Container)
		if !known || (heap.Fillable && t.Goal.FillsHeaps) || lastRead(s).Runtime != nil || peakOf(s) == 0 {
			continue
		}
		last := s.Samples[len(s.Samples)-1]
		inHeap, anonymous := t.ResidentHeap(ctx, s.Target, int64(*cmp.Or(last.WorkingSet, new(peakOf(s)))))
		if peak := int64(peakOf(s)); anonymous > peak-peak/5 { // the reading says nothing about a peak that has passed
			all[i] = heapReading{scenarios.Bytes(inHeap), scenarios.Bytes(anonymous - inHeap)}
		}
	}
	return all
}

// peakOf returns the most anonymous memory in the samples, or the largest working set if the source has nothing else.
func peakOf(s observer.Series) (peak scenarios.Bytes) {
	for _, sample := range s.Samples {
		peak = max(peak, *cmp.Or(sample.Anon, sample.WorkingSet, new(scenarios.Bytes)))
	}
	return peak
}

// peakInHeap returns how much of the peak of anonymous memory may be put down to the heap, by the samples and one more
// reading, which may be empty. The rest of the peak is at least what any reading had beside the heap.
func peakInHeap(s observer.Series, most heapReading) scenarios.Bytes {
	for _, sample := range s.Samples {
		if r := sample.Runtime; r != nil && r.InHeap > 0 && sample.Anon != nil {
			most = heapReading{max(most.inHeap, r.InHeap), max(most.beside, *sample.Anon-r.InHeap)}
		}
	}
	return max(min(most.inHeap, peakOf(s)-most.beside), 0)
}

// lastRead is the newest sample with a heap, or else with a cache, or else with a runtime.
func lastRead(s observer.Series) (last observer.Sample) {
	for _, sample := range s.Samples {
		if r := sample.Runtime; r != nil && sample.MemoryLimit != nil && (r.Heap != nil || last.Runtime == nil || r.Cache != nil && last.Runtime.Heap == nil) {
			last = sample
		}
	}
	return last
}
