//go:build linux

package main

import (
	"context"
	"crypto/sha256"
	"embed"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// The VM's system is the same on every machine. Its C library must be no older than this machine's, which runc is linked to.
const (
	debianRelease  = "trixie"
	debianPackages = "base-files,containernetworking-plugins,coreutils,dash,dbus,iproute2,kmod,liblzma5,libseccomp2," +
		"linux-image-cloud-amd64,mount,systemd,util-linux"
)

// units are what systemd starts in the VM, as templates over a view.
//
//go:embed units
var units embed.FS

// needless services would take half of an emulated boot.
var needless = []string{"ldconfig", "systemd-hwdb-update", "systemd-journal-catalog-update", "systemd-journal-flush",
	"systemd-udev-trigger", "systemd-udevd"}

// findDebian returns the folder with the VM's system, and its kernel. The first call unpacks them into the cache.
func findDebian(ctx context.Context) (system, kernel string, err error) {
	cache, err := cacheDir()
	if err != nil {
		return "", "", err
	}
	system = filepath.Join(cache, fmt.Sprintf("debian-%s-%.6x", debianRelease, sha256.Sum256([]byte(debianPackages))))
	if _, err := os.Stat(system); err != nil {
		if err := unpackDebian(ctx, system); err != nil {
			return "", "", err
		}
	}
	kernel, err = findKernel(system)
	return system, kernel, err
}

func findKernel(system string) (string, error) {
	found, _ := filepath.Glob(filepath.Join(system, "boot", "vmlinuz-*")) // the pattern is right
	if len(found) != 1 {
		return "", fmt.Errorf("%s has %d kernels, not one", system, len(found))
	}
	return found[0], nil
}

// unpackDebian runs none of the packages' scripts: systemd makes the users and folders when it boots.
func unpackDebian(ctx context.Context, to string) error {
	if _, err := exec.LookPath("mmdebstrap"); err != nil {
		return fmt.Errorf("%w: mmdebstrap is missing, apt-get install -y mmdebstrap debian-archive-keyring", errUnable)
	}
	part, err := os.MkdirTemp(filepath.Dir(to), "debian-part-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(part) }() // gone if all went well
	if err := os.Chmod(part, 0o755); err != nil {
		return err
	}
	if err := execute(ctx, "mmdebstrap", "--variant=extract", "--include="+debianPackages, debianRelease, part); err != nil {
		return err
	}
	kernel, err := findKernel(part)
	if err != nil {
		return err
	}
	if err := execute(ctx, "chroot", part, "/usr/sbin/depmod", strings.TrimPrefix(filepath.Base(kernel), "vmlinuz-")); err != nil {
		return err
	}
	return os.Rename(part, to)
}

// makeDisk writes a file system of Debian, the node's programs, its certificates and its configuration.
func (p plan) makeDisk(ctx context.Context, system, disk string) error {
	root := p.file("vm-root")
	defer func() { _ = os.RemoveAll(root) }() // else it goes with the cluster's folder
	if err := execute(ctx, "cp", "--archive", "--reflink=auto", system, root); err != nil {
		return err
	}
	v := view{Name: p.vmName(), Dir: "/etc/kubernetes", Node: p.vmAddress(), Pods: p.vmPods(), CNI: "/usr/lib/cni",
		VM: true, Gateway: p.vmGateway()}
	err := errors.Join(
		v.write(configs, "config/*", filepath.Join(root, v.Dir)),
		v.write(units, "units/*", filepath.Join(root, "etc/systemd/system")),
		os.Mkdir(filepath.Join(root, v.Dir, "pki"), 0o700),
		os.Remove(filepath.Join(root, "var/run")), os.Symlink("/run", filepath.Join(root, "var/run")),
		// With an empty file, systemd makes up an ID and does not ask the questions of a first boot.
		os.WriteFile(filepath.Join(root, "etc/machine-id"), nil, 0o644),
		os.WriteFile(filepath.Join(root, "etc/hosts"), []byte("127.0.0.1 localhost\n"), 0o644))
	for _, name := range needless {
		err = errors.Join(err, os.Symlink(os.DevNull, filepath.Join(root, "etc/systemd/system", name+".service")))
	}
	if err != nil {
		return fmt.Errorf("configuring the VM: %w", err)
	}
	for to, from := range map[string]string{
		"/usr/bin/kubelet":                 p.program("kubernetes", "kubelet"),
		"/usr/bin/containerd":              p.program("containerd", "containerd"),
		"/usr/bin/containerd-shim-runc-v2": p.program("containerd", "containerd-shim-runc-v2"),
		"/usr/bin/runc":                    p.program("runc", "runc"),
		v.Dir + "/kubelet.conf":            p.file("vm-kubelet.conf"),
		v.Dir + "/pki/ca.crt":              p.file("pki/ca.crt"),
		v.Dir + "/pki/kubelet.crt":         p.file("pki/vm-kubelet.crt"),
		v.Dir + "/pki/kubelet.key":         p.file("pki/vm-kubelet.key"),
	} {
		if err := copyFile(from, filepath.Join(root, to)); err != nil {
			return err
		}
	}
	return execute(ctx, "mke2fs", "-q", "-t", "ext4", "-d", root, disk, "6G")
}
