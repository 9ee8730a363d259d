package deployed

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ClonePatch returns a workload.copy_patch that gives a copy a clone of each PVC that a live Pod mounts. The clones are
// ephemeral volumes, so the cluster deletes them with the copy's Pod.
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

// cloneOf returns an ephemeral volume that starts as a clone of the live PVC.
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
