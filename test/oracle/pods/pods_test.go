package pods

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/kube"
)

var (
	state = flag.String("state", "", "folder for the results; a step that has one there is not run again")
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

func (b *bench) loadProgram() {
	b.image = b.cluster.PlimsollByContent(b.t, b.program)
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
