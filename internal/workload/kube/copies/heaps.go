package copies

import (
	"context"
	"slices"
	"strings"
	"time"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/internal/workload"
)

var _ workload.HeapChanger = (*Copy)(nil)

// ChangeHeaps makes the next Pods of the copy run with these heap changes. It implements workload.HeapChanger, which
// kube.Live does not, because live Pods serve users.
func (k *Copy) ChangeHeaps(changes runtimes.HeapChanges) error {
	k.NextHeapChanges = changes
	return nil
}

// A JVM names its variables before it prints anything else, but a start script may print first.
const (
	logBeginning = 64 << 10
	logWithin    = 5 * time.Second
)

// JVMs returns the names of those containers with a filled heap whose log shows that a JVM has picked up Plimsoll's
// options. That helps if no sidecar reads the containers. Nothing of the logs is kept.
func (k *Copy) JVMs(ctx context.Context) []string {
	pods := k.CurrentPods()
	if len(pods) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, logWithin)
	defer cancel()
	return slices.DeleteFunc(slices.Clone(k.HeapChanges.Full), func(container string) bool {
		options := &core.PodLogOptions{Container: container, LimitBytes: new(int64(logBeginning))}
		log, err := k.Client().Typed.CoreV1().Pods(pods[0].Namespace).GetLogs(pods[0].Name, options).DoRaw(ctx)
		return err != nil || !strings.Contains(string(log), runtimes.FillNotice)
	})
}

// withJavaOptions returns the variables of container c with options appended to the variable runtimes.FillVariable.
// read is the value that the variable had in the running container. If c does not set the variable, the new value
// begins with read, because it would otherwise hide the value from the image.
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
			return extendByReference(c, read, options)
		}
	}
	if len(c.EnvFrom) > 0 {
		return extendByReference(c, read, options)
	}
	return append(env, core.EnvVar{Name: name, Value: strings.TrimSpace(read + " " + options)})
}

// extendByReference returns the variables of container c with entries that make the kubelet append options to
// runtimes.FillVariable, so that Plimsoll need not read a Secret. The kubelet goes through the entries in order, and
// skips an optional key that is missing. The first entry sets the variable to read in any case, because $(NAME) of an
// unset variable stays as it is, which a JVM refuses.
func extendByReference(c core.Container, read, options string) []core.EnvVar {
	const name = runtimes.FillVariable
	env := []core.EnvVar{{Name: name, Value: read}}
	for _, from := range c.EnvFrom {
		key, fits := strings.CutPrefix(name, from.Prefix)
		switch {
		case !fits || key == "":
		case from.ConfigMapRef != nil:
			env = append(env, core.EnvVar{Name: name, ValueFrom: &core.EnvVarSource{
				ConfigMapKeyRef: &core.ConfigMapKeySelector{
					LocalObjectReference: from.ConfigMapRef.LocalObjectReference, Key: key, Optional: new(true),
				},
			}})
		case from.SecretRef != nil:
			env = append(env, core.EnvVar{Name: name, ValueFrom: &core.EnvVarSource{
				SecretKeyRef: &core.SecretKeySelector{
					LocalObjectReference: from.SecretRef.LocalObjectReference, Key: key, Optional: new(true),
				},
			}})
		}
	}
	return slices.Concat(env, c.Env, []core.EnvVar{{Name: name, Value: "$(" + name + ") " + options}})
}
