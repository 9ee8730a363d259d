package sources

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/internal/yamledit"
)

// piece is a manifest or a patch that is about an object. set returns the way that edits it.
type piece struct {
	value any
	set   func(yamledit.Path, any) way
}

func (p piece) at(path ...any) piece {
	steps := yamledit.Path(path)
	return piece{steps.Get(p.value), func(rest yamledit.Path, value any) way { return p.set(steps.To(rest...), value) }}
}

// names returns the name and the namespace that it is written for. target is that of a patch, or nil.
func (p piece) names(target any) render.ID {
	if target == nil {
		target = render.Get(p.value, "metadata")
	}
	return render.ID{Name: render.Word(target, "name"), Namespace: render.Word(target, "namespace")}
}

// piecesOfFile has a piece for each document. A folder or an address has none.
func (s *search) piecesOfFile(e render.Edits, file string) (all []piece) {
	documents, _ := e.Documents(s.Real(file))
	for i, v := range documents {
		all = append(all, piece{v, func(p yamledit.Path, value any) way {
			return func() (render.Edits, error) { return s.set(e, render.Spot{File: file, Document: i}, p, value) }
		}})
	}
	return all
}

func (s *search) pieceOfObject(e render.Edits, o render.Object) piece {
	return piece{o.Value, func(p yamledit.Path, value any) way { return s.fieldWay(e, o, p, value) }}
}

// inBase is true of a file that others may deploy, even if only r is known to read it: in a folder named base, or in an overlay
// like r's own, as when production builds on staging.
func (s *search) inBase(r *render.Root, file string) bool {
	for folder := filepath.Dir(file); !render.Within(folder, s.Real(r.Path)) && render.Within(s.Folder, folder); folder = filepath.Dir(folder) {
		name, k := filepath.Base(folder), s.Kustomizations[folder]
		alike := !render.Within(r.Path, folder) && (filepath.Dir(folder) == filepath.Dir(r.Path) || name == filepath.Base(r.Path))
		if name == "base" || name == "bases" || alike && k != nil && render.Word(k.Fields, "kind") != "Component" {
			return true
		}
	}
	return false
}

// piecesIn returns what a kustomization in folder has about an object, strongest first.
func (s *search) piecesIn(k piece, folder string, e render.Edits, of render.Object) (all []piece) {
	about := func(v, target any) bool {
		if name := render.Word(target, "name"); target != nil {
			return cmp.Or(render.Word(target, "kind"), of.Kind) == of.Kind && (render.MayBecome(name, of.Name) || strings.ContainsAny(name, "*|["))
		}
		return render.Word(v, "kind") == of.Kind && render.MayBecome(render.Word(v, "metadata.name"), of.Name)
	}
	for _, key := range []string{"resources", "patchesStrategicMerge", "patches", "patchesJson6902"} {
		for i, entry := range render.List(k.value, key) {
			var found []piece
			name, _ := entry.(string)
			switch file := filepath.Join(folder, cmp.Or(name, render.Word(entry, "path"))); {
			case strings.Contains(name, "\n"):
				found = []piece{k.at(key, i, yamledit.Inside{})}
			case file == folder:
				found = []piece{k.at(key, i, "patch", yamledit.Inside{})}
			case !s.inBase(of.Root, file) && (key != "resources" || s.Holds(file, of.ID) && !s.PassesBy(file, of)):
				found = s.piecesOfFile(e, file)
			}
			target := render.Get(entry, "target")
			all = append(all, lists.Filter(found, func(p piece) bool {
				return about(p.value, target) && (!s.IsDraft || s.isLikely(p.names(target), folder, of))
			})...)
		}
	}
	slices.Reverse(all)
	return all
}

var wholeVariable = regexp.MustCompile(`^\$\{(\w+)[^}]*\}$`)

// overlayWays are the ways to make a change in an overlay: where the field is set, where its neighbours are, in a new patch of a
// kustomization, and in a new patch of the carrier.
func (s *search) overlayWays(e render.Edits, c change) (ways []way) {
	r := c.of.Root
	v, carrier := r.Overlay, s.pieceOfObject(e, r.Carrier)
	m := wholeVariable.FindStringSubmatch(render.Text(c.path.Get(c.of.Unfilled)))
	if m != nil && render.Text(c.value) != "" {
		for _, holder := range slices.Backward(v.Holders) {
			if p := (yamledit.Path{"data", m[1]}); p.Get(holder.Value) != nil {
				ways = append(ways, s.fieldWay(e, holder, p, render.Text(c.value)))
			}
		}
		ways = append(ways, carrier.set(yamledit.Keys("spec.postBuild.substitute").To(m[1]), render.Text(c.value)))
	}
	var own, pieces []piece
	var inCharts []way
	if r.Parent != nil {
		own = append(own, carrier.at(v.At...))
		scanned := piece{value: map[string]any{"resources": v.Added["resources"]}}
		pieces = slices.Concat(s.piecesIn(own[0], r.Path, e, c.of), s.piecesIn(scanned, r.Path, e, c.of))
	}
	for _, k := range v.Parts {
		folder := filepath.Dir(k.File)
		foreign := slices.ContainsFunc(s.Collect(folder, map[string]bool{}), func(k *render.Kustomization) bool { return k.Foreign })
		has := (foreign || folder == r.Path || s.LeadsTo(folder, c.of.ID)) && !s.PassesBy(folder, c.of)
		if s.inBase(r, k.File) || !has && render.Word(k.Fields, "kind") != "Component" {
			continue
		}
		for _, whole := range s.piecesOfFile(e, k.File) {
			if pieces = append(pieces, s.piecesIn(whole, folder, e, c.of)...); has {
				own = append(own, whole)
			}
		}
		inCharts = append(inCharts, s.helmChartWays(k, e, c)...)
	}
	for _, k := range own {
		for i, entry := range render.List(k.value, "replicas") {
			if slices.Equal(c.path, replicas()) && render.MayBecome(render.Word(entry, "name"), c.of.Name) {
				ways = append(ways, k.set(yamledit.Path{"replicas", i, "count"}, c.value))
			}
		}
	}
	return slices.Concat(ways, inCharts, pieceWays(pieces, c), newPatchWays(own, c))
}

