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

const longest = 30 * time.Minute

// boot runs the guest, under KVM if that works. It prints the jobs' output and saves the whole console in the cache.
func boot(ctx context.Context, kernel, initramfs string) (results, error) {
	ctx, cancel := context.WithTimeout(ctx, longest)
	defer cancel()
	devices := []string{"-m", "1024", "-initrd", initramfs}
	machine := qemu.Machine{Kernel: kernel, Devices: devices, KVM: qemu.KVMWorks(ctx, kernel)}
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
