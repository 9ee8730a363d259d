package snapshot

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/manifest"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Documents reads objects that Plimsoll has written itself. The error names the file, the number of the document and the line.
func Documents(file string, text []byte) ([]unstructured.Unstructured, error) {
	set, err := manifest.Parse(file, text)
	if err != nil {
		return nil, err
	}
	var all []unstructured.Unstructured
	for _, o := range set.Objects {
		if err := readable(o.Unstructured); err != nil {
			return nil, o.Explain(err)
		}
		all = append(all, o.Unstructured)
	}
	return all, nil
}

// Checked returns the objects of a user's manifests for FromObjects. The warnings are those of the set, and of objects that no rule
// will see as their author meant them.
func Checked(set manifest.Set) (objects []unstructured.Unstructured, warnings []string, err error) {
	warnings = slices.Clone(set.Warnings)
	warn := func(o manifest.Object, text string) {
		warnings = append(warnings, fmt.Sprintf("%s: %s %s: %s", o.Place(), o.GetKind(), o.GetName(), text))
	}
	first := map[autoscaling.Ref]manifest.Object{}
	for _, o := range set.Objects {
		dropNulls(o.Object)
		if why := unchecked(o.Unstructured); why != "" {
			warn(o, "not checked: "+why)
			continue
		}
		if err := readable(o.Unstructured); err != nil {
			return nil, nil, o.Explain(err)
		}
		id := ref(o.Unstructured)
		id.APIVersion = group(o.Unstructured)
		if other, twice := first[id]; twice && id.Name != "" {
			warn(o, "it is given twice, first in "+other.Place()+"; both are checked: remove one, or check each environment alone")
		} else {
			first[id] = o
		}
		for _, text := range tinyAmounts(o.Unstructured) {
			warn(o, text)
		}
		objects = append(objects, o.Unstructured)
	}
	x := newIndex(objects)
	for _, o := range set.Objects {
		if kind, name := kubernetes.Target(o.Unstructured); isAutoscaler(o.Unstructured) && !x.hasTarget(o.Unstructured) {
			warn(o, fmt.Sprintf("not checked: its target, %s %s, is not among these workloads; add its manifest", kind, name))
		}
	}
	return objects, warnings, nil
}

// dropNulls does what the API server does with "replicas:" and other fields that a chart has left empty.
func dropNulls(value any) {
	switch v := value.(type) {
	case map[string]any:
		maps.DeleteFunc(v, func(_ string, below any) bool { dropNulls(below); return below == nil })
	case []any:
		for _, below := range v {
			dropNulls(below)
		}
	}
}

// unchecked says why an object of a kind that the rules know can't be given to them; empty: it can.
func unchecked(o unstructured.Unstructured) string {
	_, own, _ := unstructured.NestedFieldNoCopy(o.Object, "spec", "template")
	if _, borrowed, _ := unstructured.NestedFieldNoCopy(o.Object, "spec", "workloadRef"); kubernetes.IsWorkload(o) && borrowed && !own {
		return "it takes its Pods from another workload (spec.workloadRef); check that workload"
	}
	usual, _ := knownKind(o.GetKind())
	if slices.Contains([]string{"Deployment", "StatefulSet", "DaemonSet", "ReplicaSet"}, o.GetKind()) {
		usual = "apps"
	}
	// A group with a dot is that of a custom resource, whose kind may have any name.
	if usual != "" && group(o) != usual && !strings.Contains(group(o), ".") {
		return fmt.Sprintf("its apiVersion is %s, but this kind belongs to %s; correct it", o.GetAPIVersion(), usual)
	}
	return ""
}

// tinyAmounts finds memory such as 256m, which Kubernetes takes for a quarter of a byte.
func tinyAmounts(o unstructured.Unstructured) (found []string) {
	if !kubernetes.IsWorkload(o) {
		return nil
	}
	t, _ := kubernetes.PodTemplate(o) // it is readable
	check := func(of string, r corev1.ResourceRequirements) {
		for i, list := range []corev1.ResourceList{r.Requests, r.Limits} {
			if q := list.Memory(); q.Sign() > 0 && q.Value() < int64(scenarios.MiB) {
				remedy := "write a unit such as Mi"
				if number, milli := strings.CutSuffix(q.String(), "m"); milli {
					remedy = "did you mean " + number + "Mi?"
				}
				found = append(found, fmt.Sprintf("the memory %s of %s is %s, which is %g bytes; %s",
					[]string{"request", "limit"}[i], of, q, float64(q.MilliValue())/1000, remedy))
			}
		}
	}
	check("the Pod", *cmp.Or(t.Spec.Resources, &corev1.ResourceRequirements{}))
	for _, c := range slices.Concat(t.Spec.InitContainers, t.Spec.Containers) {
		check("container "+c.Name, c.Resources)
	}
	return found
}
