//go:build linux

package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"os/exec"
	"runtime"

	"github.com/plimsoll/plimsoll/test/vm/qemu"
)

// vmDescription is what tests need to know of the second node.
type vmDescription struct {
	Node string `json:"node"`
	// Containerd is a socket on this machine that leads to the node's.
	Containerd string `json:"containerd"`
}

const (
	// vmLink is the first node's end of the link to the VM.
	vmLink = "vm0"
	// containerdPort is where units/remote-containerd.socket listens.
	containerdPort = "10010"
)

func (p plan) vmName() string       { return p.Name + "-vm" }
func (p plan) vmPods() string       { return p.address(3, 0) + "/25" }
func (p plan) vmGateway() string    { return p.address(3, 253) }
func (p plan) vmAddress() string    { return p.address(3, 254) }
func (p plan) vmContainerd() string { return p.file("vm-containerd.sock") }

// prepareVM makes the disk, and returns the command that boots it.
func (p plan) prepareVM(ctx context.Context) ([]string, error) {
	if runtime.GOARCH != "amd64" {
		return nil, fmt.Errorf("%w: the VM runs this machine's programs, and needs them for amd64", errUnable)
	}
	program, err := exec.LookPath(qemu.Program)
	if err != nil {
		return nil, fmt.Errorf("%w: %s is missing, apt-get install -y qemu-system-x86", errUnable, qemu.Program)
	}
	system, kernel, err := findDebian(ctx)
	if err != nil {
		return nil, err
	}
	disk := p.file("vm.img")
	if err := p.makeDisk(ctx, system, disk); err != nil {
		return nil, err
	}
	devices, options := qemu.RootDisk(disk)
	machine := qemu.Machine{
		Kernel: kernel, KVM: qemu.KVMWorks(ctx, kernel),
		Devices: append(devices, "-m", "2048",
			"-netdev", "tap,id=net,script=no,downscript=no,ifname="+vmLink, "-device", "virtio-net-pci,netdev=net,romfile="),
		// On a busy machine the kernel would take a pause for a faulty TSC, and change to a slow clock.
		Options: options + " tsc=reliable init=/usr/lib/systemd/systemd systemd.unit=node.target systemd.hostname=" + p.vmName() +
			" systemd.default_timeout_start_sec=600 systemd.show_status=0 systemd.journald.forward_to_console=1" +
			" modules_load=virtio_net,overlay,bridge,veth",
	}
	return append([]string{program}, machine.Arguments()...), nil
}

// vmPrograms are none in a cluster of one node.
func (p plan) vmPrograms(self string) []component {
	if !p.VM {
		return nil
	}
	return []component{
		{name: "vm", early: true, command: p.QEMU},
		{name: "vm-containerd", command: []string{self, "forward", p.vmContainerd(), net.JoinHostPort(p.vmAddress(), containerdPort)}},
	}
}

// linkVM makes the first node the router of the VM and its Pods.
func (p plan) linkVM(ctx context.Context) error {
	for _, args := range [][]string{
		{"tuntap", "add", vmLink, "mode", "tap"},
		{"addr", "add", p.vmGateway() + "/30", "dev", vmLink},
		{"link", "set", vmLink, "up"},
		{"route", "add", p.vmPods(), "via", p.vmAddress()},
	} {
		if err := ip(ctx, args...); err != nil {
			return err
		}
	}
	return nil
}

// forward passes the connections of a Unix socket on to a TCP address: ctr can only dial the first kind.
func forward(socket, address string) error {
	listener, err := net.Listen("unix", socket)
	if err != nil {
		return err
	}
	for {
		near, err := listener.Accept()
		if err != nil {
			return err
		}
		go func() {
			defer func() { _ = near.Close() }()
			far, err := net.Dial("tcp", address)
			if err != nil {
				fmt.Println(err)
				return
			}
			go func() {
				_, _ = io.Copy(far, near) // the client reports a broken connection
				_ = far.Close()
			}()
			_, _ = io.Copy(near, far)
		}()
	}
}
