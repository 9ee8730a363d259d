package snapshot

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// handover returns how a workload with that many replicas replaces its Pods.
func handover(w unstructured.Unstructured, pod corev1.PodSpec, replicas int) autoscaling.Handover {
	all := lists.Map(pod.Containers, server)
	servers := slices.DeleteFunc(slices.Clone(all), func(s autoscaling.Server) bool { return s.Port == 0 })
	if len(servers) == 0 {
		servers = all[:min(len(all), 1)]
	}
	grace := cmp.Or(pod.TerminationGracePeriodSeconds, new(int64(corev1.DefaultTerminationGracePeriodSeconds)))
	return autoscaling.Handover{StopsAll: stopsAll(w, replicas), GraceSeconds: *grace, Servers: servers}
}

func server(c corev1.Container) autoscaling.Server {
	port, _ := lists.Find(c.Ports, func(p corev1.ContainerPort) bool { return !strings.Contains(p.Name, "metrics") })
	return autoscaling.Server{
		Container:  c.Name,
		Port:       int(port.ContainerPort),
		HasPreStop: c.Lifecycle != nil && c.Lifecycle.PreStop != nil,
		HasProbe:   c.ReadinessProbe != nil || c.StartupProbe != nil,
	}
}

// stopsAll reports whether a rollout may leave the workload without a Ready Pod.
func stopsAll(w unstructured.Unstructured, replicas int) bool {
	field := func(path ...string) any {
		value, _, _ := unstructured.NestedFieldNoCopy(w.Object, append([]string{"spec"}, path...)...)
		return value
	}
	switch kind := w.GetKind(); {
	case field("strategy", "type") == "Recreate", field("updateStrategy", "type") == "Recreate":
		return true
	case kind == "StatefulSet":
		return podsOf(field("updateStrategy", "rollingUpdate", "maxUnavailable"), "1", replicas, true) >= replicas
	case kind == "DaemonSet": // its number of Pods is not known
		return field("updateStrategy", "rollingUpdate", "maxUnavailable") == "100%"
	case kind == "Rollout":
		return podsOf(field("strategy", "canary", "maxUnavailable"), "25%", replicas, false) >= replicas
	}
	// Kubernetes rounds maxUnavailable down, and takes 1 if maxSurge is 0 too.
	unavailable := podsOf(field("strategy", "rollingUpdate", "maxUnavailable"), "25%", replicas, false)
	if podsOf(field("strategy", "rollingUpdate", "maxSurge"), "25%", replicas, true) == 0 {
		unavailable = max(unavailable, 1)
	}
	return w.GetKind() == "Deployment" && unavailable >= replicas
}

// podsOf returns a field of a rolling update as a number of Pods. given is nil if the field has its default.
func podsOf(given any, byDefault string, replicas int, roundUp bool) int {
	value := intstr.Parse(byDefault)
	if given != nil {
		value = intstr.Parse(fmt.Sprint(given))
	}
	pods, _ := intstr.GetScaledValueFromIntOrPercent(&value, replicas, roundUp) // the API server refuses other values
	return pods
}
