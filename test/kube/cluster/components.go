//go:build linux

package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
)

// component is a program that runs outside Pods.
type component struct {
	name string
	// command is the program's path and its arguments.
	command []string
	// early starts before the API server answers.
	early bool
	// onDemand begins as held: a test builds its program and lets it start.
	onDemand bool
}

// components of a cluster, in the order they start.
func (p plan) components(self string) []component {
	return slices.Concat(p.controlPlane(), p.nodePrograms(), p.addOns(self), p.vmPrograms(self))
}

func (p plan) controlPlane() []component {
	return []component{
		{name: "containerd", early: true, command: []string{p.program("containerd", "containerd"), "-c", p.file("containerd.toml")}},
		// Without notices of progress, the API server loses its watches of quiet kinds at each compaction of an old etcd.
		// A new etcd would refuse the flag for that, but ignores the variable.
		{name: "etcd", early: true, command: []string{"/usr/bin/env", "ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL=5s",
			p.program("kubernetes", "etcd"), "--data-dir", p.file("etcd"), "--unsafe-no-fsync"}},
		{name: "kube-apiserver", early: true, command: []string{p.program("kubernetes", "kube-apiserver"),
			"--etcd-servers", "http://127.0.0.1:2379", "--service-cluster-ip-range", p.services(),
			"--advertise-address", p.node(), "--authorization-mode", "Node,RBAC", "--allow-privileged",
			"--tls-cert-file", p.file("pki/apiserver.crt"), "--tls-private-key-file", p.file("pki/apiserver.key"),
			"--client-ca-file", p.file("pki/ca.crt"), "--cert-dir", p.file("apiserver"),
			"--kubelet-client-certificate", p.file("pki/kubelet-client.crt"), "--kubelet-client-key", p.file("pki/kubelet-client.key"),
			"--kubelet-certificate-authority", p.file("pki/ca.crt"), "--kubelet-preferred-address-types", "InternalIP",
			"--service-account-key-file", p.file("pki/sa.key"), "--service-account-signing-key-file", p.file("pki/sa.key"),
			"--service-account-issuer", "https://kubernetes.default.svc",
			"--requestheader-client-ca-file", p.file("pki/ca.crt"), "--requestheader-allowed-names", "front-proxy-client",
			"--requestheader-username-headers", "X-Remote-User", "--requestheader-group-headers", "X-Remote-Group",
			"--requestheader-extra-headers-prefix", "X-Remote-Extra-",
			"--proxy-client-cert-file", p.file("pki/front.crt"), "--proxy-client-key-file", p.file("pki/front.key"),
			"--enable-aggregator-routing=true"}},
		{name: "kube-controller-manager", command: []string{p.program("kubernetes", "kube-controller-manager"),
			"--kubeconfig", p.file("controllers.conf"), "--root-ca-file", p.file("pki/ca.crt"),
			"--service-account-private-key-file", p.file("pki/sa.key"), "--use-service-account-credentials", "--leader-elect=false",
			"--cert-dir", p.file("controllers")}},
		{name: "kube-scheduler", command: []string{p.program("kubernetes", "kube-scheduler"),
			"--kubeconfig", p.file("scheduler.conf"), "--leader-elect=false", "--cert-dir", p.file("scheduler")}},
	}
}

func (p plan) nodePrograms() []component {
	return []component{
		{name: "kubelet", command: []string{p.program("kubernetes", "kubelet"), "--kubeconfig", p.file("kubelet.conf"),
			"--config", p.file("kubelet.yaml"), "--node-ip", p.node()}},
		{name: "kube-proxy", command: []string{p.program("kubernetes", "kube-proxy"), "--kubeconfig", p.file("proxy.conf"),
			"--cluster-cidr", p.pods(), "--hostname-override", p.Name,
			// The size of the connection tracker belongs to the machine; a namespace may not set it.
			"--conntrack-max-per-core", "0", "--conntrack-tcp-timeout-established", "0", "--conntrack-tcp-timeout-close-wait", "0"}},
	}
}

// addOns: the VPA's intervals are a quarter of the defaults, so that a test need not wait for minutes.
func (p plan) addOns(self string) []component {
	admin := p.file("admin.conf")
	return []component{
		// Its resolution must exceed its timeout for a kubelet.
		{name: "metrics-server", command: []string{p.program("metrics-server", "metrics-server"), "--kubeconfig", admin,
			"--authentication-kubeconfig", admin, "--authorization-kubeconfig", admin, "--secure-port", "4443",
			"--cert-dir", p.file("metrics-server"), "--kubelet-insecure-tls", "--metric-resolution", "15s",
			"--kubelet-request-timeout", "5s", "--kubelet-preferred-address-types", "InternalIP"}},
		{name: "coredns", command: []string{p.program("coredns", "coredns"), "-conf", p.file("Corefile")}},
		{name: "custom-metrics", command: []string{self, "custom-metrics"}},
		{name: "vpa-recommender", onDemand: true, command: []string{p.program("vpa", "recommender"), "--kubeconfig", admin, "--recommender-interval=15s"}},
		{name: "vpa-updater", onDemand: true, command: []string{p.program("vpa", "updater"), "--kubeconfig", admin, "--updater-interval=15s",
			"--use-admission-controller-status=false"}},
		{name: "vpa-admission-controller", onDemand: true, command: []string{p.program("vpa", "admission-controller"), "--kubeconfig", admin,
			"--client-ca-file", p.file("pki/ca.crt"), "--tls-cert-file", p.file("pki/webhook.crt"), "--tls-private-key", p.file("pki/webhook.key"),
			"--register-webhook", "--register-by-url", "--webhook-address", "https://" + p.node(), "--webhook-port", "8000", "--port", "8000",
			"--feature-gates=CPUStartupBoost=true"}},
	}
}

// importImages loads the image of every Pod's sandbox.
func (p plan) importImages(ctx context.Context) error {
	program, file := p.file("pause"), p.file("pause.tar")
	for _, command := range [][]string{
		{"go", "build", "-trimpath", "-ldflags=-s -w", "-o", program, "github.com/plimsoll/plimsoll/test/kube/pause"},
		{"go", "run", "github.com/plimsoll/plimsoll/deploy/image", "-name", "localhost/pause:1", "-out", file, program},
	} {
		cmd := exec.CommandContext(ctx, command[0], command[1:]...)
		cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
		if out, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("making the pause image: %s: %w\n%s", strings.Join(command, " "), err, tail(out, 1000))
		}
	}
	return p.importImage(ctx, p.file("run/containerd/containerd.sock"), file)
}

// importImage loads an archive into the containerd at socket.
func (p plan) importImage(ctx context.Context, socket, file string) error {
	return execute(ctx, p.program("containerd", "ctr"), "-a", socket, "-n", "k8s.io", "images", "import", file)
}

// execute returns an error with the end of what the program printed.
func execute(ctx context.Context, program string, args ...string) error {
	if out, err := exec.CommandContext(ctx, program, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s %s: %w\n%s", program, strings.Join(args, " "), err, tail(out, 2000))
	}
	return nil
}
