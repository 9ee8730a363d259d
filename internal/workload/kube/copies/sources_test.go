package copies

import (
	"slices"
	"strings"
	"testing"
)

func TestSourceReferences(t *testing.T) {
	spec := mappingOf(t, `
imagePullSecrets: [{name: registry}]
containers:
  - envFrom: [{configMapRef: {name: env}}, {secretRef: {name: extra, optional: true}}]
    env: [{name: A, valueFrom: {secretKeyRef: {name: db, key: password}}}]
volumes:
  - {name: tls, secret: {secretName: tls, items: [{key: tls.crt, path: crt}]}}
  - {name: all, projected: {sources: [{configMap: {name: pages}}]}}`)
	var got []string
	for _, r := range sourceReferences("spec", spec) {
		words := append([]string{r.kind, r.name()}, r.keys()...)
		if r.optional {
			words = append(words, "(optional)")
		}
		got = append(got, strings.Join(words, " "))
	}
	want := []string{
		"Secret db password", "ConfigMap env", "Secret extra (optional)", "Secret registry (optional)",
		"Secret tls tls.crt", "ConfigMap pages",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
