package agent

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"

	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/sidecar"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/observer"
)

// Sidecars makes the containers that read counters from inside a Pod under test, and follows their logs.
type Sidecars struct {
	Client    *kubernetes.Client
	Namespace string
	Image     string // with this version of plimsoll
	Template  PodTemplate
	// LookUp are host names that the first sidecar resolves.
	LookUp []string
	// Relay is what the first sidecar does in a trial with a stall. It has no routes in other trials.
	Relay sidecar.Relay
}

// SidecarSet is what a Pod gets.
type SidecarSet struct {
	Containers []corev1.Container
	// Of names the sidecar that reads a container. That of the first container also reads the connections.
	Of map[string]string
	// PullSecrets are those of the Pod template.
	PullSecrets []corev1.LocalObjectReference
}

func sidecarNeeds() corev1.ResourceRequirements { return needs("20m", "100m", "32Mi", "64Mi") }

// relayNeeds are those of a sidecar through which the traffic to the dependencies goes.
func relayNeeds() corev1.ResourceRequirements { return needs("20m", "250m", "32Mi", "64Mi") }

// ReaderLimits are those of the Pod that sidecars make needless.
func ReaderLimits() corev1.ResourceList { return readerNeeds().Limits }

// For returns the sidecars that read the containers with these names, each of which runs as its user. Containers with the same user and
// privileges share one.
func (s Sidecars) For(ctx context.Context, spec corev1.PodSpec, names []string, users map[string]sidecar.User) (SidecarSet, error) {
	own, pod, err := s.Template.ownContainer(corev1.Container{Image: s.Image})
	if err != nil {
		return SidecarSet{}, err
	}
	ranges := slices.DeleteFunc(limitRanges(ctx, s.Client, s.Namespace), func(r corev1.LimitRangeItem) bool { return r.Type != corev1.LimitTypeContainer })
	set, all := SidecarSet{Of: map[string]string{}, PullSecrets: pod.ImagePullSecrets}, kubernetes.LongRunning(spec)
	for _, name := range names {
		read := slices.IndexFunc(all, func(c corev1.Container) bool { return c.Name == name })
		if read < 0 {
			return SidecarSet{}, fmt.Errorf("the Pod has no container %s", name)
		}
		security := mayRead(spec.SecurityContext, all[read], users[name])
		at := slices.IndexFunc(set.Containers, func(c corev1.Container) bool { return reflect.DeepEqual(c.SecurityContext, security) })
		if at < 0 {
			at = len(set.Containers)
			set.Containers = append(set.Containers, corev1.Container{
				Name: kubernetes.CountersSidecar(at), Image: own.Image, ImagePullPolicy: own.ImagePullPolicy,
				Args:          []string{"agent", "sidecar", fmt.Sprintf("--connections=%t", at == 0)},
				Env:           []corev1.EnvVar{{Name: "GOMAXPROCS", Value: "1"}},
				RestartPolicy: new(corev1.ContainerRestartPolicyAlways), TerminationMessagePolicy: own.TerminationMessagePolicy,
				Resources: fit(sidecarNeeds(), ranges), SecurityContext: security,
			})
		}
		set.Containers[at].Args, set.Of[name] = append(set.Containers[at].Args, name), set.Containers[at].Name
	}
	if len(set.Containers) > 0 {
		s.addTasks(&set.Containers[0], ranges)
		if len(s.Relay.Routes) > 0 {
			set.Containers = append(set.Containers, gateAfter(set.Containers[0], 1))
		}
	}
	return set, nil
}

// addTasks gives the sidecar that reads the connections its relay, or else the names to look up.
func (s Sidecars) addTasks(c *corev1.Container, ranges []corev1.LimitRangeItem) {
	if len(s.Relay.Routes) == 0 {
		for _, name := range s.LookUp {
			c.Args = append(c.Args, "--look-up="+name)
		}
		return
	}
	relay, _ := json.Marshal(s.Relay) // it has only numbers, addresses and a path
	c.Args = append(c.Args, "--relay="+string(relay))
	c.Resources = fit(relayNeeds(), ranges)
}

