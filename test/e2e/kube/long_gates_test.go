package kube

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/test/kube"
)

const notFoundImage, crashingImage = "localhost/web:not-found", "localhost/web:crashing"

// A release is a new version, with the phase and the message that its run must have.
type release struct{ image, phase, says string }

// The good release is the last, so the bad ones fail without a baseline, and an aborted rollout has to recover.
var releases = []release{
	{notFoundImage, "Failed", "404"},
	{crashingImage, "Failed", "code 3"},
	{slowerImage, "Failed", "p95|errors"},
	{quickImage, "Passed", "every SLO held"},
}

// release changes the workload, and waits for the verdict of the gate's run.
func (m manual) release(t *testing.T, workload string, r release) {
	t.Helper()
	runs := func() []string {
		return strings.Fields(m.kubectl(t, "get", "loadtestruns", "--sort-by=.metadata.creationTimestamp", "-o", "name"))
	}
	before := len(runs())
	m.kubectl(t, "patch", workload, "--type=json", "-p", `[{"op":"add","path":"/spec/template/metadata/annotations","value":{"new":"yes"}},
		{"op":"replace","path":"/spec/template/spec/containers/0/image","value":"`+r.image+`"}]`)
	kube.Await(t, "the run of "+r.image, func(context.Context) bool {
		time.Sleep(2 * time.Second) // each kubectl takes CPU from the trials of the other controller
		return len(runs()) > before
	})
	run := runs()[before]
	m.kubectl(t, "wait", run, "--for=condition=Finished", "--timeout=10m")
	got := m.kubectl(t, "get", run, "-o", "jsonpath={.spec.trigger} {.status.images[0]} {.status.phase}: {.status.message} {.status.warnings}")
	t.Log(got)
	if want := "(?s)^Gate " + r.image + " " + r.phase + ": .*(" + r.says + ")"; !regexp.MustCompile(want).MatchString(got) {
		t.Fatalf("the run does not match %s", want)
	}
}

// declareGate returns the token.
func (m manual) declareGate(t *testing.T, workload string) string {
	m.follow(t, "operator.md", "Install", "plimsoll-run")
	sum := regexp.MustCompile(`[0-9a-f]{64}`).FindString(m.follow(t, "operator.md", "Gate a rollout", ""))
	m.kubectl(t, "create", "configmap", "web-scenarios", fmt.Sprintf(`--from-literal=scenarios.yaml=
workload: {kind: kubernetes, object: %s, port: 8080, containers: [{name: app}]}
traffic: {hits: [{name: work, path: /work}], timeout: 3s}
scenarios: [{name: soak, kind: soak, rate: 20/s, warmup: 2s, for: 15s}]
slos: [p95 < 1s, errors < 5%%]`, workload))
	m.Apply(t, m.namespace, strings.NewReplacer("THE-SHA-256", `"`+sum+`"`, "rollout/web", workload).Replace(yamlOf(t, "operator.md", "Gate a rollout")))
	m.kubectl(t, "patch", "loadtest/web", "--type=merge", "-p", `{"spec":{"gate":{"notMeasured":"pass"}}}`)
	return m.kubectl(t, "get", "secret/plimsoll-gate", "-o", "go-template={{.data.token | base64decode}}")
}

func (m manual) awaitField(t *testing.T, object, path, value string) {
	t.Helper()
	m.kubectl(t, "wait", object, "--for=jsonpath={"+path+"}="+value, "--timeout=10m")
}

// The real controllers run on this machine, outside the cluster's DNS: they get the address of the operator's Service for its name.
func TestLongGates(t *testing.T) {
	whole(t)
	m := newManual(t)
	m.install(t)
	address := m.Kubectl(t, "-n", "plimsoll", "get", "service/plimsoll-operator", "-o", "jsonpath={.spec.clusterIP}")
	loadVersions(t, m.Cluster, "test/kube/broken", map[string][]string{notFoundImage: {"-status=404"}, crashingImage: {"-good=60"}})
	begin := func(t *testing.T) manual {
		t.Parallel()
		m := m.inNewNamespace(t)
		t.Cleanup(func() { t.Log(m.kubectl(t, "get", "loadtestruns")) })
		return m
	}
	t.Run("Argo Rollouts", func(t *testing.T) {
		m := begin(t)
		m.ArgoRollouts(t, m.namespace)
		m.declareGate(t, "rollout/web")
		m.follow(t, "operator.md", "Argo Rollouts", "")
		m.kubectl(t, "patch", "analysistemplate/plimsoll", "--type=json", "-p", `[{"op":"replace","path":"/spec/args/4/value","value":"http://`+address+`"}]`)
		m.Apply(t, m.namespace, "apiVersion: argoproj.io/v1alpha1\nkind: Rollout\nmetadata: {name: web}\nspec:"+webPod+yamlOf(t, "operator.md", "Argo Rollouts")+webService)
		m.awaitField(t, "rollout/web", ".status.phase", "Healthy")
		for _, r := range releases {
			m.release(t, "rollout/web", r)
			hash := m.kubectl(t, "get", "rollout/web", "-o", "jsonpath={.status.currentPodHash}")
			if r.phase == "Passed" {
				m.awaitField(t, "rollout/web", ".status.stableRS", hash)
				continue
			}
			m.awaitField(t, "rollout/web", ".status.abort", "true")
			events := m.kubectl(t, "get", "events", "--field-selector=involvedObject.kind=Pod", "-o", "name")
			if strings.Contains(events, "web-"+hash+"-") {
				t.Errorf("%s had a Pod:\n%s", r.image, events)
			}
		}
	})
	t.Run("Flagger", func(t *testing.T) {
		m := begin(t)
		m.Flagger(t, m.namespace)
		hooks := strings.NewReplacer("THE-TOKEN", `"`+m.declareGate(t, "deploy/web")+`"`, "plimsoll-operator.plimsoll", address).Replace(yamlOf(t, "operator.md", "Flagger"))
		m.Apply(t, m.namespace, webDeployment+`---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web}
spec: {rules: [{http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web}
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web}
  service: {port: 80, targetPort: 8080}
  analysis:
    interval: 10s
    threshold: 2
    maxWeight: 50
    stepWeight: 50
`+hooks)
		m.awaitField(t, "canary/web", ".status.phase", "Initialized")
		weights := m.watchWeights(t)
		for _, r := range releases {
			m.release(t, "deploy/web", r)
			m.awaitField(t, "canary/web", ".status.phase", map[string]string{"Passed": "Succeeded", "Failed": "Failed"}[r.phase])
		}
		if got := weights(); got != "0 50 0" {
			t.Errorf("the canary had the weights %q; only the good version should have got traffic", got)
		}
	})
}

// watchWeights follows the share of traffic that Flagger gives the canary. Its events would not do: it drops them when there are many.
func (m manual) watchWeights(t *testing.T) (end func() string) {
	ingresses, err := m.Clients.NetworkingV1().Ingresses(m.namespace).Watch(t.Context(), metav1.ListOptions{FieldSelector: "metadata.name=web-canary", ResourceVersion: "0"})
	must(t, err)
	seen := make(chan string, 1)
	go func() {
		weights := []string{"0"}
		for e := range ingresses.ResultChan() {
			if i, ok := e.Object.(metav1.Object); ok {
				weights = append(weights, cmp.Or(i.GetAnnotations()["nginx.ingress.kubernetes.io/canary-weight"], "0"))
			}
		}
		seen <- strings.Join(slices.Compact(weights), " ")
	}()
	return func() string { ingresses.Stop(); return <-seen }
}
