//go:build linux

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// description is what `cluster keep` prints when the cluster is ready, and saves in cluster.json.
type description struct {
	Name string `json:"name"`
	// Dir holds all files of the cluster; the logs are in log/.
	Dir        string `json:"dir"`
	Kubeconfig string `json:"kubeconfig"`
	// Node and Machine are the two ends of the link. A server that the cluster should reach listens on Machine.
	Node    string `json:"node"`
	Machine string `json:"machine"`
	// PID of process 1 as the machine sees it: nsenter -t PID -n runs a command in the cluster's network.
	PID     int    `json:"pid"`
	Kubectl string `json:"kubectl"`
	Ctr     string `json:"ctr"`
	// Cgroup is its path in every hierarchy.
	Cgroup string `json:"cgroup"`
	// VM is nil in a cluster of one node.
	VM *vmDescription `json:"vm,omitempty"`
}

// keep runs a cluster until standard input, ctx or its process 1 ends, and removes every trace of it.
func keep(ctx context.Context, repository string, p plan) (err error) {
	if err := able(); err != nil {
		return err
	}
	var missing []string
	if p.Programs, missing, err = findPrograms(repository, order); err != nil {
		return err
	}
	if len(missing) > 0 {
		return fmt.Errorf("%w: its programs are not built yet; `make cluster-needs` does it", errUnable)
	}
	unlock, err := p.hold()
	if err != nil {
		return err
	}
	defer unlock()
	defer func() { err = errors.Join(err, p.clean()) }()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		stop()
	}()
	// Init dies with the thread that started it; this one lasts as long as the keeper.
	runtime.LockOSThread()
	process, err := p.begin(ctx)
	if err != nil {
		return err
	}
	ended := make(chan error, 1)
	go func() { ended <- process.Wait() }()
	defer func() {
		_ = process.Process.Kill()
		_ = <-ended // killed
	}()
	d, err := p.ready(ctx, process.Process.Pid)
	if err != nil {
		return fmt.Errorf("starting the cluster: %w\n%s", err, p.lastWords())
	}
	fmt.Println(string(d))
	select {
	case <-ctx.Done():
		return nil
	case err := <-ended:
		ended <- err
		return fmt.Errorf("the cluster ended: %w\n%s", err, p.lastWords())
	}
}

// able returns errUnable with what the machine lacks.
func able() error {
	if os.Getuid() != 0 {
		return fmt.Errorf("%w: it needs root, for namespaces, mounts and cgroups", errUnable)
	}
	for command, source := range map[string]string{"ip": "iproute2", "iptables": "iptables", "mount": "util-linux"} {
		if _, err := exec.LookPath(command); err != nil {
			return fmt.Errorf("%w: %s is missing, apt-get install -y %s", errUnable, command, source)
		}
	}
	if _, err := hierarchies(); err != nil {
		return fmt.Errorf("%w: %w", errUnable, err)
	}
	_, err := findCNI()
	return err
}

// hold makes and locks the cluster's folder, after removing what an earlier cluster of that name left.
func (p plan) hold() (unlock func(), err error) {
	if p.held() {
		pid, _ := os.ReadFile(p.file("keeper.pid"))
		return nil, fmt.Errorf("cluster %s is running already, kept by process %s", p.Name, pid)
	}
	if err := p.clean(); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(p.Dir, 0o755); err != nil {
		return nil, err
	}
	if unlock, err = lock(p.Dir); err != nil {
		return nil, err
	}
	return unlock, os.WriteFile(p.file("keeper.pid"), []byte(strconv.Itoa(os.Getpid())), 0o644)
}

func (p plan) held() bool {
	f, err := os.Open(p.Dir)
	if err != nil {
		return false
	}
	defer func() { _ = f.Close() }()
	return syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) != nil
}

