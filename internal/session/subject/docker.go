package subject

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/container"
	"github.com/plimsoll/plimsoll/internal/workload/container/compose"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Docker names what to test in a container engine, as Config.Object does in a cluster.
type Docker struct {
	// Image, or else Compose, which is a file.
	Image, Compose string
	// Files are those of -f, and begin with Compose. With, Without and Empty add to those of scenarios.Workload.
	Files, With, Without, Empty []string
	// Service gets the load. With All, the other services are tuned too.
	Service string
	All     bool
	// Port inside the container; 0: the only one that it declares.
	Port int
}

// ParseDocker returns false unless arg is docker://IMAGE or a Compose file.
func ParseDocker(arg string) (Docker, bool) {
	if image, is := strings.CutPrefix(arg, "docker://"); is {
		return Docker{Image: image}, true
	}
	return Docker{Compose: arg}, compose.IsFile(arg)
}

// ChooseDocker is ParseDocker for the argument of a command, which may be empty, and all values of -f. It returns the last other file.
func ChooseDocker(arg string, files []string) (d Docker, scenarioFile string, is bool) {
	d, is = ParseDocker(arg)
	for _, file := range files {
		if other, named := ParseDocker(file); named && !is && arg == "" {
			d, is, d.Files = other, true, []string{file}
		} else if named && is && d.Image+other.Image == "" {
			d.Files = append([]string{d.Compose}, append(d.Files[min(1, len(d.Files)):], file)...)
		} else {
			scenarioFile = file
		}
	}
	return d, scenarioFile, is
}

// files are those that Compose reads. chosen is false if only their names have made them so.
func (d Docker) files() (all []string, chosen bool) {
	if listed := compose.Listed(d.Compose); len(d.Files) == 0 && len(listed) > 0 {
		return listed, true
	} else if len(d.Files) > 1 {
		return slices.Clone(d.Files), true
	}
	return without(compose.WithOverride(d.Compose), ""), false // an image has none
}

// Given is true if d names anything.
func (d Docker) Given() bool { return d.Image+d.Compose != "" }

func (d Docker) name() string {
	if d.Image != "" {
		return scenarios.NameOfImage(d.Image)
	}
	return d.Service
}

// ProjectOf refuses a container that is no server of it.
func (c Config) ProjectOf(ctx context.Context, w scenarios.Workload, warn func(string)) (*types.Project, error) {
	if w.Image != "" {
		return compose.OfImage(w.Image, w.Containers[0]), nil
	}
	p, err := compose.Read(ctx, w, c.Cluster.Allow, warn)
	for _, tested := range w.Containers {
		if err == nil && compose.Ends(p, tested.Name) {
			err = fault.BadInput(fmt.Errorf("service %s runs once and ends, so a load can't size it; choose another service", tested.Name))
		}
	}
	return p, err
}

// InitDocker is the text of a scenario file for c.Docker that will be saved at path. A rate of 0 is assumed.
func InitDocker(ctx context.Context, c Config, path string, rate float64, say func(string)) ([]byte, error) {
	d, unseen := c.Docker, "" // a run that goes on warns by itself
	w := scenarios.Workload{Image: d.Image, Port: d.Port, Services: scenarios.NeededServices, Containers: []scenarios.Container{{Name: d.name(), Tune: true}}}
	w.Compose, _ = d.files()
	p, err := c.chooseServices(ctx, &w, func(text string) { unseen += "\n  " + text })
	if err != nil {
		return nil, err
	}
	for i, c := range w.Containers {
		w.Containers[i].Resources = compose.Resources(p.Services[c.Name])
	}
	if w.Port == 0 {
		engine, err := container.Connect(ctx)
		if err != nil {
			return nil, err
		}
		defer engine.Close()
		if w.Port, err = engine.Port(ctx, p, d.name(), say); err != nil {
			return nil, fmt.Errorf("%w%s", err, unseen)
		}
	}
	fromFile := func(file string) string { return RelativeTo(path, file) }
	w.Compose = lists.Map(w.Compose, fromFile)
	w.Empty = lists.Map(w.Empty, fromFile)
	g := scenarios.Guess{Path: "/", Rate: cmp.Or(rate, scenarios.PodRate), SLOs: c.SLOs}
	if len(g.SLOs) == 0 {
		g.SLOs = scenarios.GuessedSLOs()
	}
	if len(c.Paths) == 0 {
		g.Assumed = append(g.Assumed, scenarios.AssumedPath)
	} else {
		g.Path, g.MorePaths = c.Paths[0], c.Paths[1:]
	}
	if rate == 0 {
		g.Assumed = append(g.Assumed, scenarios.AssumedRate)
	}
	return scenarios.InitDocker(w, g), nil
}

