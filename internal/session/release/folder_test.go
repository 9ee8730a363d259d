package release

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
)

// webWithSettings is the workload web, which takes its variables from the ConfigMap web.
func webWithSettings() string {
	return strings.Replace(web, "resources:", "envFrom: [{configMapRef: {name: web}}], resources:", 1)
}

// workersOf returns the setting "workers" that the copy would get from the manifests, or "" if they lack it.
func workersOf(r Release) string {
	found, _ := r.Find("ConfigMap", "web")
	return found.Text("data", "workers")
}

// readIn reads the manifests in a new folder that has the files.
func readIn(t *testing.T, files map[string]string, manifests ...string) (Release, error) {
	t.Helper()
	inFolderWith(t, files)
	return Config{Manifests: manifests}.Read(t.Context(), Request{Namespace: "shop"})
}

func TestFolderIsReadWhole(t *testing.T) {
	harmless := map[string]string{
		"k8s/README.md":                      "apiVersion: v1\nkind: [",
		"k8s/empty.yaml":                     "# nothing yet\n",
		"k8s/values.yaml":                    "kind: DaemonSet\nimage: {tag: 2}\n",
		"k8s/values-prod.yaml":               "{{ if .Prod }}\n",
		"k8s/web.plimsoll.yaml":              "workload: [",
		"k8s/order.json":                     `{"kind": "order", "data": {"apiVersion": 2}}`,
		"k8s/patch.json":                     `[{"op": "remove", "path": "/spec"}]`,
		"k8s/src/application.yml":            "version: @project.version@\n",
		"k8s/.github/broken.yml":             "[",
		"k8s/node_modules/a/web.yaml":        web,
		"k8s/plimsoll-report/a/web.yaml":     web,
		"k8s/plimsoll-report/a/run.plimsoll": "",
	}
	for _, paths := range [][2]string{
		{"k8s/web.yaml", "k8s/config/settings.yaml"},
		{"k8s/app/web.yaml", "k8s/config/more/settings.YML"},
		{"k8s/app/web.yaml", "k8s/settings.yaml"},
	} {
		files := maps.Clone(harmless)
		files[paths[0]] = webWithSettings()
		files[paths[1]] = settings
		r, err := readIn(t, files, "k8s")
		if err != nil || workersOf(r) != "3" || len(r.Warnings) > 0 {
			t.Errorf("%s: got %q workers, the warnings %q and the error %v", paths, workersOf(r), r.Warnings, err)
		}
	}
}

func TestUnreadableFileStopsTheRun(t *testing.T) {
	for name, text := range map[string]string{
		"a link as text":   "../shared/settings.yaml",
		"apiversion":       strings.Replace(settings, "apiVersion", "apiversion", 1),
		"Kind":             strings.Replace(settings, "kind", "Kind", 1),
		"configmap":        strings.Replace(settings, "ConfigMap", "configmap", 1),
		"no name":          strings.Replace(settings, "name:", "Name:", 1),
		"a merge conflict": "<<<<<<< HEAD\n" + settings + "=======\n",
		"cut-off JSON":     `{"apiVersion": "v1", "ki`,
		"a template":       "{{ if .Values.on }}\n" + settings + "{{ end }}\n",
		"git-crypt":        "\x00GITCRYPT\x00\x01\x02",
		"SOPS":             settings + "sops: {version: 3.9.0}\n",
	} {
		for _, path := range []string{"k8s/app/settings.yaml", "k8s/config/settings.yaml"} {
			_, err := readIn(t, map[string]string{"k8s/app/web.yaml": web, path: text}, "k8s")
			if err == nil || !strings.Contains(err.Error(), "settings.yaml") || fault.KindOf(err) != fault.Input {
				t.Errorf("%s in %s: got %v, want bad input that names the file", name, path, err)
			}
		}
	}
}

func TestLinksInAFolder(t *testing.T) {
	inFolderWith(t, map[string]string{"k8s/web.yaml": web, "shared/settings.yaml": settings})
	for link, target := range map[string]string{"k8s/config": "../shared", "k8s/again": "."} {
		if err := os.Symlink(target, link); err != nil {
			t.Skip("this user can't make links:", err)
		}
	}
	c := Config{Manifests: []string{"k8s"}}
	if r, err := c.Read(t.Context(), Request{}); err != nil || workersOf(r) != "3" {
		t.Errorf("got %q workers and the error %v", workersOf(r), err)
	}
	if err := os.Symlink("../gone.yaml", "k8s/more.yaml"); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Read(t.Context(), Request{}); err == nil || !strings.Contains(err.Error(), "link to ../gone.yaml") {
		t.Errorf("a broken link gives the error %v", err)
	}
}

