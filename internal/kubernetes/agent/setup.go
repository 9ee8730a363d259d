package agent

import (
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/deploy"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
)

// AccountObjects returns the accounts of a namespace, with their bindings and their ClusterRoles.
func AccountObjects(namespace string) ([]unstructured.Unstructured, error) {
	accounts, roles := accountManifests(namespace)
	all, err := snapshot.Documents("rbac.yaml", []byte(deploy.RBAC+accounts))
	return slices.DeleteFunc(all, func(o unstructured.Unstructured) bool {
		return o.GetKind() == "ClusterRole" && !slices.Contains(roles, o.GetName())
	}), err
}

// Create creates one of the AccountObjects, and leaves an existing one as it is.
func Create(ctx context.Context, client *kubernetes.Client, o unstructured.Unstructured) error {
	kind := o.GroupVersionKind()
	mapping, err := client.Mapper.RESTMapping(kind.GroupKind(), kind.Version)
	if err != nil {
		return err
	}
	err = kubernetes.Retry(ctx, func(ctx context.Context) error {
		_, err := client.Dynamic.Resource(mapping.Resource).Namespace(o.GetNamespace()).Create(ctx, &o, metav1.CreateOptions{FieldManager: kubernetes.FieldManager})
		return err
	})
	if apierrors.IsAlreadyExists(err) {
		return nil
	}
	return err
}
