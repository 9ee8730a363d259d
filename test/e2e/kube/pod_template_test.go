package kube

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// commonPolicies ask each Pod for two labels, a probe, and an image from one registry.
const commonPolicies = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: %[1]s}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}
  validations:
  - expression: "['app', 'team'].all(key, key in object.metadata.labels)"
  - expression: "object.spec.containers.all(c, has(c.livenessProbe) || has(c.readinessProbe))"
  - expression: "object.spec.containers.all(c, c.image.startsWith('localhost/'))"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: %[1]s}
spec:
  policyName: %[1]s
  validationActions: [Deny]
  matchResources: {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[1]s}}}
`

func TestPreflightPrintsAPodTemplateThatWorks(t *testing.T) {
	tier.E2E(t)
	workload := strings.Replace(workloadOf("Deployment", ""),
		"{labels: {app: web}}, spec", "{labels: {app: web, team: shop, tier: front}}, spec", 1)
	s := newSite(t, "deploy/web", workload+withService).asEditor(t)
	s.Apply(t, s.ns, fmt.Sprintf(commonPolicies, s.ns))
	s.removePolicyAtEnd(t)
	var printed string
	kube.Await(t, "the policy", func(context.Context) bool {
		var code int
		code, printed = s.run(t, "preflight", s.object, "-n", s.ns, "--image", "registry.example/plimsoll:1")
		return code == 1
	})
	_, template, _ := strings.Cut(printed, "--pod-template:\n")
	// The Service selects by app, and no policy asks for tier.
	if !strings.Contains(template, "app: plimsoll") || !strings.Contains(template, "team: shop") ||
		strings.Contains(template, "tier") || !strings.Contains(printed, "plimsoll image --push localhost/plimsoll") {
		t.Fatalf("preflight printed:\n%s", printed)
	}

	s.loadPlimsoll(t)
	file := s.withTraffic("{hits: [{name: page, path: /}]}")
	s.writeAll(t, map[string]string{"own.yaml": file, "template.yaml": template})
	check, out := s.command(t, "check", s.object, "-f", "own.yaml", "--yes",
		"--image", kube.PlimsollImage, "--pod-template", "template.yaml")
	if err := check.Start(); err != nil {
		t.Fatal(err)
	}
	kube.Await(t, "a load Pod that passes its probe", func(context.Context) bool {
		return strings.Contains(s.Kubectl(t, "-n", s.ns, "get", "pods", "-l", "app=plimsoll",
			"-o", "jsonpath={.items[*].status.containerStatuses[*].ready}"), "true")
	})
	if err := check.Wait(); err != nil {
		if tooBusy(s.report(t, out.String())) {
			tier.SkipBusy(t, out.String())
		}
		t.Errorf("%v:\n%s", err, out)
	}
}

// withTraffic is a short scenario file for deploy/web.
func (s site) withTraffic(traffic string) string {
	return `workload: {kind: kubernetes, object: deploy/web, namespace: ` + s.ns + `,
  port: 8080, containers: [{name: app}]}
traffic: ` + traffic + `
scenarios: [{name: short, kind: soak, rate: 20/s, warmup: 2s, for: 10s}]
slos: [p90 < 4s]`
}
