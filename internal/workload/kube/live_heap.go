package kube

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/process"
	"github.com/plimsoll/plimsoll/internal/production/live"
)

// mostProcesses of a container are asked whether they are a JVM.
const mostProcesses = 16

// LiveHeaps runs cat in the live Pods, to read the counters that the JVM of that container shares. It returns none
// unless it could read all: the Pod that is missing may hold the most.
func (k *deployed) LiveHeaps(ctx context.Context, container string) (all []live.Heap, err error) {
	pods, err := k.livePods(ctx)
	if err != nil {
		return nil, err
	}
	used := k.workingSets(ctx, container)
	for _, pod := range podsToAsk(pods, container, used) {
		if !statusOf(pod, container).Ready {
			continue // it has had no users yet
		}
		if isFull(pod, container, used) {
			return nil, fmt.Errorf("%s has no memory left for cat", livePod(pod))
		}
		h, err := k.heapOf(ctx, pod, container)
		if err != nil {
			return nil, err
		}
		all = append(all, live.Heap{Container: container, Source: livePod(pod), Covers: ageOf(pod, container),
			Data: h.Data, Size: h.Size, Uncollected: h.Uncollected})
	}
	if len(all) == 0 {
		return nil, errors.New("no live Pod is Ready")
	}
	return all, nil
}

// heapOf finds the file of counters among the mapped files: its name has a user and a process ID, and cat knows no
// wildcards. Of several JVMs, it takes the one with the largest heap.
func (k *deployed) heapOf(ctx context.Context, pod *core.Pod, container string) (largest process.Heap, err error) {
	ids, err := k.cat(ctx, pod, container, cgroupV2+"cgroup.procs", cgroupV1+"cgroup.procs")
	if err != nil {
		return largest, err
	}
	maps, err := k.cat(ctx, pod, container, mapsOf(ids)...)
	if err != nil {
		return largest, err
	}
	for _, path := range slices.Compact(process.CountersFiles(maps)) {
		counters, err := k.cat(ctx, pod, container, path)
		if err != nil {
			return largest, err
		}
		if h, known := process.HeapIn(counters, maps, time.Now()); known && h.Size > largest.Size {
			largest = h
		}
	}
	if largest.Size == 0 {
		return largest, fmt.Errorf("the JVM of %s shares no counters in /tmp", livePod(pod))
	}
	return largest, nil
}

// mapsOf takes the text of cgroup.procs. Process 1 is always among them, so that cat has a file to read.
func mapsOf(ids string) []string {
	paths := []string{"/proc/1/smaps"}
	for id := range strings.FieldsSeq(ids) {
		if n, err := strconv.Atoi(id); err == nil && n > 1 && len(paths) < mostProcesses {
			paths = append(paths, fmt.Sprintf("/proc/%d/smaps", n))
		}
	}
	return paths
}
