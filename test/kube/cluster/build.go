//go:build linux

package main

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// set is the programs of one module below binaries/, whose go.mod and go.sum pin the versions.
type set struct {
	// packages by the name of the program; "." is the module's own.
	packages map[string]string
	// links are further names of a program that acts by its name.
	links map[string]string
	// files to copy from modules that the set requires, as "module:pattern".
	files []string
	cgo   bool
	tags  string
	// linkerFlags are added to those that strip the program.
	linkerFlags string
}

const binaries = "test/kube/binaries"

// sets is all a cluster can run.
var sets = map[string]set{
	"kubernetes": {
		packages: map[string]string{"hyperkube": "."},
		links: map[string]string{"etcd": "hyperkube", "kube-apiserver": "hyperkube", "kube-controller-manager": "hyperkube",
			"kube-scheduler": "hyperkube", "kube-proxy": "hyperkube", "kubelet": "hyperkube", "kubectl": "hyperkube"},
		// Helm compares a chart's kubeVersion with the version that the API server reports.
		linkerFlags: "-X k8s.io/component-base/version.gitVersion=v1.38.0 " +
			"-X k8s.io/component-base/version.gitMajor=1 -X k8s.io/component-base/version.gitMinor=38",
	},
	"containerd": {packages: map[string]string{
		"containerd":              "github.com/containerd/containerd/v2/cmd/containerd",
		"containerd-shim-runc-v2": "github.com/containerd/containerd/v2/cmd/containerd-shim-runc-v2",
		"ctr":                     "github.com/containerd/containerd/v2/cmd/ctr",
	}},
	"runc": {packages: map[string]string{"runc": "github.com/opencontainers/runc"}, cgo: true, tags: "seccomp"},
	"metrics-server": {packages: map[string]string{
		"metrics-server": "sigs.k8s.io/metrics-server/cmd/metrics-server",
	}},
	"coredns": {packages: map[string]string{"coredns": "."}},
	"vpa": {
		packages: map[string]string{
			"recommender":          "k8s.io/autoscaler/vertical-pod-autoscaler/pkg/recommender",
			"updater":              "k8s.io/autoscaler/vertical-pod-autoscaler/pkg/updater",
			"admission-controller": "k8s.io/autoscaler/vertical-pod-autoscaler/pkg/admission-controller",
		},
	},
	"kube-network-policies": {packages: map[string]string{
		"kube-network-policies": "sigs.k8s.io/kube-network-policies/cmd",
	}},
	"keda": {
		packages: map[string]string{
			"operator": "github.com/kedacore/keda/v2/cmd/operator",
			"adapter":  "github.com/kedacore/keda/v2/cmd/adapter",
		},
		files: []string{
			"github.com/kedacore/keda/v2:config/crd/bases/eventing.keda.sh_cloudeventsources.yaml",
			"github.com/kedacore/keda/v2:config/crd/bases/eventing.keda.sh_clustercloudeventsources.yaml",
			"github.com/kedacore/keda/v2:config/crd/bases/keda.sh_clustertriggerauthentications.yaml",
			"github.com/kedacore/keda/v2:config/crd/bases/keda.sh_scaledjobs.yaml",
		},
	},
	"argo-rollouts": {
		packages: map[string]string{"rollouts-controller": "github.com/argoproj/argo-rollouts/cmd/rollouts-controller"},
		files: []string{
			"github.com/argoproj/argo-rollouts:manifests/crds/analysis-run-crd.yaml",
			"github.com/argoproj/argo-rollouts:manifests/crds/analysis-template-crd.yaml",
			"github.com/argoproj/argo-rollouts:manifests/crds/cluster-analysis-template-crd.yaml",
			"github.com/argoproj/argo-rollouts:manifests/crds/experiment-crd.yaml",
		},
	},
	"flagger": {
		packages: map[string]string{"flagger": "github.com/fluxcd/flagger/cmd/flagger"},
		files:    []string{"github.com/fluxcd/flagger:artifacts/flagger/crd.yaml"},
	},
	"kube-state-metrics": {packages: map[string]string{"kube-state-metrics": "k8s.io/kube-state-metrics/v2"}},
	"kyverno": {
		packages: map[string]string{"kyverno": "github.com/kyverno/kyverno/cmd/kyverno"},
		files:    []string{"github.com/kyverno/kyverno:config/crds/*/*.yaml"},
	},
	"crds": {files: []string{
		"github.com/kedacore/keda/v2:config/crd/bases/keda.sh_scaledobjects.yaml",
		"github.com/kedacore/keda/v2:config/crd/bases/keda.sh_triggerauthentications.yaml",
		"github.com/argoproj/argo-rollouts:manifests/crds/rollout-crd.yaml",
		"k8s.io/autoscaler/vertical-pod-autoscaler:deploy/vpa-v1-crd-gen.yaml",
	}},
}

// order has the sets that every cluster needs. A test that needs another one builds it.
var order = []string{"kubernetes", "containerd", "runc", "metrics-server", "coredns", "crds"}

func cacheDir() (string, error) {
	dir, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("finding the cache: %w", err)
	}
	return filepath.Join(dir, "plimsoll", "cluster"), nil
}

