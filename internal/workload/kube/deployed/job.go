package deployed

import (
	"context"

	batch "k8s.io/api/batch/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

// ReadJob reads a Job or a CronJob and returns it in the shape of a Job, without the labels that tie its Pod template
// to one run.
func ReadJob(ctx context.Context, c *kubernetes.Client, t Target) (objects.Object, error) {
	return (&Reader{cluster: c, original: t}).readObject(ctx)
}

// reshapeAsJob changes o in place. A CronJob gets the spec of its Job template, and the selector and the status of its
// last completed Job. Both a Job and a CronJob lose the labels that tie them to one run.
func (r *Reader) reshapeAsJob(ctx context.Context, o objects.Object) {
	if spec, ok := (objects.Path{"spec", "jobTemplate", "spec"}).At(o.Object).(map[string]any); ok {
		spec["schedule"] = o.Text("spec", "schedule")
		spec["suspend"] = objects.Path{"spec", "suspend"}.At(o.Object) == true
		// No Pod has this label.
		spec["selector"] = map[string]any{"matchLabels": map[string]any{batch.ControllerUidLabel: string(o.GetUID())}}
		o.Object["spec"] = spec
		jobs := objects.StoreOf(r.cluster, Job.Resource, r.original.Namespace)
		if list, err := objects.ListAll(ctx, jobs.List); err == nil {
			for _, item := range list.Items {
				if run := objects.Of(item.Object); meta.IsControlledBy(&run, &o) &&
					run.Text("status", "completionTime") > o.Text("status", "completionTime") {
					spec["selector"] = objects.Path{"spec", "selector"}.At(run.Object)
					o.Object["status"] = run.Object["status"]
				}
			}
		}
	}
	for _, key := range []string{batch.ControllerUidLabel, batch.JobNameLabel, "controller-uid", "job-name"} {
		unstructured.RemoveNestedField(o.Object, "spec", "template", "metadata", "labels", key)
		unstructured.RemoveNestedField(o.Object, "metadata", "labels", key)
	}
}

// HasRun reports whether the workload is a Job or a CronJob that has ever begun a run.
func (r *Reader) HasRun() bool {
	return r.Initial.Text("status", "lastScheduleTime") != "" || r.Initial.Text("status", "startTime") != ""
}
