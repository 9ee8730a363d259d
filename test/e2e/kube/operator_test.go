package kube

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/mutate"

	"github.com/plimsoll/plimsoll/internal/kubernetes/image"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/tier"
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
	loadVersions(t, c, "demo", map[string][]string{
		quickImage:  {"-cache=8MiB", "-cpu-per-hit=200us"},
		slowerImage: {"-cache=8MiB", "-cpu-per-hit=30ms"}, // 600m at 20 requests a second
	})
	must(t, os.Symlink(program, filepath.Join(tools, "plimsoll")))
	env := c.Environment()
	env = append(env, env[len(env)-1][:len("PATH=")]+tools+":"+env[len(env)-1][len("PATH="):], "IMAGE="+operatorImage, "SLOWER="+slowerImage, "PLIMSOLL_REPORT_DIR="+tools)
	return manual{Cluster: c, env: env}.inNewNamespace(t)
}

// loadVersions loads images that start one program with different flags.
func loadVersions(t *testing.T, c *kube.Cluster, source string, flagsOf map[string][]string) {
	t.Helper()
	program, err := image.ReadProgram(built.Program(t, source))
	must(t, err)
	packed, err := image.Pack(program, "web")
	must(t, err)
	for reference, flags := range flagsOf {
		file, err := packed.ConfigFile()
		must(t, err)
		file.Config.Entrypoint = append([]string{"/web", "-host=0.0.0.0"}, flags...)
		version, err := mutate.Config(packed, file.Config)
		must(t, err)
		tag, err := name.NewTag(reference)
		must(t, err)
		archive := filepath.Join(t.TempDir(), "web.tar")
		must(t, image.WriteArchive(archive, tag, version))
		c.LoadArchive(t, archive)
	}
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
	tier.E2E(t)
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
