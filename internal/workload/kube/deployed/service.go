package deployed

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

// servedPort returns the TCP port of the Pod to which one of the Services sends, or 0 if there is none. It prefers a
// Service port that is named for HTTP or gRPC.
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

// ServicesSelecting returns the Services whose selectors match the labels of the Pod template t.
func (r *Reader) ServicesSelecting(ctx context.Context, t core.PodTemplateSpec) ([]core.Service, error) {
	services, err := r.ListServices(ctx)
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

// ListServices returns the Services of the manifests, and then those of the namespace.
func (r *Reader) ListServices(ctx context.Context) ([]core.Service, error) {
	list, err := objects.ListAll(ctx, r.cluster.Typed.CoreV1().Services(r.original.Namespace).List)
	if err != nil {
		return nil, fmt.Errorf("list services in namespace %s: %w", r.original.Namespace, err)
	}
	return append(r.next.Services(), list.Items...), nil
}
