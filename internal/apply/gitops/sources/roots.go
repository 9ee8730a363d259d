package sources

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// root is what is rendered as a whole: plain files, a folder of Kustomize, a chart with its values, or an ApplicationSet. Roots form
// trees: each object of Flux or Argo CD that a root renders is the carrier of a root below it.
type root struct {
	// parent and carrier are empty at the top of a tree, which a person or a pipeline deploys.
	parent  *root
	carrier object
	// address is the same before and after an edit, and begins with the parent's address.
	address string
	// path is a folder or a plain file; for a chart at the top, its last file of values.
	path string
	// namespace is for objects that name none. revision is the branch, tag or commit that the carrier follows.
	namespace, revision string

	plain   []string
	overlay *overlay
	chart   *release

	// reads are the files and folders that it is made of. A path that it only may read is false.
	reads map[string]bool
	// problem is why it can't be rendered; doubt is why its rendering may not be all that it deploys.
	problem, doubt error
	// failure is set if its rendering failed, so that the roots below it are only what their files say.
	failure error
	// only is set if a root below this top deploys the top's own files, as after "flux bootstrap". It is the address of that root.
	only string
	// children are those without edits, once expanded is true.
	children []*root
	expanded bool
}

// below starts the root for one source of a carrier.
func below(carrier object, source int) *root {
	p := carrier.root
	return &root{parent: p, carrier: carrier, reads: map[string]bool{},
		address: filepath.Join(p.address, fmt.Sprintf("%s %s %s %d", carrier.kind, carrier.namespace, carrier.name, source))}
}

// chain is r and the roots above it, the top last.
func (r *root) chain() (all []*root) {
	for ; r != nil; r = r.parent {
		all = append(all, r)
	}
	return all
}

func (r *root) top() *root { all := r.chain(); return all[len(all)-1] }

// guessed is true of a chart and values that only their names and keys bring together.
func (r *root) guessed() bool { return r.parent == nil && r.chart != nil }

func (r *root) mayRead(path string) {
	if !r.reads[path] {
		r.reads[path] = false
	}
}

func (r *root) isSet() bool { return r.carrier.kind == "ApplicationSet" }

// isCarrier is true of an object that makes Flux, Argo CD or Helmfile deploy something.
func isCarrier(o object) bool {
	switch group, _, _ := strings.Cut(word(o.value, "apiVersion"), "/"); o.kind {
	case "Application", "ApplicationSet":
		return group == "argoproj.io"
	case "Kustomization", "HelmRelease", "FluxInstance", "ResourceSet":
		return get(o.value, "spec") != nil
	}
	return o.kind == trial.ByHelm && get(o.value, "chart") != nil
}

func (s *search) rootsOf(o object, e edits) []*root {
	switch o.kind {
	case "Application":
		return s.argoRoots(o, e)
	case "ApplicationSet":
		return []*root{s.setRoot(o)}
	case "Kustomization":
		return []*root{s.fluxRoot(o, e)}
	case trial.ByHelm:
		return []*root{s.helmfileRoot(o)}
	case "FluxInstance":
		return s.instanceRoots(o, e)
	case "HelmRelease":
		if strings.HasPrefix(word(o.value, "apiVersion"), "helm.toolkit.fluxcd.io/") {
			return []*root{s.fluxRelease(o, e)}
		}
	}
	r := below(o, 0)
	r.problem = fmt.Errorf("a %s of %s is not rendered", o.kind, word(o.value, "apiVersion"))
	s.mayReadNamed(r, s.folder, text(o.value))
	return []*root{r}
}

// mostLevels ends a tree whose charts make ever new Applications.
const mostLevels = 12

