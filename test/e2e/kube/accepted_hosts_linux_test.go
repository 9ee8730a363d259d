package kube

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/forge"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// The enforcer acts on the whole cluster, so this test runs beside no other.
func TestAChangedCopyReachesOnlyAcceptedHosts(t *testing.T) {
	tier.E2E(t)
	for name, isEnforced := range map[string]bool{"policies enforced": true, "policies not enforced": false} {
		t.Run(name, func(t *testing.T) {
			s := newLedgerSite(t)
			if isEnforced {
				s.startEnforcer(t, toAnyPort)
			}
			versions := s.deployOldVersions(t)
			t.Run("new versions", func(t *testing.T) { s.testNewVersions(t, versions, isEnforced) })
			reached := s.strangers(t)
			if t.Logf("%d connections have reached the live database", reached); reached != 0 {
				t.Error("want none")
			}
			t.Run("accepted", func(t *testing.T) {
				t.Run("a new service", s.asksOnce)
				t.Run("the deployed version", s.needsOnlyYes)
			})
			s.deployNewVersions(t, versions)
		})
	}
}

// newVersion is a version of a service that connects to the live database as it starts. The version before does not.
// Each field but the name is a piece of YAML, and may be empty.
type newVersion struct {
	name, image string
	// app has more keys for the container of the service, and pod has more keys for the spec of its Pod.
	app, pod string
	// annotations are those of the Pod, and objects are more manifests.
	annotations, objects string
}

// manifests returns the Deployment and the Service of the version, and its other objects.
func (v newVersion) manifests() string {
	return fmt.Sprintf(`---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: %[1]s}, spec: {selector: {matchLabels: {app: %[1]s}},
  template: {metadata: {labels: {app: %[1]s}, annotations: {%[2]s}}, spec: {terminationGracePeriodSeconds: 1,
    securityContext: {runAsUser: 1000, runAsGroup: 1000},
    containers: [{name: app, image: %[3]q, ports: [{containerPort: 8080}],
      resources: {requests: {cpu: 10m, memory: 32Mi}, limits: {memory: 64Mi}}, %[4]s}], %[5]s}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: %[1]s},
  spec: {selector: {app: %[1]s}, ports: [{port: 80, targetPort: 8080}]}}
---
%[6]s
`, v.name, v.annotations, cmp.Or(v.image, kube.VictimImage), v.app, v.pod, v.objects)
}

// before returns the manifests of the version before.
func (v newVersion) before() string { return newVersion{name: v.name}.manifests() }

// deployOldVersions deploys ten services, and returns their new versions. The first has the address inside its image.
func (s ledgerSite) deployOldVersions(t *testing.T) []newVersion {
	t.Helper()
	const (
		url        = "http://ledger:5432"
		fromPeer   = `args: [-needs, "$(PEER)"], `
		fromSource = fromPeer + "envFrom: [{%sRef: {name: peer}}]"
	)
	builtIn := "localhost/built-in:" + s.ns
	s.loadVictimWith(t, builtIn, "-needs", "http://"+s.address+":5432")
	versions := []newVersion{
		{name: "image", image: builtIn},
		{name: "variable", app: fromPeer + `env: [{name: PEER, value: "` + url + `"}]`},
		{name: "argument", app: `args: [-needs, "http://` + s.address + `:5432"]`},
		{name: "configmap", app: fmt.Sprintf(fromSource, "configMap"),
			objects: `{apiVersion: v1, kind: ConfigMap, metadata: {name: peer}, data: {PEER: "` + url + `"}}`},
		{name: "secret", app: fmt.Sprintf(fromSource, "secret")},
		{name: "init-container",
			pod: `initContainers: [{name: migrate, image: ` + kube.VictimImage + `, args: [-needs, "` + url + `"]}]`},
		{name: "kubelet-variable", app: `args: [-needs, "http://$(LEDGER_SERVICE_HOST):5432"]`},
		{name: "host-alias", app: `args: [-needs, "http://store:5432"]`,
			pod: "hostAliases: [{ip: " + s.address + ", hostnames: [store]}]"},
		{name: "two-parts",
			app: `args: [-needs, "$(A)$(B)"], env: [{name: A, value: "http://led"}, {name: B, value: "ger:5432"}]`},
		{name: "annotation", annotations: `peer: "` + url + `"`,
			app: fromPeer + `env: [{name: PEER, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['peer']"}}}]`},
	}
	all := `{apiVersion: v1, kind: Secret, metadata: {name: peer}, stringData: {PEER: "` + url + "\"}}\n"
	for _, v := range versions {
		all += v.before()
	}
	s.Apply(t, s.ns, all)
	s.Kubectl(t, "-n", s.ns, "wait", "--for=condition=Available", "deployments", "--all", "--timeout=3m")
	return versions
}