func absolute(path string) string {
	whole, _ := filepath.Abs(path) // without a working directory, no file could have been read
	return whole
}

// chooseServices puts --service, --entry, --keep, --with, --without and --empty over w, and returns its project.
func (c Config) chooseServices(ctx context.Context, w *scenarios.Workload, warn func(string)) (*types.Project, error) {
	d, entry := c.Docker, w.Containers[0]
	w.With, w.Without = append(without(w.With, slices.Concat(d.With, d.Without)...), d.With...), append(without(w.Without, slices.Concat(d.With, d.Without)...), d.Without...)
	w.Empty = slices.Concat(w.Empty, d.Empty)
	w.Containers = append(w.Containers[:1:1], slices.DeleteFunc(slices.Clone(w.Containers[1:]), func(x scenarios.Container) bool {
		return !d.All || slices.Contains(c.Keep, x.Name) || slices.Contains(d.Without, x.Name)
	})...)
	if d.All {
		w.Services = ""
	}
	p, err := c.ProjectOf(ctx, *w, warn)
	if err != nil || !d.All {
		return p, err
	}
	for _, name := range without(c.Keep, p.DisabledServiceNames()...) {
		if _, found := p.Services[name]; !found {
			return nil, fault.BadInput(fmt.Errorf("--keep: %q given; allowed: %s", name, strings.Join(p.ServiceNames(), ", ")))
		} else if !slices.Contains(w.With, name) { // the scenario file starts it without --entry too
			w.With = append(w.With, name)
		}
	}
	for _, name := range without(p.ServiceNames(), c.Keep...) {
		if !compose.Ends(p, name) && !slices.ContainsFunc(w.Containers, func(c scenarios.Container) bool { return c.Name == name }) {
			w.Containers = append(w.Containers, scenarios.Container{Name: name, Tune: true, Bounds: entry.Bounds})
		}
	}
	w.Containers[0].Tune = entry.Tune && !slices.Contains(c.Keep, entry.Name)
	return p, nil
}

// belongs refuses the file of anything else. That of another tag of the image will do.
func (d Docker) belongs(path string, w scenarios.Workload) error {
	files, _ := d.files()
	switch {
	case w.Kind != scenarios.Docker:
	case d.Image != "" && w.Image != "" && scenarios.NameOfImage(w.Image) == d.name():
		return nil
	case d.Compose != "" && len(w.Compose) > 0 && slices.Contains([]string{absolute(d.Compose), absolute(cmp.Or(files...))}, absolute(w.Compose[0])) && w.Name == d.Service:
		return nil
	}
	return fmt.Errorf("%s already exists, and is not for %s of %s; choose another file with --file",
		path, d.name(), cmp.Or(d.Image, d.Compose))
}

// overrideDocker puts the arguments over the file.
func (c Config) overrideDocker(ctx context.Context, s *Subject, warn func(string)) error {
	w := &s.File.Workload
	files, chosen := c.Docker.files()
	unlisted := slices.DeleteFunc(slices.Clone(files), func(file string) bool {
		return slices.ContainsFunc(w.Compose, func(listed string) bool { return absolute(listed) == absolute(file) })
	})
	if chosen && (len(unlisted) > 0 || len(c.Docker.Files) > 0) {
		w.Compose = files
	} else if len(unlisted) > 0 {
		warn(fmt.Sprintf("warning: \"docker compose up\" reads %s too, and this test does not: "+
			"add it to workload.compose in %s", unlisted[0], s.Path))
	}
	if c.Rate == ProductionRate {
		return fault.BadInput(errors.New("--rate production is for a workload in a cluster; write it like 200/s"))
	}
	w.Image, w.Port = c.Docker.Image, cmp.Or(c.Docker.Port, w.Port)
	_, err := c.chooseServices(ctx, w, func(string) {}) // opening warns
	d := c.Docker
	choices := shell.Flag("with", strings.Join(d.With, ",")).With("without", strings.Join(d.Without, ","))
	choices = choices.With("empty", strings.Join(d.Empty, ","))
	s.others = fmt.Appendf(nil, "\n# %s %d %t %q%s", w.Image, w.Port, d.All, c.Keep, choices.ForHash())
	return err
}

// SharedImage returns the name of the entry's image if both versions use that name, because the later build has then
// replaced the earlier. Otherwise it returns "".
func SharedImage(ctx context.Context, before, now scenarios.Workload) string {
	nameOf := func(w scenarios.Workload) string {
		if w.Kind == scenarios.Docker {
			if p, err := (Config{}).ProjectOf(ctx, w, func(string) {}); err == nil { // opening reports the error
				return compose.ImageNames(p, p.Services[w.Name])[0]
			}
		}
		return ""
	}
	if name := nameOf(now); name == nameOf(before) {
		return name
	}
	return ""
}
