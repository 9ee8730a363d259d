package render

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	gitignore "github.com/monochromegane/go-gitignore"
	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/yamledit"
)

// Checkout is what one reading of all files has found. It keeps only what says who deploys what.
type Checkout struct {
	Folder string
	// paths are its folders, links and manifests, each folder before its content. positions says where each folder is among them.
	paths     []string
	positions map[string]int
	// Kustomizations are by their folders; charts are folders; links have their final targets.
	Kustomizations map[string]*Kustomization
	charts         []string
	links          map[string]string
	// heads are the objects of each file that may matter. Only carriers have their value.
	heads map[string][]Object
	// sources are Flux's, by kind and name. repositories are the names of all that sources and carriers name.
	sources      map[ID][]any
	repositories map[string]bool
	// values are the top keys of files that may be Helm values.
	values map[string][]string
	// ignores are the files .gitignore and .sourceignore.
	ignores map[string]gitignore.IgnoreMatcher
	// unread are files that may hold the workload, and opaque files that may deploy others, each with the reason.
	unread, opaque map[string]error
	// malformed are other files that are no YAML.
	malformed map[string]error
}

var (
	// matters spares the parsing of most files.
	matters    = regexp.MustCompile(`^(Deployment|StatefulSet|DaemonSet|Rollout|Job|CronJob|\w+PodAutoscaler|ScaledObject|ConfigMap|List)$`)
	deploys    = regexp.MustCompile(`^(HelmRelease|Kustomization|Application|ApplicationSet|FluxInstance|ResourceSet)$`)
	provides   = regexp.MustCompile(`^((Helm|OCI|Git)Repository|HelmChart|ArtifactGenerator)$`)
	helmfile   = regexp.MustCompile(`(^|/)helmfile([^/]*|\.d/[^/]+)\.(ya?ml|gotmpl)$`)
	kindWord   = regexp.MustCompile(`kind["']? *: *["']?(\w+)`)
	apiVersion = regexp.MustCompile(`(?m)^["']?apiVersion`)
	sealed     = regexp.MustCompile(`ENC\[AES256_GCM,`)
)

// IsEncrypted knows SOPS, git-crypt and Ansible Vault.
func IsEncrypted(text []byte) bool {
	start := string(text[:min(len(text), 16)])
	return strings.HasPrefix(start, "\x00GITCRYPT") || strings.HasPrefix(start, "$ANSIBLE_VAULT") || sealed.Match(text)
}

// ErrEncrypted is the cause of each error about an encrypted file.
var ErrEncrypted = errors.New("is encrypted")

// EncryptedError returns the error for an encrypted file that would have to change.
func EncryptedError(name string) error {
	return fmt.Errorf("%s %w; change it by hand, or move the resources into a file that is not", name, ErrEncrypted)
}

// overLimit marks the error of a file that is too large or too deep as bad input.
func overLimit(err error) error {
	if errors.As(err, new(input.TooLargeError)) || errors.Is(err, yamledit.ErrOverLimit) {
		return fault.BadInput(err)
	}
	return err
}

