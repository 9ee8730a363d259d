// Vm tests Plimsoll on cgroup v2 in a small virtual machine. It boots a Debian kernel under qemu with nothing but this repository's
// compiled tests in memory, runs them as root and as an ordinary user in a delegated subtree, and exits 1 if one failed. `make
// test-v2` runs it.
//
// The guest (guest/) is process 1 and does the work of systemd; proof/ tests the kernel itself. Without KVM it is emulated and several
// times slower: the variable PLIMSOLL_TEST_SLOW tells the tests.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"time"
)

// cache of the kernel and the guest's programs, below the root of the repository.
const cache = ".cache/vm"

func main() {
	if runtime.GOOS != "linux" || runtime.GOARCH != "amd64" {
		fmt.Printf("skipped: the VM needs Linux on amd64, this is %s on %s\n", runtime.GOOS, runtime.GOARCH)
		return
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := prove(ctx); err != nil {
		fmt.Fprintln(os.Stderr, "test-v2:", err)
		stop()
		os.Exit(1)
	}
}

func prove(ctx context.Context) error {
	began := time.Now()
	kernel, err := findKernel(ctx)
	if err != nil {
		return err
	}
	image, err := build(ctx)
	if err != nil {
		return err
	}
	fmt.Printf("kernel %s, image built in %.0f s\n", kernel.version, time.Since(began).Seconds())
	results, err := boot(ctx, kernel.file, image)
	if err != nil {
		return err
	}
	return results.print(os.Stdout)
}
