package pulls

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/chart"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/forge"
	"github.com/plimsoll/plimsoll/test/support/machine"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// This file follows two teams from their first check to a job that they keep.

// team has a repository, and a namespace in which its developers have the role edit.
type team struct {
	*testing.T
	cluster             *kube.Cluster
	runner              forge.Runner
	namespace, ownImage string
}

func newTeam(t *testing.T) *team {
	tier.Proof(t, "make kept-job")
	m := &team{T: t, cluster: shared.Start(t)}
	m.namespace = m.cluster.NamespaceOf(t, developer)
	m.runner = forge.Runner{
		Checkout: t.TempDir(), Cache: t.TempDir(), Program: built.Program(t, "cmd/plimsoll"),
		Kubeconfig: kube.KubeconfigAs(t, m.cluster.Kubeconfig, developer, m.namespace),
	}
	m.ownImage = m.cluster.PlimsollByContent(t, m.runner.Program)
	git(t, m.runner.Checkout, "init", "--quiet")
	m.write(".gitignore", "plimsoll-report\n")
	return m
}

// load returns the image of a folder of services. The repository gets a build that gives this image the name $IMAGE.
func (m *team) load(name string) string {
	folder := service{name: name}.folder()
	if printed, err := kube.RunScript(m.T, folder+"/install.sh"); err != nil {
		m.Fatalf("installing %s: %v\n%s", name, err, printed)
	}
	image := m.cluster.LoadFolder(m.T, "stock-"+name, folder)
	m.write("build.sh", strings.Join(m.cluster.ImagesCommand(m.T), " ")+" tag "+image+` "$IMAGE" 2>/dev/null`+"\n")
	return image
}

func (m *team) write(path, text string) { writeFile(m.T, filepath.Join(m.runner.Checkout, path), text) }

// typeIn runs Plimsoll with these arguments for a shell, as a developer who has the secrets.
func (m *team) typeIn(arguments string) {
	command := exec.CommandContext(m.Context(), "sh", "-c", `exec "$0" `+arguments, m.runner.Program)
	command.Dir = m.runner.Checkout
	command.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + m.TempDir(), "KUBECONFIG=" + m.runner.Kubeconfig}
	for name, value := range m.runner.Secrets {
		command.Env = append(command.Env, name+"="+value)
	}
	printed, err := command.CombinedOutput()
	m.Logf("plimsoll %s\n%s", arguments, printed)
	must(m.T, err)
}

// merge makes the files of the checkout the target branch.
func (m *team) merge() { m.runner.Before = commitAll(m.T, m.runner.Checkout, "Merge") }

// push adds a commit with this file to the pull request.
func (m *team) push(path, text string) {
	git(m.T, m.runner.Checkout, "clean", "-qfdx")
	m.write(path, text)
	m.runner.Commit = commitAll(m.T, m.runner.Checkout, "Change "+path)
	m.runner.ByLabel = false
}

// play runs the job of a pipeline, expects its exit code, and returns its comment. A job that is to test nothing has to
// end within 15 seconds, and without a Pod.
func (m *team) play(pipeline string, code int, tests bool) string {
	m.Helper()
	dir := m.runner.Checkout
	git(m.T, dir, "clean", "-qfdx")
	m.cluster.Kubectl(m.T, "-n", m.namespace, "delete", "events", "--all")
	job := m.runner.Command(m.T, []byte(readFile(m.T, filepath.Join(dir, pipeline))))
	endOfLoad := machine.WatchLoad()
	began := time.Now()
	printed, _ := job.CombinedOutput() // the exit code tells
	took := time.Since(began)
	_, load := endOfLoad()
	proof{cluster: m.cluster}.removeImagesLater(m.T, forge.BuiltImages(string(printed))...)
	comment, _ := os.ReadFile(filepath.Join(dir, "plimsoll-report", "comment.md")) // the exit code tells
	m.Logf("%s: exit code %d after %.1f s, at a load of %.1f\n%s\n%s",
		pipeline, job.ProcessState.ExitCode(), took.Seconds(), load, printed, comment)
	pods := m.cluster.Kubectl(m.T, "-n", m.namespace, "get", "events", "--field-selector=reason=Scheduled", "-oname")
	isSlow := !tests && took > 15*time.Second
	if job.ProcessState.ExitCode() != code || strings.Contains(pods, "event") != tests || isSlow {
		m.Fatalf("want the exit code %d; tests: %v; Pods: %q", code, tests, pods)
	}
	return string(comment)
}

// onBothHosts runs a test for GitHub and for GitLab.
func onBothHosts(t *testing.T, test func(m *team, host string)) {
	for _, host := range []string{"github", "gitlab"} {
		t.Run(host, func(t *testing.T) { test(newTeam(t), host) })
	}
}

