package session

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
	"github.com/plimsoll/plimsoll/internal/workload/container"
	"github.com/plimsoll/plimsoll/internal/workload/container/compose"
	"github.com/plimsoll/plimsoll/scenarios"
)

// ImageScheme begins an argument that names an image.
const ImageScheme = "docker://"

// Docker names what to test in a container engine, as Config.Object does in a cluster.
type Docker struct {
	// Image, or else Compose, which is a file.
	Image, Compose string
	// Service gets the load. With All, the other services are tuned too.
	Service string
	All     bool
	// Port inside the container; 0: the only one that it declares.
	Port int
}

// ParseDocker returns false unless arg is docker://IMAGE or a Compose file.
func ParseDocker(arg string) (Docker, bool) {
	if image, is := strings.CutPrefix(arg, ImageScheme); is {
		return Docker{Image: image}, true
	}
	return Docker{Compose: arg}, compose.IsFile(arg)
}

// Given is true if d names anything.
func (d Docker) Given() bool { return d.Image+d.Compose != "" }

func (d Docker) name() string {
	if d.Image != "" {
		return scenarios.NameOfImage(d.Image)
	}
	return d.Service
}

// arguments name the same again.
func (d Docker) arguments() string {
	switch {
	case d.Image != "":
		return shell.Word(ImageScheme + d.Image)
	case d.All:
		return shell.Word(d.Compose) + shell.Flag("--entry", d.Service)
	}
	return shell.Word(d.Compose) + shell.Flag("--service", d.Service)
}

// projectOf refuses a container that is no service of it.
func projectOf(ctx context.Context, w scenarios.Workload, warn func(string)) (*types.Project, error) {
	if w.Image != "" {
		return compose.OfImage(w.Image, w.Containers[0]), nil
	}
	p, err := compose.Read(ctx, w.Compose, warn)
	if err != nil {
		return nil, err
	}
	for _, c := range w.Containers {
		has := strings.Join(p.ServiceNames(), ", ")
		switch _, found := p.Services[c.Name]; {
		case c.Name == "":
			err = fmt.Errorf("which service gets the requests? %s has %s\n  --entry NAME tunes all services under that load, and --service NAME only that service",
				w.Compose[0], has)
		case !found:
			err = fmt.Errorf("%s starts no service %q; it has %s", w.Compose[0], c.Name, has)
		case compose.Ends(p, c.Name):
			err = fmt.Errorf("service %s runs once and ends, so a load can't size it; choose another service", c.Name)
		}
	}
	return p, fault.BadInput(err)
}

// InitDocker is the text of a scenario file for c.Docker that will be saved at path. A rate of 0 is assumed.
func InitDocker(ctx context.Context, c Config, path string, rate float64, say func(string)) ([]byte, error) {
	d := c.Docker
	w := scenarios.Workload{Image: d.Image, Port: d.Port, Containers: []scenarios.Container{{Name: d.name()}}}
	if d.Compose != "" {
		w.Compose = compose.WithOverride(d.Compose)
	}
	p, err := projectOf(ctx, w, func(string) {}) // the run warns
	if err != nil {
		return nil, err
	}
	if w.Containers, err = c.chosenServices(p, w.Containers); err != nil {
		return nil, err
	}
	if w.Port == 0 {
		engine, err := container.Connect(ctx)
		if err != nil {
			return nil, err
		}
		defer engine.Close()
		if w.Port, err = engine.Port(ctx, p, d.name(), say); err != nil {
			return nil, err
		}
	}
	for i, file := range w.Compose {
		way, _ := filepath.Rel(absolute(filepath.Dir(path)), absolute(file)) // there is none to another drive of Windows
		w.Compose[i] = filepath.ToSlash(cmp.Or(way, absolute(file)))
	}
	g := scenarios.Guess{Path: cmp.Or(c.Path, "/"), Rate: cmp.Or(rate, scenarios.PodRate), SLOs: c.SLOs}
	if len(g.SLOs) == 0 {
		g.SLOs = scenarios.GuessedSLOs()
	}
	if c.Path == "" {
		g.Assumed = append(g.Assumed, scenarios.AssumedPath)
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

// chosenServices puts --service, --entry and --keep over the containers of a file.
func (c Config) chosenServices(p *types.Project, listed []scenarios.Container) ([]scenarios.Container, error) {
	if !c.Docker.All {
		return listed[:1], nil
	}
	chosen := slices.Clone(listed)
	for _, name := range p.ServiceNames() {
		if !compose.Ends(p, name) && !slices.ContainsFunc(listed, func(c scenarios.Container) bool { return c.Name == name }) {
			chosen = append(chosen, scenarios.Container{Name: name, Tune: true, Bounds: listed[0].Bounds})
		}
	}
	for _, name := range c.Keep {
		if _, found := p.Services[name]; !found {
			return nil, fault.BadInput(fmt.Errorf("--keep: %q given; allowed: %s", name, strings.Join(p.ServiceNames(), ", ")))
		}
	}
	chosen[0].Tune = chosen[0].Tune && !slices.Contains(c.Keep, chosen[0].Name)
	return append(chosen[:1:1], slices.DeleteFunc(chosen[1:], func(x scenarios.Container) bool { return slices.Contains(c.Keep, x.Name) })...), nil
}

// belongs refuses the file of anything else. That of another tag of the image will do.
func (d Docker) belongs(s subject) error {
	w := s.file.Workload
	switch {
	case w.Kind != scenarios.Docker:
	case d.Image != "" && w.Image != "" && scenarios.NameOfImage(w.Image) == d.name():
		return nil
	case d.Compose != "" && len(w.Compose) > 0 && absolute(w.Compose[0]) == absolute(d.Compose) && w.Name == d.Service:
		return nil
	}
	return fmt.Errorf("%s already exists, and is not for %s; choose another file with --file", s.path, d.arguments())
}

// overrideDocker puts the arguments over the file.
func (c Config) overrideDocker(ctx context.Context, s *subject) error {
	w := &s.file.Workload
	if c.Rate == ProductionRate {
		return fault.BadInput(errors.New("--rate production is for a workload in a cluster; write it like 200/s"))
	}
	w.Image, w.Port = c.Docker.Image, cmp.Or(c.Docker.Port, w.Port)
	p, err := projectOf(ctx, *w, func(string) {}) // opening warns
	if err == nil {
		w.Containers, err = c.chosenServices(p, w.Containers)
	}
	s.others = fmt.Appendf(nil, "\n# %s %d %t %q", w.Image, w.Port, c.Docker.All, c.Keep)
	return err
}

// sharedImage names the image of the entry if both versions have the same name for it, so that the later build has replaced the earlier.
func sharedImage(ctx context.Context, before, now scenarios.Workload) string {
	nameOf := func(w scenarios.Workload) string {
		if w.Kind == scenarios.Docker {
			if p, err := projectOf(ctx, w, func(string) {}); err == nil { // opening reports the error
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
