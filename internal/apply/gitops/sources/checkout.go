package sources

import (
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

	"github.com/plimsoll/plimsoll/internal/apply/gitops/yamledit"
	"github.com/plimsoll/plimsoll/internal/input"
)

// checkout is what one reading of all files has found. It keeps only what says who deploys what.
type checkout struct {
	root string
	// kustomizations are by their folders; charts are folders.
	kustomizations map[string]*kustomization
	charts         []string
	// heads are the objects of each file that may matter.
	heads map[string][]head
	// values are the top keys of files that may be Helm values.
	values map[string][]string
	// generators are files that install charts in ways that are not read: ApplicationSets and Helmfiles.
	generators []string
	// unread are files that may hold the workload, each with the reason.
	unread map[string]string
}

// head names an object in a file. whole is nil unless it is one of Flux or Argo CD.
type head struct {
	kind, name string
	whole      any
}

var (
	// matters spares the parsing of most files.
	matters    = regexp.MustCompile(`^(Deployment|StatefulSet|DaemonSet|Rollout|HorizontalPodAutoscaler|VerticalPodAutoscaler|ScaledObject|ConfigMap|List)$`)
	deploys    = regexp.MustCompile(`^(HelmRelease|HelmRepository|OCIRepository|Kustomization|Application)$`)
	kindWord   = regexp.MustCompile(`kind["']? *: *["']?(\w+)`)
	apiVersion = regexp.MustCompile(`(?m)^["']?apiVersion`)
	sealed     = regexp.MustCompile(`ENC\[AES256_GCM,`)
)

// encrypted knows SOPS, git-crypt and Ansible Vault.
func encrypted(text []byte) bool {
	start := string(text[:min(len(text), 16)])
	return strings.HasPrefix(start, "\x00GITCRYPT") || strings.HasPrefix(start, "$ANSIBLE_VAULT") || sealed.Match(text)
}

var errIsEncrypted = errors.New("is encrypted")

func errEncrypted(name string) error {
	return fmt.Errorf("%s %w; change it by hand, or move the resources into a file that is not", name, errIsEncrypted)
}

func readCheckout(ctx context.Context, root string, want Want) (*checkout, error) {
	c := &checkout{root: root, kustomizations: map[string]*kustomization{}, heads: map[string][]head{}, values: map[string][]string{}, unread: map[string]string{}}
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil && path == root:
			return err
		case err != nil:
			c.unread[path] = err.Error()
		case entry.IsDir() && path != root && (entry.Name() == ".git" || entry.Name() == "node_modules" || isCheckout(path)):
			return fs.SkipDir
		case entry.IsDir() && isChart(filepath.Dir(path)) && slices.Contains([]string{"templates", "charts", "crds", "ci", "tests"}, entry.Name()):
			return fs.SkipDir
		case strings.HasPrefix(entry.Name(), "helmfile."):
			c.generators = append(c.generators, path)
		case entry.Name() == "Chart.yaml":
			c.charts = append(c.charts, filepath.Dir(path))
		case entry.Type().IsRegular() && (entry.Name() == "Kustomization" || slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(filepath.Ext(path)))):
			c.read(path, want)
		}
		return ctx.Err()
	})
	return c, err
}

func exists(path string) bool    { _, err := os.Stat(path); return err == nil }
func isChart(dir string) bool    { return exists(filepath.Join(dir, "Chart.yaml")) }
func isCheckout(dir string) bool { return exists(filepath.Join(dir, ".git")) }

// RootOf is the Git checkout that path lies in, or else its folder.
func RootOf(path string) string {
	if info, err := os.Stat(path); err == nil && !info.IsDir() {
		path = filepath.Dir(path)
	}
	for dir := path; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if isCheckout(dir) {
			return dir
		}
	}
	return path
}

func (c *checkout) read(path string, want Want) {
	text, err := edits(nil).read(path)
	if err == nil && !encrypted(text) {
		text, err = input.Decode(text, input.MaxManifests)
	}
	if err != nil {
		c.unread[path] = err.Error()
		return
	}
	if encrypted(text) {
		c.unread[path] = "it is encrypted"
	}
	name := filepath.Base(path)
	isKustomization := name == "kustomization.yaml" || name == "kustomization.yml" || name == "Kustomization"
	mayBeValues := filepath.Ext(name) != ".json" && (!apiVersion.Match(text) || strings.Contains(name, "values"))
	kinds := kindWord.FindAllSubmatch(text, -1)
	if slices.ContainsFunc(kinds, func(m [][]byte) bool { return string(m[1]) == "ApplicationSet" }) {
		c.generators = append(c.generators, path)
	}
	if !isKustomization && !mayBeValues && !slices.ContainsFunc(kinds, func(m [][]byte) bool { return matters.Match(m[1]) || deploys.Match(m[1]) }) {
		return
	}
	documents, err := yamledit.Read(text)
	if err != nil && (isKustomization || strings.Contains(string(text), want.Name)) && c.unread[path] == "" {
		c.unread[path] = err.Error()
	}
	if len(documents) == 0 {
		documents = []any{nil}
	}
	fields, _ := documents[0].(map[string]any)
	if isKustomization {
		c.kustomizations[filepath.Dir(path)] = kustomizationOf(path, fields)
		return
	}
	if mayBeValues && fields["metadata"] == nil && fields["items"] == nil && len(objectsIn(path, documents[1:])) == 0 {
		c.values[path] = slices.Collect(maps.Keys(fields))
		return
	}
	for _, o := range objectsIn(path, documents) {
		if h := (head{kind: o.kind, name: o.name}); deploys.MatchString(o.kind) {
			h.whole = o.value
			c.heads[path] = append(c.heads[path], h)
		} else if matters.MatchString(o.kind) {
			c.heads[path] = append(c.heads[path], h)
		}
	}
}

// name is what messages call a path.
func (c *checkout) name(path string) string {
	if short, err := filepath.Rel(c.root, path); err == nil && within(c.root, path) {
		return short
	}
	return path
}

// all are the objects of Flux or Argo CD of a kind, as their files have them.
func (c *checkout) all(kind string) (found []any) {
	for _, path := range slices.Sorted(maps.Keys(c.heads)) {
		for _, h := range c.heads[path] {
			if h.kind == kind {
				found = append(found, h.whole)
			}
		}
	}
	return found
}
