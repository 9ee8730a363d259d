package kube

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes/image"
	"github.com/plimsoll/plimsoll/test/built"
	"github.com/plimsoll/plimsoll/test/kube"
)

const (
	operatorImage = kube.PlimsollImage + "-operator"
	quickImage    = "localhost/web:quick"
	slowerImage   = "localhost/web:slower"
)

// webPod is the template of the team's workload.
const webPod = `
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: app
        image: ` + quickImage + `
        env: [{name: PORT, value: "8080"}]
        ports: [{containerPort: 8080}]
        readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 2, timeoutSeconds: 5}
        resources: {requests: {cpu: 150m, memory: 64Mi}, limits: {cpu: 150m, memory: 192Mi}}
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
`

const (
	webDeployment = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec:" + webPod
	webService    = "---\napiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}\n"
)

// manual types the commands of a page of docs/ as they stand, in the repository, with a namespace of its own in place of shop.
type manual struct {
	*kube.Cluster
	namespace string
	env       []string
}

func newManual(t *testing.T) manual {
	t.Helper()
	c, program, tools := shared.Start(t), built.Program(t, "cmd/plimsoll"), t.TempDir()
	c.PlimsollAs(t, program, operatorImage)
	demo, err := image.ReadProgram(built.Program(t, "demo"))
	must(t, err)
	packed, err := image.Pack(demo, "web")
	must(t, err)
	for tag, flags := range map[string][]string{quickImage: nil, slowerImage: {"-cpu-per-hit=30ms"}} { // 600m at 20 hits a second
		file, err := packed.ConfigFile()
		must(t, err)
		file.Config.Entrypoint = append([]string{"/web", "-host=0.0.0.0", "-cache=8MiB", "-cpu-per-hit=200us"}, flags...)
		version, err := mutate.Config(packed, file.Config)
		must(t, err)
		must(t, image.WriteArchive(filepath.Join(tools, "web.tar"), name.MustParseReference(quickImage).Context().Tag(tag[strings.Index(tag, ":")+1:]), version))
		c.LoadArchive(t, filepath.Join(tools, "web.tar"))
	}
	must(t, os.Symlink(program, filepath.Join(tools, "plimsoll")))
	env := c.Environment()
	env = append(env, env[len(env)-1][:len("PATH=")]+tools+":"+env[len(env)-1][len("PATH="):], "IMAGE="+operatorImage, "SLOWER="+slowerImage, "PLIMSOLL_REPORT_DIR="+tools)
	return manual{Cluster: c, env: env}.inNewNamespace(t)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (m manual) inNewNamespace(t *testing.T) manual {
	m.namespace = m.Namespace(t, map[string]string{"pod-security.kubernetes.io/enforce": "restricted"})
	return m
}

// section is the text of a page from a heading to the next.
func section(t *testing.T, page, heading string) string {
	t.Helper()
	text, err := os.ReadFile("../../../docs/" + page)
	must(t, err)
	_, rest, found := strings.Cut(string(text), "# "+heading+"\n")
	if !found {
		t.Fatalf("%s has no section %q", page, heading)
	}
	rest, _, _ = strings.Cut(rest, "\n## ")
	return rest
}

// follow returns what the commands of a section print. It types only those that hold only.
func (m manual) follow(t *testing.T, page, heading, only string) (printed string) {
	t.Helper()
	for _, line := range regexp.MustCompile(`(?m)^    ((?:kubectl|plimsoll|sed) .*`+only+`.*)$`).FindAllStringSubmatch(section(t, page, heading), -1) {
		printed += m.shell(t, line[1])
	}
	return printed
}

// shell types one line.
func (m manual) shell(t *testing.T, line string) string {
	t.Helper()
	cmd := exec.Command("bash", "-o", "pipefail", "-c", strings.ReplaceAll(line, "shop", m.namespace))
	cmd.Dir, cmd.Env = "../../..", m.env
	out, err := cmd.CombinedOutput()
	t.Logf("$ %s\n%s", line, out)
	if err != nil {
		t.Fatalf("%v\n%s", err, m.kubectl(t, "describe", "plimsoll"))
	}
	return string(out)
}

func (m manual) kubectl(t *testing.T, args ...string) string {
	t.Helper()
	return m.Kubectl(t, append([]string{"-n", m.namespace}, args...)...)
}

// install also removes the operator, should the test end early.
func (m manual) install(t *testing.T) {
	t.Helper()
	t.Cleanup(func() { m.Kubectl(t, "delete", "--ignore-not-found", "-f", "../../../deploy/operator.yaml") })
	m.follow(t, "operator.md", "Install", "")
}

// awaitOnly waits until the namespace has nothing but these objects, and the Pods of deploy/web.
func (m manual) awaitOnly(t *testing.T, want string) {
	t.Helper()
	var left string
	defer func() { t.Log("left:", left) }()
	kube.Await(t, "the removal of all that runs made", func(context.Context) bool {
		all := m.kubectl(t, "get", "configmaps,deployments,jobs,leases,pods,secrets,services", "-o", "name")
		left = strings.Join(strings.Fields(regexp.MustCompile(`configmap/kube-root-ca.crt|pod/web-\w+-\w{5}\n`).ReplaceAllString(all, "")), " ")
		return left == want
	})
}

func TestOperatorByTheDocs(t *testing.T) {
	m := newManual(t)
	m.Apply(t, m.namespace, webDeployment+webService)
	m.install(t)
	printed := m.follow(t, "operator.md", "A first test", "")
	for _, want := range []string{`NewImage +Passed .* every SLO held`, `NewImage +Failed .*(p99|errors)`, `Report: .*report\.html`} {
		if !regexp.MustCompile(want).MatchString(printed) {
			t.Errorf("nothing matches %s", want)
		}
	}
	t.Log(m.kubectl(t, "describe", "plimsoll"))

	// A run whose Pod is killed gets another. Deleted in the middle of a trial, it leaves nothing.
	run := strings.TrimSpace(m.kubectl(t, "create", "-f", "../../../examples/operator/run.yaml", "-o", "name"))
	inTrial := func(context.Context) bool {
		return strings.HasPrefix(m.kubectl(t, "get", run, "-o", "jsonpath={.status.message}"), "trial") &&
			strings.Contains(m.kubectl(t, "get", "pods", "-o", "name"), "pod/web-plimsoll-")
	}
	kube.Await(t, "a trial", inTrial)
	pods := func() string {
		return m.kubectl(t, "get", "pods", "-l", "app.kubernetes.io/component=run", "--field-selector=status.phase=Running", "-o", "name")
	}
	first := pods()
	m.kubectl(t, "delete", strings.TrimSpace(first))
	kube.Await(t, "another Pod", func(context.Context) bool { return pods() != "" && pods() != first })
	kube.Await(t, "a trial of that Pod", inTrial)
	m.kubectl(t, "delete", "loadtestruns", "--all")
	const theirs = "configmap/web-scenarios deployment.apps/web service/web"
	m.awaitOnly(t, theirs)

	run = strings.TrimSpace(m.kubectl(t, "create", "-f", "../../../examples/operator/run.yaml", "-o", "name"))
	kube.Await(t, "a trial", inTrial)
	m.follow(t, "operator.md", "Remove", "")
	m.awaitOnly(t, theirs)
}

// yamlOf is the first block of YAML in a section.
func yamlOf(t *testing.T, page, heading string) string {
	_, text, _ := strings.Cut(section(t, page, heading), "```yaml\n")
	text, _, _ = strings.Cut(text, "```")
	return text
}

// declareGate returns the token.
func (m manual) declareGate(t *testing.T, workload string) string {
	m.follow(t, "operator.md", "Install", "plimsoll-run")
	sum := regexp.MustCompile(`[0-9a-f]{64}`).FindString(m.follow(t, "gates.md", "Gate a rollout", ""))
	m.kubectl(t, "create", "configmap", "web-scenarios", fmt.Sprintf(`--from-literal=scenarios.yaml=
workload: {kind: kubernetes, object: %s, port: 8080, containers: [{name: app}]}
traffic: {hits: [{name: work, path: /work}], timeout: 3s}
scenarios: [{name: soak, kind: soak, rate: 20/s, warmup: 2s, for: 15s}]
slos: [p95 < 1s, errors < 5%%]`, workload))
	m.Apply(t, m.namespace, strings.NewReplacer("THE-SHA-256", `"`+sum+`"`, "rollout/web", workload).Replace(yamlOf(t, "gates.md", "Gate a rollout")))
	return m.kubectl(t, "get", "secret/plimsoll-gate", "-o", "go-template={{.data.token | base64decode}}")
}

func (m manual) awaitField(t *testing.T, object, path, value string) {
	t.Helper()
	m.kubectl(t, "wait", object, "--for=jsonpath={"+path+"}="+value, "--timeout=10m")
}

// The real controllers run on this machine, and the cluster has no DNS: they get the address of the operator's Service for its name.
func TestLongGates(t *testing.T) {
	whole(t)
	m := newManual(t)
	m.install(t)
	address := m.Kubectl(t, "-n", "plimsoll", "get", "service/plimsoll-operator", "-o", "jsonpath={.spec.clusterIP}")
	const changed, slower = `[{"op":"add","path":"/spec/template/metadata/annotations","value":{"version":"2"}}]`,
		`[{"op":"replace","path":"/spec/template/spec/containers/0/image","value":"` + slowerImage + `"}]`
	verdicts := func(t *testing.T, m manual) {
		got := m.kubectl(t, "get", "loadtestruns", "--sort-by=.metadata.creationTimestamp", "-o", "jsonpath={range .items[*]}{.spec.trigger} {.status.phase} {.status.images[0]}, {end}")
		if want := "Gate Passed " + quickImage + ", Gate Failed " + slowerImage + ", "; got != want {
			t.Errorf("the runs are %q, want %q", got, want)
		}
	}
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
		m.follow(t, "gates.md", "Argo Rollouts", "")
		m.kubectl(t, "patch", "analysistemplate/plimsoll", "--type=json", "-p", `[{"op":"replace","path":"/spec/args/4/value","value":"http://`+address+`"}]`)
		m.Apply(t, m.namespace, "apiVersion: argoproj.io/v1alpha1\nkind: Rollout\nmetadata: {name: web}\nspec:"+webPod+yamlOf(t, "gates.md", "Argo Rollouts")+webService)
		m.awaitField(t, "rollout/web", ".status.phase", "Healthy")
		m.kubectl(t, "patch", "rollout/web", "--type=json", "-p", changed)
		m.awaitField(t, "rollout/web", ".status.phase", "Progressing")
		m.kubectl(t, "wait", "loadtest/web", "--for=jsonpath={.status.lastVerdict}", "--timeout=10m")
		m.awaitField(t, "rollout/web", ".status.phase", "Healthy")
		m.kubectl(t, "patch", "rollout/web", "--type=json", "-p", slower)
		m.awaitField(t, "rollout/web", ".status.abort", "true")
		verdicts(t, m)
		hash := m.kubectl(t, "get", "rollout/web", "-o", "jsonpath={.status.currentPodHash}")
		if events := m.kubectl(t, "get", "events", "--field-selector=involvedObject.kind=Pod", "-o", "name"); strings.Contains(events, "web-"+hash+"-") {
			t.Errorf("the slower version had a Pod:\n%s", events)
		}
	})
	t.Run("Flagger", func(t *testing.T) {
		m := begin(t)
		m.Flagger(t, m.namespace)
		hooks := strings.NewReplacer("THE-TOKEN", `"`+m.declareGate(t, "deploy/web")+`"`, "plimsoll-operator.plimsoll", address).Replace(yamlOf(t, "gates.md", "Flagger"))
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
		m.kubectl(t, "patch", "deploy/web", "--type=json", "-p", changed)
		m.kubectl(t, "wait", "loadtest/web", "--for=jsonpath={.status.lastVerdict}", "--timeout=10m")
		m.awaitField(t, "canary/web", ".status.phase", "Succeeded")
		m.kubectl(t, "patch", "deploy/web", "--type=json", "-p", slower)
		m.awaitField(t, "canary/web", ".status.phase", "Failed")
		verdicts(t, m)
		if got := weights(); got != "0 50 0" {
			t.Errorf("the canary had the weights %q; only the first version should have got traffic", got)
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
