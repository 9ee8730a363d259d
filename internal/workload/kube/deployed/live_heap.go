package deployed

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

// mostProcesses is how many processes of a container are searched for a JVM.
const mostProcesses = 16

// LiveHeaps returns the heap of the container's JVM in each Ready live Pod that podsToAsk chooses. It runs cat in the
// Pods to read the JVM's performance counters. It fails if one of these Pods can't be read, because that Pod may hold
// the largest heap.
func (r *Reader) LiveHeaps(ctx context.Context, container string) (all []live.Heap, err error) {
	pods, err := r.LivePods(ctx)
	if err != nil {
		return nil, err
	}
	used := r.workingSets(ctx, container)
	for _, pod := range podsToAsk(pods, container, used) {
		if !ContainerStatus(pod, container).Ready {
			continue // it has had no users yet
		}
		if lacksRoomForCat(pod, container, used) {
			return nil, fmt.Errorf("%s has no memory left for cat", livePodName(pod))
		}
		h, err := r.heapOf(ctx, pod, container)
		if err != nil {
			return nil, err
		}
		all = append(all, live.Heap{
			Container: container, Source: livePodName(pod), Covers: containerAge(pod, container),
			Data: h.Data, Size: h.Size, Uncollected: h.Uncollected,
		})
	}
	if len(all) == 0 {
		return nil, errors.New("no live Pod is Ready")
	}
	return all, nil
}

// heapOf returns the heap of the JVM in one container, or the largest heap if several JVMs run there. It finds the file
// of counters among the memory-mapped files, because the file's name contains a user and a process ID, and cat expands
// no wildcards.
func (r *Reader) heapOf(ctx context.Context, pod *core.Pod, container string) (largest process.Heap, err error) {
	ids, err := r.cat(ctx, pod, container, cgroupV2+"cgroup.procs", cgroupV1+"cgroup.procs")
	if err != nil {
		return largest, err
	}
	maps, err := r.cat(ctx, pod, container, smapsPaths(ids)...)
	if err != nil {
		return largest, err
	}
	for _, path := range slices.Compact(process.CountersFiles(maps)) {
		counters, err := r.cat(ctx, pod, container, path)
		if err != nil {
			return largest, err
		}
		if h, known := process.HeapIn(counters, maps, time.Now()); known && h.Size > largest.Size {
			largest = h
		}
	}
	if largest.Size == 0 {
		return largest, fmt.Errorf("the JVM of %s shares no counters in /tmp", livePodName(pod))
	}
	return largest, nil
}

// smapsPaths returns the paths of the smaps files of the processes in ids, which is the text of cgroup.procs. Process 1
// is always included, so that cat has a file to read.
func smapsPaths(ids string) []string {
	paths := []string{"/proc/1/smaps"}
	for id := range strings.FieldsSeq(ids) {
		if n, err := strconv.Atoi(id); err == nil && n > 1 && len(paths) < mostProcesses {
			paths = append(paths, fmt.Sprintf("/proc/%d/smaps", n))
		}
	}
	return paths
}
