package pipeline

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/session/release"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/scenarios"
)

// scenario is a scenario file, with what it reads outside itself.
type scenario struct {
	scenarios.File
	exists           bool
	path             string
	variables, files []string
}

// readScenario returns the scenario file at path, or a zero one if there is none. The secrets of the file need not be
// set, because only the job needs their values.
func readScenario(path string) (s scenario, _ error) {
	if input.IsPipe(path) {
		return s, errors.New("a pipeline can't read the scenario file from a pipe; name a file of the repository")
	}
	text, err := input.ReadBytes(path, nil, input.MaxScenarioFile)
	if errors.Is(err, fs.ErrNotExist) {
		return s, nil
	}
	if err != nil {
		return s, err
	}
	s.exists = true
	s.path = path
	s.File, err = scenarios.Read(path, text, scenarios.Environment{
		Dir:   filepath.Dir(path),
		Unset: func(scenarios.Problem) {},
		LookupEnv: func(name string) (string, bool) {
			s.variables = lists.AppendNew(s.variables, name)
			return os.LookupEnv(name)
		},
		ReadFile: func(file string) ([]byte, error) {
			s.files = lists.AppendNew(s.files, file)
			return input.ReadBytes(file, nil, input.MaxDataFile)
		},
	})
	return s, err
}

// fromHere returns a path of the scenario file as it is seen from the current folder.
func (s scenario) fromHere(path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.ToSlash(filepath.Join(filepath.Dir(s.path), path))
}

// HasSavedManifests reports whether c names no release, but leads to a scenario file that has the manifests of a test.
// Without -f, the default scenario file wins, because it describes a service for the runner.
func HasSavedManifests(c subject.Config) bool {
	s, _ := (&planner{Config: c}).findScenario() // a broken file has none
	return len(s.CI.Manifests) > 0 && (c.File != "" || !exists(subject.DefaultFile))
}

// findScenario returns the scenario file that the user has named, or else the only one of a test with these manifests
// and this workload. The file can't be found by the name of the workload, which may depend on the flags in the file.
func (p *planner) findScenario() (scenario, error) {
	if p.File != "" {
		return readScenario(p.File)
	}
	here, _ := filepath.Glob("*.plimsoll.yaml") // the patterns are valid
	hidden, _ := filepath.Glob(".plimsoll.d/*.plimsoll.yaml")
	var found []scenario
	for _, path := range append(here, hidden...) {
		s, err := readScenario(path)
		saved := lists.Map(s.CI.Manifests, s.fromHere)
		isSaved := func(given string) bool { return isAmong(given, saved) }
		byFile := p.Config
		byFile.File = path // so that the namespace of the kubeconfig does not count
		isNamed := p.Object != "" && byFile.CheckScenarioFile(path, s.File) == nil
		hasManifests := len(p.Release.Manifests) == 0 || slices.ContainsFunc(p.Release.Manifests, isSaved)
		if err == nil && (isNamed || (p.Object == "" && len(saved) > 0 && hasManifests)) {
			found = append(found, s)
		}
	}
	if len(found) != 1 {
		return scenario{}, nil
	}
	return found[0], nil
}

// takeSavedArguments adds the arguments of the user's test to those of init. A flag of init replaces the saved flag of
// its name, except that values for a chart are added after the saved ones.
func (p *planner) takeSavedArguments() error {
	s, err := p.findScenario()
	if err != nil || !s.exists {
		return err
	}
	p.File = s.path
	next := &p.Release
	if saved := lists.Map(s.CI.Manifests, s.fromHere); isSubset(next.Manifests, saved) {
		next.Manifests = saved
	}
	saved := map[string][]string{}
	for _, word := range s.CI.Flags {
		name, value, hasValue := strings.Cut(strings.TrimPrefix(word, "--"), "=")
		flag, isKnown := lists.Find(subject.SavedFlags(), func(f subject.SavedFlag) bool { return f.Name == name })
		if !isKnown || !hasValue {
			names := lists.Map(subject.SavedFlags(), func(f subject.SavedFlag) string { return f.Name })
			return fmt.Errorf("%s: ci.flags: write each entry as --NAME=VALUE, with one of these names: %s",
				s.path, strings.Join(names, ", "))
		}
		if flag.IsForCluster && p.Kind {
			continue
		}
		if flag.IsFile {
			value = s.fromHere(value)
		}
		switch name {
		case "values", "set", "set-string", "release", "set-image", "allow", "image":
			saved[name] = append(saved[name], value)
		case "prometheus-header":
			variable := release.VariableName("prometheus " + value)
			p.otherFlags += " --" + name + "=" + shell.Word(value+": ") + `"${` + variable + `:?}"`
			p.otherSecrets = append(p.otherSecrets, variable)
		default:
			p.otherFlags += " " + shell.Word("--"+name+"="+value)
			if flag.IsFile {
				p.otherFiles = append(p.otherFiles, value)
			}
		}
	}
	next.Values = lists.AppendNew(saved["values"], next.Values...)
	next.SetFlags.Set = lists.AppendNew(saved["set"], next.SetFlags.Set...)
	next.SetFlags.SetString = lists.AppendNew(saved["set-string"], next.SetFlags.SetString...)
	next.HelmRelease = cmp.Or(append([]string{next.HelmRelease}, saved["release"]...)...)
	p.Cluster.Image = cmp.Or(append([]string{p.Cluster.Image}, saved["image"]...)...)
	if len(next.Images) == 0 {
		next.Images = saved["set-image"]
	}
	if len(p.Cluster.Allow) == 0 {
		p.Cluster.Allow = allow.FromStored(saved["allow"])
	}
	return nil
}

// isSubset reports whether all has each of the paths.
func isSubset(paths, all []string) bool {
	return !slices.ContainsFunc(paths, func(path string) bool { return !isAmong(path, all) })
}

func isAmong(path string, all []string) bool {
	return slices.Contains(all, filepath.ToSlash(filepath.Clean(path)))
}

// secrets returns the environment variables that the test reads.
func (p *planner) secrets() ([]string, error) {
	names := lists.AppendNew(p.Release.SecretVariables(), slices.Concat(p.scenario.variables, p.otherSecrets)...)
	headers, err := p.HeadersWith(p.scenario.Workload)
	for _, h := range headers {
		if variable, _ := h.Place(); variable != "" {
			names = lists.AppendNew(names, variable)
		}
	}
	return names, err
}
