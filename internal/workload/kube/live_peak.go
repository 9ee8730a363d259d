package kube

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

// cgroupFiles are the limit, the events and the peak, for cgroup v2 and v1. A container has those of one version.
func cgroupFiles() []string {
	const v2, v1 = "/sys/fs/cgroup/memory.", "/sys/fs/cgroup/memory/memory."
	return []string{v2 + "max", v2 + "events", v2 + "peak", v1 + "limit_in_bytes", v1 + "oom_control", v1 + "max_usage_in_bytes"}
}

// LivePeaks runs cat in the live containers whose memory is tuned. It returns the kernel's high-water marks, and the OOM kills of
// processes whose container lived on. The error says why the first that is missing could not be read.
func (k *deployed) LivePeaks(ctx context.Context, goal trial.Goal) (all []trial.LiveUse, missing error) {
	pods, err := k.livePods(ctx)
	if err != nil {
		return nil, err
	}
	now, _ := k.LiveUse(ctx) // without metrics, no container is known to be full
	slices.SortStableFunc(pods, func(a, b *core.Pod) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	for _, l := range goal.Limits {
		if l.Resource == trial.Memory && len(pods) > 0 {
			found, err := k.peaksOf(ctx, l.Limit, pods, now)
			all, missing = append(all, found...), cmp.Or(missing, err)
		}
	}
	return all, missing
}

// peaksOf one container cover no time if a Pod could not be read: that one may be the leader.
func (k *deployed) peaksOf(ctx context.Context, l trial.Limit, oldestFirst []*core.Pod, now []trial.LiveUse) (all []trial.LiveUse, err error) {
	used := map[string]int64{}
	for _, u := range now {
		if u.Limit == l && u.Kind == trial.LiveUsage {
			used[u.Source] = u.Amount
		}
	}
	pods := slices.Clone(oldestFirst)
	slices.SortStableFunc(pods[1:], func(a, b *core.Pod) int { return cmp.Compare(used[livePod(b)], used[livePod(a)]) })
	for _, pod := range pods[:min(len(pods), mostPeaks)] {
		limit := memoryLimit(pod, l.Container)
		if statusOf(pod, l.Container).State.Running == nil {
			continue
		} else if limit > 0 && used[livePod(pod)] > max(limit-roomForCat, 0) {
			all = append(all, memoryUse(pod, l.Container, trial.LivePeak, limit))
			continue
		}
		text, refused := k.cluster.Exec(ctx, pod, l.Container, append([]string{"cat"}, cgroupFiles()...)...)
		if refused != nil { // the other Pods have the same image, and the user the same rights
			err = whyNoCat(l.Container, refused)
			break
		}
		peak, killed, unread := parsePeak(text, limit)
		if killed {
			all = append(all, memoryUse(pod, l.Container, trial.LiveKilled, limit))
		}
		if err = cmp.Or(err, unread); unread == nil {
			all = append(all, memoryUse(pod, l.Container, trial.LivePeak, peak))
		}
	}
	for i := 0; err != nil && i < len(all); i++ {
		all[i].Covers = 0
	}
	return all, err
}

func whyNoCat(container string, err error) error {
	switch text := err.Error(); {
	case strings.Contains(text, "executable file not found"), strings.Contains(text, "executable file `cat` not found"):
		return fmt.Errorf("the image of %s has no cat", container)
	case strings.Contains(text, "forbidden"):
		return errors.New("you may not run a command in the live Pods (pods/exec)")
	}
	return fmt.Errorf("cat failed in %s: %w", container, err)
}

var cgroupText = regexp.MustCompile(`^(max|\d+)\n((?:\w+ \d+\n)+)(?:(\d+)\n)?$`)

// parsePeak reads what cat prints of cgroupFiles. A privileged container sees the cgroup of its node, which has another limit.
func parsePeak(text string, limit int64) (peak int64, killed bool, err error) {
	found := cgroupText.FindStringSubmatch(text)
	if found == nil {
		return 0, false, errors.New("the live containers can't see their cgroups")
	}
	if own, _ := strconv.ParseInt(found[1], 10, 64); limit > 0 && (own > limit || own < limit-page) {
		return 0, false, errors.New("the live containers see another cgroup than their own")
	}
	events := "\n" + found[2]
	killed = strings.Contains(events, "\noom_kill ") && !strings.Contains(events, "\noom_kill 0\n")
	if peak, err = strconv.ParseInt(found[3], 10, 64); err != nil || peak == 0 {
		return 0, killed, errors.New("the kernel records no peak; with cgroup v2 that takes Linux 5.19")
	}
	return peak, killed, nil
}
