package kind

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/forge"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

const (
	nodeImage  = "localhost/kind-node"
	dockerfile = `FROM scratch
COPY demo /demo
ENTRYPOINT ["/demo", "-host", "0.0.0.0"]
`
	manifests = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
        - name: app
          image: localhost/web:1
          env: [{name: PORT, value: "8080"}, {name: DATABASE_URL, value: "postgres://db:5432/web"}]
          ports: [{containerPort: 8080}]
          readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 1}
          resources: {requests: {cpu: 100m, memory: 256Mi}, limits: {memory: 256Mi}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 8080}]}}
`
	// dependency runs the service's own image, which the job replaces there too.
	dependency = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: db}, spec: {
  selector: {matchLabels: {app: db}}, template: {metadata: {labels: {app: db}},
  spec: {containers: [{name: db, image: "localhost/web:1", env: [{name: PORT, value: "5432"}]}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: db}, spec: {selector: {app: db}, ports: [{port: 5432}]}}
`
	scenarioFile = `version: 1
workload: {kind: kubernetes, object: deploy/web, namespace: shop, port: 8080, containers: [{name: app}]}
traffic: {hits: [{name: main, method: GET, path: /healthz}]}
scenarios: [{name: soak, kind: soak, rate: 60/s, warmup: 1s, for: 10s}]
slos: [p90 < 4s]
`
	// check has an SLO that a busy machine meets too. The node image that these tests build may enforce no policies.
	check = "plimsoll check k8s --with db.yaml --path /healthz --rate 20/s --slo 'p90 < 4s' --yes --allow unfenced"
)

// project is the folder of a service, on a machine that has Docker, kind and Plimsoll.
type project struct {
	*testing.T
	dir, program string
	env          []string
}

func newProject(t *testing.T) project {
	tier.Proof(t, "make no-registry")
	if os.Getenv("PLIMSOLL_ENGINE_NETWORK") == "" {
		t.Fatal(`this test needs an engine of its own; run "make no-registry"`)
	}
	build := exec.CommandContext(t.Context(), "sh", "-c",
		`docker image inspect "$0" >/dev/null 2>&1 || test/kube/kind_image.sh "$0"`, nodeImage)
	build.Dir = "../.."
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("building the node image: %v\n%s", err, out)
	}
	p := project{T: t, dir: t.TempDir(), program: built.Program(t, "cmd/plimsoll")}
	p.env = []string{
		"PATH=" + filepath.Join(p.dir, "bin") + ":" + os.Getenv("PATH"), "HOME=" + t.TempDir(),
		"KUBECONFIG=" + filepath.Join(p.dir, "kubeconfig"),
	}
	p.write("Dockerfile", dockerfile)
	p.write("k8s/web.yaml", manifests)
	p.write("db.yaml", dependency)
	// The engine can't pull kind's default node image.
	p.wrap("kind", `if [ "$1" = create ]; then set -- "$@" --image `+nodeImage+"; fi")
	// The engine also stands in for GitLab's service container "docker".
	p.wrap("docker", "unset DOCKER_TLS_VERIFY DOCKER_CERT_PATH; export DOCKER_HOST="+os.Getenv("DOCKER_HOST"))
	p.write("hosts", "127.0.0.1 localhost\n127.0.0.2 docker\n")
	p.run(0, "cp "+built.Program(t, "demo")+" demo && ln -s "+p.program+" bin/plimsoll")
	return p
}

func (p project) write(name, text string) {
	p.Helper()
	path := filepath.Join(p.dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		p.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o755); err != nil {
		p.Fatal(err)
	}
}

// wrap makes the program run a line of the shell before it starts. The line finds the program in $program.
func (p project) wrap(program, line string) {
	p.Helper()
	path, err := exec.LookPath(program)
	if err != nil {
		p.Fatal(err)
	}
	p.write("bin/"+program, "#!/bin/sh\nprogram="+path+"\n"+line+"\n"+`exec "$program" "$@"`)
}

// run runs a line of the shell, and returns what it printed. It expects the exit code, and each text in the output.
func (p project) run(code int, line string, texts ...string) string {
	p.Helper()
	return p.finish(code, exec.Command("sh", "-ec", line), texts...)
}

