package deployed

import (
	"regexp"
	"slices"

	core "k8s.io/api/core/v1"
)

var (
	// gatewayImage knows the usual ingress controllers and API gateways, whatever the registry.
	gatewayImage = regexp.MustCompile(`(^|/)((mirrored-library-)?traefik|ingress-nginx/controller(-chroot)?|` +
		`nginx-ingress(-controller)?|haproxy-ingress|kubernetes-ingress(-controller)?|contour|emissary|` +
		`kong(-gateway)?|` +
		`apisix|skipper|tyk-gateway|krakend|gloo-envoy-wrapper|nginx-gateway-fabric|cloudflared)([:@]|$)`)
	// proxyImage is as often a sidecar, so it counts only for the first container.
	proxyImage      = regexp.MustCompile(`(^|/)(envoy|proxyv2|haproxy|auto|oauth2-proxy|varnish)([:@]|$)`)
	gatewayArgument = regexp.MustCompile(`(?i)^--?(ingress[-.]class|controller-class|providers\.kubernetes)`)
)

// Forwards returns a warning if Pods of this template pass their requests on to other services, as a gateway does.
// Otherwise it returns "".
func Forwards(template core.PodTemplateSpec) string {
	if !isGateway(template) {
		return ""
	}
	return "it is a gateway, so its copy would send the load to live services"
}

// isGateway reports whether the images, arguments or labels of the template are those of an ingress controller or an
// API gateway.
func isGateway(template core.PodTemplateSpec) bool {
	for i, c := range template.Spec.Containers {
		if gatewayImage.MatchString(c.Image) || (i == 0 && proxyImage.MatchString(c.Image)) ||
			slices.ContainsFunc(slices.Concat(c.Command, c.Args), gatewayArgument.MatchString) {
			return true
		}
	}
	return template.Labels[gatewayAPI+"/gateway-name"] != "" ||
		template.Labels["gateway.envoyproxy.io/owning-gateway-name"] != ""
}
