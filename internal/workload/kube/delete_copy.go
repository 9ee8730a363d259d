package kube

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// DeleteCopy deletes the target if it is a copy, and waits until its Pods are gone. done is false if the target does
// not exist, or is no copy.
func (k *held) DeleteCopy(ctx context.Context) (done bool, err error) {
	if k.deleted {
		return true, nil
	}
	o, err := k.objects.Read(ctx, k.target.Object)
	if apierrors.IsNotFound(err) || (err == nil && !deployed.IsCopy(o)) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	if k.CopyUID != "" && o.GetUID() != k.CopyUID {
		return true, nil // this run was taken for dead, and the next one has a copy of the same name
	}
	if err := k.objects.Delete(ctx, o, meta.DeletePropagationForeground); err != nil {
		return true, fmt.Errorf("delete %s: %w", k.target, err)
	}
	began := time.Now()
	for err == nil {
		if err = (scene{}).wait(ctx, time.Second/4); err == nil {
			_, err = k.objects.Read(ctx, k.target.Object)
		}
	}
	switch deadline, limited := ctx.Deadline(); {
	case apierrors.IsNotFound(err):
		return true, nil
	case ctx.Err() != nil, limited && time.Until(deadline) < time.Second: // client-go then blames its rate limiter
		slow := fmt.Errorf("%s is deleted, but after %v the cluster has not yet ended %s; "+
			"it goes on with that by itself",
			k.target, time.Since(began).Round(time.Second), k.lingering())
		remedy := fault.Remedy{Flag: "--restore-timeout", Text: ". --restore-timeout waits longer"}
		return true, fault.WithRemedy(slow, remedy)
	}
	return true, fmt.Errorf("%s is deleted, but whether its Pods have ended can't be read: %w", k.target, err)
}

// lingering returns the names and nodes of the Pods that still exist, as far as the watch knows, for use in a message.
func (k *held) lingering() string {
	var names []string
	if k.watch != nil {
		for _, p := range k.watch.now().pods {
			names = append(names, fmt.Sprintf("Pod %s on node %s", p.Name, p.Spec.NodeName))
		}
	}
	return cmp.Or(strings.Join(names, ", "), "all that belongs to it")
}

// DeleteFirst deletes the copy that this run has made and waits until the copy's Pods are gone. The Lease and the Pod
// that generates the load stay, so the caller still has to call Close.
func (k *held) DeleteFirst(ctx context.Context) (err error) {
	if k.CopyUID != "" {
		k.deleted, err = k.DeleteCopy(ctx)
		k.deleted = k.deleted && err == nil
	}
	return err
}
