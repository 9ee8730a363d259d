package copies

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// An error shows at most so many lines and bytes of a container's log.
const (
	logLines = 30
	logBytes = 16 << 10
)

// failure returns the error that says what has happened to a workload or a Job that the test has brought along. The
// cause is the end of the log of the Pod, which is nil if a Job never had one. The values of Secrets are hidden.
func (k *Copy) failure(ctx context.Context, t *throwaway, pod *core.Pod, what string) error {
	lines := []string{fmt.Sprintf("the throwaway %s %s", t.Name, what)}
	if pod == nil {
		lines = append(lines, k.lastWarning(ctx, t.manifest.GetName())...)
	} else {
		lines = append(lines, k.causeIn(ctx, pod)...)
	}
	for i, line := range lines {
		lines[i] = printable.Line(strings.ReplaceAll(strings.TrimSuffix(line, "\r"), "\t", "    "))
	}
	return errors.New(strings.Join(lines, "\n  "))
}

// causeIn returns how the first container of the Pod that went wrong has ended, and the end of its log.
func (k *Copy) causeIn(ctx context.Context, pod *core.Pod) []string {
	if why := kubernetes.Disruption(pod); why != "" {
		return []string{why}
	}
	statuses := kubernetes.ContainerStatuses(pod)
	for _, s := range statuses {
		if ended := cmp.Or(s.State.Terminated, s.LastTerminationState.Terminated); ended != nil && ended.ExitCode != 0 {
			text := fmt.Sprintf("container %s ended with exit code %d (%s)", s.Name, ended.ExitCode,
				kubernetes.Reason(ended.Reason, strings.Join(k.Quote(ended.Message), " ")))
			return append([]string{text}, k.logOf(ctx, pod, s.Name, s.State.Terminated == nil)...)
		}
	}
	for _, s := range statuses {
		if s.State.Running != nil && (!s.Ready || pod.Spec.RestartPolicy == core.RestartPolicyNever) {
			return append([]string{"container " + s.Name + " is still running"}, k.logOf(ctx, pod, s.Name, false)...)
		}
	}
	return append([]string{deployed.WhyUnready(pod)}, k.lastWarning(ctx, pod.Name)...)
}

// logOf returns the last lines of a container's log below a heading. With previous, it reads the log from before the
// last restart.
func (k *Copy) logOf(ctx context.Context, pod *core.Pod, container string, previous bool) []string {
	options := &core.PodLogOptions{
		Container: container, Previous: previous, TailLines: new(int64(logLines)), LimitBytes: new(int64(logBytes)),
	}
	log, err := k.Client().Typed.CoreV1().Pods(pod.Namespace).GetLogs(pod.Name, options).DoRaw(ctx)
	switch text := strings.TrimSpace(string(log)); {
	case err != nil:
		return []string{"Its log can't be read: " + err.Error()}
	case text == "":
		return []string{"Its log is empty."}
	default:
		return append([]string{"Its log ends with:"}, k.Quote(text)...)
	}
}

// lastWarning returns the message of the last warning about the object with this name, if there is one to read.
func (k *Copy) lastWarning(ctx context.Context, name string) []string {
	options := meta.ListOptions{FieldSelector: "type=Warning,involvedObject.name=" + name}
	events, err := k.Client().Typed.CoreV1().Events(k.Target().Namespace).List(ctx, options)
	if err != nil || len(events.Items) == 0 {
		return nil
	}
	return k.Quote(events.Items[len(events.Items)-1].Message) // a failed probe quotes the container
}
