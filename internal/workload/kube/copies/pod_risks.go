package copies

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// PodRisks say what speaks against a copy of a Pod. A text is empty if the Pod shows no such risk.
type PodRisks struct {
	// Uncopied says why a copy would not work.
	Uncopied string
	// Volumes says to which live data a copy could write, and Registry why users could reach a copy.
	Volumes, Registry string
}

// RisksOf returns the risks of a copy of pod. liveClaims are the claims that the live Pods use.
func RisksOf(pod corev1.PodTemplateSpec, liveClaims ...string) PodRisks {
	return PodRisks{kubernetes.Uncopied(pod), sharedVolumes(pod.Spec, liveClaims), registration(pod)}
}

// sharedVolumes says to which live data a copy could write; "" if to none. A kind of volume that is not listed here counts as shared.
func sharedVolumes(spec corev1.PodSpec, liveClaims []string) string {
	var names []string
	for _, v := range spec.Volumes {
		harmless := v.VolumeSource == corev1.VolumeSource{} || v.EmptyDir != nil || v.ConfigMap != nil || v.Secret != nil || v.DownwardAPI != nil ||
			v.Projected != nil || v.Image != nil || v.Ephemeral != nil ||
			v.PersistentVolumeClaim != nil && (v.PersistentVolumeClaim.ReadOnly || !slices.Contains(liveClaims, v.PersistentVolumeClaim.ClaimName)) ||
			v.NFS != nil && v.NFS.ReadOnly || v.CSI != nil && v.CSI.ReadOnly != nil && *v.CSI.ReadOnly
		written := slices.ContainsFunc(slices.Concat(spec.InitContainers, spec.Containers), func(c corev1.Container) bool {
			return slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return m.Name == v.Name && !m.ReadOnly }) ||
				slices.ContainsFunc(c.VolumeDevices, func(d corev1.VolumeDevice) bool { return d.Name == v.Name })
		})
		if written && !harmless {
			names = append(names, v.Name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	return "it can write to volume " + strings.Join(names, ", ") + " of the live Pods, and trials kill it on purpose"
}

// registries matches the settings with which a service announces itself to its callers.
var registries = regexp.MustCompile(`(?i)eureka[._](client|instance|server|ur[il])|(consul|nacos|zookeeper)[._]discovery|nacos[._](server|addr)|` +
	`dubbo[._]registry|consul_http_addr|consul\.hashicorp\.com/connect-inject=true`)

// registration says why users could reach a copy without a Service; "" if the Pod shows no sign of that. It can't see what a ConfigMap or
// the image sets.
func registration(pod corev1.PodTemplateSpec) string {
	settings := lists.Map(slices.Sorted(maps.Keys(pod.Annotations)), func(key string) string { return key + "=" + pod.Annotations[key] })
	for _, c := range kubernetes.LongRunning(pod.Spec) {
		settings = slices.Concat(settings, c.Command, c.Args)
		for _, v := range c.Env {
			settings = append(settings, v.Name+"="+v.Value)
		}
	}
	if sign := registries.FindString(strings.Join(settings, "\n")); sign != "" { // never a value, which may be a secret
		return fmt.Sprintf("it may register itself (%s), and then gets live traffic", sign)
	}
	return ""
}
