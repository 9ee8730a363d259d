package release

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/test/chart"
)

const web = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
        - {name: app, image: "web:1", resources: {limits: {cpu: 1}}}
`

const settings = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web}\ndata: {workers: \"3\"}\n"

// inFolderWith runs the test in a new folder that has these files.
func inFolderWith(t *testing.T, files map[string]string) {
	t.Helper()
	t.Chdir(t.TempDir())
	for name, text := range files {
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// imageOf returns the image of the first container of the release.
func imageOf(t *testing.T, r Release) string {
	t.Helper()
	template, err := kubernetes.PodTemplate(*r.Workload)
	if err != nil {
		t.Fatal(err)
	}
	return template.Spec.Containers[0].Image
}

func repository() map[string]string {
	return map[string]string{
		"plain/web.yaml":          web,
		"plain/settings.yml":      "\ufeff" + strings.ReplaceAll(settings, "\n", "\r\n"),
		"plain/web.plimsoll.yaml": "version: 1\nworkload: {kind: kubernetes, object: deploy/web}\n",
		"two/all.yaml":            web + "---\n" + strings.ReplaceAll(web, "web", "cart"),
		"job/job.yaml":            strings.NewReplacer("apps/v1", "batch/v1", "Deployment", "Job").Replace(web),
		"patch/web.yaml":          strings.Replace(web, `image: "web:1", `, "", 1),

		"kustomize/base/web.yaml":           web,
		"kustomize/base/kustomization.yaml": "resources: [web.yaml]\nconfigMapGenerator: [{name: web, literals: [a=b]}]\n",
		"kustomize/prod/kustomization.yaml": "namespace: prod\nresources: [../base]\nimages: [{name: web, newTag: \"7\"}]\n",
		"kustomize/test/kustomization.yaml": "namespace: test\nresources: [../base]\n",
	}
}

func TestRead(t *testing.T) {
	inFolderWith(t, repository())
	for _, c := range []struct {
		manifests, object        string
		name, image, inNamespace string
		objects                  int
	}{
		{"plain/web.yaml", "", "deploy/web", "web:1", "", 1},
		{"plain", "", "deploy/web", "web:1", "", 2},
		{"-", "", "deploy/web", "web:1", "", 2},
		{"two", "deployment/cart", "deploy/cart", "cart:1", "", 2},
		{"kustomize/prod", "", "deploy/web", "web:7", "prod", 2},
		{"kustomize/prod/kustomization.yaml", "", "deploy/web", "web:7", "prod", 2},
	} {
		piped := input.Piped{"-": []byte(web + "---\n" + settings)}
		request := Request{Object: c.object, Namespace: "shop", Piped: piped}
		r, err := Config{Manifests: []string{c.manifests}}.Read(t.Context(), request)
		if err != nil {
			t.Errorf("%s: %v", c.manifests, err)
			continue
		}
		if r.Object != c.name || imageOf(t, r) != c.image || r.Namespace != c.inNamespace ||
			len(r.Others) != c.objects {
			t.Errorf("%s: got %s with %s in namespace %q, and %d objects",
				c.manifests, r.Object, imageOf(t, r), r.Namespace, len(r.Others))
		}
	}
}

func TestReadRefuses(t *testing.T) {
	inFolderWith(t, repository())
	for want, c := range map[string]Config{
		"add one of these to the command: deploy/web, deploy/cart": {Manifests: []string{"two"}},
		"deploys from 2 places":                         {Manifests: []string{"kustomize"}},
		"a Job can be tested only after it is deployed": {Manifests: []string{"job"}},
		"this may be a patch":                           {Manifests: []string{"patch"}},
		"are for a Helm chart":                          {Manifests: []string{"plain"}, Values: []string{"prod.yaml"}},
		"write it as CONTAINER=IMAGE":                   {Images: []string{"web:2"}},
		`"app=web:" given`:                              {Images: []string{"app=web:"}},
		"container app is given twice":                  {Images: []string{"app=web:2", "app=web:3"}},
	} {
		_, err := c.Read(t.Context(), Request{Namespace: "shop"})
		if err == nil || !strings.Contains(err.Error(), want) || fault.KindOf(err) != fault.Input {
			t.Errorf("%+v: got %v, want bad input with %q", c, err, want)
		}
	}
}

func TestReadChart(t *testing.T) {
	chart.NeedHelm(t)
	template := strings.NewReplacer(`"web:1"`, `"{{ .Values.image }}"`, "{name: web}", `{name: "{{ .Release.Name }}"}`)
	inFolderWith(t, map[string]string{
		"shop/Chart.yaml":         "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
		"shop/values.yaml":        "image: web:1\n",
		"shop/prod.yaml":          "image: web:2\n",
		"shop/templates/web.yaml": template.Replace(web),
		"shop/templates/hook.yaml": strings.Replace(web, "{name: web}",
			"{name: migrate, annotations: {helm.sh/hook: pre-install}}", 1),
	})
	for want, c := range map[string]Config{
		"deploy/shop web:1": {Manifests: []string{"shop"}},
		"deploy/blue web:2": {Manifests: []string{"shop"}, Values: []string{"shop/prod.yaml"}, HelmRelease: "blue"},
	} {
		r, err := c.Read(t.Context(), Request{Namespace: "shop"})
		if err != nil {
			t.Fatal(err)
		}
		if got := r.Object + " " + imageOf(t, r); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestVersionsHaveTheirOwnID(t *testing.T) {
	inFolderWith(t, repository())
	seen := map[string]bool{}
	for _, c := range []Config{
		{Manifests: []string{"plain"}},
		{Manifests: []string{"plain/web.yaml"}},
		{Manifests: []string{"plain"}, Images: []string{"app=web:2"}},
	} {
		first, err := c.Read(t.Context(), Request{})
		again, _ := c.Read(t.Context(), Request{})
		if err != nil || first.ID != again.ID || seen[first.ID] {
			t.Errorf("%+v: got the IDs %q and %q beside %v, and the error %v", c, first.ID, again.ID, seen, err)
		}
		seen[first.ID] = true
	}
}
