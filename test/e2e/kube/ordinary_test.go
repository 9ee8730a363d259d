package kube

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"math/big"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	webhookv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// What clusters that people have do to a workload under test: the table of docs/internals/cluster.md.

// crd is a stand-in for the real definition, without its controller: Plimsoll only reads these objects.
func crd(group, version, kind, plural string) string {
	return fmt.Sprintf(`
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: %[4]s.%[1]s}
spec:
  group: %[1]s
  scope: Namespaced
  names: {kind: %[3]s, plural: %[4]s}
  versions: [{name: %[2]s, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
`, group, version, kind, plural)
}

// A copy can always be tested; the object itself if GitOps leaves it alone. tune, preflight and compat say the same.
func TestGitOps(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newSite(t, "deploy/web", workloadOf("Deployment", "")+withService)
	s.Apply(t, s.ns, crd("argoproj.io", "v1alpha1", "Application", "applications")+crd("kustomize.toolkit.fluxcd.io", "v1", "Kustomization", "kustomizations"))
	names := []string{"crd/applications.argoproj.io", "crd/kustomizations.kustomize.toolkit.fluxcd.io"}
	t.Cleanup(func() { s.Kubectl(t, append([]string{"delete", "--wait=false"}, names...)...) })
	s.AwaitEstablished(t, names...)
	s.write(t, file{Trials: 1})
	argo := []string{"annotate", "argocd.argoproj.io/tracking-id=" + s.ns + ":apps/Deployment:" + s.ns + "/web"}
	flux := []string{"label", "kustomize.toolkit.fluxcd.io/name=shop", "kustomize.toolkit.fluxcd.io/namespace=" + s.ns}
	application := "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: " + s.ns + "}\nspec: {syncPolicy: {automated: %s}}"
	kustomization := "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: shop}\nspec: {suspend: %s}"
	for _, c := range []struct {
		name        string
		mark        []string // how the controller marks the Deployment
		owner, spec string
		live        int // exit code
		says        string
	}{
		{"Argo CD syncs", argo, application, "{selfHeal: true}", 2, "has selfHeal"},
		{"Argo CD is paused", argo, application, "{selfHeal: true, enabled: false}", 0, "does not heal itself"},
		{"Argo CD without self-heal", argo, application, "{}", 0, "does not heal itself"},
		{"Flux syncs", flux, kustomization, "false", 2, "is not suspended"},
		{"Flux is suspended", flux, kustomization, "true", 0, "is suspended"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.mark[0] == "label" { // Argo CD's mark comes first
				s.Kubectl(t, "-n", s.ns, "annotate", s.object, "argocd.argoproj.io/tracking-id-")
			}
			s.Kubectl(t, append([]string{"-n", s.ns, c.mark[0], "--overwrite", s.object}, c.mark[1:]...)...)
			s.Apply(t, s.ns, fmt.Sprintf(c.owner, c.spec))
			if code, printed := s.run(t, "tune", "--dry-run=server"); code != c.live || c.live != 0 && !strings.Contains(printed, c.says) {
				t.Errorf("--live: code %d, want %d and %q:\n%s", code, c.live, c.says, printed)
			}
			if code, printed := s.run(t, "tune", s.object, "-f", "scenarios.yaml", "--dry-run=server"); code != 0 {
				t.Errorf("on a copy: code %d:\n%s", code, printed)
			}
			for _, command := range []string{"preflight", "compat"} {
				if code, printed := s.run(t, command, s.object, "-n", s.ns); code != 0 && command == "preflight" || !strings.Contains(strings.Join(strings.Fields(printed), " "), c.says) {
					t.Errorf("%s: code %d, want %q:\n%s", command, code, c.says, printed)
				}
			}
		})
	}
}

// A Rollout that waits for somebody in the middle is refused before any change; a copy of it can be tested.
func TestRolloutWithSteps(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newUnreadySite(t, "rollout/web", strings.Replace(workloadOf("Rollout", ""), "{replicas: 2,", "{replicas: 2, strategy: {canary: {steps: [{setWeight: 50}, {pause: {}}]}},", 1)+withService)
	s.PlayRollouts(t, s.ns)
	s.awaitReady(t)
	s.write(t, file{Trials: 1})
	before := s.snapshot(t)
	code, printed := s.tune(t)
	if code != 2 || !strings.Contains(printed, "canary.steps[1].pause") || !strings.Contains(printed, "without --live a copy is tested") {
		t.Errorf("code %d, want 2, the reason and what works:\n%s", code, printed)
	}
	if code, printed := s.run(t, "tune", s.object, "-f", "scenarios.yaml", "--dry-run=server"); code != 0 {
		t.Errorf("on a copy: code %d:\n%s", code, printed)
	}
	s.unchanged(t, before, printed)
}

