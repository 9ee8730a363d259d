package kubernetes

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
)

const (
	// A kubelet keeps 10Mi of a log by default, so these bounds seldom cut one.
	heapLogLines, heapLogBytes = 100_000, 32 << 20
	// heapLogPods are read at most, heapLogsAtOnce logs at the same time, and all within heapLogTime.
	heapLogPods, heapLogsAtOnce, heapLogTime = 20, 4, time.Minute
)

// containerLog is the log of a container, or of its run before the last restart.
type containerLog struct {
	pod     *corev1.Pod
	options corev1.PodLogOptions
}

// HeapErrors counts the errors of heaps that ran out in the logs of these containers. Such a process may stay Ready,
// and then only its log tells. It reads the oldest Pods, which have had the most time, from since on unless that is
// zero.
func (c *Client) HeapErrors(
	ctx context.Context, pods []*corev1.Pod, containers []string, since time.Time,
) runtimes.HeapLog {
	ctx, cancel := context.WithTimeout(ctx, heapLogTime)
	defer cancel()
	pods = slices.Clone(pods)
	slices.SortStableFunc(pods, func(a, b *corev1.Pod) int {
		return a.CreationTimestamp.Compare(b.CreationTimestamp.Time)
	})
	var result runtimes.HeapLog
	var logs []containerLog
	for _, pod := range pods {
		own := logsOf(pod, containers, since)
		switch {
		case len(own) == 0:
		case result.Pods < heapLogPods:
			logs = append(logs, own...)
			result.Pods++
		default:
			result.Skipped++
		}
	}
	counts := make([]logCount, len(logs))
	failures := lists.Each(logs, heapLogsAtOnce, func(i int, log containerLog) (err error) {
		counts[i], err = c.readHeapErrors(ctx, log)
		return err
	})
	for i, log := range logs {
		result.Add(log.options.Container, counts[i].errors)
		result.Read += counts[i].lines
		if !log.options.Previous && counts[i].begins.After(result.Since) {
			result.Since = counts[i].begins
		}
		if failures[i] != nil && result.Unread == "" {
			result.Unread = fmt.Sprintf("the log of container %s of Pod %s can't be read: %v",
				log.options.Container, log.pod.Name, failures[i])
		}
	}
	return result
}

// logsOf leaves out a container that has not started: it has no log.
func logsOf(pod *corev1.Pod, containers []string, since time.Time) (all []containerLog) {
	for _, s := range ContainerStatuses(pod) {
		if !slices.Contains(containers, s.Name) {
			continue
		}
		options := corev1.PodLogOptions{
			Container:  s.Name,
			Timestamps: true,
			TailLines:  new(int64(heapLogLines)),
			LimitBytes: new(int64(heapLogBytes)),
		}
		if !since.IsZero() {
			options.SinceTime = new(metav1.NewTime(since))
		}
		if s.State.Running != nil || s.State.Terminated != nil {
			all = append(all, containerLog{pod, options})
		}
		// Node.js ends after its error. A kubelet keeps one ended run of a container.
		if s.LastTerminationState.Terminated != nil && s.State.Terminated == nil {
			options.Previous = true
			all = append(all, containerLog{pod, options})
		}
	}
	return all
}

func (c *Client) readHeapErrors(ctx context.Context, log containerLog) (logCount, error) {
	stream, err := c.Typed.CoreV1().Pods(log.pod.Namespace).GetLogs(log.pod.Name, &log.options).Stream(ctx)
	if err != nil {
		return logCount{}, err
	}
	defer stream.Close()
	return countHeapErrors(stream)
}

// lostLog is what a kubelet sends, with status 200, instead of a log that it has removed.
const lostLog = "unable to retrieve container logs for "

// logCount is what one log has.
type logCount struct {
	// errors are lines, by the name of their error.
	errors map[string]int
	lines  int
	begins time.Time
}

// countHeapErrors returns what it has counted, also if it fails.
func countHeapErrors(log io.Reader) (logCount, error) {
	counts := logCount{errors: map[string]int{}}
	limited := &io.LimitedReader{R: log, N: heapLogBytes}
	lines := bufio.NewScanner(limited)
	lines.Buffer(nil, heapLogBytes+1)
	for ; lines.Scan(); counts.lines++ {
		line := lines.Text()
		if counts.lines == 0 && strings.HasPrefix(line, lostLog) {
			return counts, errors.New("the kubelet no longer has it")
		}
		stamp, text, _ := strings.Cut(line, " ")
		if at, err := time.Parse(time.RFC3339, stamp); err == nil {
			line, counts.begins = text, cmp.Or(counts.begins, at)
		}
		if name := runtimes.HeapErrorIn(line); name != "" {
			counts.errors[name]++
		}
	}
	if limited.N == 0 {
		return counts, fmt.Errorf("its last %d lines have more than %dMi", heapLogLines, heapLogBytes>>20)
	}
	return counts, lines.Err()
}
