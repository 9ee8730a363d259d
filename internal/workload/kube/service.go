package kube

import (
	"context"
	"fmt"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// ServiceAddress returns the name and the host:port of a Service that sends traffic to the tested port of the Pods. It
// returns an error if no such Service has a cluster IP.
func (k *Kube) ServiceAddress(ctx context.Context) (name, address string, err error) {
	o, err := k.objects.Read(ctx, k.target.Object)
	if err != nil {
		return "", "", err
	}
	t, err := o.Template()
	if err != nil {
		return "", "", err
	}
	all, err := k.ServicesSelecting(ctx, t)
	if err != nil {
		return "", "", err
	}
	for _, s := range all {
		if s.Spec.ClusterIP == "" || s.Spec.ClusterIP == core.ClusterIPNone {
			continue
		}
		for _, p := range s.Spec.Ports {
			if to := kubernetes.PortOf(t.Spec, p.TargetPort); (p.Protocol == "" || p.Protocol == core.ProtocolTCP) &&
				to == k.File().Workload.Port {
				return s.Name, deployed.HostPort(s.Spec.ClusterIP, int(p.Port)), nil
			}
		}
	}
	return "", "", fmt.Errorf("no Service with an address of its own sends to port %d of its Pods",
		k.File().Workload.Port)
}
