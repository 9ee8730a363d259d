package release

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/kubernetes/manifest"
	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
)

// tree is what a folder and its subfolders hold.
type tree struct {
	// Set has the objects of the plain manifests.
	manifest.Set
	// rendered are the subfolders that are overlays or charts. Their files are not read.
	rendered []string
	// mistake names the first file that may be a manifest and can't be read.
	mistake error
	// visited has the real paths of the files and folders, because a link may lead to one of them again.
	visited map[string]bool
	// endsAtFirst is true if the first manifest is enough.
	endsAtFirst bool
}

// FindManifests reports whether the folder is an overlay or a chart, or has manifests in or below it. If it finds none,
// the error names a file that may be a manifest and can't be read.
func FindManifests(folder string) (found bool, err error) {
	if render.IsRendered(folder) {
		return true, nil
	}
	t := tree{visited: map[string]bool{}, endsAtFirst: true}
	if t.addFolder(folder); t.hasManifests() {
		return true, nil
	}
	return false, t.mistake
}

// readTree reads the manifests in and below a folder, in the order of "kubectl apply -R".
func readTree(folder string) tree {
	t := tree{visited: map[string]bool{}}
	t.addFolder(folder)
	return t
}

// hasManifests reports whether a manifest, an overlay or a chart was found.
func (t *tree) hasManifests() bool { return len(t.Objects) > 0 || len(t.rendered) > 0 }

// addFolder adds the files and the subfolders of a folder, but not the hidden ones.
func (t *tree) addFolder(folder string) {
	if !t.visit(folder) {
		return
	}
	entries, err := os.ReadDir(folder)
	t.note(err)
	before := len(t.Objects)
	var doubt error
	for _, entry := range entries {
		path := filepath.Join(folder, entry.Name())
		info, err := os.Stat(path) // it follows links
		switch {
		case strings.HasPrefix(entry.Name(), "."), t.endsAtFirst && t.hasManifests():
		case err != nil || !info.IsDir():
			if outline, err := t.addFile(path); outline.HasOnlyOtherKeys() {
				doubt = cmp.Or(doubt, err)
			} else {
				t.note(err)
			}
		case isForeignFolder(path):
		case render.IsRendered(path):
			t.rendered = append(t.rendered, path)
		default:
			t.addFolder(path)
		}
	}
	// A malformed file with other keys, such as a template of an application's settings, counts only beside manifests.
	if slices.ContainsFunc(t.Objects[before:], func(o manifest.Object) bool { return subfolderOf(folder, o) == "" }) {
		t.note(doubt)
	}
}

// visit reports whether path leads to a file or a folder that was not visited before.
func (t *tree) visit(path string) bool {
	target, err := filepath.Abs(path)
	if err == nil {
		target, err = filepath.EvalSymlinks(target)
	}
	if err != nil { // reading the path says what is wrong
		return true
	}
	isNew := !t.visited[target]
	t.visited[target] = true
	return isNew
}

// note keeps the first mistake.
func (t *tree) note(err error) {
	if err != nil {
		err = fmt.Errorf("%w\n  Repair it, or name only the files and folders that you deploy", err)
	}
	t.mistake = cmp.Or(t.mistake, err)
}

// manifestName matches the files that kubectl takes from a folder, in any letter case and also packed.
var manifestName = regexp.MustCompile(`(?i)\.(ya?ml|json)(\.gz)?$`)

// addFile adds the objects of a file, and returns its outline. It passes over the files of other programs, such as the
// values of a chart.
func (t *tree) addFile(path string) (manifest.Outline, error) {
	var outline manifest.Outline
	if !manifestName.MatchString(path) || !t.visit(path) {
		return outline, nil
	}
	if input.IsPipe(path) {
		return outline, fmt.Errorf("%s: it is not a regular file", path)
	}
	saved, err := input.ReadBytes(path, nil, input.MaxManifests)
	if target, notLink := os.Readlink(path); notLink == nil && errors.Is(err, fs.ErrNotExist) {
		return outline, fmt.Errorf("%s: it is a link to %s, which does not exist", path, target)
	}
	outline = manifest.OutlineOf(saved)
	if err != nil || !mayBeManifest(path, outline) {
		return outline, err
	}
	set, err := manifest.Parse(path, saved)
	if err == nil {
		t.Add(set)
	}
	return outline, err
}

// foreignName matches the names of files that other programs read, and that need not be plain YAML or JSON.
var foreignName = regexp.MustCompile(`(?i)values|helmfile|compose|^scenarios\.|\.plimsoll\.|^[jt]sconfig`)

// mayBeManifest reports whether a file in a folder has to be read as a manifest. That includes a malformed file, unless
// its name or its keys show that it is something else.
func mayBeManifest(path string, outline manifest.Outline) bool {
	if IsScenario(outline) {
		return false
	}
	return outline.HasObjects || (outline.IsMalformed && !foreignName.MatchString(filepath.Base(path)))
}

// IsScenario reports whether the outline is that of a scenario file, which may have mistakes.
func IsScenario(outline manifest.Outline) bool {
	return !outline.HasObjects && slices.ContainsFunc(outline.Keys, func(key string) bool {
		return key == "workload" || key == "traffic" || key == "scenarios"
	})
}

// isForeignFolder reports whether a subfolder holds what nobody deploys from there: libraries, the data of tests, or
// the report of a run.
func isForeignFolder(folder string) bool {
	has := func(name string) bool {
		_, err := os.Lstat(filepath.Join(folder, name))
		return err == nil
	}
	isLibrary := slices.Contains([]string{"node_modules", "testdata", "site-packages"}, filepath.Base(folder))
	isGoVendor := filepath.Base(folder) == "vendor" && has("modules.txt")
	return isLibrary || isGoVendor || has(reportdir.LogName)
}
