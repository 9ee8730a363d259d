package render

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/fault"
)

// remoteChart is a chart outside of the checkout. It has no repository if "helm pull" can't get it.
type remoteChart struct{ repository, name, version string }

func ociChart(address, version string) remoteChart {
	at := strings.LastIndexByte(address, '/') + 1
	return remoteChart{address[:at], address[at:], version}
}

// ChartFacts are what the files of a chart and of its subcharts tell without a rendering.
type ChartFacts struct {
	reads map[string]bool
	// Makers are the templates that make objects of Flux or Argo CD, and carriers is their text.
	Makers    []string
	carriers  string
	usesFiles bool
}

var carrierKind = regexp.MustCompile(`(?m)^[ -]{0,2}kind: *["']?(Application|ApplicationSet|HelmRelease|Kustomization)["']?\s*$`)

// FactsOf returns the facts of the chart in a folder, which it reads only once.
func (s *Search) FactsOf(chart string) *ChartFacts {
	if f, known := s.facts[s.Real(chart)]; known {
		return f
	}
	chart = s.Real(chart)
	f := &ChartFacts{reads: map[string]bool{filepath.Join(chart, "values.yaml"): true}}
	s.facts[chart] = f
	EachTemplate(chart, func(path string, content []byte) {
		if f.usesFiles = f.usesFiles || bytes.Contains(content, []byte(".Files.")); carrierKind.Match(content) {
			f.Makers, f.carriers, f.reads[path] = append(f.Makers, s.Real(path)), f.carriers+string(content), true
		}
	})
	for _, d := range s.dependencies(chart) {
		if folder := cmp.Or(d.Folder, filepath.Join(chart, "charts", d.remote.name)); isChart(folder) {
			part := s.FactsOf(folder)
			maps.Copy(f.reads, part.reads)
			f.carriers += part.carriers
		}
	}
	return f
}

// EachTemplate calls see for each file and folder among the templates of a chart.
func EachTemplate(chart string, see func(path string, content []byte)) {
	_ = filepath.WalkDir(filepath.Join(chart, "templates")+string(os.PathSeparator), func(path string, _ fs.DirEntry, _ error) error {
		content, _ := Edits(nil).Read(path) // a folder has none, and helm says what else is wrong
		see(path, content)
		return nil
	})
}

// makesCarriers is true of a chart with templates for objects of Flux or Argo CD, or with values that name their repository.
func (s *Search) makesCarriers(r *Root) bool {
	return s.FactsOf(r.Chart.Folder).carriers != "" || slices.ContainsFunc(r.Chart.Layers, func(l Layer) bool {
		content, _ := s.contentOf(l, s.scratch, nil) // the rendering says what is wrong
		return bytes.Contains(content, []byte("repoURL")) && strings.Contains(Text(l.Values(nil)), "repoURL:")
	})
}

// carrierText has the templates and the values in which such a chart may name paths.
func (s *Search) carrierText(c *Release) string {
	all := s.FactsOf(c.Folder).carriers
	for _, l := range append(slices.Clone(c.Layers), Layer{File: filepath.Join(c.Folder, "values.yaml")}) {
		all += "\n" + Text(l.Values(nil))
	}
	return all
}

// dependencies are those of Chart.yaml, with the versions of Chart.lock.
func (s *Search) dependencies(chart string) (all []Release) {
	in := func(name string) []any {
		documents, _ := Edits(nil).Documents(filepath.Join(chart, name)) // helm says what is wrong with it
		return List(First(documents), "dependencies")
	}
	locked := append(in("Chart.lock"), in("requirements.lock")...)
	for i, entry := range append(in("Chart.yaml"), in("requirements.yaml")...) {
		d := Release{remote: remoteChart{Word(entry, "repository"), Word(entry, "name"), Word(entry, "version")}}
		if i < len(locked) && Word(locked[i], "name") == d.remote.name && strings.ContainsAny(d.remote.version, "^~<>*xX") {
			d.remote.version = Word(locked[i], "version")
		}
		if path, ok := strings.CutPrefix(d.remote.repository, "file://"); ok {
			d.Folder = filepath.Join(chart, path)
		}
		all = append(all, d)
	}
	return all
}

// StandIn lets --chart stand for the remote chart of r, whatever its name is.
func (s *Search) StandIn(r *Root) {
	if s.StandsFor = ""; r.Chart != nil {
		s.StandsFor = r.Chart.remote.name
	}
}

// folderOf is empty if a chart has to be downloaded.
func (s *Search) folderOf(c *Release) string {
	if c.Folder == "" && (c.remote.name == s.StandsFor || filepath.Base(c.remote.name) == s.givenChart) {
		return s.Where.Chart
	}
	return c.Folder
}

// ChartCopy is a private copy of a chart with its dependencies, so that the checkout stays as it is.
type ChartCopy struct {
	Folder string
	// originals are by the paths of their copies. stale are the copies that the last rendering changed.
	originals map[string]string
	stale     map[string][]byte
	err       error
}

// CopyOf returns the private copy of a release's chart, which it makes only once.
func (s *Search) CopyOf(c *Release) *ChartCopy {
	key := cmp.Or(s.folderOf(c), fmt.Sprint(c.remote))
	if s.copies[key] == nil {
		made := &ChartCopy{Folder: filepath.Join(s.scratch, strconv.Itoa(len(s.copies))), originals: map[string]string{},
			stale: map[string][]byte{}}
		templates := filepath.Join(made.Folder, "templates")
		made.err = cmp.Or(s.fetch(c, made, made.Folder, 0), os.MkdirAll(templates, 0o700),
			os.WriteFile(filepath.Join(templates, "plimsoll-values.yaml"), []byte(valuesTemplate), 0o600))
		s.copies[key] = made
	}
	return s.copies[key]
}

