package sources

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// anyRelease is the name under which a chart is rendered until that of its release is known.
const anyRelease = "plimsollrelease"

// find returns the one unit that renders the workload.
func (s *search) find() (*unit, object, error) {
	s.deployed = s.deployments()
	s.environments = s.units()
	var found *unit
	var workload object
	var places, broken, notes []string
	for _, u := range s.environments {
		if !s.asked(u) {
			continue
		}
		rendered, err := s.renderFirst(u)
		if s.ctx.Err() != nil {
			return nil, object{}, s.ctx.Err()
		}
		if err != nil {
			if note := s.describe(u, object{}) + ": " + err.Error(); s.likely(u) {
				broken = append(broken, note)
			} else {
				notes = append(notes, note)
			}
		}
		for _, o := range rendered {
			if why := s.otherThanWorkload(u, o); s.is(o, s.want.Kind, s.want.Name) && why == "" {
				found, workload, places = u, o, append(places, s.describe(u, o))
				s.unedited[u] = rendered
			} else if o.kind == s.want.Kind && o.name == s.want.Name {
				notes = append(notes, s.describe(u, o)+": "+cmp.Or(why, "it is for namespace "+o.namespace))
			}
		}
	}
	switch {
	case len(places) > 1:
		return nil, object{}, fmt.Errorf("%s is set in %d places; name the folder or file of one with --to:%s", s.want, len(places), lines(places))
	case len(broken) > 0:
		return nil, object{}, fmt.Errorf("%s may be set in what can't be rendered; repair that, or name another folder or file with --to:%s", s.want, lines(broken))
	case found == nil:
		for _, path := range slices.Sorted(maps.Keys(s.unread)) {
			if within(s.where.Path, path) {
				notes = append(notes, s.name(path)+": "+s.unread[path])
			}
		}
		return nil, object{}, fmt.Errorf("nothing in %s renders %s of namespace %s; for a chart, --chart, --values and --release say how it is installed%s",
			s.name(s.where.Path), s.want, s.want.Namespace, lines(notes))
	}
	if by := s.deploying(found); len(by) > 1 {
		return nil, object{}, fmt.Errorf("%s is deployed by both %s and %s, so another environment would change; give the workload an overlay of its own",
			s.describe(found, workload), by[0].by, by[1].by)
	}
	for _, d := range s.deploying(found) {
		if strings.Contains(d.patches, "resources") {
			return nil, object{}, fmt.Errorf("%s patches resources after %s is rendered; change them there by hand", d.by, s.describe(found, workload))
		}
	}
	return found, workload, nil
}

// lines is an indented list of at most 20.
func lines(all []string) string {
	if len(all) > 20 {
		all = append(all[:20:20], fmt.Sprintf("and %d more", len(all)-20))
	}
	return strings.Join(append([]string{""}, all...), "\n  ")
}

func isFile(path string) bool { info, err := os.Stat(path); return err == nil && !info.IsDir() }

// asked is true of a unit that lies where the user said, and may render the workload.
func (s *search) asked(u *unit) bool {
	if given := s.givenValues(); len(given) > 0 {
		return u.chart != nil && u.path == given[len(given)-1]
	}
	if s.kustomizations[s.where.Path] != nil && s.where.Path != s.root && u.path != s.where.Path { // the user named an overlay
		return false
	}
	if !within(s.where.Path, u.path) && (u.overlay == nil || u.overlay.file != s.where.Path) {
		return false
	}
	for path := range u.reads {
		if s.holds(path, s.mayRender) || s.kustomizations[path] != nil && s.kustomizations[path].foreign {
			return true
		}
	}
	return u.chart != nil
}

// likely is true if names suggest that a unit has the workload.
func (s *search) likely(u *unit) bool {
	if u.chart != nil {
		return strings.Contains(s.want.Name, filepath.Base(u.chart.folder)) || u.path == s.where.Path || len(s.where.Values) > 0
	}
	for path := range u.reads {
		if s.holds(path, func(h head) bool { return s.mayRender(h) && strings.Contains(s.want.Name, h.name) }) {
			return true
		}
	}
	return false
}