// begin starts init in its namespaces, makes the network and the certificates, and lets init go on.
func (p *plan) begin(ctx context.Context) (*exec.Cmd, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	// A copy, because the program may be gone when a component of it starts again.
	if err := copyFile(self, p.file("cluster")); err != nil {
		return nil, err
	}
	log, err := os.Create(p.file("init.log"))
	if err != nil {
		return nil, err
	}
	defer func() { _ = log.Close() }()
	process := exec.Command(p.file("cluster"), "init")
	process.Stdout, process.Stderr = log, log
	process.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags: syscall.CLONE_NEWPID | syscall.CLONE_NEWNS | syscall.CLONE_NEWNET | syscall.CLONE_NEWIPC | syscall.CLONE_NEWUTS,
		Pdeathsig:  syscall.SIGKILL, Setsid: true,
	}
	start, err := process.StdinPipe()
	if err != nil {
		return nil, err
	}
	if err := process.Start(); err != nil {
		return nil, fmt.Errorf("making the namespaces: %w", err)
	}
	err = p.connect(ctx, process.Process.Pid)
	if err == nil {
		err = errors.Join(secure(*p), configure(*p))
	}
	if err == nil && p.VM {
		p.QEMU, err = p.prepareVM(ctx)
	}
	if err == nil {
		err = errors.Join(json.NewEncoder(start).Encode(p), start.Close())
	}
	if err != nil {
		_ = process.Process.Kill()
		return nil, errors.Join(err, process.Wait())
	}
	return process, nil
}

// ready waits for the API server and the node, applies the objects every cluster has, and describes the cluster.
func (p plan) ready(ctx context.Context, pid int) ([]byte, error) {
	patience := 3 * time.Minute
	if p.VM {
		patience = 15 * time.Minute // it may be emulated
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if err := awaitServer(ctx, p.server()); err != nil {
		return nil, err
	}
	objects := []string{p.file("objects.yaml")}
	for _, name := range []string{"vpa-v1-crd-gen.yaml", "keda.sh_scaledobjects.yaml", "keda.sh_triggerauthentications.yaml", "rollout-crd.yaml"} {
		objects = append(objects, p.program("crds", name))
	}
	args := []string{"apply", "--server-side", "--validate=false"}
	for _, file := range objects {
		args = append(args, "-f", file)
	}
	if err := p.runKubectl(ctx, args...); err != nil {
		return nil, err
	}
	if err := p.importImages(ctx); err != nil {
		return nil, err
	}
	if err := p.awaitNode(ctx, p.Name); err != nil {
		return nil, err
	}
	d := description{Name: p.Name, Dir: p.Dir, Kubeconfig: p.file("admin.conf"), Node: p.node(), Machine: p.machine(),
		PID: pid, Kubectl: p.kubectl(), Ctr: p.program("containerd", "ctr"), Cgroup: p.Cgroup}
	if p.VM {
		d.VM = &vmDescription{Node: p.vmName(), Containerd: p.vmContainerd()}
		if err := errors.Join(p.awaitNode(ctx, d.VM.Node), p.importImage(ctx, d.VM.Containerd, p.file("pause.tar"))); err != nil {
			return nil, err
		}
	}
	text, err := json.Marshal(d)
	if err != nil {
		return nil, err
	}
	return text, os.WriteFile(p.file("cluster.json"), text, 0o644)
}

func (p plan) awaitNode(ctx context.Context, name string) error {
	for p.runKubectl(ctx, "wait", "--for=condition=Ready", "node/"+name, "--timeout=60s") != nil {
		if ctx.Err() != nil {
			return fmt.Errorf("node %s is not ready: %w", name, ctx.Err())
		}
		time.Sleep(100 * time.Millisecond) // kubectl can't wait for a node that the kubelet has not made yet
	}
	return nil
}

func (p plan) runKubectl(ctx context.Context, args ...string) error {
	cmd := exec.CommandContext(ctx, p.kubectl(), append([]string{"--kubeconfig", p.file("admin.conf")}, args...)...)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("kubectl %s: %w\n%s", strings.Join(args, " "), err, tail(out, 2000))
	}
	return nil
}

// lastWords are the ends of the logs, for an error.
func (p plan) lastWords() string {
	files, _ := filepath.Glob(p.file("log", "*.log"))
	var said strings.Builder
	for _, name := range append(files, p.file("init.log")) {
		if text, err := os.ReadFile(name); err == nil && len(text) > 0 {
			fmt.Fprintf(&said, "== %s\n%s\n", filepath.Base(name), tail(text, 1000))
		}
	}
	return said.String()
}

// clean removes what a keeper that was killed has left.
func (p plan) clean() error {
	return errors.Join(p.endProcesses(), os.RemoveAll(p.Dir))
}

func copyFile(from, to string) error {
	text, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return os.WriteFile(to, text, 0o755)
}