// fetch puts a chart into the folder to, with the dependencies that "helm dependency build" would add.
func (s *Search) fetch(c *Release, made *ChartCopy, to string, depth int) error {
	from := s.folderOf(c)
	if from == "" {
		if err := s.pullOnce(c.remote, to); err != nil {
			return fault.WithDetails(fmt.Errorf("the chart %s: %w", c.remote.name, err), "; "+s.pullAdvice(depth > 0))
		}
		return nil
	}
	if err := s.copyFiles(made, from, to, depth); err != nil {
		return err
	}
	parts := filepath.Join(to, "charts")
	built, _ := os.ReadDir(parts) // there may be none
	for _, d := range s.dependencies(from) {
		packed := regexp.MustCompile("^" + regexp.QuoteMeta(d.remote.name) + `(-v?\d.*)?$`)
		part := filepath.Join(parts, normalized(d.remote.name+"-"+d.remote.version))
		if d.remote.repository == "" || Exists(part) || d.Folder != "" && Within(filepath.Join(from, "charts"), d.Folder) ||
			slices.ContainsFunc(built, func(entry fs.DirEntry) bool { return packed.MatchString(entry.Name()) }) {
			continue
		}
		if err := cmp.Or(os.MkdirAll(parts, 0o700), s.fetch(&d, made, part, depth+1)); err != nil {
			return err
		}
	}
	return nil
}

// pullAdvice returns what the user of the running command can do about a chart that "helm pull" can't get.
func (s *Search) pullAdvice(isDependency bool) string {
	switch {
	case !s.isForTest:
		return "give a copy of it with --chart"
	case isDependency:
		return `run "helm dependency build" in the chart that needs it, or put a copy into that chart's folder charts/`
	}
	return "download it, and name its folder in place of the manifests, with its --values"
}

// pulledChart is the folder of a remote chart, or why there is none.
type pulledChart struct {
	folder string
	err    error
}

// pullOnce is for a chart that many others depend on.
func (s *Search) pullOnce(c remoteChart, to string) error {
	pulled, known := s.pulled[c]
	if !known {
		pulled.folder = filepath.Join(s.scratch, fmt.Sprint("remote-", len(s.pulled)))
		pulled.err = s.pull(c, pulled.folder)
		s.pulled[c] = pulled
	}
	if pulled.err != nil {
		return pulled.err
	}
	return os.CopyFS(to, os.DirFS(pulled.folder))
}

func (s *Search) pull(c remoteChart, to string) error {
	folder, err := os.MkdirTemp(s.scratch, "pulled")
	if err != nil {
		return err
	}
	args := []string{"pull", "--untar", "--untardir=" + folder, "--version=" + c.version}
	switch scheme, _, _ := strings.Cut(c.repository, ":"); {
	case c.repository == "":
		return fmt.Errorf("it %w", errElsewhere)
	case scheme == "http" || scheme == "https":
		args = append(args, "--repo="+c.repository, "--", c.name)
	case scheme == "alias" || c.repository[0] == '@':
		args = append(args, "--", strings.TrimPrefix(strings.TrimPrefix(c.repository, "@"), "alias:")+"/"+c.name)
	default:
		args = append(args, "--", "oci://"+strings.TrimSuffix(strings.TrimPrefix(c.repository, "oci://"), "/")+"/"+c.name)
	}
	_, err = s.runHelm(args...)
	found, _ := fs.Glob(os.DirFS(folder), "*/Chart.yaml") // the pattern is valid
	if err != nil || len(found) == 0 {
		return cmp.Or(err, errors.New("its archive has no Chart.yaml"))
	}
	return os.Rename(filepath.Join(folder, filepath.Dir(found[0])), to)
}

// copyFiles follows links, as helm does.
func (s *Search) copyFiles(made *ChartCopy, from, to string, depth int) error {
	if isFile(from) {
		made.originals[to] = s.Real(from)
		content, err := s.Originals.Read(s.Real(from)) // show adds what was written since
		return cmp.Or(err, os.WriteFile(to, content, 0o600))
	}
	if depth > 20 {
		return fmt.Errorf("%s: links or dependencies lead in a circle", s.Name(from))
	}
	entries, err := os.ReadDir(from)
	err = cmp.Or(err, os.MkdirAll(to, 0o700))
	for _, entry := range entries {
		if err == nil && entry.Name() != ".git" {
			err = s.copyFiles(made, filepath.Join(from, entry.Name()), filepath.Join(to, entry.Name()), depth+1)
		}
	}
	return err
}

// show gives the copy exactly these edits.
func (c *ChartCopy) show(e Edits) (err error) {
	for path, content := range c.stale {
		err = cmp.Or(err, os.WriteFile(path, content, 0o600))
	}
	for path, original := range c.originals {
		if e[original] != nil {
			err = cmp.Or(err, c.replace(path, e[original]))
		}
	}
	return err
}

func (c *ChartCopy) replace(path string, content []byte) error {
	if _, saved := c.stale[path]; !saved {
		c.stale[path], _ = Edits(nil).Read(path) // a missing values.yaml is like an empty file
	}
	return os.WriteFile(path, content, 0o600)
}
