//go:build linux

package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// plan is where everything of one cluster is. All but Index follows from the name.
type plan struct {
	Name string
	Dir  string
	// Cgroup is its path below the root of every hierarchy.
	Cgroup string
	// Index of its address range, 0 to ranges-1.
	Index int
	// Programs is the folder of each set, by the name of its module below binaries/.
	Programs map[string]string
	// VM asks for a second node, in a virtual machine. QEMU is the command that runs it, once its disk is made.
	VM   bool
	QEMU []string
}

// ranges is how many clusters a machine has addresses for: /22 networks in 198.18.0.0/16.
const ranges = 64

const prefix = "plimsoll-cluster-"

// validName fits a folder, a cgroup and a Kubernetes node.
var validName = regexp.MustCompile(`^[a-z0-9]([a-z0-9-]{0,28}[a-z0-9])?$`)

// newPlan takes a missing name from the folder of the repository, so that two clones do not conflict.
func newPlan(repository, name string) (plan, error) {
	if name == "" {
		name = fmt.Sprintf("%.4x", sha256.Sum256([]byte(repository)))
	}
	if !validName.MatchString(name) {
		return plan{}, fmt.Errorf("name %q: lower-case letters, digits and inner dashes are allowed, up to 30 of them", name)
	}
	return plan{Name: name, Dir: filepath.Join(os.TempDir(), prefix+name), Cgroup: "/" + prefix + name}, nil
}

func findRepository(ctx context.Context) (string, error) {
	out, err := exec.CommandContext(ctx, "go", "env", "GOMOD").Output()
	if err != nil {
		return "", fmt.Errorf("finding the repository: %w", err)
	}
	file := strings.TrimSpace(string(out))
	if filepath.Base(file) != "go.mod" {
		return "", errors.New("not inside the repository: start it in the folder of a clone")
	}
	return filepath.Dir(file), nil
}

// address is in one of the four /24 of the cluster's range: 0 the node, 1 its Pods, 2 Services, 3 the VM and its Pods.
func (p plan) address(n, last int) string { return fmt.Sprintf("198.18.%d.%d", 4*p.Index+n, last) }

func (p plan) node() string     { return p.address(0, 1) }
func (p plan) machine() string  { return p.address(0, 254) }
func (p plan) pods() string     { return p.address(1, 0) + "/24" }
func (p plan) services() string { return p.address(2, 0) + "/24" }
func (p plan) all() string      { return p.address(0, 0) + "/22" }
func (p plan) server() string   { return "https://" + p.node() + ":6443" }

// link is the name of the cluster's link on the machine's side.
func (p plan) link() string { return fmt.Sprintf("plimsoll%d", p.Index) }

func (p plan) file(parts ...string) string {
	return filepath.Join(append([]string{p.Dir}, parts...)...)
}

func (p plan) program(set, name string) string { return filepath.Join(p.Programs[set], name) }

func (p plan) kubectl() string { return p.program("kubernetes", "kubectl") }