// finish is run for a command. The command runs in the network of the engine, where kind publishes the API server.
func (p project) finish(code int, inner *exec.Cmd, texts ...string) string {
	p.Helper()
	network := "--net=" + os.Getenv("PLIMSOLL_ENGINE_NETWORK")
	command := exec.Command("nsenter", network,
		"unshare", "--mount", "sh", "-c", `mount --bind hosts /etc/hosts && exec "$@"`, "sh")
	command.Args = append(command.Args, inner.Args...)
	command.Dir = p.dir
	command.Env = append(inner.Env, p.env...)
	out, err := command.CombinedOutput()
	p.Logf("%.100s\n%s", inner.Args[len(inner.Args)-1], out)
	if command.ProcessState.ExitCode() != code {
		p.Fatalf("got %v, want the exit code %d", err, code)
	}
	flat := strings.Join(strings.Fields(string(out)), " ")
	for _, text := range texts {
		if !strings.Contains(flat, text) {
			p.Fatalf("the output lacks %q", text)
		}
	}
	return string(out)
}

func TestOneCommandGivesTheFirstResult(t *testing.T) {
	p := newProject(t)
	t.Cleanup(func() { p.run(0, "kind delete cluster --name dev") })
	p.run(0, `kind create cluster --name dev --wait 5m
		docker build --quiet --tag localhost/web:1 . && kind load docker-image localhost/web:1 --name dev
		docker exec dev-control-plane kubectl create rolebinding developer --clusterrole edit --user developer`)
	// A controller fills the role edit some seconds after the cluster's start.
	p.run(0, `docker exec dev-control-plane timeout 120 sh -c \
		'until kubectl auth can-i --quiet create deployments --as developer; do sleep 1; done'`)
	p.run(0, "cp "+kube.KubeconfigAs(t, filepath.Join(p.dir, "kubeconfig"), "developer", "default")+" kubeconfig")

	p.run(0, check+" --dry-run server", "image into the kind cluster dev")
	p.run(3, "PATH=/nowhere bin/"+check, "the program kind is not in the PATH")
	const findImage = "docker exec dev-control-plane ctr --namespace k8s.io images list | grep localhost/plimsoll"
	p.run(1, findImage)
	p.run(0, "rm -rf web.plimsoll.yaml plimsoll-report")

	p.run(0, check, "image into the kind cluster dev")
	report, err := reportdir.ReadReport(filepath.Join(p.dir, "plimsoll-report", "report.json"))
	if err != nil || len(report.Trials) == 0 {
		t.Fatalf("the run has left no trial: %v", err)
	}
	if load := report.Trials[0].Observation.Load; load == nil || load.From == nil {
		t.Errorf("no load came from a Pod: %+v", load)
	}
	p.run(0, findImage)
}

func TestTheJobStartsKindAndNeedsNoSecret(t *testing.T) {
	for _, host := range []string{"github", "gitlab"} {
		t.Run(host, func(t *testing.T) {
			p := newProject(t)
			p.write("kubeconfig", `{apiVersion: v1, kind: Config, current-context: own,
  contexts: [{name: own, context: {cluster: own}}], clusters: [{name: own, cluster: {server: "http://127.0.0.1:1"}}]}`)
			p.write("web.plimsoll.yaml", scenarioFile)
			p.run(0, "plimsoll init --ci "+host+" --kind k8s --with db.yaml --set-image app=web -o pipeline.yml"+
				" --allow unfenced --install-from "+forge.Source)
			pipeline := p.run(0, "cat pipeline.yml")
			p.run(0, `git init -q && git add Dockerfile demo k8s db.yaml web.plimsoll.yaml
				git -c user.name=a -c user.email=a@example.test commit -qm target`)
			runner := forge.Runner{Checkout: p.dir, Program: p.program, Commit: "abc", Before: "HEAD"}
			p.finish(0, runner.Command(t, []byte(pipeline)), "web:before-")
			p.run(0, "cat plimsoll-report/comment.md", "CPU per request", "ran in kind")
			p.run(0, "kind get clusters", "No kind clusters found")
		})
	}
}
