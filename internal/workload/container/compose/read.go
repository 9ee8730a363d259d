// Package compose reads Compose files, and says what in them could reach the user's own containers and data.
package compose

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"math"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/types"
	"github.com/sirupsen/logrus"
	"go.yaml.in/yaml/v4"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Read merges the files of w as Compose does, with the variables of this process and of .env, and keeps the services that a test of w
// starts. allowed are the words of --allow. warn gets variables that are not set, and services that are left out.
func Read(ctx context.Context, w scenarios.Workload, allowed []string, warn func(string)) (*types.Project, error) {
	var said []string
	logrus.SetOutput(io.Discard) // compose-go has no other way to warn
	hook := warnings(func(text string) { said = append(said, text) })
	defer logrus.StandardLogger().ReplaceHooks(logrus.StandardLogger().ReplaceHooks(logrus.LevelHooks{logrus.WarnLevel: {hook}}))
	p, files, err := load(ctx, w.Compose)
	if err == nil {
		p, err = choose(p, w, allowed, hook)
	}
	said = slices.Compact(slices.Sorted(slices.Values(said)))
	if err != nil {
		return nil, fault.BadInput(fmt.Errorf("the Compose file %s: %w%s", strings.Join(w.Compose, " with "), err, unsetIn(files, said)))
	}
	for _, text := range said {
		warn(text)
	}
	return p, nil
}

// unsetIn has a line for each variable that compose-go has warned of, with the services that use it.
func unsetIn(files []types.ConfigFile, said []string) (lines string) {
	for _, m := range regexp.MustCompile(`"(\w+)" variable is not set`).FindAllStringSubmatch(strings.Join(said, "\n"), -1) {
		var users []string
		use := regexp.MustCompile(`\$\{?` + m[1] + `\b`)
		for _, f := range files {
			var written struct{ Services map[string]any }
			_ = yaml.Unmarshal(f.Content, &written) // compose-go has named its mistakes
			for _, name := range slices.Sorted(maps.Keys(written.Services)) {
				if use.MatchString(fmt.Sprint(written.Services[name])) {
					users = append(users, name)
				}
			}
		}
		lines += "\n  The variable " + m[1] + " is not set"
		if len(users) > 0 {
			lines += ", and is used by service " + strings.Join(users, ", ")
		}
		lines += ". Export it, or set it in .env"
	}
	return lines
}

func load(ctx context.Context, paths []string) (_ *types.Project, files []types.ConfigFile, err error) {
	for _, path := range paths {
		text, err := input.ReadText(path, nil, input.MaxScenarioFile)
		if err != nil {
			return nil, nil, err
		}
		files = append(files, types.ConfigFile{Filename: path, Content: text})
	}
	folder, _ := filepath.Abs(filepath.Dir(paths[0])) // it was read
	env, err := variables(upFolder(filepath.Join(folder, filepath.Base(paths[0]))), folder)
	if err != nil {
		return nil, nil, err
	}
	p, err := loader.LoadWithContext(ctx, types.ConfigDetails{WorkingDir: folder, ConfigFiles: files, Environment: env}, func(o *loader.Options) {
		name := env["COMPOSE_PROJECT_NAME"]
		o.SetProjectName(cmp.Or(name, loader.NormalizeProjectName(filepath.Base(folder)), "default"), name != "")
		o.Profiles = strings.Fields(strings.ReplaceAll(env["COMPOSE_PROFILES"], ",", " "))
		o.ResourceLoaders, o.SkipResolveEnvironment = []loader.ResourceLoader{&sizeGuard{folders: []string{folder}}}, true
	})
	return p, files, err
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
func Ends(p *types.Project, name string) bool {
	return Awaited(p, name, "service_completed_successfully")
}

// Awaited is true if another service waits for that condition of this one; "" is any.
func Awaited(p *types.Project, service, condition string) bool {
	return len(p.Services.Filter(func(s types.ServiceConfig) bool {
		how, waits := s.DependsOn[service]
		return waits && (condition == "" || condition == how.Condition)
	})) > 0
}

// ImageNames are the names under which an engine may have the image of a service. Compose 1 and Podman join a built one with _.
func ImageNames(p *types.Project, s types.ServiceConfig) []string {
	if s.Image != "" {
		return []string{s.Image}
	}
	return []string{strings.ToLower(p.Name + "-" + s.Name), strings.ToLower(p.Name + "_" + s.Name)}
}

// Names are those by which other services reach s. Compose 1 and Podman join the name of a container with _.
func Names(p *types.Project, s types.ServiceConfig) []string {
	names := strings.Fields(s.Name + " " + s.ContainerName + " " + s.Hostname)
	if s.ContainerName == "" && p.Name != "" {
		names = append(names, p.Name+"-"+s.Name+"-1", p.Name+"_"+s.Name+"_1")
	}
	return names
}

// Resources has the limits of a service, and its reservations as requests.
func Resources(s types.ServiceConfig) scenarios.Resources {
	deploy := cmp.Or(s.Deploy, &types.DeployConfig{}).Resources
	limit, reserved := cmp.Or(deploy.Limits, &types.Resource{}), cmp.Or(deploy.Reservations, &types.Resource{})
	milli := func(cores float32) scenarios.MilliCPU { return scenarios.MilliCPU(math.Round(1000 * float64(cores))) }
	quota := float32(max(s.CPUQuota, 0)) / float32(cmp.Or(s.CPUPeriod, 100_000))
	return scenarios.Resources{
		CPULimit: milli(cmp.Or(float32(limit.NanoCPUs), s.CPUS, quota)), MemoryLimit: scenarios.Bytes(max(cmp.Or(limit.MemoryBytes, s.MemLimit), 0)),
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
