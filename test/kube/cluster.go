package kube

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/plimsoll/plimsoll/test/support/tier"
)

type Cluster struct {
	// Kubeconfig is a file with the administrator's access.
	Kubeconfig string
	// Clients without a client-side rate limit.
	Config  *rest.Config
	Clients kubernetes.Interface
	Dynamic dynamic.Interface
	// Machine is the address of this machine as Pods see it; "" on a cluster that was not started here.
	Machine string
	// Cgroup is the path of the cluster's cgroup in every hierarchy; "" on a cluster that was not started here.
	Cgroup string
	// VM is the name of the node with systemd and cgroup v2; "" in a cluster without it. It takes the Pods that select it.
	VM string

	dir, kubectl, ctr string
	// containerds are the sockets of the nodes; none on a cluster that was not started here.
	containerds []string

	// loaded are the images that tests of this process have loaded; loading guards it.
	loading sync.Mutex
	loaded  map[string]bool
}

// Shared is the one cluster of a test program, started when the first test asks. The zero value is ready.
type Shared struct {
	// VM asks for a second node, in a virtual machine, if a cluster is started.
	VM bool

	mu      sync.Mutex
	cluster *Cluster
	// lacking is why no cluster can run here, failed why one did not start. Every test that asks gets the reason.
	lacking string
	failed  error
	keeper  *exec.Cmd
	// in keeps the keeper alive until it is closed.
	in io.Closer
}

// Start returns the cluster, or skips the test if none can run.
func (s *Shared) Start(t *testing.T) *Cluster {
	t.Helper()
	tier.Integration(t)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.cluster == nil && s.lacking == "" && s.failed == nil {
		s.begin()
	}
	if s.lacking != "" {
		t.Skip(s.lacking)
	}
	if s.failed != nil {
		t.Fatal(s.failed)
	}
	return s.cluster
}

// Close ends the cluster if it was started here, and waits until nothing is left of it.
func (s *Shared) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.keeper == nil {
		return
	}
	err := errors.Join(s.in.Close(), s.keeper.Wait())
	if err != nil {
		fmt.Fprintln(os.Stderr, "ending the cluster:", err, s.keeper.Stderr)
	}
	s.keeper, s.cluster = nil, nil
}

func (s *Shared) begin() {
	if file := os.Getenv("PLIMSOLL_KUBECONFIG"); file != "" {
		s.cluster, s.failed = connect(description{Kubeconfig: file, Kubectl: "kubectl"})
		return
	}
	if name := os.Getenv("PLIMSOLL_CLUSTER"); name != "" {
		text, err := os.ReadFile(filepath.Join(os.TempDir(), "plimsoll-cluster-"+name, "cluster.json"))
		if err != nil {
			s.failed = fmt.Errorf("PLIMSOLL_CLUSTER=%s: no such cluster runs; `make cluster` starts one and names it: %w", name, err)
			return
		}
		s.cluster, s.failed = describe(text)
		return
	}
	s.keep()
}

// exitUnable is the keeper's exit code if no cluster can run.
const exitUnable = 3

// keep starts a keeper and waits until it has described the cluster.
func (s *Shared) keep() {
	program := filepath.Join(os.TempDir(), fmt.Sprintf("plimsoll-cluster-keeper-%d", os.Getpid()))
	if out, err := exec.Command("go", "build", "-o", program, "github.com/plimsoll/plimsoll/test/kube/cluster").CombinedOutput(); err != nil {
		s.failed = fmt.Errorf("building the keeper: %w\n%s", err, out)
		return
	}
	defer func() { _ = os.Remove(program) }() // the keeper has a copy
	keeper := exec.Command(program, "keep", "-name", fmt.Sprintf("test-%d", os.Getpid()), fmt.Sprint("-vm=", s.VM))
	var complaints bytes.Buffer
	keeper.Stderr = &complaints
	in, err1 := keeper.StdinPipe()
	out, err2 := keeper.StdoutPipe()
	if err := errors.Join(err1, err2); err != nil {
		s.failed = err
		return
	}
	if err := keeper.Start(); err != nil {
		s.failed = fmt.Errorf("starting the keeper: %w", err)
		return
	}
	said := bufio.NewScanner(out)
	if !said.Scan() {
		s.failed = fmt.Errorf("the cluster did not start: %w\n%s", keeper.Wait(), complaints.String())
		if keeper.ProcessState.ExitCode() == exitUnable {
			s.failed, s.lacking = nil, strings.TrimSpace(complaints.String())
		}
		return
	}
	s.keeper, s.in = keeper, in
	s.cluster, s.failed = describe(said.Bytes())
}

// description is the keeper's, of a cluster.
type description struct {
	Dir, Kubeconfig, Machine, Kubectl, Ctr, Cgroup string

	VM struct{ Node, Containerd string }
}

func describe(text []byte) (*Cluster, error) {
	var d description
	if err := json.Unmarshal(text, &d); err != nil {
		return nil, fmt.Errorf("reading the cluster's description: %w\n%s", err, text)
	}
	return connect(d)
}

func connect(d description) (*Cluster, error) {
	config, err := clientcmd.BuildConfigFromFlags("", d.Kubeconfig)
	if err != nil {
		return nil, fmt.Errorf("reading the kubeconfig: %w", err)
	}
	config.QPS = -1
	clients, err1 := kubernetes.NewForConfig(config)
	dynamic, err2 := dynamic.NewForConfig(config)
	var containerds []string
	if d.Dir != "" {
		containerds = append(containerds, filepath.Join(d.Dir, "run/containerd/containerd.sock"))
	}
	if d.VM.Containerd != "" {
		containerds = append(containerds, d.VM.Containerd)
	}
	return &Cluster{Kubeconfig: d.Kubeconfig, Config: config, Clients: clients, Dynamic: dynamic, VM: d.VM.Node, containerds: containerds,
		Machine: d.Machine, Cgroup: d.Cgroup, dir: d.Dir, kubectl: d.Kubectl, ctr: d.Ctr, loaded: map[string]bool{}}, errors.Join(err1, err2)
}
