package sources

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
)

// remoteChart is a chart outside of the checkout. It has no repository if "helm pull" can't get it.
type remoteChart struct{ repository, name, version string }

func ociChart(address, version string) remoteChart {
	at := strings.LastIndexByte(address, '/') + 1
	return remoteChart{address[:at], address[at:], version}
}

// chartFacts are what the files of a chart and of its subcharts tell without a rendering.
type chartFacts struct {
	reads map[string]bool
	// makers are the templates that make objects of Flux or Argo CD, and carriers is their text.
	makers    []string
	carriers  string
	usesFiles bool
}

var carrierKind = regexp.MustCompile(`(?m)^[ -]{0,2}kind: *["']?(Application|ApplicationSet|HelmRelease|Kustomization)["']?\s*$`)

func (s *search) factsOf(chart string) *chartFacts {
	if f, known := s.facts[s.real(chart)]; known {
		return f
	}
	chart = s.real(chart)
	f := &chartFacts{reads: map[string]bool{filepath.Join(chart, "values.yaml"): true}}
	s.facts[chart] = f
	eachTemplate(chart, func(path string, content []byte) {
		if f.usesFiles = f.usesFiles || bytes.Contains(content, []byte(".Files.")); carrierKind.Match(content) {
			f.makers, f.carriers, f.reads[path] = append(f.makers, s.real(path)), f.carriers+string(content), true
		}
	})
	for _, d := range s.dependencies(chart) {
		if folder := cmp.Or(d.folder, filepath.Join(chart, "charts", d.remote.name)); isChart(folder) {
			part := s.factsOf(folder)
			maps.Copy(f.reads, part.reads)
			f.carriers += part.carriers
		}
	}
	return f
}

func eachTemplate(chart string, see func(path string, content []byte)) {
	_ = filepath.WalkDir(filepath.Join(chart, "templates")+string(os.PathSeparator), func(path string, _ fs.DirEntry, _ error) error {
		content, _ := edits(nil).read(path) // a folder has none, and helm says what else is wrong
		see(path, content)
		return nil
	})
}

// makesCarriers is true of a chart with templates for objects of Flux or Argo CD, or with values that name their repository.
func (s *search) makesCarriers(r *root) bool {
	return s.factsOf(r.chart.folder).carriers != "" || slices.ContainsFunc(r.chart.layers, func(l layer) bool {
		content, _ := s.contentOf(l, s.scratch, nil) // the rendering says what is wrong
		return bytes.Contains(content, []byte("repoURL")) && strings.Contains(text(l.values(nil)), "repoURL:")
	})
}

// carrierText has the templates and the values in which such a chart may name paths.
func (s *search) carrierText(c *release) string {
	all := s.factsOf(c.folder).carriers
	for _, l := range append(slices.Clone(c.layers), layer{file: filepath.Join(c.folder, "values.yaml")}) {
		all += "\n" + text(l.values(nil))
	}
	return all
}

// dependencies are those of Chart.yaml, with the versions of Chart.lock.
func (s *search) dependencies(chart string) (all []release) {
	in := func(name string) []any {
		documents, _ := edits(nil).documents(filepath.Join(chart, name)) // helm says what is wrong with it
		return list(first(documents), "dependencies")
	}
	locked := append(in("Chart.lock"), in("requirements.lock")...)
	for i, entry := range append(in("Chart.yaml"), in("requirements.yaml")...) {
		d := release{remote: remoteChart{word(entry, "repository"), word(entry, "name"), word(entry, "version")}}
		if i < len(locked) && word(locked[i], "name") == d.remote.name && strings.ContainsAny(d.remote.version, "^~<>*xX") {
			d.remote.version = word(locked[i], "version")
		}
		if path, ok := strings.CutPrefix(d.remote.repository, "file://"); ok {
			d.folder = filepath.Join(chart, path)
		}
		all = append(all, d)
	}
	return all
}

// standIn lets --chart stand for the remote chart of r, whatever its name is.
func (s *search) standIn(r *root) {
	if s.standsFor = ""; r.chart != nil {
		s.standsFor = r.chart.remote.name
	}
}

// folderOf is empty if a chart has to be downloaded.
func (s *search) folderOf(c *release) string {
	if c.folder == "" && (c.remote.name == s.standsFor || filepath.Base(c.remote.name) == s.givenChart) {
		return s.where.Chart
	}
	return c.folder
}

// chartCopy is a private copy of a chart with its dependencies, so that the checkout stays as it is.
type chartCopy struct {
	folder string
	// originals are by the paths of their copies. stale are the copies that the last rendering changed.
	originals map[string]string
	stale     map[string][]byte
	err       error
}

func (s *search) copyOf(c *release) *chartCopy {
	key := cmp.Or(s.folderOf(c), fmt.Sprint(c.remote))
	if s.copies[key] == nil {
		made := &chartCopy{folder: filepath.Join(s.scratch, strconv.Itoa(len(s.copies))), originals: map[string]string{},
			stale: map[string][]byte{}}
		templates := filepath.Join(made.folder, "templates")
		made.err = cmp.Or(s.fetch(c, made, made.folder, 0), os.MkdirAll(templates, 0o700),
			os.WriteFile(filepath.Join(templates, "plimsoll-values.yaml"), []byte(valuesTemplate), 0o600))
		s.copies[key] = made
	}
	return s.copies[key]
}

// fetch puts a chart into the folder to, with the dependencies that "helm dependency build" would add.
func (s *search) fetch(c *release, made *chartCopy, to string, depth int) error {
	from := s.folderOf(c)
	if from == "" {
		if err := s.pullOnce(c.remote, to); err != nil {
			return fmt.Errorf("the chart %s: %w; %s", c.remote.name, err, s.pullAdvice(depth > 0))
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
		if d.remote.repository == "" || exists(part) || d.folder != "" && within(filepath.Join(from, "charts"), d.folder) ||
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
func (s *search) pullAdvice(isDependency bool) string {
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
func (s *search) pullOnce(c remoteChart, to string) error {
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

func (s *search) pull(c remoteChart, to string) error {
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
func (s *search) copyFiles(made *chartCopy, from, to string, depth int) error {
	if isFile(from) {
		made.originals[to] = s.real(from)
		content, err := s.originals.read(s.real(from)) // show adds what was written since
		return cmp.Or(err, os.WriteFile(to, content, 0o600))
	}
	if depth > 20 {
		return fmt.Errorf("%s: links or dependencies lead in a circle", s.name(from))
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
func (c *chartCopy) show(e edits) (err error) {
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

func (c *chartCopy) replace(path string, content []byte) error {
	if _, saved := c.stale[path]; !saved {
		c.stale[path], _ = edits(nil).read(path) // a missing values.yaml is like an empty file
	}
	return os.WriteFile(path, content, 0o600)
}
