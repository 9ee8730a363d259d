package render

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// Root is what is rendered as a whole: plain files, a folder of Kustomize, a chart with its values, or an ApplicationSet. Roots form
// trees: each object of Flux or Argo CD that a root renders is the carrier of a root below it.
type Root struct {
	// Parent and Carrier are empty at the top of a tree, which a person or a pipeline deploys.
	Parent  *Root
	Carrier Object
	// Address is the same before and after an edit, and begins with the parent's address.
	Address string
	// Path is a folder or a plain file; for a chart at the top, its last file of values.
	Path string
	// namespace is for objects that name none. Revision is the branch, tag or commit that the carrier follows.
	namespace, Revision string

	plain   []string
	Overlay *Overlay
	Chart   *Release

	// Reads are the files and folders that it is made of. A path that it only may read is false.
	Reads map[string]bool
	// Problem is why it can't be rendered; doubt is why its rendering may not be all that it deploys.
	Problem, doubt error
	// failure is set if its rendering failed, so that the roots below it are only what their files say.
	failure error
	// Only is set if a root below this top deploys the top's own files, as after "flux bootstrap". It is the address of that root.
	Only string
	// children are those without edits, once expanded is true.
	children []*Root
	expanded bool
}

// below starts the root for one source of a carrier.
func below(carrier Object, source int) *Root {
	p := carrier.Root
	return &Root{Parent: p, Carrier: carrier, Reads: map[string]bool{},
		Address: filepath.Join(p.Address, fmt.Sprintf("%s %s %s %d", carrier.Kind, carrier.Namespace, carrier.Name, source))}
}

// Chain is r and the roots above it, the top last.
func (r *Root) Chain() (all []*Root) {
	for ; r != nil; r = r.Parent {
		all = append(all, r)
	}
	return all
}

// Top returns the root at the top of the tree of r.
func (r *Root) Top() *Root { all := r.Chain(); return all[len(all)-1] }

// Guessed is true of a chart and values that only their names and keys bring together.
func (r *Root) Guessed() bool { return r.Parent == nil && r.Chart != nil }

func (r *Root) mayRead(path string) {
	if !r.Reads[path] {
		r.Reads[path] = false
	}
}

// IsSet reports whether r is an ApplicationSet.
func (r *Root) IsSet() bool { return r.Carrier.Kind == "ApplicationSet" }

// IsCarrier is true of an object that makes Flux, Argo CD or Helmfile deploy something.
func IsCarrier(o Object) bool {
	switch group, _, _ := strings.Cut(Word(o.Value, "apiVersion"), "/"); o.Kind {
	case "Application", "ApplicationSet":
		return group == "argoproj.io"
	case "Kustomization", "HelmRelease", "FluxInstance", "ResourceSet":
		return Get(o.Value, "spec") != nil
	}
	return o.Kind == trial.ByHelm && Get(o.Value, "chart") != nil
}

func (s *Search) rootsOf(o Object, e Edits) []*Root {
	switch o.Kind {
	case "Application":
		return s.argoRoots(o, e)
	case "ApplicationSet":
		return []*Root{s.setRoot(o)}
	case "Kustomization":
		return []*Root{s.fluxRoot(o, e)}
	case trial.ByHelm:
		return []*Root{s.helmfileRoot(o)}
	case "FluxInstance":
		return s.instanceRoots(o, e)
	case "HelmRelease":
		if strings.HasPrefix(Word(o.Value, "apiVersion"), "helm.toolkit.fluxcd.io/") {
			return []*Root{s.fluxRelease(o, e)}
		}
	}
	r := below(o, 0)
	r.Problem = fmt.Errorf("a %s of %s is not rendered", o.Kind, Word(o.Value, "apiVersion"))
	s.mayReadNamed(r, s.Folder, Text(o.Value))
	return []*Root{r}
}

// mostLevels ends a tree whose charts make ever new Applications.
const mostLevels = 12

// childrenOf returns the roots directly below r, with edits.
func (s *Search) childrenOf(r *Root, e Edits) (all []*Root) {
	unedited := len(s.Edited(r.Reads, e)) == 0 && len(s.Edited(s.lookedUp, e)) == 0
	if unedited && r.expanded {
		return r.children
	}
	seen := map[string]bool{}
	for _, o := range s.carriers(r, e) {
		for _, child := range s.rootsOf(o, e) {
			for seen[child.Address] {
				child.Address += " again"
			}
			seen[child.Address] = true
			circle := slices.ContainsFunc(r.Chain(), func(above *Root) bool {
				return above.Carrier.Kind == o.Kind && above.Carrier.Name == o.Name && above.Path == child.Path
			})
			if len(r.Chain()) >= mostLevels {
				child.Problem = fmt.Errorf("it lies below %d other roots", mostLevels)
			}
			if !circle && (r.Only == "" || Within(child.Address, r.Only)) {
				all = append(all, child)
			}
		}
	}
	if unedited {
		r.children, r.expanded = all, true
	}
	return all
}