func readCheckout(ctx context.Context, folder string) (*Checkout, error) {
	c := &Checkout{Folder: folder, positions: map[string]int{}, Kustomizations: map[string]*Kustomization{}, links: map[string]string{},
		heads: map[string][]Object{}, sources: map[ID][]any{}, repositories: map[string]bool{}, values: map[string][]string{},
		ignores: map[string]gitignore.IgnoreMatcher{}, unread: map[string]error{}, opaque: map[string]error{}}
	c.malformed = map[string]error{}
	err := filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
		switch name := filepath.Base(path); {
		case err != nil && path == folder:
			return err
		case err != nil:
			c.unread[path] = err
		case entry.IsDir() && path != folder && (name == ".git" || name == "node_modules" || IsCheckout(path)),
			entry.IsDir() && slices.Contains([]string{"templates", "charts", "crds", "ci", "tests"}, name) && isChart(filepath.Dir(path)):
			return cmp.Or(c.findLinks(path), fs.SkipDir)
		case entry.IsDir():
			c.positions[path], c.paths = len(c.paths), append(c.paths, path)
		case entry.Type()&fs.ModeSymlink != 0:
			if c.addLink(path) && isKustomization(name) {
				c.read(path)
			}
		case !entry.Type().IsRegular():
		case name == ".gitignore" || name == ".sourceignore":
			content, _ := Edits(nil).Read(path)                        // then it ignores nothing
			patterns := strings.ReplaceAll(string(content), "**/", "") // the library matches at any depth, and does not know two stars
			c.ignores[path] = gitignore.NewGitIgnoreFromReader(filepath.Dir(path), strings.NewReader(patterns))
		case helmfile.MatchString(filepath.ToSlash(c.Name(path))):
			c.readHelmfile(path)
		case name == "Chart.yaml":
			c.charts, c.paths, c.values[path] = append(c.charts, filepath.Dir(path)), append(c.paths, path), nil
		case isYAML(name) || isKustomization(name) || strings.HasPrefix(strings.ToLower(filepath.Ext(name)), ".json"):
			c.paths = append(c.paths, path)
			c.read(path)
		}
		return ctx.Err()
	})
	return c, err
}

func (c *Checkout) addLink(path string) bool {
	target, err := filepath.EvalSymlinks(path)
	if err == nil {
		c.links[path], c.paths = target, append(c.paths, path)
	}
	return err == nil
}

// findLinks notes the links among the templates and subcharts of a chart.
func (c *Checkout) findLinks(folder string) error {
	if name := filepath.Base(folder); name != "templates" && name != "charts" {
		return nil
	}
	return filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type()&fs.ModeSymlink != 0 {
			c.addLink(path)
		}
		return nil
	})
}

// Real is a path without links.
func (c *Checkout) Real(path string) string {
	for part := path; len(c.links) > 0 && len(part) > len(c.Folder); part = filepath.Dir(part) {
		if target, ok := c.links[part]; ok {
			return c.Real(target + path[len(part):])
		}
	}
	return path
}

// linked is true if a link leads to a file or to a folder above it.
func (c *Checkout) linked(file string) bool {
	for _, target := range c.links {
		if Within(target, file) {
			return true
		}
	}
	return false
}

// under returns the paths below a folder.
func (c *Checkout) under(folder string) []string {
	from, ok := c.positions[folder]
	to := from + 1
	for ok && to < len(c.paths) && Within(folder, c.paths[to]) {
		to++
	}
	return c.paths[from+1 : to : to]
}

// ignored asks the files of this name in the folders above a path.
func (c *Checkout) ignored(by, path string) bool {
	for file, patterns := range c.ignores {
		folder := filepath.Dir(file)
		for part := path; filepath.Base(file) == by && part != folder && Within(folder, part); part = filepath.Dir(part) {
			if _, isFolder := c.positions[part]; patterns.Match(part, isFolder || part != path) {
				return true
			}
		}
	}
	return false
}

func isKustomization(name string) bool {
	return slices.Contains(konfig.RecognizedKustomizationFileNames(), name)
}
func isYAML(path string) bool {
	return slices.Contains([]string{".yaml", ".yml"}, strings.ToLower(filepath.Ext(path)))
}
func isFile(path string) bool { info, err := os.Stat(path); return err == nil && !info.IsDir() }

// Exists reports whether path is a file or a folder.
func Exists(path string) bool { _, err := os.Stat(path); return err == nil }

func isChart(dir string) bool { return Exists(filepath.Join(dir, "Chart.yaml")) }

// IsCheckout reports whether dir is the top of a Git checkout.
func IsCheckout(dir string) bool { return Exists(filepath.Join(dir, ".git")) }

// IsInCheckout reports whether path lies in a Git checkout.
func IsInCheckout(path string) bool { return IsCheckout(RootOf(path)) }

// RootOf is the Git checkout that path lies in, or else its folder.
func RootOf(path string) string {
	if info, err := os.Stat(path); err == nil && !info.IsDir() {
		path = filepath.Dir(path)
	}
	for dir := path; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if IsCheckout(dir) {
			return dir
		}
	}
	return path
}

