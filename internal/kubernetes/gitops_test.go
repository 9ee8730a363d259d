package kubernetes

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	dynamicfake "k8s.io/client-go/dynamic/fake"
)

// The fields are those of the real CRDs: Argo CD v1alpha1, kustomize-controller v1, helm-controller v2.
func TestKeeper(t *testing.T) {
	const (
		app     = `{"apiVersion":"argoproj.io/v1alpha1","kind":"Application","metadata":{"name":"shop","namespace":"argocd"},"spec":`
		kustom  = `{"apiVersion":"kustomize.toolkit.fluxcd.io/v1","kind":"Kustomization","metadata":{"name":"shop","namespace":"flux-system"},"spec":`
		release = `{"apiVersion":"helm.toolkit.fluxcd.io/v2","kind":"HelmRelease","metadata":{"name":"shop","namespace":"flux-system"},"spec":`
		byArgo  = `{"annotations":{"argocd.argoproj.io/tracking-id":"shop:apps/Deployment:shop/web"}}`
		byFlux  = `{"labels":{"kustomize.toolkit.fluxcd.io/name":"shop","kustomize.toolkit.fluxcd.io/namespace":"flux-system"}}`
		byHelm  = `{"labels":{"helm.toolkit.fluxcd.io/name":"shop","helm.toolkit.fluxcd.io/namespace":"flux-system"}}`
	)
	for name, c := range map[string]struct {
		metadata, owner string
		reverts         bool
		says            string
	}{
		"nobody":                {`{}`, "", true, ""},
		"an owner":              {`{"ownerReferences":[{"apiVersion":"a/v1","kind":"App","name":"a","uid":"u","controller":true}]}`, "", true, "App a manages it"},
		"Argo CD, self-heal":    {byArgo, app + `{"syncPolicy":{"automated":{"selfHeal":true}}}}`, true, "argocd/shop has selfHeal"},
		"Argo CD, paused":       {byArgo, app + `{"syncPolicy":{"automated":{"selfHeal":true,"enabled":false}}}}`, false, "leaves a trial alone"},
		"Argo CD, no self-heal": {byArgo, app + `{"syncPolicy":{"automated":{}}}}`, false, "leaves a trial alone"},
		"Argo CD, by hand":      {byArgo, app + `{}}`, false, "leaves a trial alone"},
		"Argo CD elsewhere":     {`{"managedFields":[{"manager":"argocd-controller"}],"labels":{"app.kubernetes.io/instance":"shop"}}`, "", true, "--allow gitops"},
		"another namespace":     {`{"annotations":{"argocd.argoproj.io/tracking-id":"team_shop:apps/Deployment:shop/web"}}`, app + `{}}`, false, "argocd/shop"},
		"Flux":                  {byFlux, kustom + `{}}`, true, "flux-system/shop is not suspended"},
		"Flux, suspended":       {byFlux, kustom + `{"suspend":true}}`, false, "is suspended"},
		"Flux, disabled":        {`{"annotations":{"kustomize.toolkit.fluxcd.io/reconcile":"disabled"},` + byFlux[1:], kustom + `{}}`, false, "is disabled"},
		"Flux, unreadable":      {byFlux, "", true, "--allow gitops"},
		"Helm":                  {byHelm, release + `{}}`, false, "does not correct drift"},
		"Helm, drift":           {byHelm, release + `{"driftDetection":{"mode":"enabled"}}}`, true, "not suspended"},
	} {
		var o unstructured.Unstructured
		if err := o.UnmarshalJSON([]byte(`{"apiVersion":"apps/v1","kind":"Deployment","metadata":` + c.metadata + `}`)); err != nil {
			t.Fatal(err)
		}
		var there []runtime.Object
		if c.owner != "" {
			var owner unstructured.Unstructured
			if err := owner.UnmarshalJSON([]byte(c.owner)); err != nil {
				t.Fatal(err)
			}
			there = append(there, &owner)
		}
		client := &Client{Dynamic: dynamicfake.NewSimpleDynamicClientWithCustomListKinds(runtime.NewScheme(),
			map[schema.GroupVersionResource]string{applications: "ApplicationList"}, there...)}
		k := client.Keeper(t.Context(), o)
		if k.Reverts != c.reverts || !strings.Contains(k.String(), c.says) || (k.String() == "") != (c.says == "") {
			t.Errorf("%s: reverts %v, %q; want %v, %q", name, k.Reverts, k, c.reverts, c.says)
		}
	}
}

func TestMarksOf(t *testing.T) {
	for want, marks := range map[Marks]map[string]string{
		{}:                                     {"app.kubernetes.io/instance": "web"},
		{"Helm", "", "web", "web"}:             {"app.kubernetes.io/instance": "other", "meta.helm.sh/release-name": "web"},
		{"HelmRelease", "", "web", "shop-web"}: {"helm.toolkit.fluxcd.io/name": "web", "meta.helm.sh/release-name": "shop-web"},
		{"Kustomization", "flux", "apps", ""}:  {"kustomize.toolkit.fluxcd.io/name": "apps", "kustomize.toolkit.fluxcd.io/namespace": "flux"},
		{"Application", "team", "web", ""}:     {"argocd.argoproj.io/tracking-id": "team_web:apps/Deployment:shop/web"},
	} {
		var o unstructured.Unstructured
		o.SetLabels(marks)
		o.SetAnnotations(marks)
		if got := MarksOf(&o); (got == nil) != (want == Marks{}) || got != nil && *got != want {
			t.Errorf("%v: %v, want %v", marks, got, want)
		}
	}
}
