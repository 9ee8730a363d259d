package sources

import (
	"path/filepath"
	"slices"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/yamledit"
)

// Names say little in a large overlay, where ten folders may have a Deployment "webhook". So Kustomize is asked to note
// the file of each object.
const originAnnotation = "config.kubernetes.io/origin"

// askingOrigins returns the fields of the kustomization at the top.
func askingOrigins(fields map[string]any) map[string]any {
	return withAdditions(fields, map[string]any{"buildMetadata": []any{types.OriginAnnotations}})
}

// takeOrigins moves these notes out of the objects of r.
func (s *search) takeOrigins(r *root, objects []object) {
	for i, o := range objects {
		annotations := mapOf(get(o.value, "metadata.annotations"))
		origin := yamledit.Path{originAnnotation, yamledit.Inside{}}.Get(annotations)
		if file := filepath.Join(s.real(r.path), word(origin, "path")); word(origin, "repo") == "" && r.reads[file] &&
			s.holds(file, o.id) {
			objects[i].origin = file
		}
		if delete(annotations, originAnnotation); len(annotations) == 0 {
			delete(mapOf(get(o.value, "metadata")), "annotations")
		}
	}
}

// comingFrom returns those of the objects that a file or a folder of Kustomize may have.
func (s *search) comingFrom(path string, objects ...object) []object {
	reads := map[string]bool{}
	s.collect(path, reads)
	return slices.DeleteFunc(slices.Clone(objects), func(o object) bool { return o.origin != "" && !reads[o.origin] })
}

// passesBy is true if a draft need not look for an object there.
func (s *search) passesBy(path string, o object) bool {
	return s.isDraft && path != o.root.path && len(s.comingFrom(path, o)) == 0
}