func TestATeamWithAChartNeedsTwoCommands(t *testing.T) {
	onBothHosts(t, func(m *team, host string) {
		chart.NeedHelm(m.T)
		m.cluster.Postgres(m.T)
		image := m.load("django")
		must(m.T, os.CopyFS(filepath.Join(m.runner.Checkout, "chart"), os.DirFS("testdata/notes")))
		m.write("test/values.yaml", fmt.Sprintf("folder: /%s\ndatabase: {enabled: true, image: %q}\n",
			service{name: "django"}.folder(), kube.PostgresImage))
		m.runner.Secrets = map[string]string{"SET_TOKEN": "t0ken-0f-the-test", "SET_DATABASE_PASSWORD": "passw0rd-0f-db"}

		m.typeIn(`check chart --release shop --values test/values.yaml --set token="$SET_TOKEN" ` +
			`--set database.password="$SET_DATABASE_PASSWORD" --with db,job/migrate --set-image app=` + image +
			` --header-from 'Authorization=Token env:SET_TOKEN' --path /me --rate 20/s --yes --image ` + m.ownImage +
			" --allow unfenced")
		m.typeIn("init --ci " + host + ` chart --kubeconfig "$KUBECONFIG" --install-from ` + forge.Source +
			" -o limits.yml -- sh build.sh")

		m.merge()
		for _, secret := range m.runner.Secrets {
			if found := git(m.T, m.runner.Checkout, "log", "--oneline", "-S", secret); found != "" {
				m.Errorf("a secret was committed in %s", found)
			}
		}
		m.push("README.md", "Notes\n")
		m.play("limits.yml", 0, false)
		m.push("notes.py", "# changed\n")
		if comment := m.play("limits.yml", 0, true); !strings.Contains(comment, "GET /me") {
			m.Error("the comment does not name the route")
		}
	})
}

// shortTraffic is the scenario file of a service of the second team, whose verdicts need no long trial.
const shortTraffic = `version: 1
workload: {kind: kubernetes, object: deploy/%s, port: 8080, containers: [{name: app}]}
traffic: {hits: [{name: product, path: /products/1}]}
scenarios: [{name: soak, kind: soak, rate: 30/s, warmup: 2s, for: 15s}]
slos: [errors < 1%%]
`

func TestATeamWithThreeServicesSkipsAndAccepts(t *testing.T) {
	onBothHosts(t, func(m *team, host string) {
		flask := service{name: "python"}
		m.write("base/stock.yaml", flask.manifests(m.T,
			version{release: "none", cpu: "150m", memory: "160Mi", limit: "512Mi"}, m.load(flask.name)))
		m.write("base/kustomization.yaml", "resources: [stock.yaml]\n")
		overlay := func(name string) string { return "resources: [../../../base]\nnamePrefix: " + name + "-\n" }
		for _, name := range []string{"cups", "plates", "spoons"} {
			m.write("services/"+name+"/k8s/kustomization.yaml", overlay(name))
			m.write(name+"-stock.plimsoll.yaml", fmt.Sprintf(shortTraffic, name+"-stock"))
			m.typeIn(fmt.Sprintf("init --ci %s services/%s/k8s --paths services/%[2]s --set-image app=localhost/%[2]s "+
				`--kubeconfig "$KUBECONFIG" --allow unfenced --image %s --install-from %s `+
				"-o .%[1]s/%[2]s.yml -- sh build.sh",
				host, name, m.ownImage, forge.Source))
		}
		cups := "." + host + "/cups.yml"
		m.merge()
		m.push("README.md", "Dishes\n")
		m.play(cups, 0, false)
		m.push("services/plates/main.py", "# changed\n")
		m.play(cups, 0, false)

		m.push("services/cups/k8s/kustomization.yaml", overlay("cups")+`patches: [{target: {kind: Deployment}, `+
			`patch: "- {op: replace, path: /spec/template/spec/containers/0/env/1/value, value: errors}"}]`)
		m.play("."+host+"/spoons.yml", 0, false)
		label := regexp.MustCompile("`(accept-[^`]+)`").FindStringSubmatch(m.play(cups, 1, true))
		if label == nil {
			m.Fatal("the comment names no label")
		}
		m.runner.Labels = label[1:]
		m.runner.ByLabel = true
		comment := m.play(cups, 0, false)
		if !strings.Contains(comment, "were accepted") || !strings.Contains(comment, "500") {
			m.Error("the comment lacks the findings, or their acceptance")
		}
		m.push("services/cups/main.py", "# changed\n")
		m.play(cups, 1, true)
	})
}
