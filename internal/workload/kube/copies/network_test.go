package copies

import (
	"strings"
	"testing"

	networking "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/yaml"
)

func TestPoliciesThatDiffer(t *testing.T) {
	const web, ours = "{matchLabels: {app: web}}", "{matchLabels: {kubernetes.io/metadata.name: shop}}"
	for _, c := range []struct{ namespace, spec, want string }{
		{"shop", "{podSelector: " + web + "}", "applies to the live Pods, and not the copy"},
		{"shop", "{podSelector: {matchExpressions: [{key: app, operator: NotIn, values: [web]}]}}", "applies to the copy, and not the live Pods"},
		{"shop", "{podSelector: {matchLabels: {team: a}}}", ""},
		{"data", "{podSelector: " + web + ", ingress: [{from: [{podSelector: " + web + "}]}]}", ""},
		{"shop", "{ingress: [{from: [{podSelector: " + web + "}]}]}", "allows connections from the live Pods, and not the copy"},
		{"shop", "{ingress: [{from: [{podSelector: " + web + "}, {podSelector: {matchLabels: {app: web-plimsoll}}}]}]}", ""},
		{"shop", "{egress: [{to: [{podSelector: " + web + "}]}]}", "allows connections to the live Pods, and not the copy"},
		{"data", "{ingress: [{from: [{namespaceSelector: " + ours + ", podSelector: " + web + "}]}]}", "allows connections from the live Pods, and not the copy"},
		{"data", "{ingress: [{from: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: x}}, podSelector: " + web + "}]}]}", ""},
	} {
		var policy networking.NetworkPolicy
		if err := yaml.UnmarshalStrict([]byte("metadata: {name: p, namespace: "+c.namespace+"}\nspec: "+c.spec), &policy); err != nil {
			t.Fatal(err)
		}
		p, live := policies{namespace: "shop", all: []networking.NetworkPolicy{policy}}, labels.Set{"app": "web", "team": "a"}
		got := strings.Join(p.differences(live, labels.Set{"app": "web-plimsoll", "team": "a"}), "\n")
		if strings.TrimPrefix(got, "NetworkPolicy "+c.namespace+"/p ") != c.want {
			t.Errorf("%s in %s: %q, want %q", c.spec, c.namespace, got, c.want)
		}
		if kept := renameUntilUnmatched(live, []labels.Selector{labels.SelectorFromSet(live)}, p.neededLabels(live),
			"web-plimsoll"); len(p.differences(live, kept)) > 0 {
			t.Errorf("%s: the copy got %v, although another label would have done", c.spec, kept)
		}
	}
}
