package deployed

import (
	"testing"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	apijson "k8s.io/apimachinery/pkg/util/json"
)

// parse reads an object as a client does: whole numbers are int64.
func parse(t *testing.T, text string) map[string]any {
	t.Helper()
	var m map[string]any
	if err := apijson.Unmarshal([]byte(text), &m); err != nil {
		t.Fatal(err)
	}
	return m
}

// pods makes Pods from words: "R" Ready, "n" not Ready, "x" being deleted, "f" failed, "o" Ready of an older template.
func pods(words string) []*core.Pod {
	var all []*core.Pod
	for i, w := range words {
		p := &core.Pod{ObjectMeta: meta.ObjectMeta{
			Name: "p" + string(rune('0'+i)), Annotations: map[string]string{TrialAnnotation: "R-2"},
		}}
		switch w {
		case 'R', 'o', 'x':
			p.Status.Conditions = []core.PodCondition{
				{Type: core.PodReady, Status: core.ConditionTrue, LastTransitionTime: meta.Unix(1000, 0)},
			}
		case 'f':
			p.Status.Phase = core.PodFailed
		}
		if w == 'o' {
			p.Annotations[TrialAnnotation] = "R-1"
		}
		if w == 'x' {
			p.DeletionTimestamp = &meta.Time{}
		}
		all = append(all, p)
	}
	return all
}

// list is a ResourceList from pairs.
func list(pairs ...string) core.ResourceList {
	l := core.ResourceList{}
	for i := 0; i < len(pairs); i += 2 {
		l[core.ResourceName(pairs[i])] = resource.MustParse(pairs[i+1])
	}
	return l
}