// findPrograms returns the folder of every set, built or not, and those of names that are not built yet. A folder's name is a hash
// of go.mod and go.sum, or the version of conda-forge's Kubernetes.
func findPrograms(repository string, names []string) (folders map[string]string, missing []string, err error) {
	cache, err := cacheDir()
	if err != nil {
		return nil, nil, err
	}
	folders = map[string]string{}
	for name := range sets {
		key, err := sources(filepath.Join(repository, binaries, name))
		if err != nil {
			return nil, nil, err
		}
		folders[name] = filepath.Join(cache, name+"-"+key)
	}
	if version := condaVersion(); version != "" {
		folders["kubernetes"] = condaFolder(cache, version)
	}
	for _, name := range names {
		if folders[name] == "" {
			return nil, nil, fmt.Errorf("unknown set of programs %q, one of: %s", name, strings.Join(slices.Sorted(maps.Keys(sets)), ", "))
		}
		if !exists(folders[name]) {
			missing = append(missing, name)
		}
	}
	return folders, missing, nil
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// build builds the missing ones of these sets, and names them on stderr.
func build(ctx context.Context, repository string, names []string) error {
	cache, err := cacheDir()
	if err != nil {
		return err
	}
	if err := os.MkdirAll(cache, 0o755); err != nil {
		return fmt.Errorf("making the cache: %w", err)
	}
	unlock, err := lock(cache)
	if err != nil {
		return err
	}
	defer unlock()
	folders, missing, err := findPrograms(repository, names)
	if err != nil {
		return err
	}
	for _, name := range missing {
		if version := condaVersion(); name == "kubernetes" && version != "" {
			if err := installKubernetes(ctx, version, folders[name]); err != nil {
				return err
			}
			continue
		}
		fmt.Fprintln(os.Stderr, "building", name, "(kept in "+folders[name]+")")
		if err := sets[name].build(ctx, filepath.Join(repository, binaries, name), folders[name]); err != nil {
			return fmt.Errorf("%w: building %s: %w", errUnable, name, err)
		}
	}
	return nil
}

// buildAndPrint builds these sets and prints the folder of each. Without names it builds what every cluster needs.
func buildAndPrint(ctx context.Context, repository string, names []string) error {
	if len(names) == 0 {
		return build(ctx, repository, order)
	}
	if err := build(ctx, repository, names); err != nil {
		return err
	}
	folders, _, err := findPrograms(repository, names)
	for _, name := range names {
		fmt.Println(folders[name])
	}
	return err
}

// sources is a short hash over the files in a module's folder.
func sources(dir string) (string, error) {
	files, err := filepath.Glob(filepath.Join(dir, "*"))
	if err != nil || len(files) == 0 {
		return "", fmt.Errorf("no sources in %s", dir)
	}
	h := sha256.New()
	for _, name := range files {
		f, err := os.Open(name)
		if err != nil {
			return "", fmt.Errorf("reading the sources: %w", err)
		}
		_, err = io.Copy(h, f)
		if err := errors.Join(err, f.Close()); err != nil {
			return "", fmt.Errorf("reading the sources: %w", err)
		}
	}
	return fmt.Sprintf("%.6x", h.Sum(nil)), nil
}

// build renames the folder to to when it is whole.
func (s set) build(ctx context.Context, from, to string) error {
	part := to + ".part"
	if err := os.RemoveAll(part); err != nil {
		return err
	}
	if err := os.Mkdir(part, 0o755); err != nil {
		return err
	}
	for program, source := range s.packages {
		if err := s.compile(ctx, from, filepath.Join(part, program), source); err != nil {
			return err
		}
	}
	for link, program := range s.links {
		if err := os.Symlink(program, filepath.Join(part, link)); err != nil {
			return err
		}
	}
	for _, file := range s.files {
		if err := fetch(ctx, from, part, file); err != nil {
			return err
		}
	}
	return os.Rename(part, to)
}

func (s set) compile(ctx context.Context, from, to, source string) error {
	cmd := exec.CommandContext(ctx, "go", "build", "-trimpath", "-ldflags=-s -w "+s.linkerFlags, "-tags="+s.tags,
		"-o", to, source)
	cgo := "CGO_ENABLED=0"
	if s.cgo {
		cgo = "CGO_ENABLED=1"
	}
	// A go.work or flags of the caller would build something else than go.sum pins.
	cmd.Env = append(os.Environ(), cgo, "GOFLAGS=-mod=readonly", "GOWORK=off", "GOBIN=")
	cmd.Dir = from
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("go build %s: %w\n%s", source, err, tail(out, 2000))
	}
	return nil
}

// fetch copies files out of a module that the module at from pins.
func fetch(ctx context.Context, from, to, file string) error {
	module, pattern, _ := strings.Cut(file, ":")
	cmd := exec.CommandContext(ctx, "go", "mod", "download", "-json", module)
	cmd.Dir = from
	cmd.Env = append(os.Environ(), "GOFLAGS=-mod=readonly", "GOWORK=off")
	out, err := cmd.Output()
	if err != nil {
		return fmt.Errorf("go mod download %s: %w\n%s", module, err, tail(out, 2000))
	}
	var found struct{ Dir string }
	if err := json.Unmarshal(out, &found); err != nil {
		return fmt.Errorf("go mod download %s: %w", module, err)
	}
	paths, err := filepath.Glob(filepath.Join(found.Dir, pattern))
	if err != nil || len(paths) == 0 {
		return errors.Join(fmt.Errorf("module %s has no %s", module, pattern), err)
	}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err := errors.Join(err, os.WriteFile(filepath.Join(to, filepath.Base(path)), text, 0o644)); err != nil {
			return err
		}
	}
	return nil
}

func tail(text []byte, n int) []byte { return text[max(0, len(text)-n):] }

// lock waits for whoever holds the folder.
func lock(dir string) (unlock func(), err error) {
	f, err := os.Open(dir)
	if err != nil {
		return nil, fmt.Errorf("locking %s: %w", dir, err)
	}
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX); err != nil {
		return nil, errors.Join(fmt.Errorf("locking %s: %w", dir, err), f.Close())
	}
	return func() { _ = f.Close() }, nil // closing releases the lock, and a read-only file has nothing to lose
}
