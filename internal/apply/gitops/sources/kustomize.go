package sources

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/filesys"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/yamledit"
)

type kustomization struct {
	file   string
	fields map[string]any
	// names are the files and folders that it names.
	names []string
	// foreign is true if it has objects that no file of the checkout shows.
	foreign bool
}

func kustomizationOf(file string, fields map[string]any) *kustomization {
	k := &kustomization{file: file, fields: fields, foreign: fields["helmCharts"] != nil}
	visit(fields, nil, func(p yamledit.Path, v any) {
		name, _ := v.(string)
		if name == "" || strings.Contains(name, "\n") || !slices.Contains([]any{"resources", "bases", "components", "patches", "patchesStrategicMerge",
			"patchesJson6902", "configMapGenerator", "secretGenerator", "transformers", "generators", "replacements", "helmCharts"}, p[0]) ||
			slices.Contains(p, "target") || p[len(p)-1] == "name" || p[len(p)-1] == "namespace" {
			return
		}
		if path, err := filepath.EvalSymlinks(filepath.Join(filepath.Dir(file), name[strings.IndexByte(name, '=')+1:])); err == nil {
			k.names = append(k.names, path)
		} else if p[0] == "resources" || p[0] == "bases" {
			k.foreign = true
		}
	})
	return k
}

// collect adds all that k reads, and returns the kustomizations among it: k, then those below it.
func (c *checkout) collect(k *kustomization, reads map[string]bool) []*kustomization {
	reads[k.file], reads[filepath.Dir(k.file)] = true, true
	all := []*kustomization{k}
	for _, path := range k.names {
		if below := c.kustomizations[path]; below != nil && !reads[path] {
			all = append(all, c.collect(below, reads)...)
		}
		reads[path] = true
	}
	return all
}

// editedDisk shows Kustomize the edits, which are not on the disk.
type editedDisk struct {
	filesys.FileSystem
	edits
}

func (d editedDisk) ReadFile(path string) ([]byte, error) { return d.read(path) }

func build(u *unit, e edits) ([]any, error) {
	options := krusty.MakeDefaultOptions()
	options.LoadRestrictions = types.LoadRestrictionsNone // as Flux has it
	if u.overlay.fields["helmCharts"] != nil {
		return nil, errors.New("it has helmCharts, which Kustomize would download into the checkout; name their values with --to and --chart")
	}
	built, err := krusty.MakeKustomizer(options).Run(editedDisk{filesys.MakeFsOnDisk(), e}, u.path)
	if err != nil {
		return nil, err
	}
	text, err := built.AsYaml()
	if err != nil {
		return nil, err
	}
	return yamledit.Read(text)
}

// owns is true of a file that serves u alone, and is no base.
func (s *search) owns(u *unit, file string) bool {
	return !s.inBase(u, file) && within(s.root, file) && len(s.sharing(u, file)) == 0
}

func (s *search) inBase(u *unit, file string) bool {
	path, _ := filepath.Rel(u.path, file) // both are absolute
	return slices.ContainsFunc(strings.Split(path, string(os.PathSeparator)), func(part string) bool { return part == "base" || part == "bases" })
}

func (s *search) sharing(u *unit, file string) (others []string) {
	for _, other := range s.environments {
		if other != u && other.overlay != nil && other.reads[file] {
			others = append(others, s.name(other.path))
		}
	}
	return others
}

// piece is a manifest or a patch that is about an object.
type piece struct {
	spot
	value any
}

