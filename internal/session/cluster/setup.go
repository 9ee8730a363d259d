package cluster

import (
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/deploy"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
)

// setUp makes the accounts in a namespace, after asking. It leaves existing ones as they are.
func (c connection) setUp(ctx context.Context) error {
	accounts, roles := agent.AccountManifests(c.namespace)
	all, err := snapshot.Documents("rbac.yaml", []byte(deploy.RBAC+accounts))
	if err != nil {
		return err
	}
	all = slices.DeleteFunc(all, func(o unstructured.Unstructured) bool {
		return o.GetKind() == "ClusterRole" && !slices.Contains(roles, o.GetName())
	})
	text := fmt.Sprintf("Set-up for namespace %s: a reader of the kubelets' metrics, and a guard that restores workloads after --live", c.namespace)
	for _, o := range all {
		text += fmt.Sprintf("\n  creates  %s %s", o.GetKind(), o.GetName())
	}
	c.Tell.Notice(text)
	if err := c.Confirm(ctx); err != nil {
		return err
	}
	for _, o := range all {
		if err := create(ctx, c.client, o); err != nil {
			return fmt.Errorf("--setup: create %s %s: %w\n  Ask an administrator of the cluster to run the same command once with --setup",
				o.GetKind(), o.GetName(), err)
		}
	}
	return nil
}

func create(ctx context.Context, client *kubernetes.Client, o unstructured.Unstructured) error {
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
