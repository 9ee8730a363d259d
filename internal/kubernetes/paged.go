package kubernetes

import (
	"context"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/pager"
)

// Lister is the method List of a client.
type Lister[L any] = func(context.Context, meta.ListOptions) (L, error)

// Paged lists the objects with these labels in pages: one list of a large cluster can take longer than the API server
// allows.
func Paged[L runtime.Object](ctx context.Context, list Lister[L], selector string) (all L, err error) {
	pages := 0
	whole, _, err := pager.New(func(ctx context.Context, o meta.ListOptions) (_ runtime.Object, err error) {
		pages++
		all, err = list(ctx, o)
		return all, err
	}).List(ctx, meta.ListOptions{LabelSelector: selector})
	if err != nil || pages == 1 {
		return all, err
	}
	items, err := apimeta.ExtractList(whole)
	if err != nil {
		return all, err
	}
	return all, apimeta.SetList(all, items)
}
