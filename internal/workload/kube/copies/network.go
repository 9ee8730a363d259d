package copies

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

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// Exposed returns an error if a Service other than Plimsoll's own selects the copy's Pod, because the copy would then
// get live traffic. Somebody may create or change a Service at any time, so an earlier check is not enough.
func (k *Copy) Exposed(ctx context.Context) error {
	pod := k.Pod()
	if len(pod.Labels) == 1 {
		return nil // only its own
	}
	services, err := k.ServicesSelecting(ctx, pod)
	if err != nil {
		return fmt.Errorf("can't tell whether the copy gets live traffic: %w", err)
	}
	for _, s := range services {
		if s.Spec.Selector[deployed.CopyLabel] == "" && s.Labels[deployed.CopyLabel] == "" {
			return fmt.Errorf("the copy would get live traffic: Service %s selects it by %s. "+
				"The next run gives it other labels, unless workload.copy_patch sets these",
				s.Name, labels.Set(s.Spec.Selector))
		}
	}
	return nil
}

// policies holds the network policies that may concern the Pods of one namespace.
type policies struct {
	namespace string
	all       []networking.NetworkPolicy
	// securityGroups choose the security groups of Pods on EKS.
	securityGroups []securityGroupPolicy
	// unseen says which could not be read; "" if all could.
	unseen string
}

// readPolicies returns the NetworkPolicies of all namespaces, because a database often is in another one. If those
// can't be listed, it falls back to the workload's namespace. The field unseen of the result says what could not be
// read.
func (k *Copy) readPolicies(ctx context.Context) policies {
	p := policies{namespace: k.Original().Namespace}
	api := k.Client().Typed.NetworkingV1()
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

// securityGroupPolicy holds the fields that Plimsoll reads of a SecurityGroupPolicy, which chooses the security groups
// of Pods on EKS.
type securityGroupPolicy struct {
	meta.ObjectMeta `json:"metadata"`
	Spec            struct {
		PodSelector *meta.LabelSelector `json:"podSelector"`
	} `json:"spec"`
}

// readSecurityGroups returns the SecurityGroupPolicies of the workload's namespace. It returns none outside of EKS, or
// if the user may not list them; the error of a copy that does not start then mentions them as a possible cause.
func (k *Copy) readSecurityGroups(ctx context.Context) []securityGroupPolicy {
	resource := schema.GroupVersionResource{
		Group: "vpcresources.k8s.aws", Version: "v1beta1", Resource: "securitygrouppolicies",
	}
	return deployed.ListObjects[securityGroupPolicy](ctx, &k.Reader, resource)
}

// differences returns a sentence for each policy that treats a Pod with the labels original differently from a Pod with
// the labels copied.
func (p policies) differences(original, copied labels.Set) (all []string) {
	for _, policy := range p.securityGroups {
		if s := policy.Spec.PodSelector; kubernetes.Selects(s, original) && !kubernetes.Selects(s, copied) {
			all = append(all, fmt.Sprintf("SecurityGroupPolicy %s/%s applies to the live Pods, and not the copy",
				p.namespace, policy.Name))
		}
	}
	for _, policy := range p.all {
		applies := func(pod labels.Set) bool {
			return policy.Namespace == p.namespace && kubernetes.Selects(&policy.Spec.PodSelector, pod)
		}
		how := difference("applies to", applies(original), applies(copied), "the copy")
		if how = append(how, p.peerDifferences(policy, original, copied, "the copy")...); len(how) > 0 {
			all = append(all, policyText(policy, how))
		}
	}
	return all
}

// peerDifferences returns a clause for each way in which the policy allows connections with only one of two Pods. name
// is what the Pod with the labels other is called.
func (p policies) peerDifferences(policy networking.NetworkPolicy, live, other labels.Set, name string) (how []string) {
	for _, rule := range policy.Spec.Ingress {
		matches := p.peerMatcher(policy, rule.From)
		how = lists.AppendNew(how, difference("allows connections from", matches(live), matches(other), name)...)
	}
	for _, rule := range policy.Spec.Egress {
		matches := p.peerMatcher(policy, rule.To)
		how = lists.AppendNew(how, difference("allows connections to", matches(live), matches(other), name)...)
	}
	return how
}

// difference returns one clause if a policy does something for either the live Pods or the Pod with this name.
func difference(does string, forLive, forOther bool, name string) []string {
	switch {
	case forLive == forOther:
		return nil
	case forLive:
		return []string{does + " the live Pods, and not " + name}
	}
	return []string{does + " " + name + ", and not the live Pods"}
}

func policyText(policy networking.NetworkPolicy, how []string) string {
	return fmt.Sprintf("NetworkPolicy %s/%s %s", policy.Namespace, policy.Name, strings.Join(how, "; it "))
}

// peerMatcher returns a function that reports whether a Pod with the given labels, in the namespace p.namespace, is one
// of these peers of the policy.
func (p policies) peerMatcher(
	policy networking.NetworkPolicy, peers []networking.NetworkPolicyPeer,
) func(labels.Set) bool {
	return func(pod labels.Set) bool {
		return slices.ContainsFunc(peers, func(peer networking.NetworkPolicyPeer) bool {
			if peer.PodSelector == nil { // all Pods of a namespace, or addresses
				return peer.NamespaceSelector != nil &&
					kubernetes.Selects(peer.NamespaceSelector, labels.Set{core.LabelMetadataName: p.namespace})
			}
			if peer.NamespaceSelector == nil {
				return policy.Namespace == p.namespace && kubernetes.Selects(peer.PodSelector, pod)
			}
			// Of the namespace's labels only its name is known: any other may match.
			name, named := peer.NamespaceSelector.MatchLabels[core.LabelMetadataName]
			return (!named || name == p.namespace) && kubernetes.Selects(peer.PodSelector, pod)
		})
	}
}

// neededLabels returns, for the key of each label of the Pod, whether a policy would treat the Pod differently if that
// label had another value.
func (p policies) neededLabels(pod labels.Set) map[string]bool {
	keys := map[string]bool{}
	for key := range pod {
		changed := maps.Clone(pod)
		changed[key] += deployed.CopySuffix
		keys[key] = len(p.differences(pod, changed)) > 0
	}
	return keys
}

// changedLabels returns the labels of the live Pods that the copy's Pod lacks, or has with another value.
func (k *Copy) changedLabels() labels.Set {
	live := maps.Clone(k.Template().Labels)
	own := k.Pod().Labels
	maps.DeleteFunc(live, func(key, value string) bool { return own[key] == value })
	return live
}

// Policies returns a sentence for each network policy that treats the copy's Pod differently from the live Pods.
func (k *Copy) Policies() []string {
	return k.policies.differences(k.Template().Labels, k.Pod().Labels)
}
