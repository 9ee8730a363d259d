package kube

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

// ErrRolloutsUnseen comes with the workloads of all other kinds.
var ErrRolloutsUnseen = errors.New("the Rollouts are not known")

// Select lists the workloads of a namespace whose own labels match selector. Copies under test are left out.
func Select(ctx context.Context, c *kubernetes.Client, namespace, selector string) ([]Target, error) {
	var all []Target
	for _, k := range []kind{deployment, statefulSet, daemonSet, rollout} {
		list, err := c.Dynamic.Resource(k.Resource).Namespace(namespace).List(ctx, meta.ListOptions{LabelSelector: selector + ",!" + copyLabel})
		if c.Lacks(ctx, k.Resource, err) {
			continue
		}
		if apierrors.IsForbidden(err) && k.Name == rollout.Name {
			return all, fmt.Errorf("%w: %w", ErrRolloutsUnseen, err)
		}
		if err != nil {
			return nil, fmt.Errorf("list the %s of namespace %s: %w", k.Resource.Resource, namespace, err)
		}
		for _, o := range list.Items {
			all = append(all, Target{kind: k, Namespace: namespace, Object: o.GetName()})
		}
	}
	return all, nil
}
