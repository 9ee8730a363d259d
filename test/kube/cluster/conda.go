//go:build linux

package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// condaEtcd is the version of etcd that conda-forge has built.
const condaEtcd = "3.4.16"

// condaVersion returns the older Kubernetes to take from conda-forge, or "" for the one of binaries/kubernetes.
func condaVersion() string { return os.Getenv("PLIMSOLL_KUBERNETES") }

func condaFolder(cache, version string) string { return filepath.Join(cache, "kubernetes-"+version) }

// installKubernetes fills a folder with the same programs as the set "kubernetes" has, and renames it to to when it is whole.
func installKubernetes(ctx context.Context, version, to string) error {
	if _, err := exec.LookPath("micromamba"); err != nil {
		return fmt.Errorf("conda-forge's Kubernetes %s needs micromamba: %w", version, err)
	}
	fmt.Fprintln(os.Stderr, "installing Kubernetes", version, "from conda-forge (kept in "+to+")")
	part := to + ".part"
	if err := os.RemoveAll(part); err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(part) }() // gone already unless something failed
	if err := execute(ctx, "micromamba", "create", "--yes", "--quiet", "--prefix", filepath.Join(part, "conda"),
		"--override-channels", "--channel", "conda-forge",
		"kubernetes-server=="+version, "kubernetes-client=="+version, "etcd=="+condaEtcd); err != nil {
		return err
	}
	for program := range sets["kubernetes"].links {
		if err := os.Symlink(filepath.Join("conda", "bin", program), filepath.Join(part, program)); err != nil {
			return err
		}
	}
	return os.Rename(part, to)
}
