package deployed

import (
	batch "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Kind is a kind of workload, such as Deployment, with the API resources that belong to it.
type Kind struct {
	// Short is the abbreviation in kubectl, such as deploy. Name is the kind, such as Deployment.
	Short, Name string
	Resource    schema.GroupVersionResource
	// Revisions is the resource that keeps a workload's earlier Pod templates.
	Revisions schema.GroupVersionResource
	// OnEveryNode is true if the nodes decide the number of Pods, and not spec.replicas.
	OnEveryNode bool
}

// Group returns the API group of the kind.
func (k Kind) Group() string { return k.Resource.Group }

var (
	AppsV1 = schema.GroupVersion{Group: "apps", Version: "v1"}

	// Deployment, StatefulSet, DaemonSet and Rollout are the kinds whose Pods keep running.
	Deployment = Kind{
		Short:     "deploy",
		Name:      "Deployment",
		Resource:  AppsV1.WithResource("deployments"),
		Revisions: AppsV1.WithResource("replicasets"),
	}
	StatefulSet = Kind{
		Short:     "sts",
		Name:      "StatefulSet",
		Resource:  AppsV1.WithResource("statefulsets"),
		Revisions: AppsV1.WithResource("controllerrevisions"),
	}
	DaemonSet = Kind{
		Short:       "ds",
		Name:        "DaemonSet",
		Resource:    AppsV1.WithResource("daemonsets"),
		Revisions:   AppsV1.WithResource("controllerrevisions"),
		OnEveryNode: true,
	}
	Rollout = Kind{
		Short:     "rollout",
		Name:      "Rollout",
		Resource:  schema.GroupVersionResource{Group: "argoproj.io", Version: "v1alpha1", Resource: "rollouts"},
		Revisions: AppsV1.WithResource("replicasets"),
	}
)

// kinds returns the supported kinds by each of the names that kubectl accepts for them.
func kinds() map[string]Kind {
	return map[string]Kind{
		"deploy": Deployment, "deployment": Deployment, "deployments": Deployment,
		"sts": StatefulSet, "statefulset": StatefulSet, "statefulsets": StatefulSet,
		"ds": DaemonSet, "daemonset": DaemonSet, "daemonsets": DaemonSet,
		"rollout": Rollout, "rollouts": Rollout,
		"job": Job, "jobs": Job, "cj": CronJob, "cronjob": CronJob, "cronjobs": CronJob,
	}
}

// Job and CronJob are the kinds whose Pods run to an end.
var (
	Job     = Kind{Short: "job", Name: "Job", Resource: batch.SchemeGroupVersion.WithResource("jobs")}
	CronJob = Kind{Short: "cronjob", Name: "CronJob", Resource: batch.SchemeGroupVersion.WithResource("cronjobs")}
)

// Ends reports whether the Pods of this kind run to an end, as those of a Job and a CronJob do.
func (k Kind) Ends() bool { return k == Job || k == CronJob }
