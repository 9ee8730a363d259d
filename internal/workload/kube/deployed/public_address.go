package deployed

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

// publicAddress returns the address of the first Ingress, HTTPRoute or OpenShift Route that names a single host and
// leads to one of these Services. It returns the zero value if there is none.
func (r *Reader) publicAddress(ctx context.Context, services []core.Service) scenarios.PublicAddress {
	names := lists.Map(services, func(s core.Service) string { return s.Name })
	if len(names) == 0 {
		return scenarios.PublicAddress{}
	}
	for _, find := range []func(context.Context, []string) []scenarios.PublicAddress{
		r.ingressesTo, r.httpRoutesTo, r.routesTo,
	} {
		if a, found := lists.Find(find(ctx, names), namesOneHost); found {
			return a
		}
	}
	return scenarios.PublicAddress{}
}

// namesOneHost reports whether the address has a single DNS name as its host, and not a wildcard or an empty host.
func namesOneHost(a scenarios.PublicAddress) bool {
	return len(validation.IsDNS1123Subdomain(a.Host)) == 0
}

func schemeOf(secure bool) string {
	if secure {
		return "https"
	}
	return "http"
}

// ListObjects returns the objects of one resource from the manifests, and then those in the workload's namespace. The
// namespace contributes none if the cluster lacks the resource, or if the user may not list it.
func ListObjects[T any](ctx context.Context, r *Reader, resource schema.GroupVersionResource) []T {
	items := r.next.objectsOfResource(resource)
	if list, err := objects.ListAll(ctx, objects.StoreOf(r.cluster, resource, r.original.Namespace).List); err == nil {
		items = append(items, list.Items...)
	}
	return convertAll[T](items)
}

// ingressesTo returns an address for each rule of an Ingress that leads to one of these Services.
func (r *Reader) ingressesTo(ctx context.Context, services []string) (all []scenarios.PublicAddress) {
	leadsThere := func(b *networking.IngressBackend) bool {
		return b != nil && b.Service != nil && slices.Contains(services, b.Service.Name)
	}
	resource := networking.SchemeGroupVersion.WithResource("ingresses")
	for _, in := range ListObjects[networking.Ingress](ctx, r, resource) {
		for _, rule := range in.Spec.Rules {
			serves := leadsThere(in.Spec.DefaultBackend)
			if rule.HTTP != nil {
				serves = slices.ContainsFunc(rule.HTTP.Paths, func(p networking.HTTPIngressPath) bool {
					return leadsThere(&p.Backend)
				})
			}
			if serves {
				scheme := schemeOf(hasCertificate(in, rule.Host))
				source := "Ingress " + in.Name
				all = append(all, scenarios.PublicAddress{Host: rule.Host, Scheme: scheme, Source: source})
			}
		}
	}
	return all
}

// hasCertificate reports whether the Ingress serves the host with TLS. Besides spec.tls, it checks the annotations by
// which the load balancers of AWS and Google get their certificates.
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
		covers := func(name string) bool { return CoversHost(name, host) }
		return len(t.Hosts) == 0 || slices.ContainsFunc(t.Hosts, covers)
	})
}

// CoversHost reports whether name, which is a host such as shop.example or a wildcard such as *.example, matches host.
func CoversHost(name, host string) bool {
	domain, isWildcard := strings.CutPrefix(name, "*")
	return name == host || (isWildcard && strings.HasSuffix(host, domain))
}

// reference names another object in the Gateway API, a Route or an IngressRoute. An empty Kind stands for the default
// kind, and an empty Namespace for the namespace of the referring object.
type reference struct {
	Kind        string `json:"kind"`
	Namespace   string `json:"namespace"`
	Name        string `json:"name"`
	SectionName string `json:"sectionName"`
}

// serviceMatcher returns a function that reports whether a reference names one of these Services in the workload's
// namespace.
func (r *Reader) serviceMatcher(services []string) func(reference) bool {
	return func(ref reference) bool {
		here := ref.Namespace == "" || ref.Namespace == r.original.Namespace
		return here && (ref.Kind == "" || ref.Kind == "Service") && slices.Contains(services, ref.Name)
	}
}

