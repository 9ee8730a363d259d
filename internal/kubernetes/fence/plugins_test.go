package fence

import (
	"errors"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/yaml"
	dynamic "k8s.io/client-go/dynamic/fake"
	typed "k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

func pluginPolicy(t *testing.T, group, fields string) objects.Object {
	t.Helper()
	var policy map[string]any
	if err := yaml.Unmarshal([]byte("{apiVersion: "+group+"/v2, "+fields+"}"), &policy); err != nil {
		t.Fatal(err)
	}
	return objects.Of(policy)
}

func TestWhichPoliciesOfAPluginOpenTheFence(t *testing.T) {
	const (
		cilium, calico = "cilium.io", "crd.projectcalico.org"
		antrea, admin  = "crd.antrea.io", "policy.networking.k8s.io"
		toHost         = "egress: [{toFQDNs: [{matchName: db.example.com}]}]"
		allow          = "egress: [{action: Allow}]"
	)
	for _, c := range []struct {
		group, spec string
		opens       bool
	}{
		{cilium, "endpointSelector: {}, " + toHost, true},
		{cilium, "endpointSelector: {matchLabels: {'k8s:team': a}}, " + toHost, true},
		{cilium, "endpointSelector: {matchLabels: {io.cilium.k8s.policy.serviceaccount: a}}, " + toHost, true},
		{cilium, "endpointSelector: {matchExpressions: [{key: a, operator: Exists}]}, " + toHost, true},
		{cilium, "egress: [{toPorts: [{ports: [{port: '53', endPort: 6000}]}]}]", true},
		{cilium, "endpointSelector: {matchLabels: {team: b}}, " + toHost, false},
		{cilium, "endpointSelector: {matchLabels: {io.kubernetes.pod.namespace: other}}, " + toHost, false},
		{cilium, "egress: [{toPorts: [{ports: [{port: '53', protocol: ANY}], rules: {dns: [{}]}}]}, {}]", false},
		{cilium, "ingress: [{fromEntities: [all]}], egressDeny: [{toEntities: [world]}]", false},
		{calico, "selector: all(), " + allow, true},
		{calico, `selector: "team == 'b' || team == 'a'", ` + allow, true},
		{calico, "egress: [{action: Pass}]", true},
		{calico, `selector: "team == 'b'", ` + allow, false},
		{calico, "egress: [{action: Allow, destination: {ports: [53]}}, {action: Deny}]", false},
		{antrea, "appliedTo: [{podSelector: {matchLabels: {team: b}}}, {group: g}], " + allow, true},
		{antrea, "appliedTo: [{podSelector: {matchLabels: {team: b}}}], " + allow, false},
		{antrea, "egress: [{action: Allow, ports: [{port: 53}, {protocol: TCP}]}]", true},
		{admin, "subject: {namespaces: {matchLabels: {env: test}}}, " + allow, true},
		{admin, "tier: Admin, egress: [{action: Accept}]", true},
		{admin, "tier: Baseline, egress: [{action: Accept}]", false},
		{admin, "subject: {namespaces: {matchLabels: {kubernetes.io/metadata.name: other}}}, " + allow, false},
		{admin, "egress: [{action: Pass}, {action: Allow, ports: [{portNumber: {port: 5353}}]}]", false},
		{"networking.gke.io", "podSelector: {}, egress: [{matches: [{name: a.example.com}]}]", true},
		{"networking.k8s.aws", "podSelector: {}, egress: [{}]", true},
	} {
		for _, fields := range []string{"spec: {" + c.spec + "}", "specs: [{" + c.spec + "}]"} {
			if mayOpen(pluginPolicy(t, c.group, fields), "shop", labels.Set{"team": "a"}) != c.opens {
				t.Errorf("%s with %s: want %t", c.group, fields, c.opens)
			}
		}
	}
}

func TestAKindOfPolicyThatCannotBeListedIsNoProof(t *testing.T) {
	resource := schema.GroupVersionResource{Group: "cilium.io", Version: "v2", Resource: "ciliumnetworkpolicies"}
	for _, c := range []struct {
		served, namespace string
		isForbidden       bool
		want              string
	}{
		{"ciliumnodes", "shop", true, ""},
		{resource.Resource, "other", false, ""},
		{resource.Resource, "shop", false, "CiliumNetworkPolicy to-db of cilium.io may let"},
		{resource.Resource, "other", true, "you may not list ciliumnetworkpolicies.cilium.io"},
	} {
		policy := pluginPolicy(t, resource.Group, "kind: CiliumNetworkPolicy, "+
			"spec: {egress: [{toEntities: [world]}]}, "+
			"metadata: {name: to-db, namespace: "+c.namespace+"}")
		policies := dynamic.NewSimpleDynamicClient(runtime.NewScheme(), &policy.Unstructured)
		policies.PrependReactor("list", "*", func(clienttesting.Action) (bool, runtime.Object, error) {
			return c.isForbidden, nil, apierrors.NewForbidden(resource.GroupResource(), "", errors.New("no role"))
		})
		cluster := typed.NewSimpleClientset()
		cluster.Resources = []*meta.APIResourceList{{GroupVersion: "cilium.io/v2",
			APIResources: []meta.APIResource{{Name: c.served, Kind: policy.GetKind(), Namespaced: true}}}}
		client := &kubernetes.Client{Typed: cluster, Dynamic: policies}
		err := PluginOpening(t.Context(), client, "shop", []labels.Set{{}})
		if (err == nil) != (c.want == "") || (err != nil && !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
