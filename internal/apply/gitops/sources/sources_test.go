package sources

import (
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/chart"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

type files = map[string]string

const (
	deploymentHead = "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  template:\n    spec:\n      containers:\n      - name: app\n"
	web            = deploymentHead + "        image: web:1\n"
	limited        = "        resources:\n          requests: {memory: 1Gi}\n          limits: {memory: 1Gi} # why\n"
	hpa            = `apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: web
spec:
  metrics:
  - {type: Resource, resource: {name: memory, target: {type: Utilization, averageUtilization: 50}}}
  - {type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 50}}}
`
	application = "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata:\n  name: web\nspec:\n  destination: {namespace: shop}\n  source:\n    path: chart\n"
	helmRelease = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata:\n  name: web\n  namespace: shop\nspec:\n" +
		"  chart: {spec: {chart: ./chart, sourceRef: {kind: GitRepository, name: self}}}\n"
	values = "server:\n  size: {limits: {memory: 1Gi}, requests: {memory: 1Gi}}\n"
)

var (
	overlays = files{"base/web.yaml": web + limited, "base/kustomization.yaml": "resources: [web.yaml]\n",
		"prod/kustomization.yaml": "namespace: shop\nresources:\n- ../base\n", "test/kustomization.yaml": "namespace: test\nresources: [../base]\n"}
	aChart = files{"chart/Chart.yaml": "apiVersion: v2\nname: chart\nversion: 1.0.0\n",
		"chart/values.yaml": "resources: {} # of nothing\ntarget: 50\nenv: []\nserver:\n  size:\n    limits: {cpu: 2}\n",
		"chart/templates/all.yaml": strings.Replace(web, "name: web", "name: {{ .Release.Name }}", 1) +
			"        resources: {{ toJson .Values.server.size }}\n        env: {{ toJson .Values.env }}\n---\n" +
			"apiVersion: v1\nkind: Secret\nmetadata: {name: s}\nstringData: {password: {{ randAlpha 20 }} }\n---\n" +
			strings.Replace(hpa, "cpu, target: {type: Utilization, averageUtilization: 50", "cpu, target: {type: Utilization, averageUtilization: {{ .Values.target }} ", 1)}
)

func with(base files, more ...string) files {
	all := maps.Clone(base)
	for i := 0; i < len(more); i += 2 {
		all[more[i]] = more[i+1]
	}
	return all
}

func checkoutOf(t testing.TB, all files) string {
	root, err := filepath.EvalSymlinks(t.TempDir())
	for name, text := range all {
		if err == nil {
			err = os.MkdirAll(filepath.Dir(filepath.Join(root, name)), 0o700)
		}
		if target, isLink := strings.CutPrefix(text, "-> "); err == nil && isLink {
			err = os.Symlink(target, filepath.Join(root, name))
		} else if err == nil {
			err = os.WriteFile(filepath.Join(root, name), []byte(text), 0o600)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return root
}

func memory() Want {
	return Want{Kind: "Deployment", Namespace: "shop", Name: "web", Limits: []trial.Limit{{Container: "app", Resource: trial.Memory}},
		Settings: trial.Settings{{Container: "app", Resources: scenarios.Resources{CPURequest: 250, MemoryRequest: 96 * scenarios.MiB, MemoryLimit: 96 * scenarios.MiB}}}}
}

func alsoCPU(w *Want) {
	w.Limits = append(w.Limits, trial.Limit{Container: "app", Resource: trial.CPU})
}

func wholeSet(w *Want) {
	w.Advice = []trial.RuntimeAdvice{{Container: "app", Setting: "GOMEMLIMIT", Suggest: "86MiB"}}
	w.Autoscalers = []trial.AutoscalerChange{{Kind: "HorizontalPodAutoscaler", Name: "web", Patch: "spec: {metrics: [{type: Resource, resource: {name: cpu}}]}",
		Values: []trial.ChangedValue{{Name: "CPU target", Field: "spec.metrics[0].resource.target.averageUtilization", From: "50", To: "79"}}}}
}

func coldWindow(w *Want) {
	w.Autoscalers = []trial.AutoscalerChange{{Kind: "HorizontalPodAutoscaler", Name: "web", Patch: "spec: {}",
		Values: []trial.ChangedValue{{Name: "window", Field: "spec.behavior.scaleUp.stabilizationWindowSeconds", From: "0", To: "120"}}}}
}

type example struct {
	name  string
	files files
	to    string
	want  func(*Want)
	// diff has the lines that come and go, without their indentation; refusal the parts of the error, joined by "…".
	diff, refusal string
	// edited names the files in place of a diff; image is the rendered one. chart has the folder for --chart.
	edited, image string
	chart         files
}

func (x example) run(t *testing.T) {
	root, want := checkoutOf(t, x.files), memory()
	if x.want != nil {
		x.want(&want)
	}
	where := render.Where{Root: root, Path: filepath.Join(root, x.to),
		Remotes: []string{"https://example.test/a/deploy"}}
	if x.chart != nil {
		where.Chart = filepath.Join(checkoutOf(t, x.chart), "chart")
	}
	e, err := Plan(t.Context(), want, where)
	compareWithDraft(t, want, where, e)
	switch {
	case len(e.Unfollowed) > 0:
		err = fmt.Errorf("readers: %v", e.Unfollowed)
	case len(e.Shared) > 0:
		err = fmt.Errorf("shared: %v", e.Shared)
	case len(e.Derived) > 0:
		err = fmt.Errorf("derived: %v", e.Derived)
	case err == nil && x.image != "" && e.Containers[0].Image != x.image:
		t.Errorf("the image is %s", e.Containers[0].Image)
	}
	if x.refusal != "" {
		for part := range strings.SplitSeq(x.refusal, "…") {
			if err == nil || !strings.Contains(filepath.ToSlash(err.Error()), part) {
				t.Errorf("want a refusal with %q: %v\n%s", part, err, e.Diff())
			}
		}
		return
	}
	var got []string
	for line := range strings.Lines(e.Diff()) {
		if name, ok := strings.CutPrefix(line, "+++ b/"); ok {
			got = append(got, strings.TrimSpace(name))
		} else if x.edited == "" && (line[0] == '+' || line[0] == '-' && !strings.HasPrefix(line, "--- a/")) {
			got = append(got, line[:1]+strings.TrimSpace(line[1:]))
		}
	}
	if got := strings.Join(got, " "); err != nil || got != x.diff+x.edited {
		t.Fatalf("%v\n%s\nwant\n%s", err, got, x.diff+x.edited)
	}
	if err := e.Write(root); err != nil {
		t.Fatal(err)
	}
	if again, err := Plan(t.Context(), want, where); err != nil || len(again.Files) > 0 {
		t.Errorf("a second time: %v\n%s", err, again.Diff())
	}
}

func TestManifests(t *testing.T) {
	const both = "-requests: {memory: 1Gi} -limits: {memory: 1Gi} # why +requests: {memory: 96Mi} +limits: {memory: 96Mi} # why"
	const patchHead = "+patches: +- target: +kind: Deployment +name: web +patch: | +apiVersion: apps/v1 +kind: Deployment +metadata: +name: web " +
		"+spec: +template: +spec: +containers: +- name: app +resources: +requests: +memory: 96Mi +limits: +memory: 96Mi"
	const target = "-- {type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 50}}} " +
		"+- {type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 79}}}"
	prod := overlays["prod/kustomization.yaml"]
	for _, x := range []example{
		{name: "plain", files: files{"web.yaml": "kind: Service\n---\n" + web + limited}, diff: "web.yaml " + both},
		{name: "the whole set", files: files{"a/web.yaml": web + limited, "b/hpa.yaml": hpa}, want: wholeSet,
			diff: "a/web.yaml " + both + " +env: +- name: GOMEMLIMIT +value: 86MiB b/hpa.yaml " + target},
		{name: "options of Java", files: files{"web.yaml": web + limited + "        args: [-Xms1g, -Xmx1g, -jar, a.jar]\n"}, want: func(w *Want) {
			w.Advice = []trial.RuntimeAdvice{{Container: "app", Setting: "-Xms", Now: "1g"}, {Container: "app", Setting: "-Xmx", Now: "1g", Suggest: "-XX:MaxRAMPercentage=75.0"}}
		}, diff: "web.yaml -requests: {memory: 1Gi} -limits: {memory: 1Gi} # why -args: [-Xms1g, -Xmx1g, -jar, a.jar] " +
			"+requests: {memory: 96Mi} +limits: {memory: 96Mi} # why +args: [-XX:MaxRAMPercentage=75.0, -jar, a.jar]"},
		{name: "bounds of a VPA", files: files{"web.yaml": web + limited, "vpa.yaml": "kind: VerticalPodAutoscaler\nmetadata: {name: web}\nspec:\n  a: 1\n"}, want: func(w *Want) {
			w.Autoscalers = []trial.AutoscalerChange{{Kind: "VerticalPodAutoscaler", Name: "web", Patch: "spec: {resourcePolicy: {containerPolicies: [{containerName: app, minAllowed: {cpu: 250m}}]}}",
				Values: []trial.ChangedValue{{Field: "spec.resourcePolicy.containerPolicies[app].minAllowed.cpu", To: "250m"}}}}
		}, diff: "vpa.yaml +resourcePolicy: +containerPolicies: +- containerName: app +minAllowed: +cpu: 250m web.yaml " + both},
		{name: "a window for cold Pods", files: files{"web.yaml": web + limited, "hpa.yaml": hpa}, want: coldWindow,
			diff: "hpa.yaml +behavior: +scaleUp: +stabilizationWindowSeconds: 120 web.yaml " + both},
		{name: "an HPA that can't have one", files: files{"web.yaml": web + limited, "hpa.yaml": strings.Replace(hpa, "/v2", "/v1", 1)}, want: coldWindow,
			refusal: "autoscaling/v1 has no behavior"},
		{name: "limits repeat requests", files: files{"web.yaml": web + "        resources:\n          requests: &r {memory: 1Gi}\n          limits: *r\n"},
			diff: "web.yaml -requests: &r {memory: 1Gi} -limits: *r +requests: &r {memory: 96Mi} +limits: {memory: 96Mi}"},
		{name: "another container repeats them", files: files{"web.yaml": web + "        resources: &r {limits: {memory: 1Gi}}\n      - {name: b, resources: *r}\n"},
			refusal: "web.yaml: line 12 repeats the anchor &r"},
		{name: "two places", files: files{"a/web.yaml": web, "b/web.yaml": web}, refusal: "2 places…a/web.yaml…b/web.yaml"},
		{name: "one of two", files: files{"a/web.yaml": web + limited, "b/web.yaml": web}, to: "a", diff: "a/web.yaml " + both},
		{name: "none", files: files{"broken.yaml": web + "\t]", "secret.yaml": "\x00GITCRYPT\x00"}, refusal: "nothing in .…broken.yaml…secret.yaml: it is encrypted"},
		{name: "encrypted", files: files{"web.yaml": web + "sops: {mac: 'ENC[AES256_GCM,data:x]'}\n"}, refusal: "web.yaml is encrypted"},

		{name: "a new patch", files: overlays, diff: "prod/kustomization.yaml " + patchHead},
		{name: "a base with one overlay", files: with(overlays, "test/kustomization.yaml", "resources: []\n"), diff: "prod/kustomization.yaml " + patchHead},
		{name: "a prefix", files: with(overlays, "prod/kustomization.yaml", "namePrefix: p-\n"+prod), want: func(w *Want) { w.Name = "p-web" },
			diff: "prod/kustomization.yaml " + patchHead},
		{name: "a patch in a file", files: with(overlays, "prod/kustomization.yaml", prod+"patches:\n- path: p.yaml\n", "prod/p.yaml", deploymentHead+limited), diff: "prod/p.yaml " + both},
		{name: "a JSON patch", files: with(overlays, "prod/kustomization.yaml", prod+"patches:\n- target: {kind: Deployment}\n  patch: |-\n    - op: add\n"+
			"      path: /spec/template/spec/containers/0/resources\n      value:\n        requests: {memory: 1Gi}\n        limits: {memory: 1Gi} # why\n"), diff: "prod/kustomization.yaml " + both},
		{name: "the limit of the base goes", files: with(overlays, "base/web.yaml", web+"        resources: {limits: {cpu: 1}}\n"), want: alsoCPU,
			diff: "prod/kustomization.yaml " + strings.Replace(patchHead, "+requests:", "+requests: +cpu: 250m", 1)[:len(patchHead)-2] + "+cpu: null +memory: 96Mi"},
		{name: "the autoscaler of the base", files: with(overlays, "base/web.yaml", web+"---\n"+hpa), want: wholeSet, diff: "prod/kustomization.yaml " + patchHead +
			" +env: +- name: GOMEMLIMIT +value: 86MiB +- target: +kind: HorizontalPodAutoscaler +name: web +patch: | +- op: replace +path: /spec/metrics/1/resource/target/averageUtilization +value: 79"},
		{name: "replicas", files: with(overlays, "base/web.yaml", web+strings.ReplaceAll(limited, "1Gi", "96Mi"), "prod/kustomization.yaml", prod+"replicas: [{name: web, count: 2}]\n"),
			want: func(w *Want) { w.Replicas = 5 }, diff: "prod/kustomization.yaml -replicas: [{name: web, count: 2}] +replicas: [{name: web, count: 5}]"},
		{name: "two clusters", files: with(overlays, "a.yaml", "kind: Kustomization\nmetadata: {name: a}\nspec: {path: prod}\n---\nkind: Kustomization\nmetadata: {name: b}\nspec: {path: prod}\n"),
			refusal: "2 places…Kustomization a…Kustomization b"},
		{name: "a shared base", files: overlays, to: "base", refusal: "overlay prod reads base/web.yaml too"},
		{name: "a broken patch of Flux", files: with(overlays, "flux.yaml",
			"kind: Kustomization\nmetadata: {name: apps}\nspec: {path: ./prod, patches: [{patch: resources}]}\n"),
			refusal: "can't be rendered…Kustomization apps"},
	} {
		t.Run(x.name, x.run)
	}
}

func TestHelm(t *testing.T) {
	chart.NeedHelm(t)
	const edited = "-size: {limits: {memory: 1Gi}, requests: {memory: 1Gi}} +size: {limits: {memory: 96Mi}, requests: {memory: 96Mi}}"
	const added = "+server: +size: +requests: +memory: 96Mi +limits: +memory: 96Mi"
	indented := func(n int) string {
		return strings.Repeat(" ", n) + strings.Replace(values, "\n", "\n"+strings.Repeat(" ", n), 1)
	}
	examples := []example{
		{name: "an environment, without the chart's limit", files: with(aChart, "chart/values-prod.yaml", "# none\n"),
			to: "chart/values-prod.yaml", want: alsoCPU,
			diff: "chart/values-prod.yaml +server: +size: +requests: +cpu: 250m +memory: 96Mi +limits: +cpu: null +memory: 96Mi"},
		{name: "Argo CD, values in a string", files: with(aChart, "app.yaml", application+"    helm:\n      values: |\n"+indented(8)), diff: "app.yaml " + edited},
		{name: "Flux, a patch of the overlay", files: with(aChart, "base/r.yaml", helmRelease, "base/kustomization.yaml", "resources: [r.yaml]\n",
			"prod/kustomization.yaml", "resources: [../base]\npatches: [{path: p.yaml}]\n", "prod/p.yaml", helmRelease+"  values:\n"+indented(4)), diff: "prod/p.yaml " + edited},
		{name: "Flux, a Secret", files: with(aChart, "r.yaml", helmRelease+"  valuesFrom: [{kind: Secret, name: all}]\n"), refusal: "the Secret all"},
		{name: "encrypted values", files: with(aChart, "chart/values-prod.yaml", "target: ENC[AES256_GCM,data:x]\n"), refusal: "values-prod.yaml is encrypted"},

		{name: "the chart alone, the whole set", files: aChart, want: wholeSet, diff: "chart/values.yaml -target: 50 -env: [] +target: 79 +env: +- name: GOMEMLIMIT +value: 86MiB " +
			"-limits: {cpu: 2} +limits: {cpu: 2, memory: 96Mi} +requests: +memory: 96Mi"},
		{name: "two environments", files: with(aChart, "chart/values-prod.yaml", values, "envs/test/values.yaml", values), refusal: "2 places…values-prod.yaml…envs/test/values.yaml"},
		{name: "one of two", files: with(aChart, "chart/values-prod.yaml", values, "envs/test/values.yaml", values), to: "envs/test", diff: "envs/test/values.yaml " + edited},
		{name: "defaults that an environment reads", files: with(aChart, "chart/values-prod.yaml", "target: 1\n"), to: "chart/values.yaml",
			refusal: "readers:…values-prod.yaml"},
		{name: "a key with another effect", files: with(aChart, "chart/templates/more.yaml", "kind: ConfigMap\napiVersion: v1\nmetadata: {name: c}\ndata: {a: {{ toJson .Values.server | quote }} }\n"),
			refusal: "ConfigMap shop/c: data.a"},
		{name: "values under git-crypt", files: with(aChart, "chart/values-prod.yaml", "\x00GITCRYPT\x00\x01"), refusal: "values-prod.yaml is encrypted"},
		{name: "an ApplicationSet", files: with(aChart, "set.yaml", applicationSet("{clusters: {}}", "shop", "path: chart")),
			refusal: "readers:…set.yaml"},
		{name: "values that may be another chart's", files: with(aChart, "envs/prod.yaml", values), refusal: "2 places…envs/prod.yaml…chart/values.yaml"},
		{name: "another image", files: aChart, want: func(w *Want) { w.Images = map[string]string{"app": "shop/cart:1"} }, refusal: "has the image web:1"},
		{name: "Argo CD, a parameter beats a file", files: with(aChart, "chart/prod.yaml", values, "app.yaml",
			application+"    helm:\n      valueFiles: [prod.yaml]\n      parameters:\n      - name: server.size.limits.memory\n        value: 2Gi\n"),
			diff: "app.yaml -value: 2Gi +value: 96Mi chart/prod.yaml -size: {limits: {memory: 1Gi}, requests: {memory: 1Gi}} +size: {limits: {memory: 1Gi}, requests: {memory: 96Mi}}"},
		{name: "Argo CD, a file that two share", files: with(aChart, "chart/all.yaml", values, "app.yaml", application+"    helm:\n      valueFiles: [all.yaml]\n",
			"test.yaml", strings.Replace(application, "shop", "test", 1)+"    helm: {valueFiles: [all.yaml]}\n"), diff: "app.yaml +valuesObject: " + added},
		{name: "Flux, a ConfigMap", files: with(aChart, "r.yaml", helmRelease+"  valuesFrom: [{kind: ConfigMap, name: v}]\n",
			"v.yaml", "kind: ConfigMap\napiVersion: v1\nmetadata: {name: v, namespace: shop}\ndata:\n  values.yaml: |\n"+indented(4)), diff: "v.yaml " + edited},
		{name: "Flux, a generated ConfigMap", files: with(aChart, "prod/r.yaml", helmRelease+"  valuesFrom: [{kind: ConfigMap, name: v}]\n", "prod/mine.yaml", values,
			"prod/kustomization.yaml", "namespace: shop\nresources: [r.yaml]\nconfigurations: [names.yaml]\nconfigMapGenerator: [{name: v, files: [values.yaml=mine.yaml]}]\n",
			"prod/names.yaml", "nameReference: [{kind: ConfigMap, version: v1, fieldSpecs: [{path: spec/valuesFrom/name, kind: HelmRelease}]}]\n"), diff: "prod/mine.yaml " + edited},
	}
	if !tier.RunsE2E() {
		examples = examples[:5]
	}
	for _, x := range examples {
		t.Run(x.name, x.run)
	}
}

func TestChartOfARepository(t *testing.T) {
	chart.NeedHelm(t)
	served := checkoutOf(t, aChart)
	server := httptest.NewServer(http.FileServer(http.Dir(served)))
	defer server.Close()
	t.Setenv("HELM_CACHE_HOME", t.TempDir())
	for _, args := range [][]string{{"package", filepath.Join(served, "chart"), "-d", served}, {"repo", "index", served}} {
		if out, err := exec.Command("helm", args...).CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	example{files: files{"r.yaml": strings.NewReplacer("./chart", "chart", "GitRepository", "HelmRepository").Replace(helmRelease),
		"source.yaml": "kind: HelmRepository\nmetadata: {name: self}\nspec: {url: '" + server.URL + "'}\n"},
		diff: "r.yaml +values: +server: +size: +requests: +memory: 96Mi +limits: +memory: 96Mi"}.run(t)
}

// BenchmarkLargeCheckout has 5,000 files of 500 services, each with a base and two overlays.
func BenchmarkLargeCheckout(b *testing.B) {
	all := files{}
	variables := "        env:\n" + strings.Repeat("        - name: SOME_VARIABLE # and what it is for\n          value: \"some value\"\n", 30)
	for i := range 500 {
		name := fmt.Sprintf("s%03d", i)
		for file, text := range with(overlays, "base/web.yaml", web+limited+variables, "base/hpa.yaml", hpa, "base/kustomization.yaml", "resources: [web.yaml, hpa.yaml]\n",
			"base/service.yaml", "kind: Service\n"+variables, "base/config.yaml", "kind: ConfigMap\ndata:\n"+variables, "prod/values.yaml", variables,
			"prod/p.yaml", deploymentHead+limited, "test/p.yaml", deploymentHead+variables) {
			all[name+"/"+file] = strings.ReplaceAll(text, "name: web", "name: "+name)
		}
	}
	run := func(b *testing.B) {
		root, want := checkoutOf(b, all), memory()
		want.Name = "s250"
		for b.Loop() {
			if e, err := Plan(b.Context(), want, render.Where{Root: root, Path: root}); err != nil || len(e.Files) != 1 || len(all) < 5000 {
				b.Fatal(err, len(all))
			}
		}
	}
	b.Run("overlays", run)
	all["set.yaml"] = applicationSet("{git: {directories: [{path: '*/prod'}, {path: '*/test'}]}}", "", "path: '{{path}}'")
	all["set.yaml"] = strings.Replace(all["set.yaml"], "name: web", "name: '{{path[0]}}-{{path[1]}}'", 1)
	b.Run("an ApplicationSet of 1000", run)
	delete(all, "set.yaml")
	for _, cluster := range []string{"prod", "test"} {
		all[cluster+"/sync.yaml"] = flux("sync", "path: "+cluster)
		for i := range 500 {
			all[cluster+"/apps.yaml"] += flux(fmt.Sprint("s", i), fmt.Sprintf("path: s%03d/%s", i, cluster))
		}
	}
	b.Run("1000 Flux Kustomizations", run)
	if !tier.RunsE2E() {
		return
	}
	for _, cluster := range []string{"prod", "test"} {
		all[cluster+"/apps.yaml"], all["all/"+cluster+"/kustomization.yaml"] = flux("apps", "path: all/"+cluster), "resources:\n"
		for i := range 500 {
			all["all/"+cluster+"/kustomization.yaml"] += fmt.Sprintf("- ../../s%03d/%s\n", i, cluster)
		}
	}
	b.Run("one root for each cluster", run)
}
