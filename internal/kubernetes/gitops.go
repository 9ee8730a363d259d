package kubernetes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Keeper keeps an object as it is declared elsewhere.
type Keeper struct {
	// Name is "Argo CD", "Flux" or an owner; empty if nobody is seen.
	Name string
	// Reverts is false if it is known to leave the changes of others alone.
	Reverts bool
	// How is the setting that decides, and what to do; may be empty.
	How string
}

// String is empty if there is no keeper.
func (k Keeper) String() string {
	text := ""
	switch {
	case k.Name == "":
		return ""
	case k.Reverts:
		text = k.Name + " manages it and would revert a trial; without --live a copy is tested"
	default:
		text = k.Name + " manages it, and leaves a trial alone"
	}
	if k.How != "" {
		text += " (" + k.How + ")"
	}
	return text
}

var (
	applications   = schema.GroupVersionResource{Group: "argoproj.io", Version: "v1alpha1", Resource: "applications"}
	kustomizations = schema.GroupVersionResource{Group: "kustomize.toolkit.fluxcd.io", Version: "v1", Resource: "kustomizations"}
	helmReleases   = schema.GroupVersionResource{Group: "helm.toolkit.fluxcd.io", Version: "v2", Resource: "helmreleases"}
)

// Keeper asks Argo CD's or Flux's own objects whether they revert changes of o.
func (c *Client) Keeper(ctx context.Context, o unstructured.Unstructured) Keeper {
	k := Keeper{Name: ManagedBy(&o), Reverts: true}
	switch k.Name {
	case argoCD:
		k.Reverts, k.How = c.heals(ctx, o)
	case flux:
		k.Reverts, k.How = c.reconciles(ctx, o)
	}
	return k
}

// Marks name what has deployed an object. trial.Deployer describes the fields.
type Marks struct{ Kind, Namespace, Name, Release string }

// MarksOf is nil if o has no marks of Flux, Argo CD or Helm.
func MarksOf(o metav1.Object) *Marks {
	labels, release := o.GetLabels(), o.GetAnnotations()["meta.helm.sh/release-name"]
	namespace, application := applicationOf(o)
	for _, m := range []Marks{
		{"HelmRelease", labels[helmReleases.Group+"/namespace"], labels[helmReleases.Group+"/name"], release},
		{"Kustomization", labels[kustomizations.Group+"/namespace"], labels[kustomizations.Group+"/name"], release},
		{"Application", namespace, application, release},
		{"Helm", o.GetAnnotations()["meta.helm.sh/release-namespace"], release, release},
	} {
		if m.Name != "" && (m.Kind != "Application" || ManagedBy(o) == argoCD) { // charts set app.kubernetes.io/instance too
			return &m
		}
	}
	return nil
}

// applicationOf reads Argo CD's id, APP:GROUP/KIND:NAMESPACE/NAME. APP is NAMESPACE_APP outside of Argo CD's own namespace.
func applicationOf(o metav1.Object) (namespace, name string) {
	id, _, _ := strings.Cut(o.GetAnnotations()["argocd.argoproj.io/tracking-id"], ":")
	name = cmp.Or(id, o.GetLabels()["argocd.argoproj.io/instance"], o.GetLabels()["app.kubernetes.io/instance"])
	if namespace, app, ok := strings.Cut(name, "_"); ok {
		return namespace, app
	}
	return "", name
}

func unseen(what string, err error) (bool, string) {
	return true, fmt.Sprintf("%s can't be read: %v; if it is paused, --live works with --allow gitops", what, err)
}

// heals follows https://argo-cd.readthedocs.io/en/stable/user-guide/auto_sync/: only selfHeal reverts live changes, unless
// automated.enabled is false.
func (c *Client) heals(ctx context.Context, o unstructured.Unstructured) (bool, string) {
	_, name := applicationOf(&o)
	if name == "" {
		return unseen("its Application", errors.New("no label names it"))
	}
	list, err := c.Dynamic.Resource(applications).List(ctx, metav1.ListOptions{FieldSelector: "metadata.name=" + name})
	if err != nil {
		return unseen("Application "+name, err)
	}
	how := ""
	for _, a := range list.Items {
		at := fmt.Sprintf("Application %s/%s", a.GetNamespace(), a.GetName())
		heals, _, _ := unstructured.NestedBool(a.Object, "spec", "syncPolicy", "automated", "selfHeal")
		enabled, said, _ := unstructured.NestedBool(a.Object, "spec", "syncPolicy", "automated", "enabled")
		if heals && (enabled || !said) {
			return true, at + " has selfHeal; --live works while that is off"
		}
		how = at + " does not heal itself"
	}
	if how == "" {
		return unseen("Application "+name, errors.New("this cluster has none"))
	}
	return false, how
}

// reconciles follows https://fluxcd.io/flux/components/kustomize/kustomizations/ and .../helm/helmreleases/: a HelmRelease
// reverts live changes only with drift detection.
func (c *Client) reconciles(ctx context.Context, o unstructured.Unstructured) (bool, string) {
	if strings.EqualFold(o.GetAnnotations()["kustomize.toolkit.fluxcd.io/reconcile"], "disabled") {
		return false, "its annotation kustomize.toolkit.fluxcd.io/reconcile is disabled"
	}
	by, kind := kustomizations, "Kustomization"
	if o.GetLabels()[by.Group+"/name"] == "" {
		by, kind = helmReleases, "HelmRelease"
	}
	namespace, name := o.GetLabels()[by.Group+"/namespace"], o.GetLabels()[by.Group+"/name"]
	at := fmt.Sprintf("%s %s/%s", kind, namespace, name)
	if name == "" {
		return unseen("its "+kind, errors.New("no label names it"))
	}
	owner, err := c.Dynamic.Resource(by).Namespace(namespace).Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return unseen(at, err)
	}
	if suspended, _, _ := unstructured.NestedBool(owner.Object, "spec", "suspend"); suspended {
		return false, at + " is suspended"
	}
	if mode, _, _ := unstructured.NestedString(owner.Object, "spec", "driftDetection", "mode"); by == helmReleases && mode != "enabled" {
		return false, at + " does not correct drift"
	}
	return true, at + " is not suspended; --live works while it is"
}