func (c *Checkout) read(path string) {
	content, err := Edits(nil).Read(path)
	if err == nil && !IsEncrypted(content) {
		content, err = input.Decode(content, input.MaxManifests)
	}
	if err != nil && !errors.As(err, &input.NotTextError{}) { // a checkout may hold other files in any encoding
		if c.unread[path] = overLimit(err); isYAML(path) {
			c.opaque[path] = c.unread[path]
		}
		return
	}
	if IsEncrypted(content) {
		c.unread[path] = fmt.Errorf("it %w", ErrEncrypted)
	}
	name, kinds := filepath.Base(path), kindWord.FindAllSubmatch(content, -1)
	has := func(kind *regexp.Regexp) bool {
		return slices.ContainsFunc(kinds, func(m [][]byte) bool { return kind.Match(m[1]) })
	}
	mayBeValues := isYAML(name) && (!apiVersion.Match(content) || strings.Contains(name, "values"))
	if !isKustomization(name) && !mayBeValues && !has(matters) && !has(deploys) && !has(provides) {
		return
	}
	documents, err := yamledit.Read(content)
	if err != nil && (isKustomization(name) || errors.Is(err, yamledit.ErrOverLimit)) {
		c.unread[path] = cmp.Or(c.unread[path], overLimit(err))
	} else if err != nil {
		c.malformed[path] = overLimit(err)
	}
	if err != nil && (has(deploys) || isKustomization(name)) {
		c.opaque[path] = overLimit(err)
	}
	switch fields := MapOf(First(documents)); {
	case isKustomization(name) && fields["spec"] == nil:
		c.Kustomizations[filepath.Dir(path)] = kustomizationOf(path, fields)
		for _, generator := range List(fields, "configMapGenerator") {
			c.heads[path] = append(c.heads[path], Object{ID: ID{Kind: "ConfigMap", Name: Word(generator, "name")}, At: Spot{File: path}})
		}
	case mayBeValues && Get(First(List(fields, "releases")), "chart") != nil && !isDefaults(path):
		c.readHelmfile(path)
	case mayBeValues && fields["metadata"] == nil && fields["items"] == nil && len(ObjectsIn(path, documents[min(1, len(documents)):])) == 0:
		c.values[path] = slices.Collect(maps.Keys(fields))
	default:
		for _, o := range ObjectsIn(path, documents) {
			c.note(o)
		}
	}
}

// unreadWith are the unread files, and the malformed ones that have this name in them.
func (c *Checkout) unreadWith(name string) map[string]error {
	all := maps.Clone(c.unread)
	for path, err := range c.malformed {
		if text, _ := input.ReadText(path, nil, input.MaxManifests); bytes.Contains(text, []byte(name)) { // it was read
			all[path] = cmp.Or(all[path], err)
		}
	}
	return all
}

func (c *Checkout) note(o Object) {
	switch {
	case IsCarrier(o):
		Visit(o.Value, nil, func(_ yamledit.Path, v any) { c.repositories[repositoryName(Text(MapOf(v)["repoURL"]))] = true })
	case provides.MatchString(o.Kind):
		c.repositories[repositoryName(Word(o.Value, "spec.url"))] = true
		add := func(key ID, source any) { c.sources[key] = append(c.sources[key], source) }
		add(ID{Kind: o.Kind, Name: o.Name}, o.Value)
		for _, artifact := range List(o.Value, "spec.artifacts") {
			add(ID{Kind: "ExternalArtifact", Name: Word(artifact, "name")}, artifact)
		}
	case matters.MatchString(o.Kind):
		o.Value = nil
	default:
		return
	}
	c.heads[o.At.File] = append(c.heads[o.At.File], o)
}

// Name is what messages call a path.
func (c *Checkout) Name(path string) string {
	if !Within(c.Folder, path) {
		return path
	}
	return cmp.Or(strings.TrimPrefix(strings.TrimPrefix(path, c.Folder), string(os.PathSeparator)), ".")
}
