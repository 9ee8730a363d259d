package image

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/plimsoll/plimsoll/internal/executable"
)

const (
	// kindAnswersWithin limits a question to kind, whose container engine may hang.
	kindAnswersWithin = 15 * time.Second
	// kindLoadsWithin limits the loading of an image, which usually takes a few seconds.
	kindLoadsWithin = 10 * time.Minute
)

// Kind is a cluster that the program kind manages from this machine, so its nodes can get an image without a registry.
type Kind struct {
	// Cluster is the name that "kind --name" takes.
	Cluster string
	// Image is the name that Plimsoll's image has on the nodes after Load.
	Image string

	version   string
	authority string
}

// loaded has a key for each Kind that this process has loaded, because a run of many workloads needs the image once.
var loaded sync.Map

// FindKind returns the cluster of kind that config leads to. It returns nil if nothing suggests kind, and an error if
// something does but kind does not confirm it.
//
// The proof is the cluster's certificate authority. Any context can be called kind-NAME, and the role edit may not read
// the provider IDs of the nodes.
func FindKind(ctx context.Context, contextName string, config *rest.Config, version string) (*Kind, error) {
	if !strings.HasPrefix(contextName, "kind-") && !IsOnThisMachine(config.Host) {
		return nil, nil // so runs in other clusters never wait for a container engine
	}
	config = rest.CopyConfig(config)
	if err := rest.LoadTLSFiles(config); err != nil || len(config.CAData) == 0 {
		return nil, errors.New(`the kubeconfig has no certificate authority; use that of "kind get kubeconfig"`)
	}
	names, err := runKind(ctx, kindAnswersWithin, "get", "clusters")
	if err != nil {
		return nil, err
	}
	var failures []error
	for name := range strings.FieldsSeq(string(names)) {
		authority, err := authorityOfKind(ctx, name)
		if len(authority) > 0 && bytes.Contains(config.CAData, authority) {
			k := &Kind{Cluster: name, version: version, authority: string(authority)}
			if k.Image, err = nameForKind(version); err != nil {
				return nil, err
			}
			return k, nil
		}
		failures = append(failures, err) // a stopped cluster must not hide the next one
	}
	unknown := errors.New(`it is not among those of "kind get clusters"; run plimsoll where kind runs`)
	return nil, errors.Join(unknown, errors.Join(failures...))
}

// IsOnThisMachine reports whether the URL of an API server has an address that kind gives its clusters.
func IsOnThisMachine(server string) bool {
	u, err := url.Parse(server)
	if err != nil || u.Scheme != "https" {
		return false
	}
	address := net.ParseIP(u.Hostname())
	return u.Hostname() == "localhost" || address.IsLoopback() || address.IsUnspecified()
}

// authorityOfKind returns the certificate authority of kind's cluster with this name.
func authorityOfKind(ctx context.Context, cluster string) ([]byte, error) {
	text, err := runKind(ctx, kindAnswersWithin, "get", "kubeconfig", "--name", cluster)
	if err != nil {
		return nil, err
	}
	config, err := clientcmd.RESTConfigFromKubeConfig(text)
	if err != nil {
		return nil, fmt.Errorf(`read the output of "kind get kubeconfig": %w`, err)
	}
	return bytes.TrimSpace(config.CAData), nil
}

// nameForKind returns a name whose tag has a hash of the running program. So the name is known before anything is
// packed, and the nodes never run an earlier build of the same version.
func nameForKind(version string) (string, error) {
	hash, err := executable.SHA256()
	if err != nil {
		return "", err
	}
	return archiveName + tagOf(version) + "-" + hash[:12], nil
}

// Load packs Plimsoll's image for the architecture, and gives it to all nodes.
func (k Kind) Load(ctx context.Context, arch string, say func(string)) error {
	if _, done := loaded.Load(k); done {
		return nil
	}
	own, err := PackFor(ctx, k.version, say, arch)
	if err != nil {
		return err
	}
	scratch, err := os.MkdirTemp("", "plimsoll-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(scratch) }() // the system clears its temporary files too
	archive := filepath.Join(scratch, "plimsoll.tar")
	if err := writeWhole(archive, func(w io.Writer) error { return own.WriteAs(w, k.Image) }); err != nil {
		return err
	}
	if _, err := runKind(ctx, kindLoadsWithin, "load", "image-archive", archive, "--name", k.Cluster); err != nil {
		return err
	}
	loaded.Store(k, true)
	return nil
}

// runKind runs kind, and returns its standard output. An error has what kind wrote to standard error.
func runKind(ctx context.Context, within time.Duration, args ...string) ([]byte, error) {
	if _, err := exec.LookPath("kind"); err != nil {
		return nil, errors.New("the program kind is not in the PATH; install it from https://kind.sigs.k8s.io")
	}
	ctx, cancel := context.WithTimeoutCause(ctx, within, fmt.Errorf("no answer in %v", within))
	defer cancel()
	command := exec.CommandContext(ctx, "kind", args...)
	command.WaitDelay = time.Second // the engine's client may outlive kind, and keep the pipes open
	out, err := command.Output()
	if err == nil {
		return out, nil
	}
	if exit, exited := errors.AsType[*exec.ExitError](err); exited {
		err = fmt.Errorf("%w: %s", err, bytes.TrimSpace(exit.Stderr))
	}
	if ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	return nil, fmt.Errorf("kind %s %s: %w", args[0], args[1], err)
}
