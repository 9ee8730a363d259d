package kube

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// rules of a namespace: each Pod needs a label, few limits are allowed, and none far above its request.
const rules = `
apiVersion: v1
kind: LimitRange
metadata: {name: small}
spec: {limits: [{type: Container, max: {cpu: 500m, memory: 256Mi}, maxLimitRequestRatio: {cpu: "2"}}]}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: small}
spec: {hard: {limits.cpu: 2500m, limits.memory: 2Gi}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: %[1]s}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}
  validations: [{expression: "has(object.metadata.labels) && 'team' in object.metadata.labels", message: "each Pod needs the label team"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: %[1]s}
spec: {policyName: %[1]s, validationActions: [Deny], matchResources: {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[1]s}}}}
`

const strictTemplate = `
metadata: {labels: {team: shop}}
spec:
  imagePullSecrets: [{name: registry}]
  nodeSelector: {%s: "true"}
  tolerations: [{key: dedicated, operator: Exists}]
`

// A namespace with rules, a private registry, a tainted node, and one that comes after a minute: preflight says what the
// cluster refuses, and one template makes all work.
func TestStrictNamespace(t *testing.T) {
	tier.E2E(t)
	manifests := strings.NewReplacer("{labels: {app: web}}, spec: {", "{labels: {app: web, team: shop}}, spec: {tolerations: [{key: dedicated, operator: Exists}], ",
		"requests: {cpu: 100m}, limits: {cpu: \"1\"", "requests: {cpu: 250m}, limits: {cpu: 500m").Replace(workloadOf("Deployment", ""))
	s := newSite(t, "deploy/web", manifests)
	grantReader(t, s.Clients, s.ns, true)
	s.grantGuard(t)
	image := s.privateImage(t)
	s.Apply(t, s.ns, fmt.Sprintf(rules, s.ns))
	node := s.Kubectl(t, "get", "nodes", "-o", "jsonpath={.items[0].metadata.name}")
	change := func(patch string, args ...any) {
		_, err := s.Clients.CoreV1().Nodes().Patch(context.WithoutCancel(t.Context()), node, types.MergePatchType, fmt.Appendf(nil, patch, args...), metav1.PatchOptions{})
		if err != nil {
			t.Error(err)
		}
	}
	t.Cleanup(func() {
		change(`{"metadata":{"labels":{%q:null}},"spec":{"taints":null}}`, s.ns)
		policies := s.Clients.AdmissionregistrationV1()
		if err := errors.Join(policies.ValidatingAdmissionPolicyBindings().Delete(context.Background(), s.ns, metav1.DeleteOptions{}),
			policies.ValidatingAdmissionPolicies().Delete(context.Background(), s.ns, metav1.DeleteOptions{})); err != nil {
			t.Error(err)
		}
	})
	change(`{"spec":{"taints":[{"key":"dedicated","value":"web","effect":"NoSchedule"}]}}`)
	template := filepath.Join(s.dir, "template.yaml")
	if err := os.WriteFile(template, fmt.Appendf(nil, strictTemplate, s.ns), 0o600); err != nil {
		t.Fatal(err)
	}
	kube.Await(t, "the policy", func(context.Context) bool {
		code, printed := s.run(t, "preflight", "deploy/web", "-n", s.ns)
		return code == 1 && strings.Contains(printed, "each Pod needs the label team") && strings.Contains(printed, "--pod-template FILE")
	})
	if code, printed := s.run(t, "preflight", "deploy/web", "-n", s.ns, "--pod-template", template); code != 0 {
		t.Errorf("with the template: code %d\n%s", code, printed)
	}

	s.write(t, file{Trials: 2, Start: "current", Tuning: "bounds: {cpu: {min: 50m, max: 500m}, memory: {min: 24Mi, max: 128Mi}}"})
	comes := time.AfterFunc(time.Minute, func() { change(`{"metadata":{"labels":{%q:"true"}}}`, s.ns) })
	defer comes.Stop()
	code, printed := s.run(t, "tune", "deploy/web", "--yes", "-n", s.ns, "-f", "scenarios.yaml", "--allow", "consumer", "--load-from", "job", "--metrics", "reader",
		"--image", image, "--pod-template", template)
	places := map[string]bool{}
	for _, trial := range s.shortSearch(t, 2, code, printed).Trials {
		if trial.Observation.Load == nil || trial.Observation.Load.From == nil || trial.Observation.Load.Hits == 0 {
			t.Errorf("a trial without a load: %+v", trial.Verdict)
			continue
		}
		places[trial.Observation.Load.From.Where] = true
	}
	if len(places) != 1 || !strings.Contains(printed, "its Pod waits") || t.Failed() {
		t.Errorf("code %d, loads from %v:\n%s", code, places, printed)
	}
}

