package deployed

import (
	"fmt"
	"strings"
	"testing"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	dynamic "k8s.io/client-go/dynamic/fake"
	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

func TestPublicAddress(t *testing.T) {
	resources := map[string]schema.GroupVersionResource{
		"Ingress":   {Group: "networking.k8s.io", Version: "v1", Resource: "ingresses"},
		"HTTPRoute": {Group: gatewayAPI, Version: "v1", Resource: "httproutes"},
		"Gateway":   {Group: gatewayAPI, Version: "v1", Resource: "gateways"},
		"Route":     {Group: "route.openshift.io", Version: "v1", Resource: "routes"},
	}
	rule := func(host, service string) string {
		return fmt.Sprintf("{host: %q, http: {paths: [{backend: {service: {name: %s}}}]}}", host, service)
	}
	const toWeb = "parentRefs: [{name: x}], rules: [{backendRefs: [{name: web}]}]"
	for want, specs := range map[string]map[string]string{
		"http://b.example Ingress x": {
			"Ingress": "rules: [" + rule("a.example", "api") + "," + rule("*.example", "web") + "," +
				rule("b.example", "web") + "]"},
		"https://a.example Ingress x": {
			"Ingress": "tls: [{hosts: ['*.example']}], rules: [" + rule("a.example", "web") + "]"},
		"a.example HTTPRoute x": {"HTTPRoute": "hostnames: [a.example], " + toWeb},
		"https://g.example HTTPRoute x": {"HTTPRoute": toWeb,
			"Gateway": "listeners: [{protocol: HTTP}, {hostname: g.example, protocol: HTTPS}]"},
		"https://r.example Route x": {
			"Route": "host: r.example, to: {kind: Service, name: web}, tls: {termination: edge}"},
		"": {"Route": "host: r.example, to: {name: api}",
			"HTTPRoute": "hostnames: [a.example], rules: [{backendRefs: [{name: web, namespace: other}]}]"},
	} {
		lists := map[schema.GroupVersionResource]string{}
		for kind, resource := range resources {
			lists[resource] = kind + "List"
		}
		client := dynamic.NewSimpleDynamicClientWithCustomListKinds(runtime.NewScheme(), lists)
		for kind, spec := range specs {
			var o unstructured.Unstructured
			text := fmt.Sprintf("{apiVersion: %s, kind: %s, metadata: {name: x, namespace: shop}, spec: {%s}}",
				resources[kind].GroupVersion(), kind, spec)
			if err := yaml.Unmarshal([]byte(text), &o); err != nil {
				t.Fatal(err)
			}
			if err := client.Tracker().Create(resources[kind], &o, "shop"); err != nil {
				t.Fatal(err)
			}
		}
		k := &Reader{cluster: &kubernetes.Client{Dynamic: client}, original: Target{Namespace: "shop"}}
		a := k.publicAddress(t.Context(), []core.Service{{ObjectMeta: meta.ObjectMeta{Name: "web"}}})
		if got := strings.TrimSpace(a.String() + " " + a.Source); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
