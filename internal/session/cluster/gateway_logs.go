package cluster

import (
	"context"
	"errors"
	"io"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production/traffic"
)

// gatewayLabels are those that the charts of these controllers give their Pods.
const gatewayLabels = "app.kubernetes.io/name in (traefik,ingress-nginx,rke2-traefik,rke2-ingress-nginx)"

// gateway has the Pods of all ingress controllers. Their logs tell which of them leads to the workload.
func (d Deployed) gateway(ctx context.Context) (g traffic.Gateway, err error) {
	entrances, err := d.present.Entrances(ctx)
	if err != nil {
		return g, err
	}
	g.AsServed = entrances.AsServed
	for _, pod := range d.gatewayPods(ctx) {
		if !kubernetes.Serves(&pod) {
			continue
		}
		controller, _ := lists.Find(pod.Spec.Containers, func(c core.Container) bool { return !isMeshProxy(c.Name) })
		log := func(ctx context.Context) (io.ReadCloser, error) { return d.logOf(ctx, &pod, controller.Name, nil) }
		g.Pods = append(g.Pods, traffic.GatewayPod{Program: pod.Labels["app.kubernetes.io/name"], Log: log})
	}
	if len(g.Pods) == 0 {
		return g, errors.New("you may list no Pod of Traefik or ingress-nginx")
	}
	return g, nil
}

func isMeshProxy(container string) bool {
	return container == "istio-proxy" || container == "linkerd-proxy"
}

// gatewayPods tries the usual namespaces if the user may not list all.
func (d Deployed) gatewayPods(ctx context.Context) (all []core.Pod) {
	for _, namespace := range lists.AppendNew([]string{"", "traefik", "ingress-nginx", "kube-system"}, d.Namespace) {
		list, err := d.client.Typed.CoreV1().Pods(namespace).List(ctx, meta.ListOptions{LabelSelector: gatewayLabels})
		if err != nil {
			continue
		}
		if all = append(all, list.Items...); namespace == "" {
			break
		}
	}
	return all
}
