package kube

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

type kind struct {
	// Short as in kubectl, e.g. deploy.
	Short, Name string
	Resource    schema.GroupVersionResource
	// Revisions is the resource with its earlier Pod templates.
	Revisions schema.GroupVersionResource
	// OnEveryNode: the nodes decide on the number of Pods, not spec.replicas.
	OnEveryNode bool
}

func (k kind) group() string { return k.Resource.Group }

var (
	apps        = schema.GroupVersion{Group: "apps", Version: "v1"}
	deployment  = kind{"deploy", "Deployment", apps.WithResource("deployments"), apps.WithResource("replicasets"), false}
	statefulSet = kind{"sts", "StatefulSet", apps.WithResource("statefulsets"), apps.WithResource("controllerrevisions"), false}
	daemonSet   = kind{"ds", "DaemonSet", apps.WithResource("daemonsets"), apps.WithResource("controllerrevisions"), true}
	rollout     = kind{"rollout", "Rollout", schema.GroupVersionResource{Group: "argoproj.io", Version: "v1alpha1", Resource: "rollouts"},
		apps.WithResource("replicasets"), false}
)

func kinds() map[string]kind {
	return map[string]kind{
		"deploy": deployment, "deployment": deployment, "deployments": deployment,
		"sts": statefulSet, "statefulset": statefulSet, "statefulsets": statefulSet,
		"ds": daemonSet, "daemonset": daemonSet, "daemonsets": daemonSet,
		"rollout": rollout, "rollouts": rollout,
		"job": job, "jobs": job, "cj": cronJob, "cronjob": cronJob, "cronjobs": cronJob,
	}
}

type Target struct {
	kind
	Namespace string
	Object    string
}

// ParseTarget parses a name such as deploy/web.
func ParseTarget(namespace, text string) (Target, error) {
	word, name, ok := strings.Cut(text, "/")
	k, known := kinds()[strings.ToLower(word)]
	if !ok || !known || name == "" {
		return Target{}, fault.BadInput(fmt.Errorf("%q is not a workload; use one of %s, then /NAME", text,
			strings.Join(slices.Sorted(maps.Keys(kinds())), "/, ")+"/"))
	}
	return Target{kind: k, Namespace: namespace, Object: name}, nil
}

// String is the name for kubectl, without the namespace.
func (t Target) String() string { return t.Short + "/" + t.Object }

// Lease is the name of the Lease that keeps other runs away.
func (t Target) Lease() string { return "plimsoll-" + t.Short + "-" + t.Object }

// Store holds the objects of its kind and namespace.
func (t Target) Store(c *kubernetes.Client) objects.Store {
	return objects.StoreOf(c, t.Resource, t.Namespace)
}
