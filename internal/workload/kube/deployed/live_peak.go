package deployed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

const (
	// mostPeaks is how many Pods are asked: the oldest, and those that use the most memory.
	mostPeaks = 20
	// roomForCat is what a container must have free, or the command could cause an OOM kill.
	roomForCat = int64(8 * scenarios.MiB)
	// page is the most by which the kernel rounds a limit.
	page = 64 << 10
)

// cgroupV2 and cgroupV1 are the directories of the memory files. A container has the files of only one version.
const (
	cgroupV2 = "/sys/fs/cgroup/"
	cgroupV1 = "/sys/fs/cgroup/memory/"
)

// cgroupFiles returns the paths of the files with the memory limit, the events, the statistics and the peak, for both
// versions of cgroups.
func cgroupFiles() []string {
	const v2 = cgroupV2 + "memory."
	const v1 = cgroupV1 + "memory."
	return []string{
		v2 + "max", v2 + "events", v2 + "stat", v2 + "peak",
		v1 + "limit_in_bytes", v1 + "oom_control", v1 + "stat", v1 + "max_usage_in_bytes",
	}
}

// LivePeaks runs cat in the live containers whose memory is tuned, to read their cgroups. It returns the kernel's
// high-water marks, the memory that can't be reclaimed (as usage), and the OOM kills of processes whose container kept
// running. If some values are missing, the error says why the first of them could not be read.
func (r *Reader) LivePeaks(ctx context.Context, goal trial.Goal) (all []trial.LiveUse, missing error) {
	pods, err := r.LivePods(ctx)
	if err != nil {
		return nil, err
	}
	for _, l := range goal.Limits {
		if l.Resource == trial.Memory {
			found, err := r.peaksOf(ctx, l.Container, pods)
			all = append(all, found...)
			missing = cmp.Or(missing, err)
		}
	}
	return all, missing
}

// peaksOf returns the results of LivePeaks for one container. If a Pod could not be read, all results get a Covers of
// 0, because the unread Pod may be a leader that needs more memory than the others.
func (r *Reader) peaksOf(ctx context.Context, container string, pods []*core.Pod) (all []trial.LiveUse, err error) {
	used := r.workingSets(ctx, container)
	for _, pod := range podsToAsk(pods, container, used) {
		limit := memoryLimit(pod, container)
		add := func(kind trial.LiveKind, amount int64) {
			if amount > 0 {
				all = append(all, memoryUse(pod, container, kind, amount))
			}
		}
		if lacksRoomForCat(pod, container, used) {
			add(trial.LivePeak, limit)
			add(trial.LiveUsage, used[livePodName(pod)])
			continue
		}
		text, refused := r.cat(ctx, pod, container, cgroupFiles()...)
		if refused == nil && limit == 0 && isPrivileged(pod, container) {
			refused = errForeignCgroup // without a limit, nothing tells the node's from its own
		}
		if refused != nil { // the other Pods have the same image, and the user the same rights
			all = withoutUsage(all)
			err = refused
			break
		}
		memory, unread := parseMemory(text, limit)
		err = cmp.Or(err, unread)
		add(trial.LivePeak, memory.peak)
		add(trial.LiveUsage, memory.held)
		add(live.CacheInPeak, memory.pageCacheInPeak(limit))
		if memory.own > 0 {
			own := memoryUse(pod, container, trial.LiveUnreclaimable, memory.own)
			own.Covers = 0 // it is an instant
			all = append(all, own)
		}
		if memory.killed {
			add(trial.LiveKilled, limit)
		}
	}
	for i := 0; err != nil && i < len(all); i++ {
		all[i].Covers = 0
	}
	return all, err
}

// withoutUsage removes the usage entries from all. It is for a reading that reached only some Pods, because the metrics
// API then knows the busiest Pod better.
func withoutUsage(all []trial.LiveUse) []trial.LiveUse {
	return slices.DeleteFunc(all, func(use trial.LiveUse) bool { return use.Kind == trial.LiveUsage })
}

// workingSets returns the working set of one container in each live Pod, in bytes, keyed by livePodName. The map is
// empty if the cluster has no metrics.
func (r *Reader) workingSets(ctx context.Context, container string) map[string]int64 {
	now, _ := r.LiveUse(ctx)
	used := map[string]int64{}
	for _, u := range now {
		if u.Container == container && u.Resource == trial.Memory && u.Kind == trial.LiveUsage {
			used[u.Source] = u.Amount
		}
	}
	return used
}

// podsToAsk returns at most mostPeaks Pods in which the container runs: first the oldest Pod, and then the Pods in
// which the container uses the most memory.
func podsToAsk(pods []*core.Pod, container string, used map[string]int64) []*core.Pod {
	pods = lists.Filter(pods, func(p *core.Pod) bool { return ContainerStatus(p, container).State.Running != nil })
	if len(pods) == 0 {
		return nil
	}
	slices.SortStableFunc(pods, func(a, b *core.Pod) int {
		return a.CreationTimestamp.Compare(b.CreationTimestamp.Time)
	})
	slices.SortStableFunc(pods[1:], func(a, b *core.Pod) int {
		return cmp.Compare(used[livePodName(b)], used[livePodName(a)])
	})
	return pods[:min(len(pods), mostPeaks)]
}

