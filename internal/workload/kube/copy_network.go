package kube

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	networking "k8s.io/api/networking/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

// Exposed fails if a Service that is not the copy's own selects its Pod. Somebody may make or change one at any time.
func (k *Copy) Exposed(ctx context.Context) error {
	pod := k.Pod()
	if len(pod.Labels) == 1 {
		return nil // only its own
	}
	services, err := k.servicesOf(ctx, pod)
	if err != nil {
		return fmt.Errorf("can't tell whether the copy gets live traffic: %w", err)
	}
	for _, s := range services {
		if s.Spec.Selector[copyLabel] == "" && s.Labels[copyLabel] == "" {
			return fmt.Errorf("the copy would get live traffic: Service %s selects it by %s. The next run gives it other labels, unless workload.copy_patch sets these",
				s.Name, labels.Set(s.Spec.Selector))
		}
	}
	return nil
}

// policies are the NetworkPolicies that may concern the Pods of a namespace.
type policies struct {
	namespace string
	all       []networking.NetworkPolicy
	// securityGroups choose the security groups of Pods on EKS.
	securityGroups []securityGroupPolicy
	// unseen says which could not be read; "" if all could.
	unseen string
}

// readPolicies looks beyond the namespace, where a database often is.
func (k *Copy) readPolicies(ctx context.Context) policies {
	p, api := policies{namespace: k.original.Namespace}, k.client.Typed.NetworkingV1()
	list, err := objects.ListAll(ctx, api.NetworkPolicies(meta.NamespaceAll).List)
	if err != nil {
		p.unseen = "NetworkPolicies of other namespaces"
		list, err = objects.ListAll(ctx, api.NetworkPolicies(p.namespace).List)
	}
	if err != nil {
		p.unseen = "NetworkPolicies"
		return p
	}
	p.all = list.Items
	return p
}

type securityGroupPolicy struct {
	meta.ObjectMeta `json:"metadata"`
	Spec            struct {
		PodSelector *meta.LabelSelector `json:"podSelector"`
	} `json:"spec"`
}

// readSecurityGroups finds none outside of EKS, or without the right. The error of a copy that does not start then names the kind.
func (k *Copy) readSecurityGroups(ctx context.Context) []securityGroupPolicy {
	resource := schema.GroupVersionResource{Group: "vpcresources.k8s.aws", Version: "v1beta1", Resource: "securitygrouppolicies"}
	return objectsOf[securityGroupPolicy](ctx, &k.deployed, resource)
}

// differences names each policy that treats Pods with these two sets of labels differently.
func (p policies) differences(original, copied labels.Set) (all []string) {
	for _, policy := range p.securityGroups {
		if s := policy.Spec.PodSelector; selects(s, original) && !selects(s, copied) {
			all = append(all, fmt.Sprintf("SecurityGroupPolicy %s/%s applies to the live Pods, and not the copy", p.namespace, policy.Name))
		}
	}
	for _, policy := range p.all {
		var how []string
		differ := func(matches func(labels.Set) bool, what string) {
			text := what + " the live Pods, and not the copy"
			if matches(copied) {
				text = what + " the copy, and not the live Pods"
			}
			if matches(original) != matches(copied) && !slices.Contains(how, text) {
				how = append(how, text)
			}
		}
		differ(func(pod labels.Set) bool {
			return policy.Namespace == p.namespace && selects(&policy.Spec.PodSelector, pod)
		}, "applies to")
		for _, rule := range policy.Spec.Ingress {
			differ(p.among(policy, rule.From), "allows connections from")
		}
		for _, rule := range policy.Spec.Egress {
			differ(p.among(policy, rule.To), "allows connections to")
		}
		if len(how) > 0 {
			all = append(all, fmt.Sprintf("NetworkPolicy %s/%s %s", policy.Namespace, policy.Name, strings.Join(how, "; it ")))
		}
	}
	return all
}

// among tells whether a Pod of the namespace is one of the peers.
func (p policies) among(policy networking.NetworkPolicy, peers []networking.NetworkPolicyPeer) func(labels.Set) bool {
	return func(pod labels.Set) bool {
		return slices.ContainsFunc(peers, func(peer networking.NetworkPolicyPeer) bool {
			if peer.PodSelector == nil { // all Pods of a namespace, or addresses
				return peer.NamespaceSelector != nil && selects(peer.NamespaceSelector, labels.Set{core.LabelMetadataName: p.namespace})
			}
			if peer.NamespaceSelector == nil {
				return policy.Namespace == p.namespace && selects(peer.PodSelector, pod)
			}
			// Of the namespace's labels only its name is known: any other may match.
			name, named := peer.NamespaceSelector.MatchLabels[core.LabelMetadataName]
			return (!named || name == p.namespace) && selects(peer.PodSelector, pod)
		})
	}
}

func selects(s *meta.LabelSelector, pod labels.Set) bool {
	selector, err := meta.LabelSelectorAsSelector(s)
	return err == nil && selector.Matches(pod)
}

// needed are the labels without which a policy would treat the Pod differently.
func (p policies) needed(pod labels.Set) map[string]bool {
	keys := map[string]bool{}
	for key := range pod {
		changed := maps.Clone(pod)
		changed[key] += copySuffix
		keys[key] = len(p.differences(pod, changed)) > 0
	}
	return keys
}

// changedLabels are the labels of the live Pods that the copy does not have.
func (k *Copy) changedLabels() labels.Set {
	live, own := maps.Clone(k.Template().Labels), k.Pod().Labels
	maps.DeleteFunc(live, func(key, value string) bool { return own[key] == value })
	return live
}

// Policies names the policies that treat the copy and the live Pods differently.
func (k *Copy) Policies() []string {
	return k.policies.differences(k.Template().Labels, k.Pod().Labels)
}