// Trials of one version say nothing of another: the search starts over, also with --resume.
func TestDeployedInTheMiddle(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newSite(t, "deploy/web", workloadOf("Deployment", "")+withService)
	s.write(t, file{Trials: 1, Start: "current", For: 15 * time.Second})
	cmd, out := s.command(t, "tune", s.object, "-f", "scenarios.yaml", "--yes")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	kube.Await(t, "a trial", func(context.Context) bool {
		return s.Kubectl(t, "-n", s.ns, "get", "deploy", "-l", "plimsoll.dev/copy", "-o", `jsonpath={.items[*].spec.template.metadata.annotations.plimsoll\.dev/trial}`) != ""
	})
	s.Kubectl(t, "-n", s.ns, "set", "env", s.object, "VERSION=2")
	_ = cmd.Wait() // its code is looked at
	printed := out.String()
	if code := cmd.ProcessState.ExitCode(); code != 3 || strings.Count(printed, "The search starts over") != 1 {
		t.Errorf("code %d, want 3, as one trial finds nothing, and a second search:\n%s", code, printed)
	}
	if r := s.report(t, printed); !r.searchedOnce() || r.Trials[0].Observation.Load == nil {
		t.Errorf("the second search has no loaded trial: %s\n%s", brief(r), printed)
	}
	s.Kubectl(t, "-n", s.ns, "set", "env", s.object, "VERSION=3")
	s.awaitReady(t)
	_, printed = s.run(t, "tune", s.object, "-f", "scenarios.yaml", "--yes", "--resume")
	if !strings.Contains(printed, "the search starts over") {
		t.Errorf("--resume goes on with trials of another version:\n%s", printed)
	}
}

// A volume that comes late is not the service's failure, and neither is a node.
func TestLateVolumeAndNode(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	const data, label = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: data}", "plimsoll.test/late"
	c := shared.Start(t)
	node := func(change string) { c.Kubectl(t, "label", "nodes", "--all", "--overwrite", label+change) }
	node("=no")
	t.Cleanup(func() { node("-") })
	for _, x := range []struct {
		name, more, container string // of the Pods
		lack, come            func(s site)
	}{
		{"volume", "volumes: [{name: data, configMap: {name: data}}]", "volumeMounts: [{name: data, mountPath: /data}], ",
			func(s site) { s.Kubectl(t, "-n", s.ns, "delete", "configmap", "data") }, func(s site) { s.Apply(t, s.ns, data) }},
		{"node", `nodeSelector: {` + label + `: "no"}`, "", func(site) { node("=yes") }, func(site) { node("=no") }},
	} {
		t.Run(x.name, func(t *testing.T) {
			s := newSite(t, "deploy/web", data+strings.Replace(workloadOf("Deployment", ""), "containers: [{", x.more+", containers: [{"+x.container, 1))
			s.write(t, file{Trials: 1, Start: "current", Startup: 5 * time.Second})
			x.lack(s) // Pods that run stay
			cmd, out := s.command(t, "tune", "--yes")
			if err := cmd.Start(); err != nil {
				t.Fatal(err)
			}
			kube.Await(t, "a trial", func(context.Context) bool { return s.trial(t) != "" })
			time.Sleep(15 * time.Second) // three times what the service has to start
			x.come(s)
			_ = cmd.Wait() // its result is looked at
			r := s.report(t, out.String())
			if !r.searchedOnce() || r.Trials[0].Verdict.Judgement == trial.Fail || r.Trials[0].Observation.Load == nil {
				t.Errorf("want a trial with load that did not fail: %s\n%s", brief(r), out)
			}
		})
	}
}

// A LimitRange gives a sidecar that is not tuned limits that nobody wrote down.
func TestSidecarWithDefaults(t *testing.T) {
	tier.E2E(t)
	t.Parallel() // nothing is measured
	s := newUnreadySite(t, "deploy/web", "apiVersion: v1\nkind: LimitRange\nmetadata: {name: defaults}\nspec: {limits: [{type: Container, default: {cpu: 200m, memory: 64Mi}, defaultRequest: {cpu: 50m}}]}")
	time.Sleep(time.Second) // admission reads these from a cache
	s.Apply(t, s.ns, strings.Replace(workloadOf("Deployment", ""), "containers: [", "containers: [{name: proxy, image: "+kube.VictimImage+`, args: ["-listen=:8081"]}, `, 1))
	s.awaitReady(t)
	args := s.swiftly(t)
	s.write(t, file{Trials: 1, Start: "current", For: 5 * time.Second})
	_, printed := s.tune(t, args...)
	r := s.report(t, printed)
	if !r.searchedOnce() || r.Trials[0].Observation.Has(trial.SettingsDiffer) ||
		strings.Contains(r.Trials[0].Verdict.Why, "limits under test") {
		t.Fatalf("the sidecar's limits are taken for a change: %s\n%s", brief(r), printed)
	}
	if !strings.Contains(fmt.Sprintf("%+v", r.Trials[0].Observation.Containers), "proxy") {
		t.Errorf("the sidecar was not watched: %s", brief(r))
	}
}