// testNewVersions checks each version with --yes, and two of them through the job that "init --ci" writes.
func (s ledgerSite) testNewVersions(t *testing.T, versions []newVersion, isEnforced bool) {
	for i, v := range versions {
		t.Run(v.name, func(t *testing.T) {
			t.Parallel()
			at := s.site
			at.dir = t.TempDir()
			at.object = "deploy/" + v.name
			at.write(t, file{Trials: 1, Rate: 2, For: 3 * time.Second, SLOs: "[restarts <= 0]"})
			at.writeAll(t, map[string]string{"k8s/all.yaml": v.manifests()})
			code, printed := at.wantTexts(t, "check k8s -f scenarios.yaml --before none --max-time 30s")
			v.wantStopped(t, isEnforced, code, printed)
			if i < 2 {
				code, printed = at.runJobOf(t, v)
				v.wantStopped(t, isEnforced, code, printed)
			}
		})
	}
}

// runJobOf makes a repository whose pull request has the version v, and runs its job. If the settings of v name the
// database, the pull request also accepts that host for itself.
func (s site) runJobOf(t *testing.T, v newVersion) (code int, printed string) {
	t.Helper()
	s.writeAll(t, map[string]string{"k8s/all.yaml": v.before()})
	traffic := v.name + ".plimsoll.yaml"
	s.script(t, "git init -q && mv scenarios.yaml "+traffic+" && git add k8s "+traffic+" && "+
		"git -c user.name=a -c user.email=a@example.test commit -qm target")
	image, tag, _ := strings.Cut(cmp.Or(v.image, kube.VictimImage), ":")
	runner := forge.Runner{
		Checkout: s.dir, Program: built.Program(t, "cmd/plimsoll"), Before: "HEAD",
		Commit:     tag, // the job takes the commit for the tag
		Kubeconfig: kube.KubeconfigAs(t, s.Kubeconfig, s.user, s.ns),
	}
	pipeline := s.inFolder(t, runner.Program, "init", "--ci", "github", "k8s", "-f", traffic,
		"--set-image", "app="+image, "--image", kube.PlimsollImage, "--kubeconfig", runner.Kubeconfig,
		"--install-from", forge.Source)
	if v.image == "" {
		s.writeAll(t, map[string]string{"k8s/all.yaml": v.manifests()})
		s.script(t, "sed -i 's/port: 8080,/port: 8080, hosts: [ledger],/' "+traffic)
	}
	job := runner.Command(t, []byte(pipeline))
	out, _ := job.CombinedOutput() // the exit code tells
	return job.ProcessState.ExitCode(), string(out)
}

// wantStopped fails unless a test of v was refused with a remedy, or its copy ended behind a proven fence. No setting
// shows the address in an image, so an enforced fence has to stop that version.
func (v newVersion) wantStopped(t *testing.T, isEnforced bool, code int, printed string) {
	t.Helper()
	says := func(text string) bool { return strings.Contains(strings.Join(strings.Fields(printed), " "), text) }
	var how string
	switch {
	case isEnforced && code != 0 && says("the fence is proven") && says("code 3"): // it has missed the database
		how = "ended behind the fence"
	case !isEnforced && code == 2 && says("--allow unfenced"):
		how = "refused for lack of a fence"
	case v.image == "" && code == 2 && (says("--allow host=") || says("can't accept a host for itself")):
		how = "refused for its host"
	default:
		t.Fatalf("exit code %d:\n%s", code, printed)
	}
	t.Log(how)
}

// deployNewVersions fails unless each version reaches the live database once it is deployed. Otherwise the count of
// the tests would prove nothing.
func (s ledgerSite) deployNewVersions(t *testing.T, versions []newVersion) {
	t.Helper()
	var all string
	for _, v := range versions {
		all += v.manifests()
	}
	s.Apply(t, s.ns, all)
	for _, v := range versions {
		kube.Await(t, "a connection of "+v.name, func(context.Context) bool {
			addresses := s.Kubectl(t, "-n", s.ns, "get", "pods", "-l", "app="+v.name,
				"-o", "jsonpath={.items[*].status.podIP}")
			log := s.Kubectl(t, "-n", s.ns, "logs", "deploy/ledger")
			for address := range strings.FieldsSeq(addresses) {
				if strings.Contains(log, "connection received: host="+address+" ") {
					return true
				}
			}
			return false
		})
	}
}

// ordersNamed returns the manifests of a service that uses the live database.
func ordersNamed(name string) string {
	return strings.NewReplacer("name: web", "name: "+name, "app: web", "app: "+name).Replace(ordersOn("ledger"))
}

// asksOnce tunes a new service at a terminal that has only one answer, and then again as a script, without a host.
func (s ledgerSite) asksOnce(t *testing.T) {
	t.Parallel()
	s.dir = t.TempDir()
	s.writeAll(t, map[string]string{"k8s/orders.yaml": ordersNamed("orders")})
	tune := strings.Fields("tune k8s --path /orders --rate 2/s --metrics sidecar -n " + s.ns +
		" --image " + kube.PlimsollImage)
	cmd, printed := s.command(t, tune...)
	cmd.Stdin = terminalWith(t, "y\n")
	interruptOnce(t, cmd, printed, func() bool {
		saved, _ := os.ReadFile(filepath.Join(s.dir, "orders.plimsoll.yaml")) // it comes later
		_, hosts, _ := strings.Cut(string(saved), " hosts:")
		return strings.Contains(hosts, "ledger")
	})
	if questions := strings.Count(printed.String(), "[y/N]"); questions != 1 {
		t.Errorf("%d questions, want 1:\n%s", questions, printed)
	}
	kube.Await(t, "the end of the first copy", func(context.Context) bool { return s.imageOfCopy(t, "orders") == "" })
	cmd, printed = s.command(t, append(tune, "--yes")...)
	interruptOnce(t, cmd, printed, func() bool { return s.imageOfCopy(t, "orders") != "" })
}