// childrenOf returns the roots directly below r, with edits.
func (s *search) childrenOf(r *root, e edits) (all []*root) {
	unedited := len(s.edited(r.reads, e)) == 0 && len(s.edited(s.lookedUp, e)) == 0
	if unedited && r.expanded {
		return r.children
	}
	seen := map[string]bool{}
	for _, o := range s.carriers(r, e) {
		for _, child := range s.rootsOf(o, e) {
			for seen[child.address] {
				child.address += " again"
			}
			seen[child.address] = true
			circle := slices.ContainsFunc(r.chain(), func(above *root) bool {
				return above.carrier.kind == o.kind && above.carrier.name == o.name && above.path == child.path
			})
			if len(r.chain()) >= mostLevels {
				child.problem = fmt.Errorf("it lies below %d other roots", mostLevels)
			}
			if !circle && (r.only == "" || within(child.address, r.only)) {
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
func (s *search) carriers(r *root, e edits) []object {
	written := s.heldBy(r, isCarrier)
	makers := slices.DeleteFunc(s.chartsOf(r), func(chart *root) bool { return !s.makesCarriers(chart) })
	if len(written)+len(makers) == 0 && !r.isSet() || len(r.chain()) > mostLevels {
		return nil
	}
	rendered, err := s.render(r, e)
	if err == nil {
		return slices.DeleteFunc(rendered, func(o object) bool { return !isCarrier(o) })
	}
	if len(e) == 0 {
		r.failure = err
		for _, maker := range makers {
			s.mayReadNamed(r, s.folder, s.carrierText(maker.chart))
		}
	}
	for i := range written {
		written[i].root = r
	}
	return written
}

// heldBy returns the matching objects in the files of r, as checkout.heads has them.
func (s *search) heldBy(r *root, match func(object) bool) (all []object) {
	for path, surely := range r.reads {
		for _, o := range s.heads[s.real(path)] {
			if surely && match(o) {
				all = append(all, o)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b object) int { return strings.Compare(a.at.file, b.at.file) })
	return all
}

// tree is a top and all roots below it. A carrier that two roots give to the same cluster counts once.
func (s *search) tree(top *root, e edits) []*root {
	all, seen := []*root{top}, map[string]*root{}
	for i := 0; i < len(all); i++ {
		for _, child := range s.childrenOf(all[i], e) {
			key := all[i].cluster() + filepath.Base(child.address)
			// The carriers of the top itself may only be the start of a cluster that then deploys them.
			if twin := seen[key]; twin == nil || twin.parent == top || text(twin.carrier.value) != text(child.carrier.value) {
				all, seen[key] = append(all, child), child
			}
		}
	}
	return all
}

// cluster is empty if r deploys to the cluster of its top.
func (r *root) cluster() (name string) {
	for _, above := range r.chain() {
		for _, key := range []string{"spec.kubeConfig", "spec.destination.server", "spec.destination.name"} {
			if to := word(above.carrier.value, key); to != "https://kubernetes.default.svc" && to != "in-cluster" {
				name += to
			}
		}
	}
	return name
}

// now is r as the edits define it.
func (s *search) now(r *root, e edits) (*root, error) {
	if r.parent == nil || s.isDraft {
		return r, nil
	}
	parent, err := s.now(r.parent, e)
	if err != nil {
		return nil, err
	}
	for _, child := range s.childrenOf(parent, e) {
		if child.address == r.address {
			return child, nil
		}
	}
	return nil, fmt.Errorf("%s is no longer rendered", r.carrier)
}

// findRoots fills s.roots. A carrier may need a ConfigMap of a root that is found after it, so there may be a second round.
func (s *search) findRoots() {
	s.roots = s.forest()
	if s.providers = s.roots; s.missed {
		s.roots = s.forest()
	}
}

// forest has the trees of all tops that no other tree deploys.
func (s *search) forest() (all []*root) {
	tops := s.tops()
	deployers, dropped := map[string][]*root{}, map[*root]bool{}
	deployed := func(top *root) bool {
		return !top.opaque() && slices.ContainsFunc(deployers[top.path], func(r *root) bool { return r.top() != top && !dropped[r.top()] })
	}
	for _, top := range tops {
		if dropped[top] = deployed(top); dropped[top] {
			continue
		}
		for _, r := range s.tree(top, nil)[1:] {
			for path, surely := range r.reads {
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
		if lower := s.tree(top, nil)[1:]; slices.ContainsFunc(lower, s.takesOver) {
			top.only, top.expanded = lower[slices.IndexFunc(lower, s.takesOver)].address, false
		}
		all = append(all, s.tree(top, nil)...)
	}
	return all
}

// takesOver is true of a root that deploys its own top: the same files, or the same chart with the carrier that leads to the root.
func (s *search) takesOver(r *root) bool {
	above := r.chain()
	top, start := above[len(above)-1], above[len(above)-2].carrier
	return r.reads[top.path] || top.chart != nil && r.path == top.chart.folder &&
		slices.ContainsFunc(s.carriers(r, nil), func(o object) bool { return o.kind == start.kind && o.name == start.name })
}

// lookUp finds an object of the same cluster as r: in r, above it, or else in the nearest other root.
func (s *search) lookUp(r *root, wanted id, e edits) (found object, ok bool) {
	in := func(r *root) (object, bool) {
		rendered, _ := s.render(r, e) // a broken root provides nothing
		return lists.Find(rendered, func(o object) bool { return o.is(wanted) })
	}
	for _, above := range r.chain() {
		if o, ok := in(above); ok {
			return o, true
		}
	}
	s.missed = true
	nearest := -1
	for _, other := range s.holding(wanted) {
		steps := commonSteps(r.address, other.address)
		if steps < nearest || !s.sameCluster(r.top(), other) {
			continue
		}
		if o, has := in(other); has {
			maps.Copy(s.lookedUp, other.reads)
			found, ok, nearest = o, steps > nearest || ok && text(o.value) == text(found.value), steps
		}
	}
	return found, ok
}

// holding returns the roots whose files have an object.
func (s *search) holding(wanted id) []*root {
	if _, known := s.holders[wanted]; !known && s.providers != nil {
		s.holders[wanted] = slices.DeleteFunc(slices.Clone(s.providers), func(r *root) bool {
			return r.only != "" || s.heldBy(r, func(o object) bool { return o.kind == wanted.kind && o.name == wanted.name }) == nil
		})
	}
	return s.holders[wanted]
}

// sameCluster is true of a root in the tree of top or of a file beside it, and of a loose file that lies beside no other workload.
func (s *search) sameCluster(top, other *root) bool {
	folder := func(r *root) string {
		if r.plain != nil {
			return filepath.Dir(r.path)
		}
		return r.path
	}
	return folder(top) == folder(other.top()) || other.parent == nil && other.plain != nil &&
		!slices.ContainsFunc(s.providers, func(r *root) bool {
			return r.parent == nil && folder(r) == folder(other) &&
				s.heldBy(r, func(o object) bool { return s.mayBeWorkload(o) || isCarrier(o) }) != nil
		})
}

func commonSteps(a, b string) (n int) {
	x, y := strings.Split(a, string(os.PathSeparator)), strings.Split(b, string(os.PathSeparator))
	for n < min(len(x), len(y)) && x[n] == y[n] {
		n++
	}
	return n
}

// describe names a root, and the top that deploys it.
func (s *search) describe(r *root) string {
	switch name := s.name(r.path); {
	case r.parent != nil:
		name = r.carrier.String()
		if r.carrier.kind == trial.ByHelm {
			name = "the Helm release " + r.carrier.name
		}
		if r.parent.isSet() {
			name += " of " + r.parent.carrier.String()
		}
		if r.path != "" {
			name += " (" + s.name(r.path) + ")"
		}
		return name + " from " + s.name(r.top().path)
	case r.chart != nil && isDefaults(r.path):
		return "the Helm values " + name
	case r.chart != nil:
		return "the Helm values " + name + " for the chart " + s.name(r.chart.folder)
	case r.overlay != nil:
		return "the Kustomize overlay " + name
	case r.plain != nil:
		return "the manifest " + name
	default:
		return name
	}
}
