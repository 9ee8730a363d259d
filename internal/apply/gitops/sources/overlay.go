package sources

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/yamledit"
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
func (p piece) names(target any) id {
	if target == nil {
		target = get(p.value, "metadata")
	}
	return id{name: word(target, "name"), namespace: word(target, "namespace")}
}

// piecesOfFile has a piece for each document. A folder or an address has none.
func (s *search) piecesOfFile(e edits, file string) (all []piece) {
	documents, _ := e.documents(s.real(file))
	for i, v := range documents {
		all = append(all, piece{v, func(p yamledit.Path, value any) way {
			return func() (edits, error) { return s.set(e, spot{file, i, nil}, p, value) }
		}})
	}
	return all
}

func (s *search) pieceOfObject(e edits, o object) piece {
	return piece{o.value, func(p yamledit.Path, value any) way { return s.fieldWay(e, o, p, value) }}
}

// inBase is true of a file that others may deploy, even if only r is known to read it: in a folder named base, or in an overlay
// like r's own, as when production builds on staging.
func (s *search) inBase(r *root, file string) bool {
	for folder := filepath.Dir(file); !within(folder, s.real(r.path)) && within(s.folder, folder); folder = filepath.Dir(folder) {
		name, k := filepath.Base(folder), s.kustomizations[folder]
		alike := !within(r.path, folder) && (filepath.Dir(folder) == filepath.Dir(r.path) || name == filepath.Base(r.path))
		if name == "base" || name == "bases" || alike && k != nil && word(k.fields, "kind") != "Component" {
			return true
		}
	}
	return false
}

// piecesIn returns what a kustomization in folder has about an object, strongest first.
func (s *search) piecesIn(k piece, folder string, e edits, of object) (all []piece) {
	about := func(v, target any) bool {
		if name := word(target, "name"); target != nil {
			return cmp.Or(word(target, "kind"), of.kind) == of.kind && (mayBecome(name, of.name) || strings.ContainsAny(name, "*|["))
		}
		return word(v, "kind") == of.kind && mayBecome(word(v, "metadata.name"), of.name)
	}
	for _, key := range []string{"resources", "patchesStrategicMerge", "patches", "patchesJson6902"} {
		for i, entry := range list(k.value, key) {
			var found []piece
			name, _ := entry.(string)
			switch file := filepath.Join(folder, cmp.Or(name, word(entry, "path"))); {
			case strings.Contains(name, "\n"):
				found = []piece{k.at(key, i, yamledit.Inside{})}
			case file == folder:
				found = []piece{k.at(key, i, "patch", yamledit.Inside{})}
			case !s.inBase(of.root, file) && (key != "resources" || s.holds(file, of.id) && !s.passesBy(file, of)):
				found = s.piecesOfFile(e, file)
			}
			target := get(entry, "target")
			for _, p := range found {
				if about(p.value, target) && (!s.isDraft || s.isLikely(p.names(target), folder, of)) {
					all = append(all, p)
				}
			}
		}
	}
	slices.Reverse(all)
	return all
}

// holds is true of a file with an object that may become the wanted object.
func (s *search) holds(file string, wanted id) bool {
	return slices.ContainsFunc(s.heads[s.real(file)], func(o object) bool { return o.kind == wanted.kind && mayBecome(o.name, wanted.name) })
}

// mayBecome is true if prefixes, suffixes or variables can turn the written name into the rendered name.
func mayBecome(written, rendered string) bool {
	return strings.Contains(rendered, written) || strings.Contains(written, "${")
}

var wholeVariable = regexp.MustCompile(`^\$\{(\w+)[^}]*\}$`)

