package render

import (
	"path/filepath"
	"slices"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/plimsoll/plimsoll/internal/yamledit"
)

// Names say little in a large overlay, where ten folders may have a Deployment "webhook". So Kustomize is asked to note
// the file of each object.
const originAnnotation = "config.kubernetes.io/origin"

// askingOrigins returns the fields of the kustomization at the top.
func askingOrigins(fields map[string]any) map[string]any {
	return withAdditions(fields, map[string]any{"buildMetadata": []any{types.OriginAnnotations}})
}

// takeOrigins moves these notes out of the objects of r.
func (s *Search) takeOrigins(r *Root, objects []Object) {
	for i, o := range objects {
		annotations := MapOf(Get(o.Value, "metadata.annotations"))
		origin := yamledit.Path{originAnnotation, yamledit.Inside{}}.Get(annotations)
		if file := filepath.Join(s.Real(r.Path), Word(origin, "path")); Word(origin, "repo") == "" && r.Reads[file] &&
			s.Holds(file, o.ID) {
			objects[i].origin = file
		}
		if delete(annotations, originAnnotation); len(annotations) == 0 {
			delete(MapOf(Get(o.Value, "metadata")), "annotations")
		}
	}
}

// ComingFrom returns those of the objects that a file or a folder of Kustomize may have.
func (s *Search) ComingFrom(path string, objects ...Object) []Object {
	reads := map[string]bool{}
	s.Collect(path, reads)
	return slices.DeleteFunc(slices.Clone(objects), func(o Object) bool { return o.origin != "" && !reads[o.origin] })
}

// PassesBy is true if a draft need not look for an object there.
func (s *Search) PassesBy(path string, o Object) bool {
	return s.IsDraft && path != o.Root.Path && len(s.ComingFrom(path, o)) == 0
}
