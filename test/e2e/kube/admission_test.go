package kube

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

const onDeployments = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: %[1]s}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [deployments]}]}
  validations: [{expression: %[2]q}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: %[1]s}
spec: {policyName: %[1]s, validationActions: [Deny], matchResources: {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[1]s}}}}
`

// removePolicyAtEnd is for the policy that has the name of the namespace.
func (s site) removePolicyAtEnd(t *testing.T) {
	t.Cleanup(func() {
		policies := s.Clients.AdmissionregistrationV1()
		if err := errors.Join(policies.ValidatingAdmissionPolicyBindings().Delete(context.Background(), s.ns, metav1.DeleteOptions{}),
			policies.ValidatingAdmissionPolicies().Delete(context.Background(), s.ns, metav1.DeleteOptions{})); err != nil {
			t.Error(err)
		}
	})
}

func TestPoliciesOnDeployments(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	const replicated = "object.spec.replicas > 1"
	for _, c := range []struct{ name, rule string }{
		{"a label", "'team' in object.metadata.labels"},
		{"two replicas", replicated},
		{"the remedy", replicated + " || 'plimsoll.dev/copy' in object.metadata.labels"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newSite(t, "deploy/web", workloadOf("Deployment", "")+withService)
			s.Apply(t, s.ns, fmt.Sprintf(onDeployments, s.ns, c.rule))
			s.removePolicyAtEnd(t)
			kube.Await(t, "the policy", func(ctx context.Context) bool {
				_, err := s.Clients.AppsV1().Deployments(s.ns).Patch(ctx, "web", types.MergePatchType,
					[]byte(`{"metadata":{"labels":{"team":null,"x":"y"}},"spec":{"replicas":1}}`), metav1.PatchOptions{DryRun: []string{metav1.DryRunAll}})
				return err != nil
			})
			code, printed := s.onCopy(t)
			if c.rule != replicated {
				s.shortSearch(t, 1, code, printed)
			} else if code != 3 || !strings.Contains(printed, "ValidatingAdmissionPolicy '"+s.ns) || !strings.Contains(printed, "exempt objects with the label") {
				t.Errorf("code %d, want 3, the policy and the remedy:\n%s", code, printed)
			}
		})
	}
}