// carriers renders r if it may have any. If that fails, they are taken as their files have them, so that they still count as readers.
func (s *Search) carriers(r *Root, e Edits) []Object {
	written := s.HeldBy(r, IsCarrier)
	makers := slices.DeleteFunc(s.ChartsOf(r), func(chart *Root) bool { return !s.makesCarriers(chart) })
	if len(written)+len(makers) == 0 && !r.IsSet() || len(r.Chain()) > mostLevels {
		return nil
	}
	rendered, err := s.Render(r, e)
	if err == nil {
		return slices.DeleteFunc(rendered, func(o Object) bool { return !IsCarrier(o) })
	}
	if len(e) == 0 {
		r.failure = err
		for _, maker := range makers {
			s.mayReadNamed(r, s.Folder, s.carrierText(maker.Chart))
		}
	}
	for i := range written {
		written[i].Root = r
	}
	return written
}

// HeldBy returns the matching objects in the files of r, as Checkout.heads has them.
func (s *Search) HeldBy(r *Root, match func(Object) bool) (all []Object) {
	for path, surely := range r.Reads {
		if surely {
			all = append(all, lists.Filter(s.heads[s.Real(path)], match)...)
		}
	}
	slices.SortStableFunc(all, func(a, b Object) int { return strings.Compare(a.At.File, b.At.File) })
	return all
}

// Tree is a top and all roots below it. A carrier that two roots give to the same cluster counts once.
func (s *Search) Tree(top *Root, e Edits) []*Root {
	all, seen := []*Root{top}, map[string]*Root{}
	for i := 0; i < len(all); i++ {
		for _, child := range s.childrenOf(all[i], e) {
			key := all[i].cluster() + filepath.Base(child.Address)
			// The carriers of the top itself may only be the start of a cluster that then deploys them.
			if twin := seen[key]; twin == nil || twin.Parent == top || Text(twin.Carrier.Value) != Text(child.Carrier.Value) {
				all, seen[key] = append(all, child), child
			}
		}
	}
	return all
}

// cluster is empty if r deploys to the cluster of its top.
func (r *Root) cluster() (name string) {
	for _, above := range r.Chain() {
		for _, key := range []string{"spec.kubeConfig", "spec.destination.server", "spec.destination.name"} {
			if to := Word(above.Carrier.Value, key); to != "https://kubernetes.default.svc" && to != "in-cluster" {
				name += to
			}
		}
	}
	return name
}

// Now is r as the edits define it.
func (s *Search) Now(r *Root, e Edits) (*Root, error) {
	if r.Parent == nil || s.IsDraft {
		return r, nil
	}
	parent, err := s.Now(r.Parent, e)
	if err != nil {
		return nil, err
	}
	for _, child := range s.childrenOf(parent, e) {
		if child.Address == r.Address {
			return child, nil
		}
	}
	return nil, fmt.Errorf("%s is no longer rendered", r.Carrier)
}

// FindRoots fills s.Roots. A carrier may need a ConfigMap of a root that is found after it, so there may be a second round.
func (s *Search) FindRoots() {
	s.Roots = s.forest()
	if s.providers = s.Roots; s.missed {
		s.Roots = s.forest()
	}
}

// forest has the trees of all tops that no other tree deploys.
func (s *Search) forest() (all []*Root) {
	tops := s.tops()
	deployers, dropped := map[string][]*Root{}, map[*Root]bool{}
	deployed := func(top *Root) bool {
		return !top.Opaque() && slices.ContainsFunc(deployers[top.Path], func(r *Root) bool { return r.Top() != top && !dropped[r.Top()] })
	}
	for _, top := range tops {
		if dropped[top] = deployed(top); dropped[top] {
			continue
		}
		for _, r := range s.Tree(top, nil)[1:] {
			for path, surely := range r.Reads {
				if surely {
					deployers[path] = append(deployers[path], r)
				}
			}
		}
	}
	for _, top := range tops {
		if dropped[top] = dropped[top] || deployed(top); dropped[top] {
			continue
		}
		if lower := s.Tree(top, nil)[1:]; slices.ContainsFunc(lower, s.takesOver) {
			top.Only, top.expanded = lower[slices.IndexFunc(lower, s.takesOver)].Address, false
		}
		all = append(all, s.Tree(top, nil)...)
	}
	return all
}

