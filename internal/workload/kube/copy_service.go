package kube

import (
	"context"
	"fmt"
	"time"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

// Address is host:port of the copy's own Service; "" before Begin, and if it has none.
func (k *Copy) Address() string { return k.address }

// serviceOf returns a Service that sends to the Pod of the copy, and that the cluster deletes with it. It names no protocol: Istio
// would route a port that is named for HTTP by the Host header, which may be that of the live Service. It sends to a Pod that is
// not Ready too, so that a trial sees how the Pod answers.
func serviceOf(owner objects.Object, name string, port int) objects.Object {
	s := objects.Of(map[string]any{"apiVersion": "v1", "kind": "Service", "spec": map[string]any{
		"selector": map[string]any{copyLabel: owner.GetName()}, "ports": []any{map[string]any{"port": int64(port)}}, "publishNotReadyAddresses": true,
	}})
	s.SetName(name)
	s.SetLabels(map[string]string{copyLabel: owner.GetName()})
	s.SetOwnerReferences([]meta.OwnerReference{ownedByCopy(owner)})
	return s
}

// ownedByCopy returns the reference by which the cluster deletes an object together with the copy's Deployment.
func ownedByCopy(owner objects.Object) meta.OwnerReference {
	return meta.OwnerReference{APIVersion: apps.String(), Kind: deployment.Name, Name: owner.GetName(),
		UID: owner.GetUID()}
}

// createService goes on without one if the cluster refuses it: outside a mesh the Pod's address does as well.
func (k *Copy) createService(ctx context.Context, owner objects.Object, dryRun ...string) {
	if k.service == "" {
		return
	}
	services := objects.StoreOf(k.client, core.SchemeGroupVersion.WithResource("services"), k.target.Namespace)
	s, err := services.Create(ctx, serviceOf(owner, k.service, k.file.Workload.Port), func(objects.Object) bool { return true }, dryRun...) // the name has the run
	if err == nil && len(dryRun) == 0 {
		k.address = hostPort(s.Text("spec", "clusterIP"), k.file.Workload.Port)
	}
	if err != nil {
		k.service = ""
		k.say(fmt.Sprintf("the load goes to the address of the copy's Pod, where a service mesh may refuse it or send it to the live Pods. "+
			"The copy gets no Service of its own (ClusterRole plimsoll-copy in deploy/rbac.yaml allows one): %v", err))
	}
}

// routedWithin is how long kube-proxy and a mesh get to learn the address of a new Pod. No API says when they have.
const routedWithin = 3 * time.Second

// awaitRoute counts from the moment when the Pod got its address, so most of that time passes while it starts.
func (k *Copy) awaitRoute(ctx context.Context) error {
	if k.address == "" && !k.called {
		return nil
	}
	return scene{}.wait(ctx, time.Until(k.watch.now().addressed.Add(routedWithin)))
}