// raise makes the cluster raise the CPU of containers in the namespace to 200m, as GKE Autopilot's webhook does with small requests.
func (s site) raise(t *testing.T) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
		IPAddresses: []net.IP{net.ParseIP(s.Machine)}, IsCA: true, BasicConstraintsValid: true}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", net.JoinHostPort(s.Machine, "0"))
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewUnstartedServer(http.HandlerFunc(raiseCPU))
	_ = server.Listener.Close() // it has another address
	server.Listener, server.TLS = listener, &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{certificate}, PrivateKey: key}}}
	server.StartTLS()
	t.Cleanup(server.Close)
	url, none, ignore := server.URL, webhookv1.SideEffectClassNone, webhookv1.Ignore
	made, err := s.Clients.AdmissionregistrationV1().MutatingWebhookConfigurations().Create(t.Context(), &webhookv1.MutatingWebhookConfiguration{
		ObjectMeta: metav1.ObjectMeta{Name: "raise-" + s.ns},
		Webhooks: []webhookv1.MutatingWebhook{{
			Name: "raise.plimsoll.test", AdmissionReviewVersions: []string{"v1"}, SideEffects: &none, FailurePolicy: &ignore,
			ClientConfig:      webhookv1.WebhookClientConfig{URL: &url, CABundle: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})},
			NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: s.ns}},
			Rules: []webhookv1.RuleWithOperations{{Operations: []webhookv1.OperationType{webhookv1.Create},
				Rule: webhookv1.Rule{APIGroups: []string{""}, APIVersions: []string{"v1"}, Resources: []string{"pods"}}}},
		}},
	}, metav1.CreateOptions{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = s.Clients.AdmissionregistrationV1().MutatingWebhookConfigurations().Delete(context.Background(), made.Name, metav1.DeleteOptions{})
	})
}

func raiseCPU(w http.ResponseWriter, r *http.Request) {
	var review admissionv1.AdmissionReview
	var pod corev1.Pod
	if json.NewDecoder(r.Body).Decode(&review) != nil || json.Unmarshal(review.Request.Object.Raw, &pod) != nil {
		http.Error(w, "no review of a Pod", http.StatusBadRequest)
		return
	}
	least := resource.MustParse("200m")
	patch := []map[string]any{}
	for i, c := range pod.Spec.Containers {
		for name, list := range map[string]corev1.ResourceList{"requests": c.Resources.Requests, "limits": c.Resources.Limits} {
			if cpu, ok := list[corev1.ResourceCPU]; ok && cpu.Cmp(least) < 0 {
				patch = append(patch, map[string]any{"op": "replace", "path": fmt.Sprintf("/spec/containers/%d/resources/%s/cpu", i, name), "value": "200m"})
			}
		}
	}
	text, _ := json.Marshal(patch) // plain maps
	how := admissionv1.PatchTypeJSONPatch
	review.Response = &admissionv1.AdmissionResponse{UID: review.Request.UID, Allowed: true, Patch: text, PatchType: &how}
	_ = json.NewEncoder(w).Encode(review) // the API server asks nobody else
}

// A search stays within what a webhook makes of small Pods, and says so.
func TestRaisedByWebhook(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newSite(t, "deploy/web", workloadOf("Deployment", ""))
	if s.Machine == "" {
		t.Skip("the cluster of PLIMSOLL_KUBECONFIG may not reach this machine")
	}
	s.raise(t)
	s.write(t, file{Trials: 1}) // begins with small limits
	before := s.snapshot(t)
	code, printed := s.tune(t)
	r := s.report(t, printed)
	if code == 2 || !strings.Contains(printed, "nothing below this is tried: app CPU 200m") || !r.searchedOnce() {
		t.Fatalf("code %d, want a trial within what is allowed:\n%s", code, printed)
	}
	if c, _ := r.Trials[0].Step.Settings.Of("app"); c.CPULimit != 200 || c.CPURequest != 200 || r.Trials[0].Observation.Has(trial.SettingsDiffer) {
		t.Errorf("tested were %+v: %s", c, brief(r))
	}
	// The template asks for less than its Pods have.
	if code, printed := s.run(t, "check", s.object, "-f", "scenarios.yaml", "--dry-run=server"); code != 0 {
		t.Errorf("check: code %d:\n%s", code, printed)
	}
	s.unchanged(t, before, printed)
}