// takesOver is true of a root that deploys its own top: the same files, or the same chart with the carrier that leads to the root.
func (s *Search) takesOver(r *Root) bool {
	above := r.Chain()
	top, start := above[len(above)-1], above[len(above)-2].Carrier
	return r.Reads[top.Path] || top.Chart != nil && r.Path == top.Chart.Folder &&
		slices.ContainsFunc(s.carriers(r, nil), func(o Object) bool { return o.Kind == start.Kind && o.Name == start.Name })
}

// LookUp finds an object of the same cluster as r: in r, above it, or else in the nearest other root.
func (s *Search) LookUp(r *Root, wanted ID, e Edits) (found Object, ok bool) {
	in := func(r *Root) (Object, bool) {
		rendered, _ := s.Render(r, e) // a broken root provides nothing
		return lists.Find(rendered, func(o Object) bool { return o.Is(wanted) })
	}
	for _, above := range r.Chain() {
		if o, ok := in(above); ok {
			return o, true
		}
	}
	s.missed = true
	nearest := -1
	for _, other := range s.holding(wanted) {
		steps := commonSteps(r.Address, other.Address)
		if steps < nearest || !s.sameCluster(r.Top(), other) {
			continue
		}
		if o, has := in(other); has {
			maps.Copy(s.lookedUp, other.Reads)
			found, ok, nearest = o, steps > nearest || ok && Text(o.Value) == Text(found.Value), steps
		}
	}
	return found, ok
}

// holding returns the roots whose files have an object.
func (s *Search) holding(wanted ID) []*Root {
	if _, known := s.holders[wanted]; !known && s.providers != nil {
		s.holders[wanted] = slices.DeleteFunc(slices.Clone(s.providers), func(r *Root) bool {
			return r.Only != "" || s.HeldBy(r, func(o Object) bool { return o.Kind == wanted.Kind && o.Name == wanted.Name }) == nil
		})
	}
	return s.holders[wanted]
}

// sameCluster is true of a root in the tree of top or of a file beside it, and of a loose file that lies beside no other workload.
func (s *Search) sameCluster(top, other *Root) bool {
	folder := func(r *Root) string {
		if r.plain != nil {
			return filepath.Dir(r.Path)
		}
		return r.Path
	}
	return folder(top) == folder(other.Top()) || other.Parent == nil && other.plain != nil &&
		!slices.ContainsFunc(s.providers, func(r *Root) bool {
			return r.Parent == nil && folder(r) == folder(other) &&
				s.HeldBy(r, func(o Object) bool { return s.mayBeWorkload(o) || IsCarrier(o) }) != nil
		})
}

func commonSteps(a, b string) (n int) {
	x, y := strings.Split(a, string(os.PathSeparator)), strings.Split(b, string(os.PathSeparator))
	for n < min(len(x), len(y)) && x[n] == y[n] {
		n++
	}
	return n
}

// describeValues names a file of Helm values with the folder of its chart.
func (s *Search) describeValues(file, chart string) string {
	if isDefaults(file) {
		return "the Helm values " + s.Name(file)
	}
	return "the Helm values " + s.Name(file) + " for the chart " + s.Name(chart)
}

// HasValuesNamed reports whether Describe gives this name to any file of the checkout, as the values of any chart.
func (s *Search) HasValuesNamed(place string) bool {
	return slices.ContainsFunc(slices.Concat(s.charts, []string{s.Where.Chart}), func(chart string) bool {
		isNamed := func(file string) bool { return s.describeValues(file, chart) == place }
		return slices.ContainsFunc(s.paths, isNamed) || slices.ContainsFunc(s.Where.Values, isNamed)
	})
}

// Describe names a root, and the top that deploys it.
func (s *Search) Describe(r *Root) string {
	switch name := s.Name(r.Path); {
	case r.Parent != nil:
		name = r.Carrier.String()
		if r.Carrier.Kind == trial.ByHelm {
			name = "the Helm release " + r.Carrier.Name
		}
		if r.Parent.IsSet() {
			name += " of " + r.Parent.Carrier.String()
		}
		if r.Path != "" {
			name += " (" + s.Name(r.Path) + ")"
		}
		return name + " from " + s.Name(r.Top().Path)
	case r.Chart != nil:
		return s.describeValues(r.Path, r.Chart.Folder)
	case r.Overlay != nil:
		return "the Kustomize overlay " + name
	case r.plain != nil:
		return "the manifest " + name
	default:
		return name
	}
}

// Doubted is why r may deploy more or less than it renders.
func (r *Root) Doubted() error {
	for _, above := range r.Chain() {
		if above.failure != nil || above.doubt != nil && (above == r || above.IsSet()) {
			return cmp.Or(above.failure, above.doubt)
		}
	}
	return nil
}
