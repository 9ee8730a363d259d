package pipeline

import (
	"cmp"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/lists"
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
	// The reader also looks for optional variables such as GOMEMLIMIT, but calls Unset only for those of the file.
	var lookedUp string
	s.File, err = scenarios.Read(path, text, scenarios.Environment{
		Dir:   filepath.Dir(path),
		Unset: func(scenarios.Problem) { s.variables = lists.AppendNew(s.variables, lookedUp) },
		LookupEnv: func(name string) (string, bool) {
			lookedUp = name
			return "", false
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

// guessed returns the parts of the traffic that are a guess, and that no flag among the arguments replaces.
func (s scenario) guessed(arguments string) []string {
	isGiven := func(flag string) bool { return strings.Contains(arguments, " --"+flag+" ") }
	return slices.DeleteFunc(slices.Clone(s.Traffic.Assumed), isGiven)
}

// testsManifests reports whether the user has named a release, or a scenario file that has the manifests of a test.
// Without -f, the default scenario file wins, because it describes a service for the runner.
func (p *planner) testsManifests() bool {
	s, _ := p.findScenario() // a broken file has none
	isSaved := len(s.CI.Manifests) > 0 && (p.File != "" || !input.Exists(subject.DefaultFile))
	return p.Release.Given() || p.Object != "" || isSaved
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
	manifests := lists.Map(s.CI.Manifests, s.fromHere)
	if !slices.ContainsFunc(next.Manifests, func(given string) bool { return !isAmong(given, manifests) }) {
		next.Manifests = manifests
	}
	saved, err := subject.ReadSavedFlags(s.path, s.CI.Flags, p.Kind)
	p.otherFlags = saved.Without("values", "set", "set-string", "release", "set-image", "allow", "image")
	next.Values = lists.AppendNew(saved.Values("values"), next.Values...)
	next.SetFlags.Set = lists.AppendNew(saved.Values("set"), next.SetFlags.Set...)
	next.SetFlags.SetString = lists.AppendNew(saved.Values("set-string"), next.SetFlags.SetString...)
	next.HelmRelease = cmp.Or(next.HelmRelease, cmp.Or(saved.Values("release")...))
	p.Cluster.Image = cmp.Or(p.Cluster.Image, cmp.Or(saved.Values("image")...))
	if len(next.Images) == 0 {
		next.Images = saved.Values("set-image")
	}
	if len(p.Cluster.Allow) == 0 && len(saved.Values("allow")) > 0 {
		p.Cluster.Allow = allow.FromStored(strings.Split(strings.Join(saved.Values("allow"), ","), ","))
	}
	return err
}

func isAmong(path string, all []string) bool {
	return slices.Contains(all, filepath.ToSlash(filepath.Clean(path)))
}

// secrets returns the environment variables that a test with these flags reads.
func (p *planner) secrets(flags shell.Options) ([]string, error) {
	names := append(lists.Map(flags, func(o shell.Option) string { return o.Variable }), p.scenario.variables...)
	headers, err := p.HeadersWith(p.scenario.Workload)
	for _, h := range headers {
		variable, _ := h.Place()
		names = append(names, variable)
	}
	return slices.DeleteFunc(lists.AppendNew(nil, names...), func(name string) bool { return name == "" }), err
}

// reads returns the files and folders that the scenario file names.
func (s scenario) reads() []string {
	isWorkload := func(value string) bool { return !input.Exists(value) }
	return append(slices.DeleteFunc(lists.Map(s.Workload.With, s.fromHere), isWorkload), s.files...)
}

// inputs returns the files and folders that the arguments of the test name.
func (p *planner) inputs() []string {
	with := slices.DeleteFunc(slices.Clone(p.Release.With), func(value string) bool { return !input.Exists(value) })
	all := slices.Concat(p.Release.Manifests, p.Release.Values, with)
	for _, o := range p.otherFlags {
		if subject.NamesFile(o) {
			all = append(all, o.Value)
		}
	}
	return lists.Map(all, func(path string) string { return filepath.ToSlash(filepath.Clean(path)) })
}
