package kubernetes

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

const countersSidecar = "plimsoll-counters"

// FenceGate is the name of the init container that holds a Pod back until the fence of its test stands.
const FenceGate = "plimsoll-fence"

// CountersSidecar is the name of a sidecar that Plimsoll adds to a copy. They count from 0.
func CountersSidecar(i int) string {
	if i == 0 {
		return countersSidecar
	}
	return countersSidecar + "-" + strconv.Itoa(i+1)
}

// CountersGate names the init container that holds the workload back until the sidecars are ready.
const CountersGate = countersSidecar + "-ready"

// IsCountersSidecar is true for those names. Such a container is no part of the workload.
func IsCountersSidecar(name string) bool { return strings.HasPrefix(name, countersSidecar) }

// firstProcesses are the programs of s6-overlay and systemd, which run only as PID 1.
var firstProcesses = []string{"/init", "/sbin/init", "/usr/sbin/init", "/lib/systemd/systemd", "/usr/lib/systemd/systemd"}

// Unwatchable says why no sidecar can read the cgroups of these containers; "" if one may. The entry point of an image is not known here.
func Unwatchable(spec corev1.PodSpec, names []string) string {
	switch {
	case spec.RuntimeClassName != nil && sandboxed.MatchString(*spec.RuntimeClassName):
		return fmt.Sprintf("the Pod runs in a sandbox (runtimeClassName: %s), which does not show the node's cgroups", *spec.RuntimeClassName)
	case spec.HostPID:
		return "the Pod shares the processes of its node (hostPID)"
	case spec.OS != nil && spec.OS.Name == corev1.Windows, spec.NodeSelector[corev1.LabelOSStable] == string(corev1.Windows):
		return "Windows has no cgroups"
	}
	sharesProcesses := spec.ShareProcessNamespace != nil && *spec.ShareProcessNamespace
	for _, c := range LongRunning(spec) {
		if len(c.Command) > 0 && slices.Contains(firstProcesses, path.Clean(c.Command[0])) && !sharesProcesses {
			return fmt.Sprintf("container %s runs %s, which needs to be PID 1", c.Name, c.Command[0])
		}
		if s := c.SecurityContext; s != nil && s.Privileged != nil && *s.Privileged && slices.Contains(names, c.Name) {
			return fmt.Sprintf("container %s is privileged, so it sees the cgroups of its node", c.Name)
		}
	}
	return ""
}

// UserOf is the user and group of a container, as far as its Pod tells; live is a running Pod like it, or nil. Only the image may know them:
// then root is the guess, unless the Pod forbids that.
func UserOf(spec corev1.PodSpec, live *corev1.Pod, name string) (uid, gid int64) {
	user, group, nonRoot := declaredUser(spec, name)
	if live != nil {
		for _, s := range ContainerStatuses(live) {
			if s.Name == name && s.User != nil && s.User.Linux != nil {
				user, group = cmp.Or(user, &s.User.Linux.UID), cmp.Or(group, &s.User.Linux.GID)
			}
		}
		admitted, admittedGroup, _ := declaredUser(live.Spec, name) // OpenShift assigns one
		user, group = cmp.Or(user, admitted), cmp.Or(group, admittedGroup)
	}
	if user == nil && nonRoot {
		const distroless = 65532
		user, group = new(int64(distroless)), cmp.Or(group, new(int64(distroless)))
	}
	return *cmp.Or(user, new(int64)), *cmp.Or(group, new(int64))
}

func declaredUser(spec corev1.PodSpec, name string) (user, group *int64, nonRoot bool) {
	own, all := &corev1.SecurityContext{}, cmp.Or(spec.SecurityContext, &corev1.PodSecurityContext{})
	for _, c := range LongRunning(spec) {
		if c.Name == name {
			own = cmp.Or(c.SecurityContext, own)
		}
	}
	return cmp.Or(own.RunAsUser, all.RunAsUser), cmp.Or(own.RunAsGroup, all.RunAsGroup), *cmp.Or(own.RunAsNonRoot, all.RunAsNonRoot, new(false))
}

// QoS is the class that the containers give their Pod.
func QoS(spec corev1.PodSpec) corev1.PodQOSClass {
	some, all := false, true
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		r := Resources(c.Resources)
		some = some || r.CPURequest+r.CPULimit > 0 || r.MemoryRequest+r.MemoryLimit > 0
		all = all && r.CPULimit > 0 && r.MemoryLimit > 0 && cmp.Or(r.CPURequest, r.CPULimit) == r.CPULimit && cmp.Or(r.MemoryRequest, r.MemoryLimit) == r.MemoryLimit
	}
	switch {
	case all:
		return corev1.PodQOSGuaranteed
	case some:
		return corev1.PodQOSBurstable
	}
	return corev1.PodQOSBestEffort
}