// pieces are those that k names itself, strongest first.
func (s *search) pieces(k *kustomization, e edits, of id) (all []piece) {
	documents, _ := e.documents(k.file) // it was rendered
	about := func(v any) bool {
		name := word(v, "metadata.name")
		return word(v, "kind") == of.kind && name != "" && strings.Contains(of.name, name)
	}
	for _, key := range []string{"resources", "patchesStrategicMerge", "patches", "patchesJson6902"} {
		for i, entry := range list(yamlFirst(documents), key) {
			at := spot{file: k.file, path: yamledit.Path{key, i, "patch", yamledit.Inside{}}}
			name, isName := entry.(string)
			if isName && strings.Contains(name, "\n") {
				at.path, name = yamledit.Path{key, i, yamledit.Inside{}}, ""
			}
			found := []piece{{at, at.path.Get(documents[0])}}
			if name = cmp.Or(name, word(entry, "path")); name != "" {
				file, _ := filepath.EvalSymlinks(filepath.Join(filepath.Dir(k.file), name))
				inFile, _ := e.documents(file) // a folder or an address has none
				found = nil
				for n, v := range inFile {
					found = append(found, piece{spot{file, n, nil}, v})
				}
			}
			for _, p := range found {
				if target := get(entry, "target"); target == nil && about(p.value) || target != nil && cmp.Or(word(target, "kind"), of.kind) == of.kind &&
					(strings.Contains(of.name, word(target, "name")) || strings.ContainsAny(word(target, "name"), "*|[")) {
					all = append(all, p)
				}
			}
		}
	}
	slices.Reverse(all)
	return all
}

// overlayWays are the ways to make a change in an overlay: where the field is set, where its neighbours are, and in a new patch.
func (s *search) overlayWays(u *unit, e edits, c change, now any) (ways []way, err error) {
	var own []*kustomization
	var pieces []piece
	for _, k := range s.collect(u.overlay, map[string]bool{}) {
		if s.owns(u, k.file) {
			own = append(own, k)
			pieces = append(pieces, slices.DeleteFunc(s.pieces(k, e, c.of.id), func(p piece) bool { return !s.owns(u, p.file) })...)
		}
	}
	if len(own) == 0 {
		return nil, fmt.Errorf("it is a base of others; name one of these with --to:%s", lines(s.sharing(u, u.overlay.file)))
	}
	indexed := indexedPath(c.path, now)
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
	add := func(at spot, p yamledit.Path, value any) {
		ways = append(ways, func() (edits, error) { return s.set(e, at, p, value) })
	}
	for _, k := range own {
		for i, entry := range list(k.fields, "replicas") {
			if slices.Equal(c.path, replicas()) && strings.Contains(c.of.name, word(entry, "name")) {
				add(spot{file: k.file}, yamledit.Path{"replicas", i, "count"}, c.value)
			}
		}
	}
	operation := operationFor(indexed, now, c.value)
	removes := c.value == yamledit.Removed{}
	for _, p := range pieces {
		operations, isList := p.value.([]any)
		if !isList {
			if add(p.spot, c.path, c.value); removes {
				add(p.spot, c.path, nil)
			}
			continue
		}
		if i, steps := operationOn(operations, indexed); steps > 0 && (!removes || steps < len(indexed)) {
			add(p.spot, yamledit.Path{i, "value"}.To(indexed[steps:]...), c.value)
		}
		add(p.spot, yamledit.Path{yamledit.Append{}}, operation)
	}
	for _, k := range slices.Backward(own) {
		name := strings.TrimSuffix(strings.TrimPrefix(c.of.name, word(k.fields, "namePrefix")), word(k.fields, "nameSuffix"))
		if k != u.overlay { // those above it may add to the name
			at := slices.IndexFunc(s.pieces(k, e, c.of.id), func(p piece) bool { return word(p.value, "metadata.name") != "" })
			if at < 0 && !slices.ContainsFunc(slices.Collect(maps.Keys(s.readsOf(k))), func(path string) bool {
				return s.holds(path, func(h head) bool { return h.kind == c.of.kind && h.name == name })
			}) {
				continue
			}
		}
		patch := func(body any) {
			add(spot{file: k.file}, yamledit.Path{"patches", yamledit.Append{}},
				yamledit.Fields{"target", yamledit.Fields{"kind", c.of.kind, "name", name}, "patch", yamledit.Embedded{Value: body}})
		}
		if spec := mergePatch(c.path, c.value); spec != nil {
			patch(append(yamledit.Fields{"apiVersion", word(now, "apiVersion"), "kind", c.of.kind, "metadata", yamledit.Fields{"name", name}}, spec...))
		}
		patch([]any{operation})
	}
	return ways, nil
}

func (s *search) readsOf(k *kustomization) map[string]bool {
	reads := map[string]bool{}
	s.collect(k, reads)
	return reads
}