// helmChartWays make a change in the values of the helmCharts that render its object.
func (s *search) helmChartWays(k *render.Kustomization, e render.Edits, c change) (ways []way) {
	for _, chart := range s.HelmCharts(k) {
		rendered, _ := s.Render(chart, e) // then the object is not from this chart
		for _, o := range rendered {
			if inner := c; o.Kind == c.of.Kind && render.MayBecome(o.Name, c.of.Name) {
				inner.of = o
				ways = append(ways, func() (render.Edits, error) { return s.setField(e, inner) })
			}
		}
	}
	return ways
}

// pieceWays edit manifests and patches, those first that come nearest to the field.
func pieceWays(pieces []piece, c change) (ways []way) {
	indexed := indexedPath(c.path, c.of.Value)
	depth := func(p piece) int {
		if operations, ok := p.value.([]any); ok {
			if _, steps := operationOn(operations, indexed); steps > 0 {
				return len(c.path)
			}
			return 0
		}
		_, steps := c.path.Follow(p.value)
		return steps
	}
	slices.SortStableFunc(pieces, func(a, b piece) int { return depth(b) - depth(a) })
	removes := c.value == yamledit.Removed{}
	for _, p := range pieces {
		operations, isList := p.value.([]any)
		if !isList {
			if ways = append(ways, p.set(c.path, c.value)); removes {
				ways = append(ways, p.set(c.path, nil))
			}
			continue
		}
		if i, steps := operationOn(operations, indexed); steps > 0 && (!removes || steps < len(indexed)) {
			ways = append(ways, p.set(yamledit.Path{i, "value"}.To(indexed[steps:]...), c.value))
		}
		ways = append(ways, p.set(yamledit.Path{yamledit.Append{}}, operationFor(indexed, c.of.Value, c.value)))
	}
	return ways
}

// newPatchWays add a patch to one of the kustomizations, which are given from the top down. The lowest is tried first.
func newPatchWays(kustomizations []piece, c change) (ways []way) {
	name := cmp.Or(render.Word(c.of.Unfilled, "metadata.name"), c.of.Name)
	operations := []any{operationFor(indexedPath(c.path, c.of.Value), c.of.Value, c.value)}
	for _, k := range kustomizations {
		name = strings.TrimPrefix(name, render.Word(k.value, "namePrefix"))
		name = strings.TrimSuffix(name, render.Word(k.value, "nameSuffix"))
		var here []way
		patch := func(key string, body any, more ...any) {
			target := append(yamledit.Fields{"kind", c.of.Kind, "name", regexp.QuoteMeta(name)}, more...)
			here = append(here, k.set(yamledit.Path{key, yamledit.Append{}},
				yamledit.Fields{"target", target, "patch", yamledit.Embedded{Value: body}}))
		}
		if spec := mergePatch(c.path, c.value); spec != nil {
			head := yamledit.Fields{"apiVersion", render.Word(c.of.Value, "apiVersion"), "kind", c.of.Kind, "metadata", yamledit.Fields{"name", name}}
			patch("patches", append(head, spec...))
		}
		patch("patches", operations)
		if render.Get(k.value, "patchesJson6902") != nil { // these run after all patches
			patch("patchesJson6902", operations)
		}
		patch("patches", operations, "namespace", c.of.Namespace)
		ways = append(here, ways...)
	}
	return ways
}

// postRendererWays make a change in the patches that a HelmRelease applies after Helm.
func (s *search) postRendererWays(e render.Edits, c change) (ways []way) {
	for i := range slices.Backward(c.of.Root.Chart.After) {
		k := s.pieceOfObject(e, c.of.Root.Carrier).at("spec", "postRenderers", i, "kustomize")
		ways = slices.Concat(ways, pieceWays(s.piecesIn(k, s.Folder, e, c.of), c), newPatchWays([]piece{k}, c))
	}
	return ways
}
