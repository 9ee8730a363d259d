// Package compose reads Compose files, and says what in them could reach the user's own containers and data.
package compose

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/cli"
	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/types"
	"github.com/sirupsen/logrus"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/scenarios"
)

// mostServices is as many workloads as the search of an application was simulated with.
const mostServices = 50

var composeKey, scenarioKey = regexp.MustCompile(`(?m)^"?(services|include)"? *:`), regexp.MustCompile(`(?m)^\s*"?workload"? *:`)

// IsFile tells a Compose file from a scenario file, also if it has mistakes. It does not read a pipe, which can be read only once.
func IsFile(path string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return err != nil && hasUsualName(path)
	}
	text, _ := input.ReadText(path, nil, input.MaxScenarioFile) // its reader reports the error
	return composeKey.Match(text) || hasUsualName(path) && !scenarioKey.Match(text)
}

func hasUsualName(path string) bool {
	return slices.Contains(cli.DefaultFileNames, filepath.Base(path))
}

// WithOverride adds the override file that "docker compose up" would read beside path.
func WithOverride(path string) []string {
	for _, name := range cli.DefaultOverrideFileNames {
		override := filepath.Join(filepath.Dir(path), name)
		if _, err := os.Stat(override); err == nil && hasUsualName(path) {
			return []string{path, override}
		}
	}
	return []string{path}
}

// Read merges the files as Compose does, with the variables of this process and of .env. warn gets variables that are not set.
func Read(ctx context.Context, paths []string, warn func(string)) (*types.Project, error) {
	logrus.SetOutput(io.Discard) // compose-go has no other way to warn
	defer logrus.StandardLogger().ReplaceHooks(logrus.StandardLogger().ReplaceHooks(logrus.LevelHooks{logrus.WarnLevel: {warnings(warn)}}))
	p, err := load(ctx, paths)
	if err != nil {
		return nil, fault.BadInput(fmt.Errorf("the Compose file %s: %w", strings.Join(paths, " with "), err))
	}
	for name, s := range p.Services {
		if s.GetScale() == 0 {
			p = p.WithServicesDisabled(name)
		}
	}
	if n := len(p.Services); n == 0 || n > mostServices {
		return nil, fault.BadInput(fmt.Errorf("%s starts %d services, and a test takes 1 to %d: choose them with profiles and COMPOSE_PROFILES",
			paths[0], n, mostServices))
	}
	return p.WithoutUnresolvedOptionalDependencies().WithoutUnnecessaryResources(), nil
}

func load(ctx context.Context, paths []string) (*types.Project, error) {
	var files []types.ConfigFile
	for _, path := range paths {
		text, err := input.ReadText(path, nil, input.MaxScenarioFile)
		if err != nil {
			return nil, err
		}
		files = append(files, types.ConfigFile{Filename: path, Content: text})
	}
	options, err := cli.NewProjectOptions(paths, cli.WithOsEnv, cli.WithEnvFiles(), func(o *cli.ProjectOptions) error { return tooLarge(o.EnvFiles...) },
		cli.WithDotEnv)
	if err != nil {
		return nil, err
	}
	folder, err := options.GetWorkingDir()
	if err != nil {
		return nil, err
	}
	env := options.Environment
	p, err := loader.LoadWithContext(ctx, types.ConfigDetails{WorkingDir: folder, ConfigFiles: files, Environment: env}, func(o *loader.Options) {
		name := env["COMPOSE_PROJECT_NAME"]
		o.SetProjectName(cmp.Or(name, loader.NormalizeProjectName(filepath.Base(folder)), "default"), name != "")
		o.Profiles = strings.Fields(strings.ReplaceAll(env["COMPOSE_PROFILES"], ",", " "))
		o.ResourceLoaders, o.SkipResolveEnvironment = []loader.ResourceLoader{&sizeGuard{folders: []string{folder}}}, true
	})
	if err != nil {
		return nil, err
	}
	for _, s := range p.Services {
		for _, f := range s.EnvFiles {
			if err := tooLarge(f.Path); err != nil {
				return nil, err
			}
		}
	}
	return p.WithServicesEnvironmentResolved(false)
}

type warnings func(string)

func (warnings) Levels() []logrus.Level { return []logrus.Level{logrus.WarnLevel} }

func (warn warnings) Fire(e *logrus.Entry) error {
	warn("warning: " + e.Message)
	return nil
}

// OfImage is a project whose only service runs that image, with the command and the variables of c.
func OfImage(image string, c scenarios.Container) *types.Project {
	s := types.ServiceConfig{Name: c.Name}
	s.Image, s.Environment, s.Networks = image, types.MappingWithEquals{}, map[string]*types.ServiceNetworkConfig{"default": nil}
	if len(c.Command) > 0 {
		s.Entrypoint, s.Command = c.Command[:1], c.Command[1:]
	}
	for _, v := range c.Env {
		s.Environment[v.Name] = new(v.Value.Reveal())
	}
	return &types.Project{Services: types.Services{s.Name: s}, Networks: types.Networks{"default": {}}}
}

// Ends is true for a service whose end another service waits for, such as a migration.
func Ends(p *types.Project, service string) bool {
	for _, s := range p.Services {
		if s.DependsOn[service].Condition == types.ServiceConditionCompletedSuccessfully {
			return true
		}
	}
	return false
}

// ImageNames are the names under which an engine may have the image of a service. Compose 1 and Podman join a built one with _.
func ImageNames(p *types.Project, s types.ServiceConfig) []string {
	if s.Image != "" {
		return []string{s.Image}
	}
	return []string{strings.ToLower(p.Name + "-" + s.Name), strings.ToLower(p.Name + "_" + s.Name)}
}

// Resources has the limits of a service, and its reservations as requests.
func Resources(s types.ServiceConfig) scenarios.Resources {
	deploy := cmp.Or(s.Deploy, &types.DeployConfig{}).Resources
	limit, reserved := cmp.Or(deploy.Limits, &types.Resource{}), cmp.Or(deploy.Reservations, &types.Resource{})
	milli := func(cores float32) scenarios.MilliCPU { return scenarios.MilliCPU(math.Round(1000 * float64(cores))) }
	return scenarios.Resources{
		CPULimit: milli(cmp.Or(float32(limit.NanoCPUs), s.CPUS)), MemoryLimit: scenarios.Bytes(max(cmp.Or(limit.MemoryBytes, s.MemLimit), 0)),
		CPURequest: milli(float32(reserved.NanoCPUs)), MemoryRequest: scenarios.Bytes(cmp.Or(reserved.MemoryBytes, s.MemReservation)),
	}
}

// Files are the secrets and configs of a service, by their path in its container.
func Files(p *types.Project, s types.ServiceConfig) map[string]types.FileObjectConfig {
	all := map[string]types.FileObjectConfig{}
	add := func(folder, target string, f types.FileObjectConfig) {
		if !strings.HasPrefix(target, "/") {
			target = folder + target
		}
		all[target] = f
	}
	for _, use := range s.Secrets {
		add("/run/secrets/", cmp.Or(use.Target, use.Source), types.FileObjectConfig(p.Secrets[use.Source]))
	}
	for _, use := range s.Configs {
		add("/", cmp.Or(use.Target, use.Source), types.FileObjectConfig(p.Configs[use.Source]))
	}
	return all
}
