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
	if w.GetKind() == "StatefulSet" {
		return replicas == 1
	}
	if strategy, _, _ := unstructured.NestedString(w.Object, "spec", "strategy", "type"); strategy == "Recreate" {
		return true
	}
	// Kubernetes rounds maxUnavailable down, and takes 1 if maxSurge is 0 too.
	unavailable := podsOfStrategy(w, "maxUnavailable", replicas, false)
	if podsOfStrategy(w, "maxSurge", replicas, true) == 0 {
		unavailable = max(unavailable, 1)
	}
	return w.GetKind() == "Deployment" && unavailable >= replicas
}

// podsOfStrategy returns a field of a Deployment's rolling update as a number of Pods. The default is 25%.
func podsOfStrategy(w unstructured.Unstructured, field string, replicas int, roundUp bool) int {
	value := intstr.FromString("25%")
	given, _, _ := unstructured.NestedFieldNoCopy(w.Object, "spec", "strategy", "rollingUpdate", field)
	if given != nil {
		value = intstr.Parse(fmt.Sprint(given))
	}
	pods, _ := intstr.GetScaledValueFromIntOrPercent(&value, replicas, roundUp) // the API server refuses other values
	return pods
}
