//go:build linux

package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// The versions that conda-forge has built. To install them takes a minute; to compile Kubernetes takes 5 to 20.
const (
	condaKubernetes = "1.34.3"
	condaEtcd       = "3.4.16"
)

// condaVersion is the Kubernetes to take from conda-forge, or "" for the one of binaries/kubernetes. PLIMSOLL_KUBERNETES is "source"
// or a version, which is then required.
func condaVersion() (version string, required bool) {
	switch asked := os.Getenv("PLIMSOLL_KUBERNETES"); asked {
	case "":
		return condaKubernetes, false
	case "source":
		return "", false
	default:
		return asked, true
	}
}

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
