package copies

import (
	"context"
	"fmt"
	"time"

	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// Address returns the host:port of the copy's own Service. It returns "" before Begin, and if the copy has no Service.
func (k *Copy) Address() string { return k.address }

// newService returns a Service that sends to the Pod of the copy owner, and that the cluster deletes with the copy. Its
// port has no name, because Istio would route a port that is named for HTTP by the Host header, which may name the live
// Service. The Service also sends to a Pod that is not Ready, so that a trial sees how the Pod answers.
func newService(owner objects.Object, name string, port int) objects.Object {
	s := objects.Of(map[string]any{"apiVersion": "v1", "kind": "Service", "spec": map[string]any{
		"selector":                 map[string]any{deployed.CopyLabel: owner.GetName()},
		"ports":                    []any{map[string]any{"port": int64(port)}},
		"publishNotReadyAddresses": true,
	}})
	s.SetName(name)
	s.SetLabels(map[string]string{deployed.CopyLabel: owner.GetName()})
	s.SetOwnerReferences([]meta.OwnerReference{ownedByCopy(owner)})
	return s
}

// ownedByCopy returns the reference by which the cluster deletes an object together with the copy's Deployment.
func ownedByCopy(owner objects.Object) meta.OwnerReference {
	return meta.OwnerReference{
		APIVersion: deployed.AppsV1.String(),
		Kind:       deployed.Deployment.Name,
		Name:       owner.GetName(),
		UID:        owner.GetUID(),
	}
}

// createService creates the copy's own Service, if one is planned, and stores its address. If the cluster refuses the
// Service, the user is told and the run goes on, because outside a service mesh the address of the Pod works as well.
func (k *Copy) createService(ctx context.Context, owner objects.Object, dryRun ...string) {
	if k.service == "" {
		return
	}
	service := newService(owner, k.service, k.File().Workload.Port)
	s, err := k.sourceStore("Service").Create(ctx, service, isOurs, dryRun...)
	if err == nil && len(dryRun) == 0 {
		k.address = deployed.HostPort(s.Text("spec", "clusterIP"), k.File().Workload.Port)
	}
	if err != nil {
		k.service = ""
		k.Say(fmt.Sprintf("the load goes to the address of the copy's Pod, "+
			"where a service mesh may refuse it or send it to the live Pods. "+
			"The copy gets no Service of its own (ClusterRole plimsoll-copy in deploy/rbac.yaml allows one): %v", err))
	}
}

// routedWithin is how long kube-proxy and a service mesh get to learn the address of a new Pod. No API tells when they
// have learned it.
const routedWithin = 3 * time.Second

// awaitRoute waits until the Services of the copy can be expected to reach its new Pod. The wait counts from the moment
// when the Pod got its address, so most of it passes while the Pod starts.
func (k *Copy) awaitRoute(ctx context.Context) error {
	if k.address == "" && !k.isCalled {
		return nil
	}
	if !sleep.For(ctx, time.Until(k.Watched().Addressed.Add(routedWithin))) {
		return ctx.Err()
	}
	return nil
}
