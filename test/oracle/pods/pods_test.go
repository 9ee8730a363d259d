package pods

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/built"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/oracle/judge"
	"github.com/plimsoll/plimsoll/trial"
)

var (
	state = flag.String("state", "", "folder for the results; a step that has one there is not run again. Empty: nothing runs")
	names = flag.String("services", "", "services, separated by commas; all if empty")
	steps = flag.String("steps", "", "steps, as their folders are named, separated by commas; all if empty")
)

var shared kube.Shared

func TestMain(m *testing.M) {
	flag.BoolVar(&shared.VM, "vm", false, "add the node with cgroup v2 to a new cluster, for TestDays and TestStall")
	code := m.Run()
	shared.Close()
	os.Exit(code)
}

// developer has the role "edit" in the namespace, and nothing else.
const developer = "developer"

// tightestLimit are the flags of a proof about the search for a memory limit. A kept one would hold in any case.
func tightestLimit() []string { return []string{"--memory-limit", "lowest", "--stall", "0s"} }

const (
	longSoak = "{name: soak, kind: soak, rate: 1/s, warmup: 1m, for: 6m}"
	// longTrials are what the kubelet's counters got before lengths were fitted. --rate scales the rates.
	longTrials = "scenarios: [{name: short, kind: ramp, from: 1/s, warmup: 30s, stages: [{to: 1/s, for: 2m30s}]}, " + longSoak + "]"
)

func TestServicesAsPods(t *testing.T) {
	if *state == "" {
		t.Skip("it takes an hour: make oracle-pods")
	}
	t.Cleanup(func() { writeTables(t, os.Stdout) })
	program := built.Program(t, "cmd/plimsoll")
	for _, s := range services {
		if !chosen(*names, s.name) {
			continue
		}
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			b := &bench{service: s, t: t, program: program}
			b.step("reference", b.reference)
			b.step("check", func(dir string) []string { return b.inCluster(dir, "check", "", "--as", developer) })
			b.step("tune", func(dir string) []string {
				return append(b.inCluster(dir, "tune", "", "--as", developer), tightestLimit()...)
			})
			if tuned := s.result(t, "tune"); tuned != nil && tuned.Result.Verified {
				b.step("soak", func(dir string) []string { return b.laterSoak(dir, tuned.Result.Settings) })
			}
		})
	}
}

func chosen(list, name string) bool {
	return list == "" || slices.Contains(strings.Split(list, ","), name)
}

// bench runs the steps of one service.
type bench struct {
	service
	t       *testing.T
	program string
	// These are set once the service is deployed.
	cluster          *kube.Cluster
	namespace, image string
}

// step runs plimsoll in a folder of its own, with the arguments that prepare returns.
func (b *bench) step(name string, prepare func(dir string) []string) {
	if !chosen(*steps, name) || b.result(b.t, name) != nil {
		return
	}
	dir := b.emptyFolder(name)
	cmd := exec.CommandContext(b.t.Context(), b.program, append(prepare(dir), b.flags()...)...)
	measure(b.t, cmd, dir)
}

// emptyFolder has nothing of an earlier try at the step.
func (b *bench) emptyFolder(step string) string {
	dir := b.folder(step)
	must(b.t, os.RemoveAll(dir))
	must(b.t, os.MkdirAll(dir, 0o755))
	if _, err := os.Stat(b.file()); err == nil { // an application of test/oracle/apps has none
		must(b.t, os.CopyFS(dir, os.DirFS(filepath.Dir(b.file())))) // the bodies of its hits
	}
	return dir
}

func (b *bench) reference(dir string) []string {
	if !b.long {
		file, err := filepath.Abs(b.file())
		must(b.t, err)
		return append([]string{"tune", "-f", file}, tightestLimit()...)
	}
	args := b.inCluster(dir, "tune", longTrials, "--metrics", "reader", "--setup", "--kubelet-insecure-tls")
	b.t.Cleanup(func() {
		b.cluster.Kubectl(b.t, "delete", "clusterrolebinding", "plimsoll-kubelets-"+b.namespace, "--ignore-not-found")
	})
	return append(args, tightestLimit()...)
}

// laterSoak gives the Deployment the printed values. A check of a file with one scenario runs that.
func (b *bench) laterSoak(dir string, printed trial.Settings) []string {
	args := b.inCluster(dir, "check", "scenarios: ["+longSoak+"]", "--as", developer)
	for _, c := range printed {
		b.cluster.Kubectl(b.t, "-n", b.namespace, "set", "resources", "deploy/web", "-c", c.Container,
			fmt.Sprintf("--requests=cpu=%v,memory=%v", c.CPURequest, c.MemoryRequest), fmt.Sprintf("--limits=cpu=%v,memory=%v", c.CPULimit, c.MemoryLimit))
	}
	b.cluster.Kubectl(b.t, "-n", b.namespace, "rollout", "status", "deploy/web", "--timeout=5m")
	live := strings.TrimSpace(b.cluster.Kubectl(b.t, "-n", b.namespace, "get", "pods", "-l", "app=web", "-o", "name"))
	for _, c := range printed { // the live Pod is idle, and the node needs its room for the copies
		b.cluster.Kubectl(b.t, "-n", b.namespace, "patch", live, "--subresource=resize",
			"-p", fmt.Sprintf(`{"spec":{"containers":[{"name":%q,"resources":{"requests":{"cpu":"10m"}}}]}}`, c.Container))
	}
	return args
}

// inCluster deploys the service, has plimsoll generate its file, and returns the arguments of a command.
func (b *bench) inCluster(dir, command, more string, flags ...string) []string {
	if b.cluster == nil {
		b.cluster = shared.Start(b.t)
		b.loadProgram()
		b.namespace = b.cluster.Namespace(b.t, nil)
		b.deploy(b.t, b.cluster, b.namespace, owned{resources: "{requests: {memory: 128Mi}, limits: {memory: 512Mi}}"}) // no CPU values, so that a search has one soak
	}
	b.complete(b.t, b.generate(dir), more)
	return slices.Concat([]string{command, "deploy/web", "--yes", "--allow", "stateful", "--image", b.image}, b.where(), flags)
}

func (b *bench) loadProgram() {
	program, err := os.ReadFile(b.program)
	must(b.t, err)
	b.image = fmt.Sprintf("localhost/plimsoll:%.6x", sha256.Sum256(program))
	b.cluster.PlimsollAs(b.t, b.program, b.image)
}

func (b *bench) where() []string {
	return []string{"--kubeconfig", b.cluster.Kubeconfig, "-n", b.namespace}
}

// generated is the name of the file that plimsoll looks for.
const generated = "web.plimsoll.yaml"

// generate has plimsoll write the file for the Deployment into dir.
func (b *bench) generate(dir string) (file string) {
	file = filepath.Join(dir, generated)
	args := append([]string{"init", "deploy/web", "-o", file, "--as", developer}, b.where()...)
	if out, err := exec.CommandContext(b.t.Context(), b.program, args...).CombinedOutput(); err != nil {
		b.t.Fatalf("init: %v\n%s", err, out)
	}
	return file
}

// soakVerdict is that of the oracle's judge on the last trial.
func (s service) soakVerdict(t *testing.T) string {
	r := s.result(t, "soak")
	if r == nil || len(r.Trials) == 0 {
		return ""
	}
	switch pass, known, why := judge.Judge(r.Goal.SLOs["soak"], r.Trials[len(r.Trials)-1].Observation); {
	case pass:
		return "passed"
	case known:
		return "failed: " + why
	default:
		return "not judged: " + why
	}
}
