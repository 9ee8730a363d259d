package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/plimsoll/plimsoll/test/vm/job"
)

// packages that the services of test/oracle need, of those that can be tuned in the VM.
var packages = map[string][]string{
	"leak":   {"webdis", "redis-server", "redis-tools"},
	"webdis": {"webdis", "redis-server", "redis-tools"},
}

// oracleScript tunes, sweeps and soaks once more. An emulated processor can handle neither the rates nor the SLOs of the files.
const oracleScript = `set -- "$@" ${PLIMSOLL_TEST_SLOW:+-slower 8}; oracle "$@" && oracle -soak "$@"`

// tuneTimeout is for one service: a sweep and a search.
const tuneTimeout = time.Hour

// buildDisk returns a disk on which the guest runs `make oracle` for these services: a file system of Debian's packages, the services
// and their data. Files in memory would be charged to nobody, so a memory limit would mean nothing.
func buildDisk(ctx context.Context, services, flags []string) (string, error) {
	tree, disk := filepath.Join(cache, "disk-tree"), filepath.Join(cache, "disk.img")
	if err := os.RemoveAll(tree); err != nil {
		return "", fmt.Errorf("clearing the disk: %w", err)
	}
	needs := []string{"bash", "coreutils", "dash"}
	var jobs []job.Job
	for _, service := range services {
		if packages[service] == nil {
			return "", fmt.Errorf("service %q can't run in the VM; allowed: leak, webdis", service)
		}
		needs = append(needs, packages[service]...)
		words := append([]string{"/bin/sh", "-c", oracleScript, "sh", "-services", service}, flags...)
		jobs = append(jobs, job.Job{Name: "oracle/" + service, Command: words, Dir: "/src",
			Env: []string{"PATH=/usr/bin:/bin", "TMPDIR=/var/tmp"}, Timeout: tuneTimeout})
		data := filepath.Join(".cache/oracle", service)
		if _, err := os.Stat(data); errors.Is(err, fs.ErrNotExist) {
			continue // it has none
		}
		if err := os.CopyFS(filepath.Join(tree, "src", data), os.DirFS(data)); err != nil {
			return "", fmt.Errorf("copying the data of %s: %w", service, err)
		}
	}
	if err := addPackages(ctx, tree, needs); err != nil {
		return "", err
	}
	for where, from := range map[string]string{"init": "./test/vm/guest", "bin/oracle": "./test/oracle", "src/bin/plimsoll": "./cmd/plimsoll"} {
		if err := compile(ctx, "build", filepath.Join(tree, where), from); err != nil {
			return "", err
		}
	}
	if err := os.CopyFS(filepath.Join(tree, "src/test/oracle/services"), os.DirFS("test/oracle/services")); err != nil {
		return "", fmt.Errorf("copying the services: %w", err)
	}
	plan, err := json.Marshal(jobs)
	if err != nil {
		return "", fmt.Errorf("writing the plan: %w", err)
	}
	if err := os.WriteFile(filepath.Join(tree, job.PlanFile), plan, 0o644); err != nil {
		return "", fmt.Errorf("writing the plan: %w", err)
	}
	if err := addConsole(tree); err != nil {
		return "", err
	}
	if err := os.RemoveAll(disk); err != nil {
		return "", fmt.Errorf("clearing the disk: %w", err)
	}
	return disk, command(ctx, "mke2fs", "-q", "-t", "ext4", "-d", tree, disk, "4G")
}

// addConsole makes what the kernel opens before there is a /dev, and a folder for large temporary files.
func addConsole(tree string) error {
	err := errors.Join(os.MkdirAll(filepath.Join(tree, "dev"), 0o755), os.MkdirAll(filepath.Join(tree, "var/tmp"), 0o755),
		unix.Mknod(filepath.Join(tree, "dev/console"), unix.S_IFCHR|0o600, int(unix.Mkdev(5, 1))))
	if err != nil {
		return fmt.Errorf("making the disk, which needs root: %w", err)
	}
	return nil
}

// addPackages copies the files of installed packages, and of those that they depend on. Debian 12's /bin is a link to /usr/bin.
func addPackages(ctx context.Context, tree string, names []string) error {
	for _, dir := range []string{"bin", "sbin", "lib", "lib64"} {
		if err := os.MkdirAll(filepath.Join(tree, "usr", dir), 0o755); err != nil {
			return fmt.Errorf("making the disk: %w", err)
		}
		if err := os.Symlink("usr/"+dir, filepath.Join(tree, dir)); err != nil {
			return fmt.Errorf("making the disk: %w", err)
		}
	}
	depends := []string{"depends", "--recurse", "--installed", "--no-recommends", "--no-suggests", "--no-conflicts", "--no-breaks",
		"--no-replaces", "--no-enhances"}
	out, err := exec.CommandContext(ctx, "apt-cache", append(depends, names...)...).Output()
	if err != nil {
		return fmt.Errorf("asking apt for dependencies: %w", err)
	}
	all := slices.DeleteFunc(strings.Split(string(out), "\n"), func(line string) bool { return line == "" || strings.ContainsAny(line, " <|") })
	files, err := exec.CommandContext(ctx, "dpkg", append([]string{"--listfiles"}, all...)...).Output()
	if len(files) == 0 { // it fails if one of them is not installed, but lists the others
		return fmt.Errorf("listing the files of packages: %w", err)
	}
	list := filepath.Join(cache, "files")
	if err := os.WriteFile(list, files, 0o644); err != nil {
		return fmt.Errorf("listing the files of packages: %w", err)
	}
	return command(ctx, "sh", "-c", `tar --create --no-recursion --ignore-failed-read --files-from="$1" 2>/dev/null |
		tar --extract --keep-directory-symlink --directory "$2"`, "sh", list, tree)
}

func command(ctx context.Context, name string, args ...string) error {
	if out, err := exec.CommandContext(ctx, name, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", name, err, out)
	}
	return nil
}
