package snapshot

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// index finds the few objects that may concern a workload, so that the time for thousands of manifests does not grow with their
// square. It may find too many: build decides.
type index struct {
	objects []unstructured.Unstructured
	// filed are positions in objects.
	filed map[entry][]int
}

// entry is a topic in a namespace.
type entry struct {
	// namespace is empty for objects that name none, which go with every namespace.
	namespace string
	topic
}

// anyNamespace has all objects.
const anyNamespace = "*"

type topic struct {
	of about
	// text is a name, or a label as key=value.
	text string
}

type about int

const (
	everyWorkload about = iota // quotas, nodes and the like
	workloadNamed
	workloadLabelled
	scalerOf  // the name of a workload
	budgetFor // one label that a workload must have
	podLabelled
	everyPod
	configMapNamed
)

func newIndex(objects []unstructured.Unstructured) index {
	x := index{objects, map[entry][]int{}}
	for i, o := range objects {
		if kubernetes.IsWorkload(o) {
			x.file(i, append(labelled(workloadLabelled, templateLabels(o)), topic{workloadNamed, o.GetName()}))
		}
	}
	for i, o := range objects {
		switch kind := group(o) + "/" + o.GetKind(); {
		case isAutoscaler(o):
			_, name := kubernetes.Target(o)
			x.file(i, []topic{{scalerOf, name}})
		case kind == "policy/PodDisruptionBudget":
			x.file(i, x.rarest(o, workloadLabelled, budgetFor, everyWorkload))
		case kind == "v1/Pod":
			x.file(i, append(labelled(podLabelled, o.GetLabels()), topic{of: everyPod}))
		case kind == "v1/ConfigMap":
			x.file(i, []topic{{configMapNamed, o.GetName()}})
		case converter(o) != nil:
			x.file(i, []topic{{of: everyWorkload}})
		}
	}
	return x
}

func (x index) file(i int, topics []topic) {
	for _, t := range topics {
		for _, e := range []entry{{x.objects[i].GetNamespace(), t}, {anyNamespace, t}} {
			x.filed[e] = append(x.filed[e], i)
		}
	}
}

// beside returns the positions of the objects with that topic that may be in the namespace of o.
func (x index) beside(o unstructured.Unstructured, t topic) [2][]int {
	if o.GetNamespace() == "" {
		return [2][]int{x.filed[entry{anyNamespace, t}]}
	}
	return [2][]int{x.filed[entry{o.GetNamespace(), t}], x.filed[entry{"", t}]}
}

// rarest takes the term of o's selector that the fewest objects of the topic among meet, and returns its labels as topics of the
// kind as. A selector that demands no label gives otherwise.
func (x index) rarest(o unstructured.Unstructured, among, as, otherwise about) []topic {
	best, least := []topic{{of: otherwise}}, len(x.objects)+1
	selector, _ := kubernetes.LabelSelector(o) // build reports the error
	if selector == nil {
		return best
	}
	for key, value := range selector.MatchLabels {
		selector.MatchExpressions = append(selector.MatchExpressions, metav1.LabelSelectorRequirement{Key: key, Operator: metav1.LabelSelectorOpIn, Values: []string{value}})
	}
	for _, term := range selector.MatchExpressions {
		var topics []topic
		count := 0
		for _, value := range term.Values {
			found := x.beside(o, topic{among, term.Key + "=" + value})
			topics, count = append(topics, topic{as, term.Key + "=" + value}), count+len(found[0])+len(found[1])
		}
		if term.Operator == metav1.LabelSelectorOpIn && count < least {
			best, least = topics, count
		}
	}
	return best
}

// around returns the objects that may concern the workload w, in their order.
func (x index) around(w unstructured.Unstructured) []unstructured.Unstructured {
	var positions []int
	for _, t := range slices.Concat([]topic{{of: everyWorkload}, {scalerOf, w.GetName()}}, labelled(budgetFor, templateLabels(w)), x.rarest(w, podLabelled, podLabelled, everyPod)) {
		found := x.beside(w, t)
		positions = append(append(positions, found[0]...), found[1]...)
	}
	slices.Sort(positions)
	return lists.Map(slices.Compact(positions), func(i int) unstructured.Unstructured { return x.objects[i] })
}

// configMapsOf returns the ConfigMaps that may be in the namespace of the workload w.
func (x index) configMapsOf(w unstructured.Unstructured) deployed.ConfigMaps {
	return func(name string) (map[string]string, bool) {
		found := x.beside(w, topic{configMapNamed, name})
		if all := slices.Concat(found[0], found[1]); len(all) > 0 {
			return deployed.DataOf(objects.Of(x.objects[all[0]].Object)), true
		}
		return nil, false
	}
}

func (x index) hasTarget(autoscaler unstructured.Unstructured) bool {
	_, name := kubernetes.Target(autoscaler)
	found := x.beside(autoscaler, topic{workloadNamed, name})
	targets := func(i int) bool { return builder{workload: x.objects[i]}.targets(autoscaler) }
	return slices.ContainsFunc(found[0], targets) || slices.ContainsFunc(found[1], targets)
}

func labelled(of about, labels map[string]string) (topics []topic) {
	for key, value := range labels {
		topics = append(topics, topic{of, key + "=" + value})
	}
	return topics
}

func templateLabels(w unstructured.Unstructured) map[string]string {
	labels, _, _ := unstructured.NestedNullCoercingStringMap(w.Object, "spec", "template", "metadata", "labels")
	return labels
}