// httpRoute holds the fields of an HTTPRoute that Plimsoll reads.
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

// listener holds the fields of a Gateway's listener that Plimsoll reads.
type listener struct {
	Name     string `json:"name"`
	Hostname string `json:"hostname"`
	Protocol string `json:"protocol"`
}

// httpRoutesTo returns the addresses of the HTTPRoutes that lead to one of these Services. The scheme comes from the
// listeners of the route's Gateways, and so does the host if the route names none.
func (r *Reader) httpRoutesTo(ctx context.Context, services []string) (all []scenarios.PublicAddress) {
	resource := schema.GroupVersionResource{Group: gatewayAPI, Version: "v1", Resource: "httproutes"}
	for _, route := range ListObjects[httpRoute](ctx, r, resource) {
		var backends []reference
		for _, rule := range route.Spec.Rules {
			backends = append(backends, rule.BackendRefs...)
		}
		if !slices.ContainsFunc(backends, r.serviceMatcher(services)) {
			continue
		}
		listeners := r.listenersOf(ctx, route.Spec.ParentRefs)
		hosts := route.Spec.Hostnames
		if len(hosts) == 0 {
			hosts = lists.Map(listeners, func(l listener) string { return l.Hostname })
		}
		for _, host := range hosts {
			a := scenarios.PublicAddress{Host: host, Source: "HTTPRoute " + route.Metadata.Name}
			for _, l := range listeners {
				if (l.Hostname == "" || CoversHost(l.Hostname, host)) && a.Scheme != "https" {
					a.Scheme = schemeOf(l.Protocol == "HTTPS")
				}
			}
			all = append(all, a)
		}
	}
	return all
}

// listenersOf returns the Gateway listeners that the parent references of a route name. It skips a Gateway that the
// user may not read.
func (r *Reader) listenersOf(ctx context.Context, parents []reference) (all []listener) {
	gateways := r.cluster.Dynamic.Resource(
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
		namespace := cmp.Or(parent.Namespace, r.original.Namespace)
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

// openShiftRoute holds the fields of an OpenShift Route that Plimsoll reads.
type openShiftRoute struct {
	Metadata meta.ObjectMeta `json:"metadata"`
	Spec     struct {
		Host              string         `json:"host"`
		To                reference      `json:"to"`
		AlternateBackends []reference    `json:"alternateBackends"`
		TLS               map[string]any `json:"tls"`
	} `json:"spec"`
}

// routesTo returns the addresses of the OpenShift Routes that lead to one of these Services.
func (r *Reader) routesTo(ctx context.Context, services []string) (all []scenarios.PublicAddress) {
	resource := schema.GroupVersionResource{Group: "route.openshift.io", Version: "v1", Resource: "routes"}
	for _, route := range ListObjects[openShiftRoute](ctx, r, resource) {
		spec := route.Spec
		if slices.ContainsFunc(append(spec.AlternateBackends, spec.To), r.serviceMatcher(services)) {
			source := "Route " + route.Metadata.Name
			scheme := schemeOf(spec.TLS != nil)
			all = append(all, scenarios.PublicAddress{Host: spec.Host, Scheme: scheme, Source: source})
		}
	}
	return all
}

// PublicHosts returns the hosts of the Ingresses and routes that lead to the live Pods, without wildcards.
func (r *Reader) PublicHosts(ctx context.Context) (hosts []string) {
	services, _ := r.ServicesSelecting(ctx, r.Template()) // then none is known
	names := lists.Map(services, func(s core.Service) string { return s.Name })
	for _, a := range slices.Concat(r.ingressesTo(ctx, names), r.httpRoutesTo(ctx, names), r.routesTo(ctx, names)) {
		if namesOneHost(a) {
			hosts = lists.AppendNew(hosts, a.Host)
		}
	}
	return hosts
}
