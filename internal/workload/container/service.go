package container

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
	"github.com/moby/moby/client"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/internal/workload/container/compose"
	"github.com/plimsoll/plimsoll/scenarios"
)

// service is one of a project, as its file and its image describe it.
type service struct {
	types.ServiceConfig
	image     client.ImageInspectResult
	resources scenarios.Resources
	// measuredAs is the name of its container in trials; empty if it only runs beside those that are measured.
	measuredAs string
	// deaf: it opened none of its ports in the first trial, like a worker in the image of a web server. listens: it did.
	deaf, listens bool
	// now is its container; guarded by Project.mu.
	now instance
}

func (e *Engine) inspect(ctx context.Context, p *types.Project, name string, say func(string)) (s *service, err error) {
	s = &service{ServiceConfig: p.Services[name], resources: compose.Resources(p.Services[name])}
	if s.image, err = e.imageOf(ctx, p, s.ServiceConfig, say); err != nil {
		return nil, err
	}
	if s.image.Config == nil || len(s.program().Command) == 0 {
		return nil, fault.BadInput(fmt.Errorf("the image of %s has no command; give it one", name))
	}
	return s, nil
}

// program is what the container runs: the file's settings over those of the image.
func (s *service) program() runtimes.Program {
	entrypoint, command, env := s.image.Config.Entrypoint, s.image.Config.Cmd, types.NewMapping(s.image.Config.Env)
	if s.Entrypoint != nil {
		entrypoint, command = s.Entrypoint, nil
	}
	if s.Command != nil {
		command = s.Command
	}
	if slices.Equal(entrypoint, []string{""}) {
		entrypoint = nil
	}
	for name, value := range s.Environment {
		if delete(env, name); value != nil {
			env[name] = *value
		}
	}
	return runtimes.Program{Image: s.Image, Command: slices.Concat(entrypoint, command), Env: env}
}

// ports are the TCP ports that the file names, or else those of the image.
func (s *service) ports() (all []int) {
	named := slices.Clone([]string(s.Expose))
	for _, p := range s.Ports {
		named = append(named, fmt.Sprintf("%d/%s", p.Target, p.Protocol))
	}
	if len(named) == 0 {
		named = slices.Collect(maps.Keys(s.image.Config.ExposedPorts))
	}
	for _, text := range named {
		if port, err := strconv.Atoi(strings.TrimSuffix(text, "/tcp")); err == nil {
			all = append(all, port)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(all)))
}

// Port is the only TCP port of a service. If it has none or several, the error asks for one.
func (e *Engine) Port(ctx context.Context, p *types.Project, name string, say func(string)) (int, error) {
	s, err := e.inspect(ctx, p, name, say)
	if err != nil {
		return 0, err
	}
	ports, has := s.ports(), "no port"
	if len(ports) == 1 {
		return ports[0], nil
	} else if len(ports) > 1 {
		has = "the ports " + strings.ReplaceAll(strings.Trim(fmt.Sprint(ports), "[]"), " ", ", ")
	}
	return 0, fault.BadInput(fmt.Errorf("%s declares %s; say with --port which port of its container gets the requests", name, has))
}

// healthCheck is the command of the file or of the image; nil if there is none.
func (s *service) healthCheck() []string {
	var test []string
	if h := s.image.Config.Healthcheck; h != nil {
		test = h.Test
	}
	if h := s.HealthCheck; h != nil && h.Disable {
		return nil
	} else if h != nil && len(h.Test) > 0 {
		test = h.Test
	}
	switch {
	case len(test) < 2:
		return nil
	case test[0] == "CMD-SHELL":
		return append([]string{"/bin/sh", "-c"}, test[1:]...)
	}
	return test[1:]
}
