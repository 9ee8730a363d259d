package sources

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// findings are what some roots have of the workload.
type findings struct {
	matches []object
	// broken are the roots that probably have the workload and can't be rendered; notes may explain why nothing is found.
	broken, notes []error
}

// find returns the workload, as the one root renders it that deploys it.
func (s *search) find() (object, error) {
	asked := slices.DeleteFunc(slices.Clone(s.roots), func(r *root) bool { return r.only != "" || !s.asked(r) })
	if marked := slices.DeleteFunc(slices.Clone(asked), func(r *root) bool { return !s.marked(r) }); len(marked) > 0 {
		asked = marked
	}
	f := s.lookIn(asked)
	f.matches = prefer(f.matches, s.fitsMarks)
	f.matches = prefer(f.matches, func(o object) bool { return !o.root.guessed() || s.tied(o) })
	f.matches = prefer(f.matches, func(o object) bool {
		return slices.ContainsFunc(o.root.chain(), func(r *root) bool { return r.path != "" && within(s.where.Path, r.path) })
	})
	places := lists.Map(f.matches, func(o object) string { return s.describe(o.root) })
	switch {
	case s.ctx.Err() != nil:
		return object{}, s.ctx.Err()
	case len(places) > 1:
		return object{}, fmt.Errorf("%s is deployed from %d places; name a folder or file that only the right place has with --to:%s",
			s.want, len(places), lines(places))
	case len(f.broken) > 0:
		return object{}, listed(f.broken,
			"%s may be set in what can't be rendered; repair that, or name another folder or file with --to:", s.want)
	case len(places) == 0:
		unread := s.unreadWith(s.want.Name)
		for _, path := range slices.Sorted(maps.Keys(unread)) {
			if within(s.where.Path, path) {
				f.notes = append(f.notes, fmt.Errorf("%s: %w", s.name(path), unread[path]))
			}
		}
		return object{}, absentError{listed(f.notes,
			"nothing in %s renders %s of namespace %s; for a chart, --chart, --values and --release say how it is installed",
			s.name(s.where.Path), s.want, s.want.Namespace)}
	}
	return f.matches[0], s.confirm(f.matches[0])
}

// confirm fails if the only match is a guess, or if the marks speak against it.
func (s *search) confirm(o object) error {
	switch r, by := o.root, s.want.DeployedBy; {
	case r.guessed() && !s.tied(o) && (!isDefaults(r.path) || by != nil && by.Kind != trial.ByHelm):
		return fmt.Errorf("nothing ties %s to %s of namespace %s; point --to at the file of values that it is installed with",
			s.describe(r), s.want, s.want.Namespace)
	case s.want.HasNamesakes && (o.namespace == "" || r.guessed()) && !s.marked(r):
		return fmt.Errorf("several namespaces have %s, and %s names no namespace; give each its own overlay or values. "+
			"If only namespace %s is deployed from there, scan or tune that one alone",
			s.want, s.describe(r), s.want.Namespace)
	case !s.fitsMarks(o):
		return fault.WithRemedy(fmt.Errorf("%s deploys the tested workload, but --to leads to %s", by, s.describe(r)),
			fault.Allow("name another folder, or", "cluster"))
	case by != nil && by.Kind != trial.ByHelm && r.parent == nil:
		s.warnings = append(s.warnings, fmt.Sprintf("%s deploys the workload, and is not rendered here; check that the edit reaches it", by))
	}
	return nil
}

// fitsMarks is true of an object of the marked root. If that root is not rendered here, a top of its kind may stand for it.
func (s *search) fitsMarks(o object) bool {
	r, by := o.root, s.want.DeployedBy
	switch {
	case by == nil || s.marked(r):
		return true
	case r.parent != nil:
		return r.carrier.kind == by.Kind && glob(r.carrier.name)(by.Name) && varies(r.carrier.name)
	case by.Kind != "Application" && r.guessed() == (by.Kind == "Kustomization"):
		return false
	}
	return !slices.ContainsFunc(s.roots, func(other *root) bool {
		_, mayRead := other.reads[r.path]
		return other.carrier.is(id{by.Kind, by.Namespace, by.Name}) && !mayRead
	})
}

// prefer returns the objects that are better, or all if none is.
func prefer(all []object, better func(object) bool) []object {
	if some := slices.DeleteFunc(slices.Clone(all), func(o object) bool { return !better(o) }); len(some) > 0 {
		return some
	}
	return all
}

