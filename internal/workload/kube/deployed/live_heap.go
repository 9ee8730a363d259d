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
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/process"
	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/observer"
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
		maps, err := r.smapsOf(ctx, pod, container)
		if err != nil {
			return nil, err
		}
		h, err := r.heapOf(ctx, pod, container, maps)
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

// ResidentHeap returns the bytes that the heap of a container takes now, and the bytes of all its anonymous memory. It
// runs cat in the container, for Pods that have no sidecar. Both results are 0 if that fails, or if the container uses
// so much memory that cat may not fit.
func (r *Reader) ResidentHeap(ctx context.Context, t observer.Target, used int64) (inHeap, anonymous int64) {
	if limit := t.Pod.MemoryLimit; limit != nil && *limit > 0 && used > int64(*limit)-roomForCat {
		return 0, 0
	}
	pod := &core.Pod{ObjectMeta: meta.ObjectMeta{Namespace: t.Pod.Namespace, Name: t.Pod.Name}}
	maps, _ := r.smapsOf(ctx, pod, t.Container) // the values then have room for all memory beside the heap
	inHeap, anonymous = process.ResidentHeapIn(maps)
	if jvm, err := r.heapOf(ctx, pod, t.Container, maps); err == nil {
		inHeap = jvm.Size
	}
	return inHeap, anonymous
}

// smapsOf returns the joined smaps of the processes of a container.
func (r *Reader) smapsOf(ctx context.Context, pod *core.Pod, container string) (string, error) {
	ids, err := r.cat(ctx, pod, container, cgroupV2+"cgroup.procs", cgroupV1+"cgroup.procs")
	if err != nil {
		return "", err
	}
	return r.cat(ctx, pod, container, smapsPaths(ids)...)
}

// heapOf returns the heap of the JVM in one container, or the largest heap if several JVMs run there. It finds the file
// of counters among the memory-mapped files, because the file's name contains a user and a process ID, and cat expands
// no wildcards.
func (r *Reader) heapOf(ctx context.Context, pod *core.Pod, container, maps string) (largest process.Heap, err error) {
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
