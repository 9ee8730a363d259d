package kubernetes

import (
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Lacks is true if a list of resource failed with err because the cluster has no such kind. The API server tells a user without the
// right to list it "forbidden" in either case.
func (c *Client) Lacks(resource schema.GroupVersionResource, err error) bool {
	if apierrors.IsForbidden(err) {
		_, err = c.Mapper.KindFor(resource)
	}
	return apierrors.IsNotFound(err) || meta.IsNoMatchError(err)
}
