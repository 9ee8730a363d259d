package kube

import (
	"cmp"
	"context"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	networking "k8s.io/api/networking/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

const gatewayAPI = "gateway.networking.k8s.io"

// publicAddress is that of the first Ingress, HTTPRoute or Route which names a host and leads to one of these Services.
func (k *deployed) publicAddress(ctx context.Context, services []core.Service) scenarios.PublicAddress {
	names := lists.Map(services, func(s core.Service) string { return s.Name })
	if len(names) == 0 {
		return scenarios.PublicAddress{}
	}
	for _, find := range []func(context.Context, []string) []scenarios.PublicAddress{
		k.ingressesTo, k.httpRoutesTo, k.routesTo,
	} {
		if a, found := lists.Find(find(ctx, names), namesOneHost); found {
			return a
		}
	}
	return scenarios.PublicAddress{}
}

// namesOneHost is false for a wildcard.
func namesOneHost(a scenarios.PublicAddress) bool {
	return len(validation.IsDNS1123Subdomain(a.Host)) == 0
}

func schemeOf(secure bool) string {
	if secure {
		return "https"
	}
	return "http"
}

// objectsOf returns the objects of one resource from the manifests, and then those in the workload's namespace.
// The namespace has none if the cluster lacks the kind, or if the user may not list it.
func objectsOf[T any](ctx context.Context, k *deployed, resource schema.GroupVersionResource) []T {
	items := k.next.ofResource(resource)
	if list, err := objects.ListAll(ctx, objects.StoreOf(k.cluster, resource, k.original.Namespace).List); err == nil {
		items = append(items, list.Items...)
	}
	return converted[T](items)
}

func (k *deployed) ingressesTo(ctx context.Context, services []string) (all []scenarios.PublicAddress) {
	leadsThere := func(b *networking.IngressBackend) bool {
		return b != nil && b.Service != nil && slices.Contains(services, b.Service.Name)
	}
	for _, in := range objectsOf[networking.Ingress](ctx, k, networking.SchemeGroupVersion.WithResource("ingresses")) {
		for _, rule := range in.Spec.Rules {
			serves := leadsThere(in.Spec.DefaultBackend)
			if rule.HTTP != nil {
				serves = slices.ContainsFunc(rule.HTTP.Paths, func(p networking.HTTPIngressPath) bool {
					return leadsThere(&p.Backend)
				})
			}
			if serves {
				scheme := schemeOf(hasCertificate(in, rule.Host))
				all = append(all, scenarios.PublicAddress{Host: rule.Host, Scheme: scheme, Source: "Ingress " + in.Name})
			}
		}
	}
	return all
}

// hasCertificate also knows the annotations by which the load balancers of AWS and Google get theirs.
func hasCertificate(in networking.Ingress, host string) bool {
	for _, key := range []string{
		"alb.ingress.kubernetes.io/certificate-arn", "alb.ingress.kubernetes.io/ssl-redirect",
		"networking.gke.io/managed-certificates", "ingress.gcp.kubernetes.io/pre-shared-cert",
	} {
		if in.Annotations[key] != "" {
			return true
		}
	}
	return slices.ContainsFunc(in.Spec.TLS, func(t networking.IngressTLS) bool {
		covers := func(name string) bool { return coversHost(name, host) }
		return len(t.Hosts) == 0 || slices.ContainsFunc(t.Hosts, covers)
	})
}

// coversHost takes a name such as shop.example or *.example.
func coversHost(name, host string) bool {
	domain, isWildcard := strings.CutPrefix(name, "*")
	return name == host || isWildcard && strings.HasSuffix(host, domain)
}

// reference names an object, in the Gateway API and in a Route. An empty Kind or Namespace is the usual one.
type reference struct {
	Kind        string `json:"kind"`
	Namespace   string `json:"namespace"`
	Name        string `json:"name"`
	SectionName string `json:"sectionName"`
}

func (k *deployed) isOneOf(services []string) func(reference) bool {
	return func(r reference) bool {
		here := r.Namespace == "" || r.Namespace == k.original.Namespace
		return here && (r.Kind == "" || r.Kind == "Service") && slices.Contains(services, r.Name)
	}
}

type httpRoute struct {
	Metadata meta.ObjectMeta `json:"metadata"`
	Spec     struct {
		ParentRefs []reference `json:"parentRefs"`
		Hostnames  []string    `json:"hostnames"`
		Rules      []struct {
			BackendRefs []reference `json:"backendRefs"`
			Filters     []struct {
				Type string `json:"type"`
			} `json:"filters"`
		} `json:"rules"`
	} `json:"spec"`
}

type listener struct {
	Name     string `json:"name"`
	Hostname string `json:"hostname"`
	Protocol string `json:"protocol"`
}

// httpRoutesTo takes the scheme from the listeners of the Gateway, and also the host if the route names none.
func (k *deployed) httpRoutesTo(ctx context.Context, services []string) (all []scenarios.PublicAddress) {
	resource := schema.GroupVersionResource{Group: gatewayAPI, Version: "v1", Resource: "httproutes"}
	for _, route := range objectsOf[httpRoute](ctx, k, resource) {
		var backends []reference
		for _, rule := range route.Spec.Rules {
			backends = append(backends, rule.BackendRefs...)
		}
		if !slices.ContainsFunc(backends, k.isOneOf(services)) {
			continue
		}
		listeners, hosts := k.listenersOf(ctx, route.Spec.ParentRefs), route.Spec.Hostnames
		if len(hosts) == 0 {
			hosts = lists.Map(listeners, func(l listener) string { return l.Hostname })
		}
		for _, host := range hosts {
			a := scenarios.PublicAddress{Host: host, Source: "HTTPRoute " + route.Metadata.Name}
			for _, l := range listeners {
				if (l.Hostname == "" || coversHost(l.Hostname, host)) && a.Scheme != "https" {
					a.Scheme = schemeOf(l.Protocol == "HTTPS")
				}
			}
			all = append(all, a)
		}
	}
	return all
}

// listenersOf lacks those of a Gateway that the user may not read.
func (k *deployed) listenersOf(ctx context.Context, parents []reference) (all []listener) {
	gateways := k.cluster.Dynamic.Resource(
		schema.GroupVersionResource{Group: gatewayAPI, Version: "v1", Resource: "gateways"})
	for _, parent := range parents {
		if parent.Kind != "" && parent.Kind != "Gateway" {
			continue
		}
		var gateway struct {
			Spec struct {
				Listeners []listener `json:"listeners"`
			} `json:"spec"`
		}
		namespace := cmp.Or(parent.Namespace, k.original.Namespace)
		o, err := gateways.Namespace(namespace).Get(ctx, parent.Name, meta.GetOptions{})
		if err != nil || kubernetes.Convert(o.Object, &gateway) != nil {
			continue
		}
		for _, l := range gateway.Spec.Listeners {
			if parent.SectionName == "" || parent.SectionName == l.Name {
				all = append(all, l)
			}
		}
	}
	return all
}

type openShiftRoute struct {
	Metadata meta.ObjectMeta `json:"metadata"`
	Spec     struct {
		Host              string         `json:"host"`
		To                reference      `json:"to"`
		AlternateBackends []reference    `json:"alternateBackends"`
		TLS               map[string]any `json:"tls"`
	} `json:"spec"`
}

func (k *deployed) routesTo(ctx context.Context, services []string) (all []scenarios.PublicAddress) {
	resource := schema.GroupVersionResource{Group: "route.openshift.io", Version: "v1", Resource: "routes"}
	for _, route := range objectsOf[openShiftRoute](ctx, k, resource) {
		if spec := route.Spec; slices.ContainsFunc(append(spec.AlternateBackends, spec.To), k.isOneOf(services)) {
			source, scheme := "Route "+route.Metadata.Name, schemeOf(spec.TLS != nil)
			all = append(all, scenarios.PublicAddress{Host: spec.Host, Scheme: scheme, Source: source})
		}
	}
	return all
}
