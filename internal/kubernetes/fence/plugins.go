package fence

import (
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

// PluginKinds are the resources, by API group, with which a network plugin can allow what a NetworkPolicy does not.
// Kinds that can only deny more are left out, such as BaselineAdminNetworkPolicy and OpenShift's EgressFirewall.
var PluginKinds = map[string][]string{
	"cilium.io":                {"ciliumnetworkpolicies", "ciliumclusterwidenetworkpolicies"},
	"crd.antrea.io":            {"networkpolicies", "clusternetworkpolicies"},
	"crd.projectcalico.org":    {"networkpolicies", "globalnetworkpolicies"},
	"projectcalico.org":        {"networkpolicies", "globalnetworkpolicies"},
	"networking.gke.io":        {"fqdnnetworkpolicies"},
	"networking.k8s.aws":       {"applicationnetworkpolicies", "clusternetworkpolicies"},
	"policy.networking.k8s.io": {"adminnetworkpolicies", "clusternetworkpolicies"},
}

// PluginOpening returns an error if a policy of the network plugin may let one of the Pods, which have these labels,
// out of a fence in the namespace. A kind of policy that the cluster serves and that can't be listed is such an error
// too. The probe can't tell, because it tries only Plimsoll's listener.
func PluginOpening(ctx context.Context, client *kubernetes.Client, namespace string, pods []labels.Set) error {
	var kinds []meta.APIResource
	err := kubernetes.Retry(ctx, func(ctx context.Context) (err error) {
		kinds, err = servedKinds(ctx, discovery.ToDiscoveryInterfaceWithContext(client.Typed.Discovery()))
		return err
	})
	if err != nil {
		return fmt.Errorf("whether the network plugin has policies of its own is not known: %w", err)
	}
	var unread error
	for _, kind := range kinds {
		resource := schema.GroupVersionResource{Group: kind.Group, Version: kind.Version, Resource: kind.Name}
		scope := meta.NamespaceAll
		if kind.Namespaced {
			scope = namespace
		}
		list, err := objects.ListAll(ctx, objects.StoreOf(client, resource, scope).List)
		if apierrors.IsForbidden(err) {
			unread = fmt.Errorf("you may not list %s, and such a policy may open it "+
				"(ClusterRole plimsoll-nodes in deploy/rbac.yaml allows the list)", resource.GroupResource())
			continue // a policy that is known to open it says more
		}
		if err != nil {
			return fmt.Errorf("whether one of the %s opens it is not known: %w", resource.GroupResource(), err)
		}
		for _, policy := range list.Items {
			opens := func(pod labels.Set) bool { return mayOpen(objects.Of(policy.Object), namespace, pod) }
			if slices.ContainsFunc(pods, opens) {
				return fmt.Errorf("%s %s of %s may let Pods of the test out", kind.Kind, policy.GetName(), kind.Group)
			}
		}
	}
	return unread
}

// servedKinds returns those of PluginKinds that the cluster serves, each in one version.
func servedKinds(ctx context.Context, api discovery.DiscoveryInterfaceWithContext) ([]meta.APIResource, error) {
	groups, err := api.ServerGroupsWithContext(ctx)
	if err != nil {
		return nil, err
	}
	var kinds []meta.APIResource
	for _, group := range groups.Groups {
		wanted := slices.Clone(PluginKinds[group.Name])
		for _, version := range group.Versions {
			if len(wanted) == 0 {
				break
			}
			served, err := api.ServerResourcesForGroupVersionWithContext(ctx, version.GroupVersion)
			if err != nil {
				return nil, err
			}
			for _, kind := range served.APIResources {
				if at := slices.Index(wanted, kind.Name); at >= 0 {
					wanted = slices.Delete(wanted, at, at+1)
					kind.Group, kind.Version = group.Name, version.Version
					kinds = append(kinds, kind)
				}
			}
		}
	}
	return kinds, nil
}
