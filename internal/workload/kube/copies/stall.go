package copies

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

// In a trial with a stall, the hosts file of the copy leads each dependency to a loopback address, on which the first
// sidecar listens. An annotation of the Pod begins the stall. The kubelet writes it into a file of the sidecar at once,
// so the signal needs no connection, which a network policy or a service mesh might refuse.

const (
	stallAnnotation = "plimsoll.dev/stall"
	stallVolume     = "plimsoll-stall"
	// StallSignal is the file in the sidecar that has the value of the annotation.
	StallSignal = "/" + stallVolume + "/signal"
	// lowPortsSysctl lets any user listen on a port below firstFreePort. Every Pod Security Standard allows it.
	lowPortsSysctl = "net.ipv4.ip_unprivileged_port_start"
	firstFreePort  = 1024
)

// RelayAddress returns the loopback address that stands in for the dependency with this index.
func RelayAddress(index int) netip.Addr { return netip.AddrFrom4([4]byte{127, 0, 77, byte(index + 1)}) }

// withRelay returns the Pod spec now, whose first sidecar relays these dependencies. plain is the same spec before any
// trial. Without dependencies, it removes what an earlier trial has added.
func withRelay(now, plain core.PodSpec, relayed []Dependency) core.PodSpec {
	var aliases []core.HostAlias
	needsLowPorts := false
	for i, d := range relayed {
		aliases = append(aliases, core.HostAlias{IP: RelayAddress(i).String(), Hostnames: d.Hostnames})
		needsLowPorts = needsLowPorts || slices.Min(d.Ports) < firstFreePort
	}
	now.HostAliases = append(withoutNamesOf(aliases, plain.HostAliases), aliases...)
	now.SecurityContext = cmp.Or(plain.SecurityContext.DeepCopy(), &core.PodSecurityContext{})
	sysctls := &now.SecurityContext.Sysctls
	if needsLowPorts && !slices.ContainsFunc(*sysctls, func(s core.Sysctl) bool { return s.Name == lowPortsSysctl }) {
		*sysctls = append(*sysctls, core.Sysctl{Name: lowPortsSysctl, Value: "0"})
	}
	if len(relayed) > 0 {
		mount := core.VolumeMount{Name: stallVolume, MountPath: "/" + stallVolume, ReadOnly: true}
		now.InitContainers[0].VolumeMounts = []core.VolumeMount{mount}
	}
	return now
}

// writeRelay writes the parts of spec that withRelay changes outside the sidecars into the Pod template in e, with the
// volume of the signal if hasRelay is true.
func writeRelay(e *objects.Edit, spec core.PodSpec, hasRelay bool) error {
	at := func(path ...string) objects.Path { return append(objects.Path{"spec", "template", "spec"}, path...) }
	before, _ := at("volumes").At(e.Object).([]any)
	volumes := slices.DeleteFunc(slices.Clone(before), func(v any) bool {
		return objects.Path{"name"}.At(v.(map[string]any)) == stallVolume
	})
	if !hasRelay && len(volumes) == len(before) {
		return nil
	}
	if hasRelay {
		field := map[string]any{"fieldPath": "metadata.annotations['" + stallAnnotation + "']"}
		items := []any{map[string]any{"path": "signal", "fieldRef": field}}
		volumes = append(volumes, map[string]any{"name": stallVolume, "downwardAPI": map[string]any{"items": items}})
	}
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&spec)
	return errors.Join(err,
		e.Put(at("volumes"), volumes, 0),
		e.Put(at("hostAliases"), fields["hostAliases"], 0),
		e.Put(at("securityContext", "sysctls"), objects.Path{"securityContext", "sysctls"}.At(fields), 0))
}

// SignalStall makes the relays in the Pods under test begin their stall.
func (k *Copy) SignalStall(ctx context.Context) error {
	patch := []byte(`{"metadata":{"annotations":{"` + stallAnnotation + `":"now"}}}`)
	options := meta.PatchOptions{FieldManager: kubernetes.FieldManager}
	api := k.Client().Typed.CoreV1().Pods(k.Target().Namespace)
	for _, p := range k.CurrentPods() {
		if _, err := api.Patch(ctx, p.Name, types.MergePatchType, patch, options); err != nil {
			return fmt.Errorf("the copy's Pod can't get the annotation that begins it: %w", err)
		}
	}
	return nil
}

// OutOfHeap returns the containers under test that have logged a heap error. unread says why a log could not be read.
func (k *Copy) OutOfHeap(ctx context.Context) (containers []string, unread string) {
	names := lists.Map(k.File().Workload.Containers, func(c scenarios.Container) string { return c.Name })
	log := k.Client().HeapErrors(ctx, k.CurrentPods(), names, time.Time{})
	for _, e := range log.Errors {
		containers = lists.AppendNew(containers, e.Container)
	}
	return containers, log.Unread
}
