// Package container runs an image, or the services of a Compose file, in a container engine. It uses only the engine's API, because the
// engine may be in a virtual machine. Start with project.go.
package container

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/docker/cli/cli/config"
	"github.com/docker/cli/cli/context/docker"
	"github.com/docker/cli/cli/context/store"
	"github.com/moby/moby/api/types/system"
	"github.com/moby/moby/client"
)

// Engine is Docker, or what speaks its API.
type Engine struct {
	api  *client.Client
	info system.Info
	// Host is its address, and arch that of its processor, as Go names it.
	Host, arch string
	podman     bool
}

// answerWithin gives Docker Desktop the time to wake its virtual machine.
const answerWithin = 30 * time.Second

// Connect finds the engine as docker does. The caller closes it.
func Connect(ctx context.Context) (*Engine, error) {
	endpoint, err := findEndpoint()
	if err != nil {
		return nil, fmt.Errorf("find the container engine: %w; \"docker context ls\" lists the contexts", err)
	}
	options, err := endpoint.ClientOpts()
	if os.Getenv(client.EnvOverrideHost) != "" && strings.HasPrefix(endpoint.Host, "tcp:") && os.Getenv(client.EnvTLSVerify) != "" {
		in := func(name string) string {
			return filepath.Join(cmp.Or(os.Getenv(client.EnvOverrideCertPath), config.Dir()), name)
		}
		options = append(options, client.WithTLSClientConfig(in("ca.pem"), in("cert.pem"), in("key.pem")))
	}
	e := &Engine{Host: endpoint.Host}
	if err == nil {
		e.api, err = client.New(options...)
	}
	if err == nil {
		err = e.readInfo(ctx)
	}
	if err != nil {
		return nil, fmt.Errorf("no container engine can be used at %s: %w\n  Start Docker or Podman's socket, or name it with DOCKER_HOST", e.Host, err)
	}
	return e, nil
}

func (e *Engine) readInfo(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	version, err := e.api.ServerVersion(ctx, client.ServerVersionOptions{})
	if err != nil {
		return err
	}
	if version.Os != "linux" {
		return fmt.Errorf("it runs %s containers; switch it to Linux containers", version.Os)
	}
	info, err := e.api.Info(ctx, client.InfoOptions{})
	e.info, e.arch, e.podman = info.Info, version.Arch, strings.Contains(fmt.Sprint(version.Components), "Podman")
	return err
}

// findEndpoint tries DOCKER_HOST, DOCKER_CONTEXT, the current context, and then the usual sockets.
func findEndpoint() (endpoint docker.Endpoint, err error) {
	if endpoint.Host = os.Getenv(client.EnvOverrideHost); endpoint.Host != "" {
		return endpoint, nil
	}
	folder := cmp.Or(os.Getenv(config.EnvOverrideConfigDir), config.Dir())
	settings, _ := config.Load(folder) // docker goes on without them too
	name := cmp.Or(os.Getenv("DOCKER_CONTEXT"), settings.CurrentContext, "default")
	if name == "default" {
		endpoint.Host = usualSocket()
		return endpoint, nil
	}
	contexts := store.New(filepath.Join(folder, "contexts"),
		store.NewConfig(nil, store.EndpointTypeGetter(docker.DockerEndpoint, func() any { return &docker.EndpointMeta{} })))
	found, err := contexts.GetMetadata(name)
	if err == nil {
		endpoint.EndpointMeta, err = docker.EndpointFromContext(found)
	}
	if err != nil {
		return endpoint, err
	}
	return docker.WithTLSData(contexts, name, endpoint.EndpointMeta)
}

func usualSocket() string {
	own := cmp.Or(os.Getenv("XDG_RUNTIME_DIR"), "/run")
	for _, path := range []string{"/var/run/docker.sock", own + "/docker.sock", own + "/podman/podman.sock", "/run/podman/podman.sock"} {
		if _, err := os.Stat(path); err == nil {
			return "unix://" + path
		}
	}
	return client.DefaultDockerHost
}

// Close ends the connections.
func (e *Engine) Close() { _ = e.api.Close() } // it only closes idle ones
