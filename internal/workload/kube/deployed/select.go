package deployed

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

// ErrRolloutsUnseen means that the user may not list Argo Rollouts. It is returned together with the workloads of all
// other kinds.
var ErrRolloutsUnseen = errors.New("the Rollouts are not known")

// serviceKinds returns the kinds whose Pods keep running, which are all but Job and CronJob.
func serviceKinds() []Kind { return []Kind{Deployment, StatefulSet, DaemonSet, Rollout} }

// CheckSelector returns an error for a value of --selector that the API server would refuse, or that has only spaces.
func CheckSelector(text string) error {
	if selector, err := labels.Parse(text); err != nil || (text != "" && selector.Empty()) {
		const remedy = "write it as for kubectl, like team=shop or 'tier in (web,api)'"
		return fault.BadInput(fmt.Errorf("--selector: %q given; %s", text, remedy))
	}
	return nil
}

// Select returns the workloads of a namespace whose own labels match selector, without Plimsoll's copies. An empty
// namespace stands for all namespaces, and an empty selector matches all workloads.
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
			all = append(all, Target{Kind: k, Namespace: o.GetNamespace(), Object: o.GetName()})
		}
	}
	return all, nil
}

// listKind returns the objects of one kind that match selector, without Plimsoll's copies. It returns none, and no
// error, if the cluster lacks the kind.
func listKind(ctx context.Context, c *kubernetes.Client, k Kind, namespace, selector string,
) ([]unstructured.Unstructured, error) {
	selector = strings.TrimPrefix(selector+",!"+CopyLabel, ",")
	list, err := kubernetes.Paged(ctx, c.Dynamic.Resource(k.Resource).Namespace(namespace).List, selector)
	switch {
	case err == nil:
		return list.Items, nil
	case c.Lacks(ctx, k.Resource, err):
		return nil, nil
	case apierrors.IsForbidden(err) && k.Name == Rollout.Name:
		return nil, fmt.Errorf("%w: %w", ErrRolloutsUnseen, err)
	case namespace == "":
		return nil, fmt.Errorf("list the %s of all namespaces: %w", k.Resource.Resource, err)
	}
	return nil, fmt.Errorf("list the %s of namespace %s: %w", k.Resource.Resource, namespace, err)
}
