package serving

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production/traffic"
)

// gatewayLabels are those that the charts of these controllers give their Pods.
const gatewayLabels = "app.kubernetes.io/name in (traefik,ingress-nginx,rke2-traefik,rke2-ingress-nginx,envoy)"

// gateway has the Pods of all ingress controllers. Their logs tell which of them leads to the workload.
func (d Deployed) gateway(ctx context.Context) (g traffic.Gateway, err error) {
	entrances, err := d.present.Entrances(ctx)
	if err != nil {
		return g, err
	}
	g.AsServed = entrances.AsServed
	pods, sawAll := d.gatewayPods(ctx)
	for _, pod := range pods {
		program := gatewayProgram(pod)
		if program == "" || !kubernetes.Serves(&pod) {
			continue
		}
		controller, _ := lists.Find(pod.Spec.Containers, func(c core.Container) bool { return !isMeshProxy(c.Name) })
		log := func(ctx context.Context) (io.ReadCloser, error) { return d.logOf(ctx, &pod, controller.Name, nil) }
		g.Pods = append(g.Pods, traffic.GatewayPod{Program: program, Log: log})
	}
	if len(g.Pods) == 0 {
		return g, noGatewayError(entrances.Classes(), sawAll)
	}
	return g, nil
}

// gatewayProgram returns the name of the gateway in a Pod with gatewayLabels. It is empty for a plain Envoy, whose
// routes are not known.
func gatewayProgram(pod core.Pod) string {
	name := pod.Labels["app.kubernetes.io/name"]
	switch {
	case name != "envoy":
		return name
	case pod.Labels["app.kubernetes.io/managed-by"] == "envoy-gateway":
		return "Envoy Gateway"
	}
	return ""
}

// noGatewayError says why no log of a gateway can be read. It speaks of permissions only if they may be the cause.
// classes are those of the Ingresses, and sawAll is true if the Pods of all namespaces were listed.
func noGatewayError(classes []string, sawAll bool) error {
	const known = "Traefik, ingress-nginx or Envoy Gateway"
	mayBeKnown := func(class string) bool {
		return strings.Contains(class, "nginx") || strings.Contains(class, "traefik")
	}
	switch {
	case len(classes) > 0 && !slices.ContainsFunc(classes, mayBeKnown):
		return fmt.Errorf("the gateway of the Ingress class %s is not known; Plimsoll reads only the log of %s",
			strings.Join(classes, ", "), known)
	case sawAll:
		return errors.New("its gateway is not known: the cluster has no Ready Pod of " + known)
	}
	return errors.New("its gateway is not known, or it is " + known + " in a namespace whose Pods you may not list")
}

func isMeshProxy(container string) bool {
	return container == "istio-proxy" || container == "linkerd-proxy"
}

// gatewayPods tries the usual namespaces if the user may not list all. sawAll is true if the user may.
func (d Deployed) gatewayPods(ctx context.Context) (all []core.Pod, sawAll bool) {
	usual := []string{"", "traefik", "ingress-nginx", "envoy-gateway-system", "kube-system"}
	for _, namespace := range lists.AppendNew(usual, d.Namespace) {
		list, err := d.client.Typed.CoreV1().Pods(namespace).List(ctx, meta.ListOptions{LabelSelector: gatewayLabels})
		if err != nil {
			continue
		}
		if namespace == "" {
			return list.Items, true
		}
		all = append(all, list.Items...)
	}
	return all, false
}
