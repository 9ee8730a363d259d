package compose

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
	"github.com/distribution/reference"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/scenarios"
)

// mostServices is as many workloads as the search of an application was simulated with.
const mostServices = 50

// choose leaves in p.Services those that a test of w starts. A service that only may be needed is left out if Check would refuse it.
func choose(p *types.Project, w scenarios.Workload, allowed []string, warn func(string)) (*types.Project, error) {
	all, named, entry := p.AllServices(), slices.Clone(w.With), w.Containers[0].Name
	for _, c := range w.Containers {
		named = append(named, c.Name)
	}
	for _, name := range slices.Concat(named, w.Without) {
		if has := strings.Join(slices.Sorted(maps.Keys(all)), ", "); entry == "" {
			return nil, fmt.Errorf("which service gets the requests? It has %s\n  --entry NAME tunes all services under that load, and --service NAME only that service", has)
		} else if all[name].Name == "" {
			return nil, fmt.Errorf("it has no service %q, but %s", name, has)
		} else if slices.Contains(named, name) && slices.Contains(w.Without, name) {
			return nil, fmt.Errorf("service %s can't be both started and left out: remove it from --without or workload.without", name)
		}
	}
	p, _ = p.WithServicesEnabled(entry) // it never fails
	maps.DeleteFunc(p.Services, func(name string, s types.ServiceConfig) bool {
		return s.GetScale() == 0 && !slices.Contains(named, name) || slices.Contains(w.Without, name)
	})
	test := *p
	test.Services, test.Networks = types.Services{}, maps.Collect(maps.All(p.Networks)) // those may be nil
	for _, name := range named {
		if err := addService(&test, p, w.Without, name); err != nil {
			return nil, err
		}
	}
	mayBeNeeded := func(name string) bool {
		undeclared := (len(all[entry].DependsOn) == 0 || !Awaited(p, name, "")) && (storeImage.MatchString(all[name].Image) || usualName.MatchString(name))
		return test.Services[name].Name == "" && (w.Services != scenarios.NeededServices || undeclared || namesHost(&test, Names(p, all[name])))
	}
	for open := p.ServiceNames(); slices.ContainsFunc(open, mayBeNeeded); {
		i, more := slices.IndexFunc(open, mayBeNeeded), test
		more.Services = types.Services{}
		err := addService(&more, p, w.Without, open[i])
		if _, refusal := Check(&more, allowed); err == nil && refusal == nil {
			maps.Copy(test.Services, more.Services)
		} else {
			warn(fmt.Sprintf("warning: service %s is left out, because a test can't start it as it is. --with %[1]s says why", open[i]))
		}
		open = slices.Delete(open, i, i+1)
	}
	if n := len(test.Services); n > mostServices {
		return nil, fmt.Errorf("the test would start %d services, and the limit is %d: use --service, or leave some out with --without", n, mostServices)
	}
	for _, s := range test.Services {
		maps.DeleteFunc(s.DependsOn, func(name string, _ types.ServiceDependency) bool { return test.Services[name].Name == "" })
	}
	test.DisabledServices = p.Services.Filter(func(s types.ServiceConfig) bool { return test.Services[s.Name].Name == "" }) // "docker compose up" starts them too
	return test.WithoutUnnecessaryResources(), nil
}

// addService adds a service of p to test, with those that it depends on.
func addService(test, p *types.Project, without []string, name string) (err error) {
	if test.Services[name].Name != "" || slices.Contains(without, name) {
		return nil
	}
	if test.Services[name], err = completed(test, p.AllServices()[name]); err != nil {
		return fmt.Errorf("service %s: %w", name, err)
	}
	for other, how := range test.Services[name].DependsOn {
		if err == nil && (p.Services[other].Name != "" || how.Required && p.DisabledServices[other].Name != "") {
			err = addService(test, p, without, other)
		}
	}
	return err
}

// completed reads the files that a service names, and gives it a network of the test for one of the engine.
func completed(p *types.Project, s types.ServiceConfig) (types.ServiceConfig, error) {
	if _, err := reference.ParseAnyReference(s.Image); err != nil && s.Image != "" {
		return s, fmt.Errorf("%q is not the name of an image", s.Image)
	}
	for _, f := range s.EnvFiles {
		if err := tooLarge(f.Path); err != nil {
			return s, err
		}
	}
	alone, err := types.Project{Services: types.Services{s.Name: s}, Environment: p.Environment}.WithServicesEnvironmentResolved(false)
	if err != nil {
		return s, fmt.Errorf("%w\n  Write or mend that file, which the service has as env_file", err)
	}
	s = alone.Services[s.Name]
	s.Platform = cmp.Or(s.Platform, p.Environment["DOCKER_DEFAULT_PLATFORM"])
	if mode := s.NetworkMode; mode == "bridge" || mode == "default" || mode == "none" {
		s.NetworkMode, s.Networks, p.Networks["mode-"+mode] = "", map[string]*types.ServiceNetworkConfig{"mode-" + mode: nil}, types.NetworkConfig{Internal: mode == "none"}
	}
	for i, option := range s.SecurityOpt {
		if m := seccompOption.FindStringSubmatch(option); m != nil && m[1] != "unconfined" && m[1] != "builtin" {
			profile, err := input.ReadText(p.RelativePath(m[1]), nil, input.MaxScenarioFile)
			if err != nil {
				return s, fmt.Errorf("security_opt: %w", err)
			}
			s.SecurityOpt[i] = "seccomp=" + strings.TrimSpace(string(profile))
			s.CustomLabels = s.CustomLabels.Add(SeccompFile, p.RelativePath(m[1]))
		}
	}
	return s, nil
}

// SeccompFile is the key in a service's CustomLabels for the path of the profile whose text is in its SecurityOpt.
const SeccompFile = "seccomp-file"

var (
	seccompOption = regexp.MustCompile(`^seccomp[:=](.+)`)
	// If a file does not say who needs a store or a step that sets one up, the tested service may: its code can hold the name.
	storeImage = regexp.MustCompile(`(^|/)(postgres(ql)?|postgis|mysql|mariadb|mssql/server|mongo(db)?|redis|valkey|memcached|rabbitmq|(cp-)?kafka|nats|elasticsearch|opensearch|minio)(:|@|$)`)
	usualName  = regexp.MustCompile(`(^|[-_])(init|migrat\w+|setup|seed)($|[-_])|^(db|database|redis|cache)$`)
)