// mayRead is the least with which the kernel lets a process look at the files of c: the same user, group and profiles, and no fewer
// capabilities (ptrace(2), "Ptrace access mode checking"). Only root has any. So it passes every Pod Security Standard that c passes.
func mayRead(pod *corev1.PodSecurityContext, c corev1.Container, user sidecar.User) *corev1.SecurityContext {
	theirs := cmp.Or(c.SecurityContext, &corev1.SecurityContext{})
	own := &corev1.SecurityContext{
		RunAsUser: &user.UID, RunAsGroup: &user.GID, RunAsNonRoot: new(user.UID != 0),
		AllowPrivilegeEscalation: new(false), ReadOnlyRootFilesystem: new(true),
		Capabilities:   &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
		SELinuxOptions: theirs.SELinuxOptions, AppArmorProfile: theirs.AppArmorProfile,
	}
	// OpenShift's anyuid allows no profile. The workload's own may lack system calls that the sidecar needs.
	if theirs.SeccompProfile != nil || pod != nil && pod.SeccompProfile != nil {
		own.SeccompProfile = &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault}
	}
	if user.UID == 0 {
		own.Capabilities, own.AllowPrivilegeEscalation = theirs.Capabilities, theirs.AllowPrivilegeEscalation
	}
	return own
}

// MayFollow is false only if the cluster says that this user may not read logs.
func (s Sidecars) MayFollow(ctx context.Context) bool { return s.may(ctx, "get", "log") }

// MaySignal is false only if the cluster says that this user may not patch Pods. An annotation begins a stall.
func (s Sidecars) MaySignal(ctx context.Context) bool { return s.may(ctx, "patch", "") }

// may is false only if the cluster says that this user may not do this to Pods, or to their subresource.
func (s Sidecars) may(ctx context.Context, verb, subresource string) bool {
	return may(ctx, s.Client, authorizationv1.ResourceAttributes{
		Namespace: s.Namespace, Verb: verb, Resource: "pods", Subresource: subresource,
	})
}

// may returns false only if the cluster says that this user may not do what the attributes describe.
func may(ctx context.Context, c *kubernetes.Client, attributes authorizationv1.ResourceAttributes) bool {
	question := &authorizationv1.SelfSubjectAccessReview{}
	question.Spec.ResourceAttributes = &attributes
	review, err := c.Typed.AuthorizationV1().SelfSubjectAccessReviews().Create(ctx, question, metav1.CreateOptions{})
	return err != nil || review.Status.Allowed
}

// Follow is for sidecar.Logs. It never gives up: a trial without rows has no counters, and says so.
func (s Sidecars) Follow(ctx context.Context, pod observer.Pod, container string, each func(row []byte)) {
	log := &podLog{client: s.Client, namespace: pod.Namespace, pod: pod.Name, container: container, silent: readSilent}
	for wait := retryAfter; ctx.Err() == nil; wait = min(2*wait, retryAtMost) {
		before := log.next
		_, _ = log.read(ctx, true, func(row []byte) (bool, error) { // only this function could fail
			each(row)
			return false, nil
		})
		if log.next > before {
			wait = retryAfter
		}
		sleep.For(ctx, wait)
	}
}

// ForJob makes sidecars read a Job to its end, and adds the init container that holds the Job back until they are ready.
func ForJob(sidecars []corev1.Container) []corev1.Container {
	all := slices.Clone(sidecars)
	for i := range all {
		all[i].Args = append(slices.Clip(all[i].Args), "--job")
	}
	return append(all, gateAfter(sidecars[0], len(sidecars)))
}

// gateAfter returns an init container like the first sidecar, which ends when so many sidecars are ready.
func gateAfter(first corev1.Container, sidecars int) corev1.Container {
	first.Name, first.RestartPolicy = kubernetes.CountersGate, nil
	first.Args = append(slices.Clip(first.Args), fmt.Sprintf("--await=%d", sidecars))
	return first
}
