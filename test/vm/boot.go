package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/test/vm/qemu"
)

// system is what the kernel starts.
type system struct {
	devices []string // arguments of qemu
	options string   // of the kernel
	longest time.Duration
}

// inMemory starts an initramfs.
func inMemory(image string) system {
	return system{[]string{"-m", "1024", "-initrd", image}, "", 30 * time.Minute}
}

// onDisk starts a file system.
func onDisk(disk string, services int) system {
	devices, options := qemu.RootDisk(disk)
	return system{append(devices, "-m", "3072"), options + " init=/init", time.Duration(services) * tuneTimeout}
}

// boot runs the guest, under KVM if that works. It prints the jobs' output and saves the whole console in the cache.
func boot(ctx context.Context, kernel string, s system) (results, error) {
	ctx, cancel := context.WithTimeout(ctx, s.longest)
	defer cancel()
	machine := qemu.Machine{Kernel: kernel, Options: s.options, Devices: s.devices, KVM: qemu.KVMWorks(ctx, kernel)}
	if !machine.KVM {
		fmt.Println("no KVM that works here: emulating")
		machine.Options += " PLIMSOLL_TEST_SLOW=1"
	}
	log, err := os.Create(filepath.Join(cache, "serial.log"))
	if err != nil {
		return results{}, fmt.Errorf("keeping the console: %w", err)
	}
	defer func() { _ = log.Close() }()
	cmd := exec.CommandContext(ctx, qemu.Program, machine.Arguments()...)
	console, err := cmd.StdoutPipe()
	if err != nil {
		return results{}, fmt.Errorf("starting qemu: %w", err)
	}
	cmd.Stderr = log
	if err := cmd.Start(); err != nil {
		return results{}, fmt.Errorf("starting qemu: %w", err)
	}
	read := follow(io.TeeReader(console, log))
	err = cmd.Wait()
	switch {
	case read.complete:
		return read, nil
	case context.Cause(ctx) != nil:
		return read, context.Cause(ctx)
	}
	return read, fmt.Errorf("the guest ended early (%v): see %s", err, log.Name())
}

func follow(console io.Reader) results {
	var r results
	lines := bufio.NewScanner(console)
	for lines.Scan() {
		line := strings.TrimRight(lines.Text(), "\r")
		if r.add(line) {
			continue
		}
		if !strings.HasPrefix(line, "=== ") && r.begun > len(r.ended) {
			fmt.Println(line)
		}
	}
	return r
}
