package kube

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ClonePatch is the copy_patch that gives a copy a clone of each PVC of a live Pod. Its PVC goes with its Pod.
func (p Present) ClonePatch(ctx context.Context) (string, error) {
	pod := p.Template.Spec
	if running := Running(p.Pods); p.Name == "StatefulSet" && len(running) > 0 { // only its Pods name their PVCs
		pod = running[0].Spec
	}
	var clones []core.Volume
	for _, v := range pod.Volumes {
		if v.PersistentVolumeClaim == nil {
			continue
		}
		name := v.PersistentVolumeClaim.ClaimName
		live, err := p.client.Typed.CoreV1().PersistentVolumeClaims(p.Namespace).Get(ctx, name, meta.GetOptions{})
		if err != nil {
			return "", err
		}
		if class := live.Spec.StorageClassName; class == nil || *class == "" {
			return "", fmt.Errorf("the PVC %s has no storage class, so no driver can clone it", name)
		}
		// The name of a CSI driver has no slash. Other provisioners, like that of k3s, ignore a data source.
		if by := live.Annotations["volume.kubernetes.io/storage-provisioner"]; strings.Contains(by, "/") {
			const empty = "the PVC %s comes from %s, which is no CSI driver, so its clone would be empty"
			return "", fmt.Errorf(empty, name, by)
		}
		clones = append(clones, core.Volume{Name: v.Name, VolumeSource: cloneOf(live)})
	}
	if len(clones) == 0 {
		return "", errors.New("its Pods mount no PVC")
	}
	patch, err := json.Marshal(map[string]any{"spec": map[string]any{"volumes": clones}})
	return string(patch), err
}

func cloneOf(live *core.PersistentVolumeClaim) core.VolumeSource {
	spec := core.PersistentVolumeClaimSpec{
		AccessModes:      live.Spec.AccessModes,
		StorageClassName: live.Spec.StorageClassName,
		VolumeMode:       live.Spec.VolumeMode,
		Resources:        live.Spec.Resources,
		DataSource:       &core.TypedLocalObjectReference{Kind: "PersistentVolumeClaim", Name: live.Name},
	}
	if len(live.Status.Capacity) > 0 { // a clone may not be smaller than the volume, which may exceed the request
		spec.Resources.Requests = live.Status.Capacity
	}
	template := &core.PersistentVolumeClaimTemplate{Spec: spec}
	return core.VolumeSource{Ephemeral: &core.EphemeralVolumeSource{VolumeClaimTemplate: template}}
}

// cloneLines are for the plan.
func cloneLines(pod core.PodSpec) (all []string) {
	for _, v := range pod.Volumes {
		if v.Ephemeral == nil || v.Ephemeral.VolumeClaimTemplate == nil {
			continue
		}
		if spec := v.Ephemeral.VolumeClaimTemplate.Spec; spec.DataSource != nil {
			const text = "gives each Pod of the copy a clone of %s (%s), with any pending work in its data. " +
				"With reclaimPolicy Retain, its disk stays afterwards"
			all = append(all, fmt.Sprintf(text, spec.DataSource.Name, spec.Resources.Requests.Storage()))
		}
	}
	return all
}
