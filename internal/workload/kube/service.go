package kube

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

// ServiceAddress returns a Service that sends to the tested port, and its host:port.
func (k *Kube) ServiceAddress(ctx context.Context) (name, address string, err error) {
	o, err := k.objects.Read(ctx, k.target.Object)
	if err != nil {
		return "", "", err
	}
	t, err := o.Template()
	if err != nil {
		return "", "", err
	}
	all, err := k.servicesOf(ctx, t)
	if err != nil {
		return "", "", err
	}
	for _, s := range all {
		if s.Spec.ClusterIP == "" || s.Spec.ClusterIP == core.ClusterIPNone {
			continue
		}
		for _, p := range s.Spec.Ports {
			if to := kubernetes.PortOf(t.Spec, p.TargetPort); (p.Protocol == "" || p.Protocol == core.ProtocolTCP) && to == k.file.Workload.Port {
				return s.Name, hostPort(s.Spec.ClusterIP, int(p.Port)), nil
			}
		}
	}
	return "", "", fmt.Errorf("no Service with an address of its own sends to port %d of its Pods", k.file.Workload.Port)
}

// servedPort prefers a port named for HTTP or gRPC; 0 if no Service sends to one.
func servedPort(spec core.PodSpec, services []core.Service) (port int) {
	for _, s := range services {
		for _, p := range s.Spec.Ports {
			to := kubernetes.PortOf(spec, cmp.Or(p.TargetPort, intstr.FromInt32(p.Port)))
			if cmp.Or(p.Protocol, core.ProtocolTCP) != core.ProtocolTCP || to == 0 {
				continue
			}
			if strings.HasPrefix(p.Name, "http") || strings.HasPrefix(p.Name, "grpc") || p.Name == "web" {
				return to
			}
			port = cmp.Or(port, to)
		}
	}
	return port
}

// servicesOf returns those that select Pods of t.
func (k *deployed) servicesOf(ctx context.Context, t core.PodTemplateSpec) ([]core.Service, error) {
	services, err := k.services(ctx)
	if err != nil {
		return nil, err
	}
	var all []core.Service
	for _, s := range services {
		delete(s.Spec.Selector, "rollouts-pod-template-hash") // Argo Rollouts adds it, and no template has it
		if len(s.Spec.Selector) > 0 && labels.SelectorFromSet(s.Spec.Selector).Matches(labels.Set(t.Labels)) {
			all = append(all, s)
		}
	}
	return all, nil
}
