package render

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

// Findings are what some roots have of the workload.
type Findings struct {
	Matches []Object
	// Broken are the roots that probably have the workload and can't be rendered; notes may explain why nothing is found.
	Broken, notes []error
}

// Find returns the workload, as the one root renders it that deploys it.
func (s *Search) Find() (Object, error) {
	if s.Where.Chart != "" {
		documents, err := Edits(nil).Documents(filepath.Join(s.Where.Chart, "Chart.yaml"))
		if s.givenChart = Word(First(documents), "name"); err != nil {
			return Object{}, fault.BadInput(fmt.Errorf("--chart needs the folder of a chart: %w", err))
		}
	}
	s.FindRoots()
	asked := slices.DeleteFunc(slices.Clone(s.Roots), func(r *Root) bool { return r.Only != "" || !s.asked(r) })
	if marked := slices.DeleteFunc(slices.Clone(asked), func(r *Root) bool { return !s.marked(r) }); len(marked) > 0 {
		asked = marked
	}
	f := s.LookIn(asked)
	f.Matches = prefer(f.Matches, s.fitsMarks)
	f.Matches = prefer(f.Matches, func(o Object) bool { return !o.Root.Guessed() || s.tied(o) })
	f.Matches = prefer(f.Matches, func(o Object) bool {
		return slices.ContainsFunc(o.Root.Chain(), func(r *Root) bool { return r.Path != "" && Within(s.Where.Path, r.Path) })
	})
	places := lists.Map(f.Matches, func(o Object) string { return s.Describe(o.Root) })
	switch {
	case s.ctx.Err() != nil:
		return Object{}, s.ctx.Err()
	case len(places) > 1:
		return Object{}, fault.WithDetails(fmt.Errorf("%s is deployed from %d places", s.want, len(places)),
			"; name a folder or file that only the right place has with --to:"+Lines(places))
	case len(f.Broken) > 0:
		return Object{}, listed(fmt.Errorf("%s may be set in what can't be rendered", s.want),
			"; repair that, or name another folder or file with --to:", f.Broken)
	case len(places) == 0:
		unread := s.unreadWith(s.want.Name)
		for _, path := range slices.Sorted(maps.Keys(unread)) {
			if Within(s.Where.Path, path) {
				f.notes = append(f.notes, fmt.Errorf("%s: %w", s.Name(path), unread[path]))
			}
		}
		err := fmt.Errorf("nothing in %s renders %s of namespace %s", s.Name(s.Where.Path), s.want, s.want.Namespace)
		const advice = "; for a chart, --chart, --values and --release say how it is installed"
		return Object{}, absentError{listed(err, advice, f.notes)}
	}
	return f.Matches[0], s.confirm(f.Matches[0])
}

// confirm fails if the only match is a guess, or if the marks speak against it.
func (s *Search) confirm(o Object) error {
	switch r, by := o.Root, s.want.DeployedBy; {
	case r.Guessed() && !s.tied(o) && (!isDefaults(r.Path) || by != nil && by.Kind != trial.ByHelm):
		err := fmt.Errorf("nothing ties %s to %s of namespace %s", s.Describe(r), s.want, s.want.Namespace)
		return fault.WithDetails(err, "; point --to at the file of values that it is installed with")
	case s.want.HasNamesakes && (o.Namespace == "" || r.Guessed()) && !s.marked(r):
		return fmt.Errorf("several namespaces have %s, and %s names no namespace; give each its own overlay or values. "+
			"If only namespace %s is deployed from there, scan or tune that one alone",
			s.want, s.Describe(r), s.want.Namespace)
	case !s.fitsMarks(o):
		return fault.WithRemedy(fmt.Errorf("%s deploys the tested workload, but --to leads to %s", by, s.Describe(r)),
			fault.Allow("name another folder, or", "cluster"))
	case by != nil && by.Kind != trial.ByHelm && r.Parent == nil:
		s.Warnings = append(s.Warnings, fmt.Sprintf("%s deploys the workload, and is not rendered here; check that the edit reaches it", by))
	}
	return nil
}

// fitsMarks is true of an object of the marked root. If that root is not rendered here, a top of its kind may stand for it.
func (s *Search) fitsMarks(o Object) bool {
	r, by := o.Root, s.want.DeployedBy
	switch {
	case by == nil || s.marked(r):
		return true
	case r.Parent != nil:
		return r.Carrier.Kind == by.Kind && Glob(r.Carrier.Name)(by.Name) && Varies(r.Carrier.Name)
	case by.Kind != "Application" && r.Guessed() == (by.Kind == "Kustomization"):
		return false
	}
	return !slices.ContainsFunc(s.Roots, func(other *Root) bool {
		_, mayRead := other.Reads[r.Path]
		return other.Carrier.Is(ID{by.Kind, by.Namespace, by.Name}) && !mayRead
	})
}

// prefer returns the objects that are better, or all if none is.
func prefer(all []Object, better func(Object) bool) []Object {
	if some := slices.DeleteFunc(slices.Clone(all), func(o Object) bool { return !better(o) }); len(some) > 0 {
		return some
	}
	return all
}

