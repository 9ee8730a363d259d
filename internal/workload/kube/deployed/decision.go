package deployed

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

// Namespace holds the annotations and labels that owners have put on a namespace.
type Namespace struct {
	owners.Place
	// UID is empty if the namespace could not be read.
	UID string
	// Forbidden is true if the user may not read the namespace.
	Forbidden bool
}

// NamespacesForbidden is the warning to print if Namespace.Forbidden is true.
const NamespacesForbidden = "Plimsoll's annotations on a namespace have no effect, because you may not get namespaces"

// ReadNamespace returns the annotations and labels of a namespace. A missing permission is no error, because the roles
// of earlier releases do not grant it; the result then has Forbidden set.
func ReadNamespace(ctx context.Context, c *kubernetes.Client, name string) (Namespace, error) {
	n, err := c.Typed.CoreV1().Namespaces().Get(ctx, name, meta.GetOptions{})
	switch {
	case apierrors.IsForbidden(err), apierrors.IsNotFound(err):
		return Namespace{Forbidden: apierrors.IsForbidden(err)}, nil
	case err != nil:
		return Namespace{}, fmt.Errorf("read the annotations of namespace %s: %w", name, err)
	}
	return Namespace{Place: placeOf("namespace "+name, n), UID: string(n.UID)}, nil
}

// placeOf returns the annotations and labels of o, under the name by which messages refer to o.
func placeOf(name string, o meta.Object) owners.Place {
	return owners.Place{Name: name, Annotations: o.GetAnnotations(), Labels: o.GetLabels()}
}

// ReadDecision reads the workload t and its namespace, and returns what the owners have decided in their annotations.
// Warnings go to say.
func ReadDecision(
	ctx context.Context, c *kubernetes.Client, t Target, say func(string),
) (_ owners.Decision, err error) {
	r := &Reader{cluster: c, original: t}
	if r.Initial, err = r.readObject(ctx); err != nil {
		return owners.Decision{}, err
	}
	return r.ReadDecision(ctx, say)
}

// ReadDecision reads the workload's namespace, and returns what the owners have decided in the annotations of the
// workload and the namespace. Warnings go to say.
func (r *Reader) ReadDecision(ctx context.Context, say func(string)) (owners.Decision, error) {
	namespace, err := ReadNamespace(ctx, r.cluster, r.original.Namespace)
	if err != nil {
		return owners.Decision{}, err
	}
	if namespace.Forbidden {
		say("warning: " + NamespacesForbidden)
	}
	return r.Decision(namespace)
}

// Decision returns what the owners have decided in the annotations of the workload, its Pod template and the given
// namespace. It fails only if an annotation is mistyped.
func (r *Reader) Decision(namespace Namespace) (owners.Decision, error) {
	name := r.original.Name + " " + r.original.Object
	template := r.Template()
	d, err := owners.Read(owners.Workload{
		Object:      placeOf(name, &r.Initial),
		PodTemplate: placeOf("the Pod template of "+name, &template),
		Namespace:   namespace.Place,
		Containers:  ContainerNames(slices.Concat(template.Spec.Containers, template.Spec.InitContainers)),
		Today:       SettingsIn(template.Spec),
	})
	return d, fault.BadInput(err)
}

// Manager returns a sentence that says who sets the workload's resources in place of its team, such as an operator or
// the cloud provider. It returns "" if the team sets them.
func (l *Listed) Manager() string {
	if isPrimary(&l.Initial) {
		return fmt.Sprintf("Flagger copies it from %s %s, which gets the values for it",
			l.original.Name, strings.TrimSuffix(l.original.Object, primarySuffix))
	}
	for _, owner := range l.Initial.GetOwnerReferences() {
		// The Operator Lifecycle Manager resets its Deployments without being their controller.
		if (owner.Controller != nil && *owner.Controller) || owner.Kind == "ClusterServiceVersion" {
			return fmt.Sprintf("%s %s owns it, so set its requests there", owner.Kind, owner.Name)
		}
	}
	switch labels := l.Initial.GetLabels(); {
	case labels["addonmanager.kubernetes.io/mode"] == "Reconcile":
		return "the cluster's add-on manager resets it"
	case labels["kubernetes.azure.com/managedby"] == "aks":
		return "AKS manages it"
	case strings.HasPrefix(l.original.Namespace, "openshift-"):
		return "OpenShift manages it"
	}
	if why := WhyClusterNeeds(l.original, l.Template()); why != "" {
		return "the cluster itself needs it: " + why
	}
	return ""
}

// WhyClusterNeeds returns why the workload seems to be a part of the cluster itself, judged by its namespace and its
// priority class. It returns "" for an ordinary workload.
func WhyClusterNeeds(t Target, template core.PodTemplateSpec) string {
	if slices.Contains([]string{meta.NamespaceSystem, meta.NamespacePublic, core.NamespaceNodeLease}, t.Namespace) {
		return "it is in namespace " + t.Namespace
	}
	if class := template.Spec.PriorityClassName; strings.HasPrefix(class, "system-") {
		return "its priority is " + class
	}
	return ""
}
