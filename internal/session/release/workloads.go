package release

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/manifest"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// nameOf returns a name such as deploy/web, or "" if o is not a workload that can be tested before it is deployed.
func nameOf(o unstructured.Unstructured) string {
	annotations := o.GetAnnotations()
	isHook := annotations["helm.sh/hook"] != "" || annotations["argocd.argoproj.io/hook"] != ""
	target, err := deployed.ParseTarget("", o.GetKind()+"/"+o.GetName())
	if err != nil || isHook || !kubernetes.IsWorkload(o) {
		return ""
	}
	return target.String()
}

// wanted returns the workloads with that name, or all workloads if the name is empty.
func wanted(objects []manifest.Object, name string) []manifest.Object {
	target, _ := deployed.ParseTarget("", name) // choose reports a wrong name
	return slices.DeleteFunc(slices.Clone(objects), func(o manifest.Object) bool {
		own := nameOf(o.Unstructured)
		return own == "" || (name != "" && own != target.String())
	})
}

// choose returns the workload with that name, or the only workload if the name is empty.
func choose(objects []manifest.Object, name string) (manifest.Object, error) {
	var none manifest.Object
	var names []string
	for _, o := range wanted(objects, "") {
		names = lists.AppendNew(names, nameOf(o.Unstructured))
	}
	if len(names) == 0 {
		return none, errors.New("there is no Deployment, StatefulSet, DaemonSet or Rollout; add its manifest to the " +
			"command, but a Job can be tested only after it is deployed")
	}
	if name == "" && len(names) > 1 {
		return none, fmt.Errorf("there are %d workloads; add one of these to the command: %s",
			len(names), strings.Join(names, ", "))
	}
	if _, err := deployed.ParseTarget("", name); err != nil && name != "" {
		return none, err
	}
	workloads := wanted(objects, name)
	switch len(workloads) {
	case 0:
		return none, fmt.Errorf("there is no %s, only %s", name, strings.Join(names, ", "))
	case 1:
		return workloads[0], nil
	}
	return none, fmt.Errorf("%s is there %d times; name the files and folders of one environment:\n  %s",
		nameOf(workloads[0].Unstructured), len(workloads),
		strings.Join(lists.Map(workloads, manifest.Object.Place), "\n  "))
}

// completeTemplate gives a Rollout the Pod template of its workloadRef, and makes texts of amounts such as "cpu: 1",
// as the API server would.
func completeTemplate(workload *unstructured.Unstructured, others []unstructured.Unstructured) error {
	if kind, name := kubernetes.WorkloadRef(*workload); kind != "" {
		holder, found := lists.Find(others, func(o unstructured.Unstructured) bool {
			inNamespace := o.GetNamespace() == "" || workload.GetNamespace() == "" ||
				o.GetNamespace() == workload.GetNamespace()
			return o.GetKind() == kind && o.GetName() == name && inNamespace
		})
		if !found {
			return fmt.Errorf("its Pod template is in %s %s (spec.workloadRef); add that manifest", kind, name)
		}
		for _, field := range []string{"template", "selector"} {
			if value, has, _ := unstructured.NestedFieldCopy(holder.Object, "spec", field); has {
				workload.Object["spec"].(map[string]any)[field] = value // spec holds the workloadRef
			}
		}
	}
	template, err := kubernetes.PodTemplate(*workload)
	if err != nil {
		return err
	}
	for _, c := range slices.Concat(template.Spec.InitContainers, template.Spec.Containers) {
		if c.Image == "" {
			return fmt.Errorf("container %s has no image, so this may be a patch; name its overlay, "+
				"or write an image into the manifest", c.Name)
		}
	}
	amountsToText(workload.Object["spec"])
	return nil
}

// amountsToText replaces each number below the keys "requests" and "limits" by its text.
func amountsToText(value any) {
	switch value := value.(type) {
	case []any:
		for _, entry := range value {
			amountsToText(entry)
		}
	case map[string]any:
		for key, below := range value {
			amounts, isMap := below.(map[string]any)
			if !isMap || (key != "requests" && key != "limits") {
				amountsToText(below)
				continue
			}
			for name, amount := range amounts {
				amounts[name] = fmt.Sprint(amount)
			}
		}
	}
}