// lacksRoomForCat reports whether the container is so close to its memory limit that running cat could cause an OOM
// kill. used is the result of workingSets.
func lacksRoomForCat(pod *core.Pod, container string, used map[string]int64) bool {
	limit := memoryLimit(pod, container)
	return limit > 0 && used[livePodName(pod)] > max(limit-roomForCat, 0)
}

func isPrivileged(pod *core.Pod, container string) bool {
	c, _ := FindContainer(pod.Spec, container)
	return c.SecurityContext != nil && c.SecurityContext.Privileged != nil && *c.SecurityContext.Privileged
}

// cat runs cat in a container and returns the joined text of the files. Files that the container lacks are skipped.
func (r *Reader) cat(ctx context.Context, pod *core.Pod, container string, files ...string) (string, error) {
	text, err := r.cluster.Exec(ctx, pod, container, append([]string{"cat"}, files...)...)
	if err != nil {
		return "", whyNoCat(container, err)
	}
	return text, nil
}

// whyNoCat turns the error of running cat in a container into a message for the user.
func whyNoCat(container string, err error) error {
	switch text := err.Error(); {
	case strings.Contains(text, "executable file not found"), strings.Contains(text, "executable file `cat` not found"):
		return fmt.Errorf("the image of %s has no cat", container)
	case strings.Contains(text, "forbidden"):
		return errors.New("you may not run a command in the live Pods (pods/exec)")
	}
	return fmt.Errorf("cat failed in %s: %w", container, err)
}

// cgroupMemory is the memory that the kernel has counted for a container. Amounts are bytes, and 0 means not known.
type cgroupMemory struct {
	// peak includes page cache. held is what the container can't give back now, and pageCache what it can.
	peak, held, pageCache int64
	// own is held without the mapped files: they can fill any limit, as a database's do.
	own    int64
	killed bool
}

// pageCacheInPeak returns how many bytes of the container's memory peak may be page cache. It returns 0 if the peak is
// not known, or if the peak has reached the limit, because a spike may then have pushed the cache out.
func (m cgroupMemory) pageCacheInPeak(limit int64) int64 {
	if m.peak == 0 || (limit > 0 && m.peak > limit-roomForCat) {
		return 0
	}
	return m.pageCache
}

var (
	cgroupText       = regexp.MustCompile(`^(max|\d+)\n((?:\w+ \d+\n)+)(?:(\d+)\n)?$`)
	errForeignCgroup = errors.New("the live containers see another cgroup than their own")
)

// parseMemory parses the text that cat prints for cgroupFiles. It rejects the text if its limit is not the given one,
// because a privileged container sees the cgroup of its node. The error says why there is no peak.
func parseMemory(text string, limit int64) (m cgroupMemory, err error) {
	found := cgroupText.FindStringSubmatch(text)
	if found == nil {
		return m, errors.New("the live containers can't see their cgroups")
	}
	if own, _ := strconv.ParseInt(found[1], 10, 64); limit > 0 && (own > limit || own < limit-page) {
		return m, errForeignCgroup
	}
	counters := map[string]int64{}
	for line := range strings.Lines(found[2]) {
		name, number, _ := strings.Cut(strings.TrimSpace(line), " ")
		counters[name], _ = strconv.ParseInt(number, 10, 56) // so that their sum can't overflow
	}
	m.killed = counters["oom_kill"] > 0
	m.own, m.held, m.pageCache = kindsOfMemory(counters)
	if m.peak, err = strconv.ParseInt(found[3], 10, 64); err != nil || m.peak == 0 {
		m.peak = 0
		return m, errors.New("the kernel records no peak; with cgroup v2 that takes Linux 5.19")
	}
	return m, nil
}

// kindsOfMemory divides the counters of memory.stat into the amounts of cgroupMemory, in bytes. Mapped files count as
// held, as they do in a trial, because a program can't run without them. Shared memory is mostly mapped too, so only
// the larger of the two counts. The counters whose names begin with "total_" belong to cgroup v1.
func kindsOfMemory(stat map[string]int64) (own, held, pageCache int64) {
	anonymous := stat["anon"] + stat["total_rss"]
	kernel := stat["kernel_stack"] + stat["pagetables"] + stat["slab_unreclaimable"] + stat["sock"]
	files := stat["file"] + stat["total_cache"]
	shared := max(stat["shmem"], stat["total_shmem"])
	inUse := max(shared, stat["file_mapped"], stat["total_mapped_file"])
	return anonymous + kernel + shared, anonymous + kernel + inUse, max(files-inUse, 0)
}