// LookIn renders the roots that may have the workload, and returns what they have of it.
func (s *Search) LookIn(roots []*Root) (f Findings) {
	for _, r := range roots {
		likely := s.likely(r)
		if !likely && !s.possible(r) {
			continue
		}
		s.StandIn(r)
		rendered, err := s.renderFirst(r)
		before := len(f.Matches)
		for _, o := range rendered {
			if o.Kind != s.want.Kind || o.Name != s.want.Name {
				continue
			}
			if why := s.otherThanWorkload(o); why != "" {
				f.notes = append(f.notes, errors.New(s.Describe(r)+": "+why))
			} else {
				f.Matches = append(f.Matches, o)
			}
		}
		switch {
		case err != nil && likely:
			f.Broken = append(f.Broken, fmt.Errorf("%s: %w", s.Describe(r), err))
		case len(f.Matches) == before && cmp.Or(err, r.doubt) != nil:
			f.notes = append(f.notes, fmt.Errorf("%s: %w", s.Describe(r), cmp.Or(err, r.doubt)))
		}
	}
	return f
}

// Lines is an indented list of at most 20.
func Lines[T any](all []T) (list string) {
	for i, entry := range all {
		if i == 20 {
			return list + fmt.Sprintf("\n  and %d more", len(all)-i)
		}
		list += fmt.Sprintf("\n  %v", entry)
	}
	return list
}

// listed is an error with its causes below it. It is bad input if a cause is.
func listed(err error, advice string, causes []error) error {
	err = fault.WithDetails(err, advice+Lines(causes))
	if fault.KindOf(errors.Join(causes...)) == fault.Input {
		return fault.BadInput(err)
	}
	return err
}

// marked is true of the root that the marks on the tested object name, unless it can only be guessed at.
func (s *Search) marked(r *Root) bool {
	by := s.want.DeployedBy
	return by != nil && r.Carrier.Is(ID{by.Kind, by.Namespace, by.Name}) && !r.Opaque()
}

// Opaque is true of a root that is never rendered. The files that it may read remain tops.
func (r *Root) Opaque() bool {
	return r.Problem != nil && !errors.Is(r.Problem, errElsewhere) && !slices.Contains(slices.Collect(maps.Values(r.Reads)), true)
}

// asked is true of a root that lies where the user said, reads a file there, or is declared there.
func (s *Search) asked(r *Root) bool {
	to := s.Where.EditedPath()
	if to == s.Folder {
		return true
	}
	_, isValues := s.values[to]
	for _, above := range r.Chain() {
		declares := func(o Object) bool {
			return o.Kind == above.Carrier.Kind && MayBecome(o.Name, above.Carrier.Name) && Within(to, o.At.File)
		}
		if above.Parent == nil {
			if above.Overlay != nil && s.Kustomizations[to] != nil { // the user named one overlay, not those below it
				return above.Path == to
			}
			return Within(to, above.Path) || above.Overlay != nil && (above.Overlay.Parts[0].File == to || isValues && above.Reads[to])
		}
		if Within(to, above.Path) || Within(to, above.Carrier.At.File) || s.HeldBy(above.Parent, declares) != nil {
			return true
		}
		for path, surely := range above.Reads {
			if surely && Within(to, path) && (above == r || above.Chart != nil || above == r.Parent && r.Carrier.Kind == "HelmRelease" &&
				s.LeadsTo(path, r.Carrier.ID)) {
				return true
			}
		}
	}
	return false
}

// LeadsTo is true of a file or a folder of Kustomize that may have an object.
func (s *Search) LeadsTo(path string, wanted ID) bool {
	reads := map[string]bool{}
	s.Collect(path, reads)
	return slices.ContainsFunc(slices.Collect(maps.Keys(reads)), func(file string) bool { return s.Holds(file, wanted) })
}

func (s *Search) mayBeWorkload(o Object) bool {
	return o.Kind == s.want.Kind && MayBecome(o.Name, s.want.Name)
}

// likely is true if marks or names suggest that r has the workload.
func (s *Search) likely(r *Root) bool {
	switch {
	case s.marked(r):
		return true
	case r.Opaque(), s.otherNamespace(r):
		return false
	case r.Guessed():
		return (r.Path == s.Where.Path || len(s.Where.Values) > 0) && (Within(r.Chart.Folder, r.Path) || s.Where.Chart != "") ||
			strings.Contains(s.want.Name, filepath.Base(r.Chart.Folder))
	case r.Chart != nil:
		return strings.Contains(s.want.Name, r.Chart.name) && (r.Chart.Folder+r.Chart.remote.repository != "" || r.Chart.HasValues())
	}
	return s.HeldBy(r, s.mayBeWorkload) != nil
}

func (s *Search) otherNamespace(r *Root) bool {
	namespace := ""
	if r.Chart != nil {
		namespace = r.namespace
	} else if r.Overlay != nil {
		namespace = Word(r.Overlay.Added, "namespace")
	}
	return namespace != "" && s.want.Namespace != "" && !Varies(namespace) && namespace != s.want.Namespace
}

