package kube

import (
	"context"
	"fmt"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/owners"
)

// Namespace is what owners have written on one.
type Namespace struct {
	owners.Place
	// Forbidden: this user may not read it.
	Forbidden bool
}

// NamespacesForbidden is the warning for a Namespace that is Forbidden.
const NamespacesForbidden = "Plimsoll's annotations on a namespace have no effect, because you may not get namespaces"

// ReadNamespace does not fail for lack of a permission, which roles from earlier releases do not grant.
func ReadNamespace(ctx context.Context, c *kubernetes.Client, name string) (Namespace, error) {
	n, err := c.Typed.CoreV1().Namespaces().Get(ctx, name, meta.GetOptions{})
	switch {
	case apierrors.IsForbidden(err), apierrors.IsNotFound(err):
		return Namespace{Forbidden: apierrors.IsForbidden(err)}, nil
	case err != nil:
		return Namespace{}, fmt.Errorf("read the annotations of namespace %s: %w", name, err)
	}
	return Namespace{Place: placeOf("namespace "+name, n)}, nil
}

func placeOf(name string, o meta.Object) owners.Place {
	return owners.Place{Name: name, Annotations: o.GetAnnotations(), Labels: o.GetLabels()}
}

// ReadDecision reads what the owners of a workload have decided.
func ReadDecision(ctx context.Context, c *kubernetes.Client, t Target, say func(string)) (_ owners.Decision, err error) {
	k := &deployed{cluster: c, original: t}
	if k.live, err = k.read(ctx); err != nil {
		return owners.Decision{}, err
	}
	return k.ReadDecision(ctx, say)
}

// ReadDecision returns what the owners have decided on the tested object, and on its namespace.
func (k *deployed) ReadDecision(ctx context.Context, say func(string)) (owners.Decision, error) {
	namespace, err := ReadNamespace(ctx, k.cluster, k.original.Namespace)
	if err != nil {
		return owners.Decision{}, err
	}
	if namespace.Forbidden {
		say("warning: " + NamespacesForbidden)
	}
	return k.Decision(namespace)
}

// Decision fails only on a mistyped annotation.
func (k *deployed) Decision(namespace Namespace) (owners.Decision, error) {
	name, template := k.original.Name+" "+k.original.Object, k.Template()
	d, err := owners.Read(owners.Workload{
		Object:      placeOf(name, &k.live),
		PodTemplate: placeOf("the Pod template of "+name, &template),
		Namespace:   namespace.Place,
		Containers:  names(slices.Concat(template.Spec.Containers, template.Spec.InitContainers)),
		Today:       SettingsIn(template.Spec),
	})
	return d, fault.BadInput(err)
}

// Manager says who sizes the workload, if that is not its team; else it is empty.
func (l *Listed) Manager() string {
	if isPrimary(&l.live) {
		return fmt.Sprintf("Flagger copies it from %s %s, which gets the values for it",
			l.original.Name, strings.TrimSuffix(l.original.Object, primarySuffix))
	}
	for _, owner := range l.live.GetOwnerReferences() {
		// The Operator Lifecycle Manager resets its Deployments without being their controller.
		if owner.Controller != nil && *owner.Controller || owner.Kind == "ClusterServiceVersion" {
			return fmt.Sprintf("%s %s owns it, so set its requests there", owner.Kind, owner.Name)
		}
	}
	switch labels := l.live.GetLabels(); {
	case labels["addonmanager.kubernetes.io/mode"] == "Reconcile":
		return "the cluster's add-on manager resets it"
	case labels["kubernetes.azure.com/managedby"] == "aks":
		return "AKS manages it"
	case strings.HasPrefix(l.original.Namespace, "openshift-"):
		return "OpenShift manages it"
	}
	if why := system(l.original, l.Template()); why != "" {
		return "the cluster itself needs it: " + why
	}
	return ""
}

func system(t Target, template core.PodTemplateSpec) string {
	if slices.Contains([]string{meta.NamespaceSystem, meta.NamespacePublic, core.NamespaceNodeLease}, t.Namespace) {
		return "it is in namespace " + t.Namespace
	}
	if class := template.Spec.PriorityClassName; strings.HasPrefix(class, "system-") {
		return "its priority is " + class
	}
	return ""
}