func (s *search) lookIn(roots []*root) (f findings) {
	for _, r := range roots {
		likely := s.likely(r)
		if !likely && !s.possible(r) {
			continue
		}
		s.standIn(r)
		rendered, err := s.renderFirst(r)
		before := len(f.matches)
		for _, o := range rendered {
			if o.kind != s.want.Kind || o.name != s.want.Name {
				continue
			}
			if why := s.otherThanWorkload(o); why != "" {
				f.notes = append(f.notes, errors.New(s.describe(r)+": "+why))
			} else {
				f.matches = append(f.matches, o)
			}
		}
		switch {
		case err != nil && likely:
			f.broken = append(f.broken, fmt.Errorf("%s: %w", s.describe(r), err))
		case len(f.matches) == before && cmp.Or(err, r.doubt) != nil:
			f.notes = append(f.notes, fmt.Errorf("%s: %w", s.describe(r), cmp.Or(err, r.doubt)))
		}
	}
	return f
}

// lines is an indented list of at most 20.
func lines[T any](all []T) (list string) {
	for i, entry := range all {
		if i == 20 {
			return list + fmt.Sprintf("\n  and %d more", len(all)-i)
		}
		list += fmt.Sprintf("\n  %v", entry)
	}
	return list
}

// listed is an error with its causes below it. It is bad input if a cause is.
func listed(causes []error, format string, args ...any) error {
	err := errors.New(fmt.Sprintf(format, args...) + lines(causes))
	if fault.KindOf(errors.Join(causes...)) == fault.Input {
		return fault.BadInput(err)
	}
	return err
}

// marked is true of the root that the marks on the tested object name, unless it can only be guessed at.
func (s *search) marked(r *root) bool {
	by := s.want.DeployedBy
	return by != nil && r.carrier.is(id{by.Kind, by.Namespace, by.Name}) && !r.opaque()
}

// opaque is true of a root that is never rendered. The files that it may read remain tops.
func (r *root) opaque() bool {
	return r.problem != nil && !errors.Is(r.problem, errElsewhere) && !slices.Contains(slices.Collect(maps.Values(r.reads)), true)
}

// asked is true of a root that lies where the user said, reads a file there, or is declared there.
func (s *search) asked(r *root) bool {
	to := s.where.editedPath()
	if to == s.folder {
		return true
	}
	_, isValues := s.values[to]
	for _, above := range r.chain() {
		declares := func(o object) bool {
			return o.kind == above.carrier.kind && mayBecome(o.name, above.carrier.name) && within(to, o.at.file)
		}
		if above.parent == nil {
			if above.overlay != nil && s.kustomizations[to] != nil { // the user named one overlay, not those below it
				return above.path == to
			}
			return within(to, above.path) || above.overlay != nil && (above.overlay.parts[0].file == to || isValues && above.reads[to])
		}
		if within(to, above.path) || within(to, above.carrier.at.file) || s.heldBy(above.parent, declares) != nil {
			return true
		}
		for path, surely := range above.reads {
			if surely && within(to, path) && (above == r || above.chart != nil || above == r.parent && r.carrier.kind == "HelmRelease" &&
				s.leadsTo(path, r.carrier.id)) {
				return true
			}
		}
	}
	return false
}

// leadsTo is true of a file or a folder of Kustomize that may have an object.
func (s *search) leadsTo(path string, wanted id) bool {
	reads := map[string]bool{}
	s.collect(path, reads)
	return slices.ContainsFunc(slices.Collect(maps.Keys(reads)), func(file string) bool { return s.holds(file, wanted) })
}

func (s *search) mayBeWorkload(o object) bool {
	return o.kind == s.want.Kind && mayBecome(o.name, s.want.Name)
}

// likely is true if marks or names suggest that r has the workload.
func (s *search) likely(r *root) bool {
	switch {
	case s.marked(r):
		return true
	case r.opaque(), s.otherNamespace(r):
		return false
	case r.guessed():
		return (r.path == s.where.Path || len(s.where.Values) > 0) && (within(r.chart.folder, r.path) || s.where.Chart != "") ||
			strings.Contains(s.want.Name, filepath.Base(r.chart.folder))
	case r.chart != nil:
		return strings.Contains(s.want.Name, r.chart.name) && (r.chart.folder+r.chart.remote.repository != "" || r.chart.hasValues())
	}
	return s.heldBy(r, s.mayBeWorkload) != nil
}

func (s *search) otherNamespace(r *root) bool {
	namespace := ""
	if r.chart != nil {
		namespace = r.namespace
	} else if r.overlay != nil {
		namespace = word(r.overlay.added, "namespace")
	}
	return namespace != "" && s.want.Namespace != "" && !varies(namespace) && namespace != s.want.Namespace
}

