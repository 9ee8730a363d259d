package kube

import (
	"context"
	"slices"
	"strings"
	"time"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/trial"
)

var _ workload.HeapChanger = (*Copy)(nil)

// Heaps are those of the user's own Pods whose ceiling is known.
func (k *deployed) Heaps() (all []trial.Heap) {
	for _, c := range kubernetes.LongRunning(k.Template().Spec) {
		if h, known := programOf(c).Heap(c.Name); known {
			all = append(all, h)
		}
	}
	return all
}

// HeapsThatFollow are the containers whose settings or image suggest a heap that follows their memory limit.
func (p Present) HeapsThatFollow() (containers []string) {
	for _, c := range kubernetes.LongRunning(p.Template.Spec) {
		if h, known := programOf(c).Heap(c.Name); h.Share > 0 || !known && looksLikeJVM(c) {
			containers = append(containers, c.Name)
		}
	}
	return containers
}

// ChangeHeaps implements workload.HeapChanger, which only a copy does.
func (k *Copy) ChangeHeaps(changes runtimes.HeapChanges) error {
	k.nextHeaps = changes
	return nil
}

// A JVM names its variables before it prints anything else, but a start script may print first.
const (
	logBeginning = 64 << 10
	logWithin    = 5 * time.Second
)

// JVMs are those of the containers with a full heap whose log shows one, which helps if no sidecar reads them. Nothing of the logs is kept.
func (k *Copy) JVMs(ctx context.Context) []string {
	pods := k.current()
	if len(pods) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, logWithin)
	defer cancel()
	return slices.DeleteFunc(slices.Clone(k.heaps.Full), func(container string) bool {
		options := &core.PodLogOptions{Container: container, LimitBytes: new(int64(logBeginning))}
		log, err := k.cluster.Typed.CoreV1().Pods(pods[0].Namespace).GetLogs(pods[0].Name, options).DoRaw(ctx)
		return err != nil || !strings.Contains(string(log), runtimes.FillNotice)
	})
}

func programOf(c core.Container) runtimes.Program {
	p := runtimes.Program{Image: c.Image, Command: slices.Concat(c.Command, c.Args), Env: map[string]string{}}
	for _, v := range c.Env {
		if p.Env[v.Name] = v.Value; v.ValueFrom != nil {
			p.Env[v.Name] = runtimes.Unread
		}
	}
	return p
}

// withJavaOptions returns the variables of c with options after those that runtimes.FillVariable has. If c does not set it, the variable
// would hide that of the image, so it begins with what was read there.
func withJavaOptions(c core.Container, read, options string) []core.EnvVar {
	const name = runtimes.FillVariable
	env := slices.Clone(c.Env)
	for i, v := range slices.Backward(env) {
		switch {
		case v.Name != name:
		case v.ValueFrom == nil:
			env[i].Value = strings.TrimSpace(v.Value + " " + options)
			return env
		default:
			return extended(c, read, options)
		}
	}
	if len(c.EnvFrom) > 0 {
		return extended(c, read, options)
	}
	return append(env, core.EnvVar{Name: name, Value: strings.TrimSpace(read + " " + options)})
}

// extended lets the kubelet put the value together, so that no Secret is read here. It goes through the entries in order, and skips an
// optional key that is missing. The first entry is also there because $(NAME) of a variable that is not set stays as it is, which a JVM refuses.
func extended(c core.Container, read, options string) []core.EnvVar {
	const name = runtimes.FillVariable
	env := []core.EnvVar{{Name: name, Value: read}}
	for _, from := range c.EnvFrom {
		key, fits := strings.CutPrefix(name, from.Prefix)
		switch {
		case !fits || key == "":
		case from.ConfigMapRef != nil:
			env = append(env, core.EnvVar{Name: name, ValueFrom: &core.EnvVarSource{
				ConfigMapKeyRef: &core.ConfigMapKeySelector{LocalObjectReference: from.ConfigMapRef.LocalObjectReference, Key: key, Optional: new(true)}}})
		case from.SecretRef != nil:
			env = append(env, core.EnvVar{Name: name, ValueFrom: &core.EnvVarSource{
				SecretKeyRef: &core.SecretKeySelector{LocalObjectReference: from.SecretRef.LocalObjectReference, Key: key, Optional: new(true)}}})
		}
	}
	return slices.Concat(env, c.Env, []core.EnvVar{{Name: name, Value: "$(" + name + ") " + options}})
}
