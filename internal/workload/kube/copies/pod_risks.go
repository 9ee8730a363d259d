package copies

import (
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

// PodRisks say what speaks against a copy of a Pod. A text is empty if the Pod shows no such risk.
type PodRisks struct {
	// Uncopied says why a copy would not work.
	Uncopied string
	// Volumes says to which live data a copy could write, and Registry why users could reach a copy.
	Volumes, Registry string
}

// Risks returns what speaks against the copy's Pod.
func (k *Copy) Risks(ctx context.Context) PodRisks {
	risks := RisksOf(k.Pod(), k.LiveClaims(ctx)...)
	registry := k.podSettings.Registry()
	if k.Pod().Annotations[consulInjection] == "true" {
		registry = "Consul (annotation " + consulInjection + ")"
	}
	if registry != "" {
		risks.Registry = "it may register itself in " + printable.Line(registry) + ", and then gets live traffic"
	}
	return risks
}

// consulInjection is the annotation by which Consul adds a Pod to its mesh and its catalog.
const consulInjection = "consul.hashicorp.com/connect-inject"

// RisksOf returns the risks that the spec of a Pod shows without its settings. liveClaims are the claims that the live
// Pods use.
func RisksOf(pod corev1.PodTemplateSpec, liveClaims ...string) PodRisks {
	return PodRisks{Uncopied: kubernetes.Uncopied(pod), Volumes: sharedVolumes(pod.Spec, liveClaims)}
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