func TestEnvironmentsAreNotMixed(t *testing.T) {
	app := webWithSettings()
	ofProduction := strings.Replace(settings, `"3"`, `"9"`, 1)
	for _, c := range []struct {
		files         map[string]string
		workers, says string
	}{
		{map[string]string{"k/test/web.yaml": app, "k/prod/web.yaml": app}, "", "deploy/web is there 2 times"},
		{map[string]string{"k/web.yaml": app, "k/test/a.yaml": settings, "k/prod/a.yaml": ofProduction},
			"", "ConfigMap web differs between"},
		{map[string]string{"k/web.yaml": app + "---\n" + settings, "k/prod/a.yaml": app + "---\n" + ofProduction},
			"3", "prod is left out"},
		{map[string]string{"k/web.yaml": app, "k/more/kustomization.yaml": "resources: [a.yaml]\n",
			"k/more/a.yaml": settings}, "", "more is an overlay or a chart, and is left out"},
		{map[string]string{"k/app/web.yaml": app, "k/app/kustomization.yaml": "resources: [web.yaml]\n",
			"k/settings.yaml": settings}, "", "settings.yaml is left out"},
	} {
		r, err := readIn(t, c.files, "k")
		said := strings.Join(r.Warnings, "\n")
		if err != nil {
			said = err.Error()
		}
		if workersOf(r) != c.workers || !strings.Contains(said, c.says) {
			t.Errorf("got %q workers and %q, want %q and %q", workersOf(r), said, c.workers, c.says)
		}
	}
}

func TestOwnWorkloadOfAFolderIsMeant(t *testing.T) {
	files := map[string]string{"k8s/web.yaml": web, "k8s/db/db.yaml": strings.ReplaceAll(web, "web", "db")}
	if r, err := readIn(t, files, "k8s"); err != nil || r.Object != "deploy/web" {
		t.Errorf("got %q and the error %v", r.Object, err)
	}
}

func TestSeveralManifests(t *testing.T) {
	files := repository()
	files["overlay/kustomization.yaml"] = "resources: [settings.yaml]\n"
	files["overlay/settings.yaml"] = settings
	inFolderWith(t, files)
	piped := input.Piped{"-": []byte(settings)}
	for _, c := range []struct{ manifests, source string }{
		{"plain/settings.yml plain/web.yaml", "plain/web.yaml"},
		{"overlay plain/web.yaml", "plain/web.yaml"},
		{"plain plain/web.yaml", "plain"},
		{"kustomize/test -", filepath.Join("kustomize/test", "kustomization.yaml")},
	} {
		config := Config{Manifests: strings.Fields(c.manifests)}
		r, err := config.Read(t.Context(), Request{Piped: piped})
		if err != nil || workersOf(r) != "3" || r.Source != c.source || config.Arguments() != " "+c.manifests {
			t.Errorf("%s: got %q workers from %q, the arguments %q and the error %v",
				c.manifests, workersOf(r), r.Source, config.Arguments(), err)
		}
	}
	pipes := Config{Manifests: []string{"/dev/fd/63", "plain", "/dev/stdin"}}
	if got := pipes.Paths(); !slices.Equal(got, []string{"-", "plain"}) {
		t.Errorf("a later command gets %q", got)
	}
}

func TestOverlayAtTheRoot(t *testing.T) {
	files := map[string]string{
		"base/web.yaml":                   web,
		"base/kustomization.yaml":         "resources: [web.yaml]\n",
		"kustomization.yaml":              "namespace: root\nresources: [base]\n",
		"examples/big/kustomization.yaml": "namespace: big\nresources: [../../base]\n",
	}
	for _, path := range []string{".", "kustomization.yaml"} {
		if r, err := readIn(t, files, path); err != nil || r.Namespace != "root" || r.Source != "kustomization.yaml" {
			t.Errorf("%s: got namespace %q from %q, and the error %v", path, r.Namespace, r.Source, err)
		}
	}
}