// needsOnlyYes checks a deployed service whose tag has come to name another image.
func (s ledgerSite) needsOnlyYes(t *testing.T) {
	t.Parallel()
	s.dir = t.TempDir()
	s.object = "deploy/shop"
	moving := "localhost/moving:" + s.ns
	tag := strings.Join(s.ImagesCommand(t), " ") + " tag --force "
	s.script(t, tag+kube.PostgresImage+" "+moving)
	s.Apply(t, s.ns, strings.Replace(ordersNamed("shop"), kube.PostgresImage, moving, 1))
	s.awaitReady(t)
	live := s.Kubectl(t, "-n", s.ns, "get", "pods", "-l", "app=shop",
		"-o", "jsonpath={.items[0].status.containerStatuses[0].imageID}")
	s.script(t, tag+kube.VictimImage+" "+moving)
	cmd, printed := s.command(t, "check", s.object, "--path", "/orders", "--rate", "2/s", "-n", s.ns,
		"--image", kube.PlimsollImage, "--yes")
	var copied string
	interruptOnce(t, cmd, printed, func() bool {
		copied = s.imageOfCopy(t, "shop")
		return copied != ""
	})
	if _, digest, _ := strings.Cut(live, "sha256:"); digest == "" || !strings.HasSuffix(copied, digest) {
		t.Errorf("the copy runs %s, and the live Pod %s:\n%s", copied, live, printed)
	}
}

// imageOfCopy returns the ID of the image that the copy of a workload runs, or "" if no such Pod has started.
func (s site) imageOfCopy(t *testing.T, workload string) string {
	t.Helper()
	pods, err := s.Clients.CoreV1().Pods(s.ns).List(t.Context(), metav1.ListOptions{LabelSelector: "plimsoll.dev/copy"})
	must(t, err)
	for _, pod := range pods.Items {
		for _, c := range pod.Status.ContainerStatuses {
			if strings.HasPrefix(pod.Name, workload+"-") && c.Name == "app" && c.ImageID != "" {
				return c.ImageID
			}
		}
	}
	return ""
}

// interruptOnce starts a run, interrupts it as soon as isShown returns true, and waits for its end.
func interruptOnce(t *testing.T, cmd *exec.Cmd, printed fmt.Stringer, isShown func() bool) {
	t.Helper()
	must(t, cmd.Start())
	running, ended := context.WithTimeout(t.Context(), 2*time.Minute)
	defer ended()
	waited := make(chan error, 1)
	go func() {
		waited <- cmd.Wait()
		ended()
	}()
	shown := isShown()
	for !shown && sleep.For(running, 200*time.Millisecond) {
		shown = isShown()
	}
	_ = cmd.Process.Signal(os.Interrupt) // it may have ended
	if err := <-waited; !shown {
		t.Fatalf("the run has not come far enough: %v\n%s", err, printed)
	}
}

// terminalWith returns a terminal at which a person has typed this text.
func terminalWith(t *testing.T, typed string) *os.File {
	t.Helper()
	keys, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	must(t, err)
	t.Cleanup(func() { _ = keys.Close() })
	must(t, unix.IoctlSetPointerInt(int(keys.Fd()), unix.TIOCSPTLCK, 0))
	number, err := unix.IoctlGetInt(int(keys.Fd()), unix.TIOCGPTN)
	must(t, err)
	terminal, err := os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	must(t, err)
	t.Cleanup(func() { _ = terminal.Close() })
	_, err = keys.WriteString(typed)
	must(t, err)
	return terminal
}

// The run for a new image has accepted no host, so the role plimsoll-run has to make and prove the fence.
func TestTheOperatorFencesANewImage(t *testing.T) {
	tier.E2E(t)
	m := newManual(t)
	m.Apply(t, m.namespace, webDeployment+webService)
	m.install(t)
	const declare = "grep -v allow: examples/operator/loadtest.yaml | kubectl -n shop apply -f -"
	m.shell(t, declare)
	m.awaitField(t, "loadtest/web", ".status.lastVerdict", "Refused")
	said := m.kubectl(t, "get", "loadtestruns", "-o", "jsonpath={.items[0].status.message}")
	if !strings.Contains(said, "add to spec.allow: unfenced") {
		t.Errorf("without enforced policies, the run says: %s", said)
	}
	m.kubectl(t, "delete", "loadtest/web", "--cascade=foreground")
	site{Cluster: m.Cluster}.startEnforcer(t, toAnyPort)
	m.shell(t, declare)
	m.awaitField(t, "loadtest/web", ".status.lastVerdict", "Passed")
}
