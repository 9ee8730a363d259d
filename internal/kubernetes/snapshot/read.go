package snapshot

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/trial"
)

// listed is what Read lists.
var listed = []struct {
	kind       autoscaling.Kind
	resource   schema.GroupVersionResource
	namespaced bool
}{
	{autoscaling.Pods, schema.GroupVersionResource{Version: "v1", Resource: "pods"}, true},
	{autoscaling.HPAs, kubernetes.HPAs, true},
	{autoscaling.VPAs, kubernetes.VPAs, true},
	{autoscaling.ScaledObjects, kubernetes.ScaledObjects, true},
	{autoscaling.PDBs, schema.GroupVersionResource{Group: "policy", Version: "v1", Resource: "poddisruptionbudgets"}, true},
	{autoscaling.LimitRanges, schema.GroupVersionResource{Version: "v1", Resource: "limitranges"}, true},
	{autoscaling.Quotas, schema.GroupVersionResource{Version: "v1", Resource: "resourcequotas"}, true},
	{autoscaling.Nodes, schema.GroupVersionResource{Version: "v1", Resource: "nodes"}, false},
	{autoscaling.Webhooks, schema.GroupVersionResource{Group: "admissionregistration.k8s.io", Version: "v1", Resource: "mutatingwebhookconfigurations"}, false},
}

// Read takes the snapshot of one live workload, named as in kubectl ("deploy/web"). What could not be listed is in Unread. The
// error means that the workload itself could not be read.
func Read(ctx context.Context, c *kubernetes.Client, namespace, object string) (autoscaling.Snapshot, error) {
	w, err := c.Workload(ctx, namespace, object)
	if err != nil {
		return autoscaling.Snapshot{}, err
	}
	return ReadAsDeployed(ctx, c, w, nil)
}

// ReadAsDeployed takes the snapshot of w, which need not be deployed. The objects in brought replace those
// of the cluster that have the same kind and name, as a deploy would.
func ReadAsDeployed(ctx context.Context, c *kubernetes.Client, w unstructured.Unstructured,
	brought []unstructured.Unstructured) (autoscaling.Snapshot, error) {
	namespace := w.GetNamespace()
	var objects []unstructured.Unstructured
	var unread []autoscaling.Unread
	for _, l := range listed {
		in := namespace
		if !l.namespaced {
			in = ""
		}
		items, err := list(ctx, c, l.resource, in)
		if err != nil {
			unread = append(unread, autoscaling.Unread{Kind: l.kind, Why: err.Error()})
		}
		objects = append(objects, items...)
	}
	for _, o := range brought {
		if converter(o) == nil || o.GetKind() == "Pod" { // a Pod among manifests is a test or a hook
			continue
		}
		o = *o.DeepCopy()
		o.SetNamespace(namespace)
		objects = append(slices.DeleteFunc(objects, func(live unstructured.Unstructured) bool {
			return live.GetKind() == o.GetKind() && live.GetName() == o.GetName()
		}), o)
	}
	s, err := build(w, objects, deployed.ConfigMapsIn(ctx, c, namespace, &deployed.NextVersion{Others: brought}))
	if err != nil {
		return s, err
	}
	setOrigin(&s, c, w, namespaceUID(ctx, c, namespace))
	keep(&s.Workload, c.Keeper(ctx, w))
	version, err := c.Discovery.ServerVersion()
	if err == nil {
		s.Server, err = strconv.Atoi(strings.TrimRight(version.Minor, "+"))
	}
	if err != nil {
		unread = append(unread, autoscaling.Unread{Kind: autoscaling.Version, Why: err.Error()})
	}
	s.Unread = unread
	return s, nil
}

// list all objects of one kind; none if the kind is not installed.
func list(ctx context.Context, c *kubernetes.Client, resource schema.GroupVersionResource, namespace string) ([]unstructured.Unstructured, error) {
	where := resource.Resource
	if namespace != "" {
		where += " in namespace " + namespace
	}
	all, err := kubernetes.Paged(ctx, c.Dynamic.Resource(resource).Namespace(namespace).List, "")
	switch {
	case err == nil:
		return all.Items, nil
	case apierrors.IsNotFound(err) || meta.IsNoMatchError(err):
		return nil, nil
	case apierrors.IsForbidden(err):
		return nil, fmt.Errorf("forbidden: this user may not list %s", where)
	}
	return nil, err
}

// OfJob has only the workload and its origin: the rules on autoscalers are for services.
func OfJob(ctx context.Context, c *kubernetes.Client, job unstructured.Unstructured) (autoscaling.Snapshot, error) {
	s, err := build(job, nil, deployed.ConfigMapsIn(ctx, c, job.GetNamespace(), nil))
	setOrigin(&s, c, job, namespaceUID(ctx, c, job.GetNamespace()))
	return s, err
}

// namespaceUID returns the UID of a namespace, or "" if that namespace can't be read.
func namespaceUID(ctx context.Context, c *kubernetes.Client, name string) string {
	namespaces := c.Dynamic.Resource(schema.GroupVersionResource{Version: "v1", Resource: "namespaces"})
	namespace, err := namespaces.Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return ""
	}
	return string(namespace.GetUID())
}

func setOrigin(s *autoscaling.Snapshot, c *kubernetes.Client, w unstructured.Unstructured, namespaceUID string) {
	s.Origin = &trial.Origin{Server: c.Server, Context: c.Context.Name, UID: string(w.GetUID()), Images: map[string]string{}}
	s.Origin.NamespaceUID = namespaceUID
	s.Origin.DeployedBy = (*trial.Deployer)(kubernetes.MarksOf(&w))
	for _, container := range s.Workload.Containers {
		s.Origin.Images[container.Name] = container.Image
	}
}
