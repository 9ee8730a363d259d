package agent

import (
	"slices"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/fake"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

func TestRemoveJobsSparesTheLiving(t *testing.T) {
	job := func(name, component string, more ...string) *batchv1.Job {
		labels := map[string]string{labelManaged: kubernetes.FieldManager, labelComponent: component, "workload": "web"}
		for pair := range slices.Chunk(more, 2) {
			labels[pair[0]] = pair[1]
		}
		return &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Namespace: "loads", Name: name, Labels: labels}}
	}
	c := &kubernetes.Client{Typed: fake.NewSimpleClientset(
		job("dead", "deadline", labelNamespace, "staging", labelRun, "A"), job("earlier-version", "load"),
		job("guard", guard), job("mine", "deadline", labelNamespace, "staging", labelRun, "B"), job("namesake", "deadline", labelNamespace, "prod", labelRun, "C"))}
	if err := RemoveJobs(t.Context(), c, "loads", map[string]string{"workload": "web", labelNamespace: "staging"}, "B"); err != nil {
		t.Fatal(err)
	}
	list, err := c.Typed.BatchV1().Jobs("loads").List(t.Context(), metav1.ListOptions{})
	var left []string
	for _, j := range list.Items {
		left = append(left, j.Name)
	}
	if slices.Sort(left); err != nil || !slices.Equal(left, []string{"guard", "mine", "namesake"}) {
		t.Errorf("%q are left (%v)", left, err)
	}
}