// renderFirst renders a unit with those of its releases that may have the workload, and finds the name of a chart's release.
func (s *search) renderFirst(u *unit) ([]object, error) {
	opened := map[id]bool{}
	u.opens = func(r *release) bool {
		key := id{r.carrier.String(), r.folder, text(r.remote)}
		if _, known := opened[key]; !known {
			opened[key] = s.mayHave(r)
		}
		return opened[key]
	}
	rendered, err := s.render(u, nil)
	if err != nil || u.chart == nil || u.chart.name != anyRelease {
		return rendered, err
	}
	var names []string
	for _, o := range rendered {
		before, after, varies := strings.Cut(o.name, anyRelease)
		if o.kind != s.want.Kind || !varies && o.name != s.want.Name {
			continue
		}
		if name, ok := strings.CutSuffix(strings.TrimPrefix(s.want.Name, before), after); ok && varies && name != "" {
			names = append(names, name)
		}
		// Most charts leave out their own name if that of the release has it.
		names = append(names, s.want.Name, filepath.Base(u.chart.folder))
		if at := strings.LastIndexByte(s.want.Name, '-'); at > 0 {
			names = append(names, s.want.Name[:at])
		}
	}
	tried := map[string]bool{}
	for _, u.chart.name = range names {
		if tried[u.chart.name] {
			continue
		}
		tried[u.chart.name] = true
		if named, err := s.render(u, nil); err == nil && slices.ContainsFunc(named, func(o object) bool { return s.is(o, s.want.Kind, s.want.Name) }) {
			return named, nil
		}
	}
	u.chart.name = anyRelease
	return nil, nil
}

// mayHave is true of a release whose names suggest the workload. Of the others, only charts in the checkout are tried.
func (s *search) mayHave(r *release) bool {
	switch {
	case r.namespace != "" && s.want.Namespace != "" && r.namespace != s.want.Namespace:
		return false
	case strings.Contains(s.want.Name, r.name), strings.Contains(text(r.carrier.value), s.want.Name):
		return true
	case r.remote != nil:
		return strings.Contains(s.want.Name, filepath.Base(r.remote[0]))
	}
	rendered, _, _ := s.template(r, nil, nil) // a broken release of another name must not stop this one
	return slices.ContainsFunc(rendered, func(o object) bool { return s.is(o, s.want.Kind, s.want.Name) })
}

// is tells whether o may be an object of the workload's namespace.
func (s *search) is(o object, kind, name string) bool {
	return o.kind == kind && o.name == name && (o.namespace == "" || s.want.Namespace == "" || o.namespace == s.want.Namespace)
}

// otherThanWorkload says why an object with the name of the workload is another one; empty if nothing does.
func (s *search) otherThanWorkload(u *unit, o object) string {
	if o.kind != s.want.Kind || o.name != s.want.Name {
		return ""
	}
	for _, c := range s.want.Settings {
		p := containerPath(o.value, c.Container)
		if p == nil {
			return "it has no container " + c.Container
		}
		was, is := s.want.Images[c.Container], word(p.Get(o.value), "image")
		if is == "" && u.plain != nil {
			return "container " + c.Container + " has no image, so this is a patch"
		}
		if u.chart != nil && s.where.Release == "" && was != "" && program(was) != program(is) {
			return fmt.Sprintf("container %s has the image %s, not %s; --release takes the chart anyway", c.Container, is, was)
		}
	}
	if by := s.deploying(u); o.namespace == "" && len(by) > 0 &&
		!slices.ContainsFunc(by, func(d deployment) bool { return d.namespace == "" || d.namespace == s.want.Namespace }) {
		return by[0].by + " deploys it to namespace " + by[0].namespace
	}
	return ""
}

// program is an image without registry, folders, tag and digest.
func program(image string) string {
	image, _, _ = strings.Cut(image, "@")
	image, _, _ = strings.Cut(image[strings.LastIndexByte(image, '/')+1:], ":")
	return image
}

func (s *search) deploying(u *unit) []deployment {
	return slices.DeleteFunc(slices.Clone(s.deployed), func(d deployment) bool {
		return d.folder != u.path && (u.plain == nil || d.folder != filepath.Dir(u.path))
	})
}

// describe names a unit, and the release that renders o.
func (s *search) describe(u *unit, o object) string {
	name := s.name(u.path)
	switch {
	case u.chart != nil && isDefaults(u.path):
		return "the Helm values " + name
	case u.chart != nil:
		return "the Helm values " + name + " for the chart " + s.name(u.chart.folder)
	case u.overlay != nil:
		name = "the Kustomize overlay " + name
	case o.release == nil:
		name = "the manifest " + name
	}
	if o.release != nil {
		return o.release.carrier.String() + " in " + name
	}
	return name
}