// overlayWays are the ways to make a change in an overlay: where the field is set, where its neighbours are, in a new patch of a
// kustomization, and in a new patch of the carrier.
func (s *search) overlayWays(e edits, c change) (ways []way) {
	r := c.of.root
	v, carrier := r.overlay, s.pieceOfObject(e, r.carrier)
	if m := wholeVariable.FindStringSubmatch(text(c.path.Get(c.of.unfilled))); m != nil && text(c.value) != "" {
		for _, holder := range slices.Backward(v.holders) {
			if p := (yamledit.Path{"data", m[1]}); p.Get(holder.value) != nil {
				ways = append(ways, s.fieldWay(e, holder, p, text(c.value)))
			}
		}
		ways = append(ways, carrier.set(yamledit.Keys("spec.postBuild.substitute").To(m[1]), text(c.value)))
	}
	var own, pieces []piece
	var inCharts []way
	if r.parent != nil {
		own = append(own, carrier.at(v.at...))
		scanned := piece{value: map[string]any{"resources": v.added["resources"]}}
		pieces = slices.Concat(s.piecesIn(own[0], r.path, e, c.of), s.piecesIn(scanned, r.path, e, c.of))
	}
	for _, k := range v.parts {
		folder := filepath.Dir(k.file)
		foreign := slices.ContainsFunc(s.collect(folder, map[string]bool{}), func(k *kustomization) bool { return k.foreign })
		has := (foreign || folder == r.path || s.leadsTo(folder, c.of.id)) && !s.passesBy(folder, c.of)
		if s.inBase(r, k.file) || !has && word(k.fields, "kind") != "Component" {
			continue
		}
		for _, whole := range s.piecesOfFile(e, k.file) {
			if pieces = append(pieces, s.piecesIn(whole, folder, e, c.of)...); has {
				own = append(own, whole)
			}
		}
		inCharts = append(inCharts, s.helmChartWays(k, e, c)...)
	}
	for _, k := range own {
		for i, entry := range list(k.value, "replicas") {
			if slices.Equal(c.path, replicas()) && mayBecome(word(entry, "name"), c.of.name) {
				ways = append(ways, k.set(yamledit.Path{"replicas", i, "count"}, c.value))
			}
		}
	}
	return slices.Concat(ways, inCharts, pieceWays(pieces, c), newPatchWays(own, c))
}

// helmChartWays make a change in the values of the helmCharts that render its object.
func (s *search) helmChartWays(k *kustomization, e edits, c change) (ways []way) {
	for _, chart := range s.helmCharts(k) {
		rendered, _ := s.render(chart, e) // then the object is not from this chart
		for _, o := range rendered {
			if inner := c; o.kind == c.of.kind && mayBecome(o.name, c.of.name) {
				inner.of = o
				ways = append(ways, func() (edits, error) { return s.setField(e, inner) })
			}
		}
	}
	return ways
}

// pieceWays edit manifests and patches, those first that come nearest to the field.
func pieceWays(pieces []piece, c change) (ways []way) {
	indexed := indexedPath(c.path, c.of.value)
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
		ways = append(ways, p.set(yamledit.Path{yamledit.Append{}}, operationFor(indexed, c.of.value, c.value)))
	}
	return ways
}

// newPatchWays add a patch to one of the kustomizations, which are given from the top down. The lowest is tried first.
func newPatchWays(kustomizations []piece, c change) (ways []way) {
	name := cmp.Or(word(c.of.unfilled, "metadata.name"), c.of.name)
	operations := []any{operationFor(indexedPath(c.path, c.of.value), c.of.value, c.value)}
	for _, k := range kustomizations {
		name = strings.TrimSuffix(strings.TrimPrefix(name, word(k.value, "namePrefix")), word(k.value, "nameSuffix"))
		var here []way
		patch := func(key string, body any, more ...any) {
			target := append(yamledit.Fields{"kind", c.of.kind, "name", regexp.QuoteMeta(name)}, more...)
			here = append(here, k.set(yamledit.Path{key, yamledit.Append{}},
				yamledit.Fields{"target", target, "patch", yamledit.Embedded{Value: body}}))
		}
		if spec := mergePatch(c.path, c.value); spec != nil {
			head := yamledit.Fields{"apiVersion", word(c.of.value, "apiVersion"), "kind", c.of.kind, "metadata", yamledit.Fields{"name", name}}
			patch("patches", append(head, spec...))
		}
		patch("patches", operations)
		if get(k.value, "patchesJson6902") != nil { // these run after all patches
			patch("patchesJson6902", operations)
		}
		patch("patches", operations, "namespace", c.of.namespace)
		ways = append(here, ways...)
	}
	return ways
}

// postRendererWays make a change in the patches that a HelmRelease applies after Helm.
func (s *search) postRendererWays(e edits, c change) (ways []way) {
	for i := range slices.Backward(c.of.root.chart.after) {
		k := s.pieceOfObject(e, c.of.root.carrier).at("spec", "postRenderers", i, "kustomize")
		ways = slices.Concat(ways, pieceWays(s.piecesIn(k, s.folder, e, c.of), c), newPatchWays([]piece{k}, c))
	}
	return ways
}
