package kube

import (
	"context"
	"errors"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

// ErrRolloutsUnseen comes with the workloads of all other kinds.
var ErrRolloutsUnseen = errors.New("the Rollouts are not known")

func serviceKinds() []kind { return []kind{deployment, statefulSet, daemonSet, rollout} }

// CheckSelector fails on a value of --selector that the API server would refuse, or that has only spaces.
func CheckSelector(text string) error {
	if selector, err := labels.Parse(text); err != nil || text != "" && selector.Empty() {
		const remedy = "write it as for kubectl, like team=shop or 'tier in (web,api)'"
		return fault.BadInput(fmt.Errorf("--selector: %q given; %s", text, remedy))
	}
	return nil
}

// Select lists the workloads of a namespace whose own labels match selector. Copies under test are left out. An empty
// namespace stands for all, and an empty selector matches all.
func Select(ctx context.Context, c *kubernetes.Client, namespace, selector string) ([]Target, error) {
	var all []Target
	for _, k := range serviceKinds() {
		items, err := listKind(ctx, c, k, namespace, selector)
		if errors.Is(err, ErrRolloutsUnseen) {
			return all, err
		}
		if err != nil {
			return nil, err
		}
		for _, o := range items {
			all = append(all, Target{kind: k, Namespace: o.GetNamespace(), Object: o.GetName()})
		}
	}
	return all, nil
}

// listKind returns none of a kind that the cluster lacks.
func listKind(ctx context.Context, c *kubernetes.Client, k kind, namespace, selector string,
) ([]unstructured.Unstructured, error) {
	selector = strings.TrimPrefix(selector+",!"+copyLabel, ",")
	list, err := kubernetes.Paged(ctx, c.Dynamic.Resource(k.Resource).Namespace(namespace).List, selector)
	switch {
	case err == nil:
		return list.Items, nil
	case c.Lacks(ctx, k.Resource, err):
		return nil, nil
	case apierrors.IsForbidden(err) && k.Name == rollout.Name:
		return nil, fmt.Errorf("%w: %w", ErrRolloutsUnseen, err)
	case namespace == "":
		return nil, fmt.Errorf("list the %s of all namespaces: %w", k.Resource.Resource, err)
	}
	return nil, fmt.Errorf("list the %s of namespace %s: %w", k.Resource.Resource, namespace, err)
}
