// Package qemu knows how the tests' virtual machines are started, with or without KVM.
package qemu

import (
	"context"
	"os"
	"os/exec"
	"time"
)

// Program is QEMU's name in PATH.
const Program = "qemu-system-x86_64"

// Machine has two processors, and its console on standard output.
type Machine struct {
	Kernel string
	// Options of the kernel. It passes those that it does not know to process 1, as environment.
	Options string
	// Devices are further arguments of QEMU.
	Devices []string
	KVM     bool
}

// Arguments of Program.
func (m Machine) Arguments() []string {
	// An old processor is quicker to emulate: a new one has the kernel copy memory byte by byte, with "rep movsb".
	arguments := []string{"-accel", "tcg,thread=multi", "-cpu", "Westmere,+rdrand"}
	if m.KVM {
		arguments = []string{"-accel", "kvm", "-cpu", "host"}
	}
	arguments = append(arguments, "-smp", "2", "-nodefaults", "-display", "none", "-no-reboot", "-serial", "stdio", "-kernel", m.Kernel,
		"-append", "console=ttyS0 loglevel=2 panic=-1 psi=1 mitigations=off "+m.Options)
	return append(arguments, m.Devices...)
}

// RootDisk returns the devices and options that make a file with ext4 the root. Debian's kernel has both drivers built in.
func RootDisk(file string) (devices []string, options string) {
	return []string{"-drive", "if=none,id=disk,format=raw,cache=unsafe,file=" + file, "-device", "nvme,serial=disk,drive=disk"},
		"root=/dev/nvme0n1 rw rootwait"
}

// kvmPatience is ten times what a kernel needs under KVM to look for its root.
const kvmPatience = 10 * time.Second

// KVMWorks starts the kernel without a root, on which it gives up and QEMU ends. A nested machine may have a KVM that hangs instead.
func KVMWorks(ctx context.Context, kernel string) bool {
	device, err := os.OpenFile("/dev/kvm", os.O_RDWR, 0)
	if err != nil {
		return false
	}
	_ = device.Close()
	ctx, cancel := context.WithTimeout(ctx, kvmPatience)
	defer cancel()
	return exec.CommandContext(ctx, Program, Machine{Kernel: kernel, KVM: true}.Arguments()...).Run() == nil
}
