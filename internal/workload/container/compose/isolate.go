package compose

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/fault"
)

// Original is a folder, a file or an external volume of the user, in place of which the test mounts a copy.
type Original struct {
	// Source is its path or its name in the engine, and Name that for messages.
	Source, Name     string
	IsVolume, IsFile bool // IsFile is known once it has been read
	// Empty are the folders in it, or "." for a file, whose content is not copied. Mounted are the paths in it that services mount.
	Empty, Mounted []string
}

// Isolate gives the services of p copies in place of the user's files, and networks of the test in place of the user's, unless those are
// allowed. The folders and volumes in empty get an empty volume instead. It returns the originals by the volume of their copy.
func Isolate(p *types.Project, allowed, empty []string) (_ map[string]*Original, err error) {
	for key, n := range p.Networks {
		n.External = n.External && types.External(slices.Contains(allowed, allow.Networks))
		p.Networks[key] = n
	}
	byVolume, sources, unused := map[string]*Original{}, map[*types.ServiceVolumeConfig]string{}, slices.Clone(empty)
	var copied, outerFirst []string
	for _, s := range p.Services {
		for i, v := range s.Volumes {
			source := sourceOf(p, v)
			info, missing := os.Stat(source) // the engine would make it
			bind, shared := v.Type == types.VolumeTypeBind, slices.Contains(allowed, allow.Volumes) && p.Volumes[v.Source].DriverOpts == nil
			same := func(e string) bool { return partOf(source, e) == "." }
			if emptied := slices.ContainsFunc(empty, same); emptied && (isVolume(source) || missing != nil || info.IsDir()) {
				s.Volumes[i], unused = volumeFor(p, source, v, ""), slices.DeleteFunc(unused, same)
			} else if source != "" {
				sources[&s.Volumes[i]], outerFirst = source, append(outerFirst, source)
				if emptied || !shared && (!bind || !v.ReadOnly || missing != nil) {
					copied = append(copied, source)
				}
			}
		}
	}
	slices.SortFunc(outerFirst, func(a, b string) int { return cmp.Compare(resolved(a)+"\x00"+a, resolved(b)+"\x00"+b) })
	for _, source := range outerFirst { // mounts that overlap share one copy, so that each sees what the others write
		if !slices.ContainsFunc(copied, func(c string) bool { return holds(source, c) }) {
			continue
		}
		o := &Original{Source: source, Name: source, IsVolume: isVolume(source)}
		if holds("./", source) {
			o.Name = strings.TrimSuffix("./"+partOf("./", source), ".")
		}
		for v, inner := range sources {
			if holds(source, inner) {
				*v = volumeFor(p, source, *v, partOf(source, inner))
				byVolume[v.Source], o.Mounted = o, append(o.Mounted, v.Volume.Subpath)
				delete(sources, v)
			}
		}
		for _, e := range empty {
			if _, missing := os.Stat(e); missing == nil && partOf(source, e) != "" && !slices.Contains(o.Empty, partOf(source, e)) {
				o.Empty, unused = append(o.Empty, partOf(source, e)), slices.DeleteFunc(unused, func(u string) bool { return resolved(u) == resolved(e) })
			}
		}
	}
	if len(unused) > 0 {
		err = fmt.Errorf("--empty or workload.empty: the test mounts no %s. Name a mounted folder, a folder in one, or an external volume", unused[0])
	}
	p.Volumes = p.WithoutUnnecessaryResources().Volumes
	return byVolume, fault.BadInput(err)
}

// volumeFor is v, led to a part of the test's volume for source. Like a folder of the host, that gets no files from the image.
func volumeFor(p *types.Project, source string, v types.ServiceVolumeConfig, part string) types.ServiceVolumeConfig {
	key := fmt.Sprintf("own-%x", crc32.ChecksumIEEE([]byte(source)))
	p.Volumes[key] = types.VolumeConfig{}
	return types.ServiceVolumeConfig{Type: types.VolumeTypeVolume, Source: key, Target: v.Target, ReadOnly: v.ReadOnly,
		Volume: &types.ServiceVolumeVolume{NoCopy: v.Type == types.VolumeTypeBind && part != "" || v.Volume != nil && v.Volume.NoCopy, Subpath: map[bool]string{true: part}[part != "."]}}
}

// sourceOf is the path or the external volume that a mount leads to; empty for any other, and for what can't be copied.
func sourceOf(p *types.Project, v types.ServiceVolumeConfig) string {
	switch volume := p.Volumes[v.Source]; {
	case v.Type == types.VolumeTypeBind && !holdsSocket(v.Source) && !ofKernel.MatchString(v.Source):
		return v.Source
	case bool(volume.External):
		return volume.Name
	case strings.Contains(volume.DriverOpts["o"], "bind") && volume.DriverOpts["device"] != "":
		return p.RelativePath(volume.DriverOpts["device"])
	}
	return ""
}

func isVolume(source string) bool { return !strings.ContainsAny(source, `/\`) }

func holds(a, b string) bool { return isVolume(a) == isVolume(b) && partOf(a, b) != "" }

// partOf is the way from source to a path in it: "." for itself, and empty for any other path.
func partOf(source, path string) string {
	if isVolume(source) { // a scenario file puts its own folder before the name
		return map[bool]string{true: "."}[filepath.Base(path) == source]
	}
	way, _ := filepath.Rel(resolved(source), resolved(path)) // there is none to another drive of Windows
	return map[bool]string{true: filepath.ToSlash(way)}[filepath.IsLocal(way)]
}

// resolved follows the links in the part of a path that exists.
func resolved(path string) string {
	path, _ = filepath.Abs(path) // without a working directory, no file could have been read
	if real, err := filepath.EvalSymlinks(path); err == nil || path == filepath.Dir(path) {
		return cmp.Or(real, path)
	}
	return filepath.Join(resolved(filepath.Dir(path)), filepath.Base(path))
}
