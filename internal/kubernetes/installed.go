package kubernetes

import (
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Lacks is true if a list of resource, of a named group, failed with err because the cluster has no such kind. The API server tells a
// user without the right to list it "forbidden" in either case. It does not ask the Mapper, which finds no kind if discovery fails.
func (c *Client) Lacks(ctx context.Context, resource schema.GroupVersionResource, err error) bool {
	if !apierrors.IsForbidden(err) {
		return apierrors.IsNotFound(err)
	}
	var served metav1.APIResourceList
	if err := c.Typed.Discovery().RESTClient().Get().AbsPath("/apis", resource.Group, resource.Version).Do(ctx).Into(&served); err != nil {
		return apierrors.IsNotFound(err)
	}
	return !slices.ContainsFunc(served.APIResources, func(r metav1.APIResource) bool { return r.Name == resource.Resource })
}