// privateImage puts plimsoll's image into a registry on the node that asks for a password, which the Secret "registry" has.
func (s site) privateImage(t *testing.T) string {
	t.Helper()
	images := registry.New(registry.Logger(log.New(io.Discard, "", 0)))
	private := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if user, password, _ := r.BasicAuth(); user != "shop" || password != "hunter2" {
			w.Header().Set("WWW-Authenticate", `Basic realm="shop"`)
			http.Error(w, `{"errors":[{"code":"UNAUTHORIZED"}]}`, http.StatusUnauthorized)
			return
		}
		images.ServeHTTP(w, r)
	})
	onNode, here := s.serveImages(t, private)
	archive := filepath.Join(t.TempDir(), "image.tar")
	cmd := exec.CommandContext(t.Context(), "go", "run", "github.com/plimsoll/plimsoll/deploy/image", "-name", "plimsoll:1", "-out", archive, built.Program(t, "cmd/plimsoll"))
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	image, err := tarball.ImageFromPath(archive, nil)
	if err != nil {
		t.Fatal(err)
	}
	config, err := image.ConfigFile()
	if err == nil { // the kubelet asks whoever uses a private image for its password: other tests need another image
		config = config.DeepCopy()
		config.Config.Labels["private"] = "yes"
		image, err = mutate.ConfigFile(image, config)
	}
	if err != nil {
		t.Fatal(err)
	}
	to, err := name.ParseReference(here+"/plimsoll:1", name.Insecure)
	if err == nil {
		err = remote.Write(to, image, remote.WithAuth(&authn.Basic{Username: "shop", Password: "hunter2"}))
	}
	if err != nil {
		t.Fatal(err)
	}
	s.Kubectl(t, "-n", s.ns, "create", "secret", "docker-registry", "registry", "--docker-server", onNode, "--docker-username", "shop", "--docker-password", "hunter2")
	return onNode + "/plimsoll:1"
}

// serveImages has a registry listen on the node and on this machine, and returns both addresses.
func (s site) serveImages(t *testing.T, images http.Handler) (onNode, here string) {
	t.Helper()
	server := httptest.NewServer(images)
	t.Cleanup(server.Close)
	inside := &http.Server{Handler: images, ReadHeaderTimeout: time.Minute}
	listener := s.ListenOnNode(t)
	go func() { _ = inside.Serve(listener) }() // until the listener is closed
	return fmt.Sprintf("localhost:%d", listener.Addr().(*net.TCPAddr).Port), strings.TrimPrefix(server.URL, "http://")
}

// An image for other processors ends the run before any change, with the way to choose nodes.
func TestOtherArchitecture(t *testing.T) {
	tier.E2E(t)
	t.Parallel() // nothing is measured
	s := newSite(t, "deploy/web", workloadOf("Deployment", ""))
	onNode, here := s.serveImages(t, registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	to, err := name.ParseReference(here+"/plimsoll:1", name.Insecure)
	if err != nil {
		t.Fatal(err)
	}
	foreign := mutate.IndexAddendum{Add: empty.Image, Descriptor: v1.Descriptor{Platform: &v1.Platform{OS: "linux", Architecture: "s390x"}}}
	if err := remote.WriteIndex(to, mutate.AppendManifests(empty.Index, foreign)); err != nil {
		t.Fatal(err)
	}
	s.write(t, file{Trials: 1})
	before := s.snapshot(t)
	code, printed := s.tune(t, "--load-from", "job", "--image", onNode+"/plimsoll:1")
	for _, text := range []string{"nothing was changed", "no match for platform", "kubernetes.io/arch"} {
		if !strings.Contains(printed, text) {
			t.Errorf("it does not say %q", text)
		}
	}
	if code != 3 || t.Failed() {
		t.Errorf("code %d, want 3:\n%s", code, printed)
	}
	s.unchanged(t, before, printed)
}