// possible is true of other roots that are worth a rendering. A chart is downloaded only if its name or its values suggest the workload.
func (s *search) possible(r *root) bool {
	c := r.chart
	if c == nil {
		return s.heldBy(r, s.mayBeWorkload) != nil ||
			r.overlay != nil && slices.ContainsFunc(r.overlay.parts, func(k *kustomization) bool { return k.foreign })
	}
	if s.otherNamespace(r) {
		return c.folder != "" && strings.Contains(s.want.Name, c.name)
	}
	return c.folder != "" || strings.Contains(s.want.Name, c.name) || strings.Contains(s.want.Name, filepath.Base(c.remote.name)) ||
		slices.ContainsFunc(c.layers, func(l layer) bool { return strings.Contains(text(l.values(nil)), s.want.Name) })
}

// named is true if the user has named the values of a chart at the top, or a folder that has them and not the chart.
func (s *search) named(r *root) bool {
	return len(s.where.Values) > 0 || !within(s.where.Path, r.chart.folder)
}

// tied is true if more than its keys says that a file of values belongs to the workload: the user, its name, or what it renders.
func (s *search) tied(o object) bool {
	r := o.root
	if s.named(r) || isDefaults(r.path) {
		return s.named(r)
	}
	name := strings.Trim(strings.Replace(strings.TrimSuffix(filepath.Base(r.path), filepath.Ext(r.path)), "values", "", 1), "-_.")
	name = cmp.Or(name, filepath.Base(filepath.Dir(r.path)))
	if name == s.want.Context || name == s.want.Namespace {
		return true
	}
	alone := s.chartTop(r.chart.folder)
	alone.chart.name = r.chart.name
	rendered, _ := s.render(alone, nil) // without a rendering, nothing shows what the file adds
	return s.asTested(o) && slices.ContainsFunc(rendered, func(plain object) bool { return plain.id == o.id && !s.asTested(plain) })
}

// asTested is true if a workload has the images and the resources that the search began with.
func (s *search) asTested(o object) bool {
	return len(s.want.Before) > 0 && !slices.ContainsFunc(s.want.Settings, func(c trial.ContainerSettings) bool {
		was, _ := s.want.Before.Of(c.Container)
		is := containerOf(o.value, o.value, c)
		return is.Image != s.want.Images[c.Container] || is.Resources != was.Resources
	})
}

// renderFirst renders a root, and finds the name of the release for a chart at the top.
func (s *search) renderFirst(r *root) ([]object, error) {
	if by := s.want.DeployedBy; r.guessed() && r.chart.name == anyRelease && len(r.children) == 0 && by != nil && by.Release != "" {
		r.chart.name = by.Release
	}
	rendered, err := s.render(r, nil)
	if err != nil || r.chart == nil || r.chart.name != anyRelease {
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
		// Most charts leave out their own name if the name of the release has it.
		names = append(names, s.want.Name, filepath.Base(r.chart.folder))
		if at := strings.LastIndexByte(s.want.Name, '-'); at > 0 {
			names = append(names, s.want.Name[:at])
		}
	}
	for _, r.chart.name = range names {
		if named, _ := s.render(r, nil); slices.ContainsFunc(named, func(o object) bool { return s.is(o, s.want.Kind, s.want.Name) }) {
			return named, nil
		}
	}
	r.chart.name = anyRelease
	return nil, nil
}

// is tells whether o may be an object of the workload's namespace.
func (s *search) is(o object, kind, name string) bool { return o.is(id{kind, s.want.Namespace, name}) }

// otherThanWorkload says why an object with the name of the workload is another object; empty if nothing does.
func (s *search) otherThanWorkload(o object) string {
	if !s.is(o, o.kind, o.name) {
		return "it is for namespace " + o.namespace
	}
	for _, c := range s.want.Settings {
		p := containerPath(o.value, c.Container)
		if p == nil {
			return "it has no container " + c.Container
		}
		was, is := s.want.Images[c.Container], word(p.Get(o.value), "image")
		if is == "" && o.root.plain != nil {
			return "container " + c.Container + " has no image, so this is a patch"
		}
		if o.root.guessed() && s.where.Release == "" && was != "" && ProgramOf(was) != ProgramOf(is) {
			return fmt.Sprintf("container %s has the image %s, not %s; --release takes the chart anyway", c.Container, is, was)
		}
	}
	return ""
}

// ProgramOf returns the name of an image without its registry, folders, tag and digest.
func ProgramOf(image string) string {
	name, _, _ := splitImage(image)
	return name[strings.LastIndexByte(name, '/')+1:]
}