// possible is true of other roots that are worth a rendering. A chart is downloaded only if its name or its values suggest the workload.
func (s *Search) possible(r *Root) bool {
	c := r.Chart
	if c == nil {
		return s.HeldBy(r, s.mayBeWorkload) != nil ||
			r.Overlay != nil && slices.ContainsFunc(r.Overlay.Parts, func(k *Kustomization) bool { return k.Foreign })
	}
	if s.otherNamespace(r) {
		return c.Folder != "" && strings.Contains(s.want.Name, c.name)
	}
	return c.Folder != "" || strings.Contains(s.want.Name, c.name) || strings.Contains(s.want.Name, filepath.Base(c.remote.name)) ||
		slices.ContainsFunc(c.Layers, func(l Layer) bool { return strings.Contains(Text(l.Values(nil)), s.want.Name) })
}

// named is true if the user has named the values of a chart at the top, or a folder that has them and not the chart.
func (s *Search) named(r *Root) bool {
	return len(s.Where.Values) > 0 || !Within(s.Where.Path, r.Chart.Folder)
}

// tied is true if more than its keys says that a file of values belongs to the workload: the user, its name, or what it renders.
func (s *Search) tied(o Object) bool {
	r := o.Root
	if s.named(r) || isDefaults(r.Path) {
		return s.named(r)
	}
	name := strings.Trim(strings.Replace(strings.TrimSuffix(filepath.Base(r.Path), filepath.Ext(r.Path)), "values", "", 1), "-_.")
	name = cmp.Or(name, filepath.Base(filepath.Dir(r.Path)))
	if name == s.want.Context || name == s.want.Namespace {
		return true
	}
	alone := s.chartTop(r.Chart.Folder)
	alone.Chart.name = r.Chart.name
	rendered, _ := s.Render(alone, nil) // without a rendering, nothing shows what the file adds
	return s.asTested(o) && slices.ContainsFunc(rendered, func(plain Object) bool { return plain.ID == o.ID && !s.asTested(plain) })
}

// asTested is true if a workload has the images and the resources that the search began with.
func (s *Search) asTested(o Object) bool {
	return len(s.want.Before) > 0 && !slices.ContainsFunc(s.want.Settings, func(c trial.ContainerSettings) bool {
		was, _ := s.want.Before.Of(c.Container)
		is := ContainerOf(o.Value, c)
		return is.Image != s.want.Images[c.Container] || is.Resources != was.Resources
	})
}

// renderFirst renders a root, and finds the name of the release for a chart at the top.
func (s *Search) renderFirst(r *Root) ([]Object, error) {
	if by := s.want.DeployedBy; r.Guessed() && r.Chart.name == anyRelease && len(r.children) == 0 && by != nil && by.Release != "" {
		r.Chart.name = by.Release
	}
	rendered, err := s.Render(r, nil)
	if err != nil || r.Chart == nil || r.Chart.name != anyRelease {
		return rendered, err
	}
	var names []string
	for _, o := range rendered {
		before, after, varies := strings.Cut(o.Name, anyRelease)
		if o.Kind != s.want.Kind || !varies && o.Name != s.want.Name {
			continue
		}
		if name, ok := strings.CutSuffix(strings.TrimPrefix(s.want.Name, before), after); ok && varies && name != "" {
			names = append(names, name)
		}
		// Most charts leave out their own name if the name of the release has it.
		names = append(names, s.want.Name, filepath.Base(r.Chart.Folder))
		if prefix, _, found := strings.CutLast(s.want.Name, "-"); found && prefix != "" {
			names = append(names, prefix)
		}
	}
	for _, r.Chart.name = range names {
		named, _ := s.Render(r, nil)
		if slices.ContainsFunc(named, func(o Object) bool { return o.Is(s.want.ID()) }) {
			return named, nil
		}
	}
	r.Chart.name = anyRelease
	return nil, nil
}

// otherThanWorkload says why an object with the name of the workload is another object; empty if nothing does.
func (s *Search) otherThanWorkload(o Object) string {
	if !o.Is(ID{o.Kind, s.want.Namespace, o.Name}) {
		return "it is for namespace " + o.Namespace
	}
	for _, c := range s.want.Settings {
		p := ContainerPath(o.Value, c.Container)
		if p == nil {
			return "it has no container " + c.Container
		}
		was, is := s.want.Images[c.Container], Word(p.Get(o.Value), "image")
		if is == "" && o.Root.plain != nil {
			return "container " + c.Container + " has no image, so this is a patch"
		}
		if o.Root.Guessed() && s.Where.Release == "" && was != "" && ProgramOf(was) != ProgramOf(is) {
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

type absentError struct{ error }

func (e absentError) Unwrap() error { return e.error }

// IsAbsent reports whether Find has failed because nothing below Where.Path renders the workload.
func IsAbsent(err error) bool { return errors.As(err, new(absentError)) }
