package agent

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"

	"k8s.io/apimachinery/pkg/fields"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

// labelWorkload names the workload of a Job.
const labelWorkload = "plimsoll.dev/workload"

// Labels returns the labels by which RemoveJobs finds the Jobs of runs on the workload with this name.
func Labels(namespace, name string) map[string]string {
	name = strings.TrimRight(name[:min(len(name), 63)], "-.")
	return map[string]string{labelWorkload: name, labelNamespace: namespace}
}

// RemoveJobs deletes the Jobs of a dead run, which would go on until their deadline. It spares the DeadlineJob of run, and a
// guard, which ends by itself.
func RemoveJobs(ctx context.Context, c *kubernetes.Client, namespace string, labels map[string]string, run string) error {
	all := maps.Clone(labels)
	all[labelManaged] = kubernetes.FieldManager
	delete(all, labelNamespace)
	selector := fields.Set(all).String() + "," + labelComponent + "!=" + guard + "," + labelRun + "!=" + run
	jobs, err := objects.ListSome(ctx, c.Typed.BatchV1().Jobs(namespace).List, selector)
	if err != nil {
		return fmt.Errorf("look for the Jobs of an earlier run in namespace %s: %w", namespace, err)
	}
	var problems []error
	for _, job := range jobs.Items {
		if of := job.Labels[labelNamespace]; of != "" && of != labels[labelNamespace] {
			continue
		}
		earlier := &agentJob{client: c, namespace: namespace, name: job.Name}
		problems = append(problems, earlier.remove())
	}
	return errors.Join(problems...)
}
