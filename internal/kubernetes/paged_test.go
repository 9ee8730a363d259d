package kubernetes

import (
	"context"
	"testing"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func TestPagedJoinsAllPages(t *testing.T) {
	next := map[string]string{"": "second", "second": "third"}
	pods, err := Paged(t.Context(), func(_ context.Context, o meta.ListOptions) (*core.PodList, error) {
		if o.Limit == 0 || o.LabelSelector != "app=web" {
			t.Errorf("it asks with %+v", o)
		}
		page := &core.PodList{Items: make([]core.Pod, 1)}
		page.Items[0].Name, page.Continue = o.Continue, next[o.Continue]
		return page, nil
	}, "app=web")
	if err != nil || len(pods.Items) != 3 || pods.Items[2].Name != "third" {
		t.Errorf("%v: %+v", err, pods)
	}
	others, err := Paged(t.Context(), func(_ context.Context, o meta.ListOptions) (*unstructured.UnstructuredList, error) {
		page := &unstructured.UnstructuredList{Items: make([]unstructured.Unstructured, 1)}
		page.Items[0].SetName(o.Continue)
		page.SetContinue(next[o.Continue])
		return page, nil
	}, "")
	if err != nil || len(others.Items) != 3 || others.Items[1].GetName() != "second" {
		t.Errorf("%v: %+v", err, others)
	}
}
