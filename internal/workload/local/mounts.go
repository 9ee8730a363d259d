package local

import (
	"path"
	"strings"

	"github.com/prometheus/procfs"
)

// hierarchy is one mounted cgroup hierarchy as this process sees it.
type hierarchy struct {
	// root is the mount point, own the path of this process's cgroup below it.
	root, own string
}

// hierarchies returns the unified hierarchy of version 2 and, by controller, those of version 1. A missing hierarchy is
// zero. groups are the cgroups of one process.
func hierarchies(mounts []*procfs.MountInfo, groups []procfs.Cgroup) (unified hierarchy, v1 map[string]hierarchy) {
	own := map[string]string{} // by controller, and under "" for version 2
	for _, g := range groups {
		if len(g.Controllers) == 0 {
			own[""] = g.Path
		}
		for _, controller := range g.Controllers {
			own[controller] = g.Path
		}
	}
	v1 = map[string]hierarchy{}
	for _, m := range mounts {
		switch {
		case m.FSType == "cgroup2" && unified.root == "":
			unified = hierarchyAt(m, own[""])
		case m.FSType == "cgroup":
			for controller := range m.SuperOptions {
				if _, seen := v1[controller]; !seen {
					v1[controller] = hierarchyAt(m, own[controller])
				}
			}
		}
	}
	return unified, v1
}

// octalEscapes are those of the paths in mountinfo, which procfs leaves as they are.
var octalEscapes = strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`)

// hierarchyAt returns the hierarchy of a mount, with the path of the cgroup own. Only the part below m.Root is mounted.
// For a cgroup outside that part, the mount point is the nearest path.
func hierarchyAt(m *procfs.MountInfo, own string) hierarchy {
	point := octalEscapes.Replace(m.MountPoint)
	rest, inside := strings.CutPrefix(own, octalEscapes.Replace(m.Root))
	if !inside || strings.Contains(own, "..") {
		return hierarchy{root: point, own: point}
	}
	return hierarchy{root: point, own: path.Join(point, rest)}
}
