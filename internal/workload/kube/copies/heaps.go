package copies

import (
	"cmp"
	"context"
	"errors"
	"path"
	"slices"
	"strings"
	"time"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/process/places"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/trial"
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

// attachVolume is the emptyDir in which a JVM with a read-only root can open its attach socket.
const attachVolume = "plimsoll-tmp"

// writeAttachVolume mounts an emptyDir at /tmp in each JVM that is to be read and can't write there. It takes that
// volume away again once no JVM needs it.
func (k *Copy) writeAttachVolume(e *objects.Edit) (err error) {
	at := func(keys ...string) objects.Path { return append(objects.Path{"spec", "template", "spec"}, keys...) }
	put := func(field objects.Path, entry map[string]any, isWanted bool) {
		before, _ := field.At(e.Object).([]any)
		list := slices.DeleteFunc(slices.Clone(before), func(v any) bool {
			return objects.Path{"name"}.At(v.(map[string]any)) == attachVolume
		})
		if isWanted {
			list = append(list, entry)
		}
		if isWanted || len(list) < len(before) {
			err = errors.Join(err, e.Put(field, list, 0))
		}
	}
	isUsed := false
	for _, c := range kubernetes.LongRunning(k.Pod().Spec) {
		heap := k.NextHeapChanges.Read[c.Name].Heap
		isRead := heap != nil && heap.Fillable && slices.Contains(k.NextHeapChanges.Collected, c.Name)
		isReadOnly := c.SecurityContext != nil && *cmp.Or(c.SecurityContext.ReadOnlyRootFilesystem, new(false))
		hasTmp := slices.ContainsFunc(c.VolumeMounts, func(m core.VolumeMount) bool {
			return path.Clean(m.MountPath) == "/tmp"
		})
		isWanted := isRead && isReadOnly && !hasTmp
		isUsed = isUsed || isWanted
		mounts := at(kube.ContainerListOf(k.Pod().Spec, c.Name), "["+c.Name+"]", "volumeMounts")
		put(mounts, map[string]any{"name": attachVolume, "mountPath": "/tmp"}, isWanted)
	}
	put(at("volumes"), map[string]any{"name": attachVolume, "emptyDir": map[string]any{}}, isUsed)
	return err
}

// Goroutines returns the creators of the goroutines that the Go programs of the first Pod have listed as they ended, by
// container. Nothing else of the logs is kept.
func (k *Copy) Goroutines(ctx context.Context) map[string][]trial.LeakPlace {
	const longestDump = 32 << 20
	ctx, cancel := context.WithTimeout(ctx, 2*logWithin)
	defer cancel()
	all := map[string][]trial.LeakPlace{}
	pods := k.CurrentPods()
	for _, container := range k.HeapChanges.Collected {
		for _, previous := range []bool{false, true} { // the container may have restarted by now
			if len(pods) == 0 || len(all[container]) > 0 {
				break
			}
			options := &core.PodLogOptions{Container: container, Previous: previous, LimitBytes: new(int64(longestDump))}
			logs := k.Client().Typed.CoreV1().Pods(pods[0].Namespace).GetLogs(pods[0].Name, options)
			if dump, err := logs.Stream(ctx); err == nil {
				all[container] = places.OfGoroutines(dump)
				_ = dump.Close() // it was only read
			}
		}
	}
	return all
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
