package agent

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/loadgen/remote"
)

const (
	planDir = "/plan"
	scratch = "/tmp"
)

// loadPod gets its plans by a Secret in a volume. It has one at a time: its name has the number of the load.
type loadPod struct {
	*agentJob
	where string
	log   *podLog
	loads int // that it was given
	// pressed counts how often it was changed.
	pressed int
	// removed: its Job was deleted to end a load.
	removed bool
}

// The kubelet writes a changed Secret into the volume when the Pod changes, which takes a second, and else once a minute.
const (
	pressPause = 500 * time.Millisecond // the Pod's change may arrive before that of the Secret
	takeWithin = 20 * time.Second
	tellWithin = time.Second // before the Pod is deleted instead: the load has to end within 5
)

func (p *loadPod) give(ctx context.Context, plan []byte) error {
	p.loads++
	last := p.loads - 1
	return p.write(ctx, map[string][]byte{
		remote.PlanName(p.loads): plan, remote.PlanName(last): nil, remote.BeginName(last): nil, remote.StopName(last): nil,
	})
}

// write changes entries of the Secret; nil removes one.
func (p *loadPod) write(ctx context.Context, entries map[string][]byte) error {
	patch, err := json.Marshal(map[string]any{"data": entries})
	if err != nil {
		return err
	}
	return kubernetes.Retry(ctx, func(ctx context.Context) error {
		_, err := p.client.Typed.CoreV1().Secrets(p.namespace).Patch(ctx, p.agentJob.name, types.MergePatchType, patch, metav1.PatchOptions{FieldManager: kubernetes.FieldManager})
		return err
	})
}

// press changes the Pod again and again until heard is closed; false if it never is.
func (p *loadPod) press(ctx context.Context, heard <-chan struct{}, within time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	for {
		p.pressed++
		patch := fmt.Appendf(nil, `{"metadata":{"annotations":{"plimsoll.dev/load":"%d"}}}`, p.pressed)
		_, _ = p.client.Typed.CoreV1().Pods(p.namespace).Patch(ctx, p.log.pod, types.MergePatchType, patch, metav1.PatchOptions{FieldManager: kubernetes.FieldManager})
		select {
		case <-heard:
			return true
		case <-ctx.Done():
			return isClosed(heard)
		case <-time.After(pressPause):
		}
	}
}

// steer sees to it that the Pod takes its plan, begins with the others, and ends its load early once loading is done. It
// returns when reading is useless.
func (l *load) steer(loading, reading context.Context) {
	p := l.pod
	if !p.press(loading, l.taken, takeWithin) && loading.Err() == nil {
		return
	}
	if l.Plan.Begin != nil {
		l.begin(loading)
	}
	<-loading.Done()
	if reading.Err() != nil {
		return
	}
	if p.write(reading, map[string][]byte{remote.StopName(p.loads): {}}) != nil || !p.press(reading, l.ending, tellWithin) {
		p.removed = true
		_ = p.remove() // SIGTERM: the agent ends the load and writes its result
	}
	sleep.For(reading, endWithin)
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

func loadPodSpec(j *LoadJob, secret string) corev1.PodSpec {
	spec := Restricted(corev1.Container{
		Image:     j.Image,
		Args:      []string{"agent", "load", "--plan", planDir, "--scratch", scratch},
		Resources: j.Size.needs(),
		VolumeMounts: []corev1.VolumeMount{
			{Name: "plan", MountPath: planDir, ReadOnly: true}, {Name: "scratch", MountPath: scratch},
		},
	})
	spec.AutomountServiceAccountToken = new(false)
	spec.TerminationGracePeriodSeconds = new(int64(endWithin.Seconds()))
	spec.Affinity = awayFrom(j.Avoid, j.AvoidNamespace)
	spec.Volumes = []corev1.Volume{
		{Name: "plan", VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{SecretName: secret}}},
		// In memory, because it may hold client keys.
		{Name: "scratch", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{Medium: corev1.StorageMediumMemory}}},
	}
	if j.CommandImage != "" {
		inImage(&spec, j.CommandImage)
	}
	return spec
}

// awayFrom avoids above all the Pods of the first selector, and the nodes of other load Pods.
func awayFrom(pods []*metav1.LabelSelector, namespace string) *corev1.Affinity {
	var terms []corev1.WeightedPodAffinityTerm
	for i, selector := range pods {
		terms = append(terms, corev1.WeightedPodAffinityTerm{
			Weight:          int32(100 / (i + 1)),
			PodAffinityTerm: corev1.PodAffinityTerm{LabelSelector: selector, Namespaces: []string{namespace}, TopologyKey: corev1.LabelHostname},
		})
	}
	loads := &metav1.LabelSelector{MatchLabels: map[string]string{labelManaged: kubernetes.FieldManager, labelComponent: "load"}}
	terms = append(terms, corev1.WeightedPodAffinityTerm{
		Weight: 50, PodAffinityTerm: corev1.PodAffinityTerm{LabelSelector: loads, TopologyKey: corev1.LabelHostname},
	})
	return &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{PreferredDuringSchedulingIgnoredDuringExecution: terms}}
}

// Restricted satisfies the "restricted" Pod Security Standard
// (https://kubernetes.io/docs/concepts/security/pod-security-standards/).
func Restricted(c corev1.Container) corev1.PodSpec {
	c.Name, c.ImagePullPolicy = Container, corev1.PullIfNotPresent
	c.TerminationMessagePolicy = corev1.TerminationMessageFallbackToLogsOnError
	c.SecurityContext = &corev1.SecurityContext{
		AllowPrivilegeEscalation: new(false),
		ReadOnlyRootFilesystem:   new(true),
		Capabilities:             &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
	}
	return corev1.PodSpec{
		Containers:         []corev1.Container{c},
		RestartPolicy:      corev1.RestartPolicyNever,
		EnableServiceLinks: new(false),
		SecurityContext: &corev1.PodSecurityContext{
			RunAsNonRoot: new(true), RunAsUser: new(int64(agentUser)), RunAsGroup: new(int64(agentUser)),
			FSGroup:        new(int64(agentUser)),
			SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
		},
	}
}
