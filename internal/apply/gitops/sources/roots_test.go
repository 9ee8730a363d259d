package sources

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/test/chart"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

func flux(name, spec string) string {
	return "---\napiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: " + name + ", namespace: flux}\nspec:\n" +
		"  sourceRef: {kind: GitRepository, name: self}\n  " + strings.ReplaceAll(spec, "\n", "\n  ") + "\n"
}

func argo(name, namespace, source string) string {
	return "---\napiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata:\n  name: " + name + "\nspec:\n  destination: {namespace: " +
		namespace + "}\n  source:\n    " + strings.ReplaceAll(source, "\n", "\n    ") + "\n"
}

func applicationSet(generator, namespace, source string) string {
	return fmt.Sprintf("apiVersion: argoproj.io/v1alpha1\nkind: ApplicationSet\nmetadata: {name: set}\nspec:\n  goTemplate: %t\n"+
		"  generators: [%s]\n  template:\n    metadata: {name: web}\n    spec:\n      destination: {namespace: '%s'}\n      source: {%s}\n",
		strings.Contains(namespace+source, "{{."), generator, namespace, source)
}

func by(kind, name string) func(*Want) {
	return func(w *Want) { w.DeployedBy = &trial.Deployer{Kind: kind, Name: name} }
}

const limitPatch = "patch: '[{\"op\": \"replace\", \"path\": \"/spec/template/spec/containers/0/resources/limits/memory\", \"value\": \"2Gi\"}]'"

var (
	apps = files{"apps/web/web.yaml": web + limited, "apps/web/kustomization.yaml": "resources: [web.yaml]\n"}
	mail = strings.Replace(web, "name: web", "name: mail", 1) + limited
)

func TestFlux(t *testing.T) {
	two := with(apps, "a/apps.yaml", flux("apps", "path: ./apps"), "b/apps.yaml", flux("apps", "path: ./apps"))
	named := with(two, "b/apps.yaml", flux("other", "path: ./apps"))
	variable := with(apps, "apps/web/web.yaml",
		web+"        resources:\n          requests: {memory: 96Mi}\n          limits:\n            memory: ${M:=1Gi}\n")
	for _, x := range []example{
		{name: "two clusters deploy the parent folder", files: two, refusal: "2 places…a/apps.yaml…b/apps.yaml"},
		{name: "the user names a cluster", files: two, to: "b", edited: "b/apps.yaml"},
		{name: "the marks name a root", files: named, want: by("Kustomization", "other"), edited: "b/apps.yaml"},
		{name: "the marks name another root", files: named, to: "a", want: by("Kustomization", "other"), refusal: "Kustomization other deploys"},
		{name: "two clusters include one Kustomization", refusal: "2 places", files: with(apps, "all/apps.yaml", flux("apps", "path: apps"),
			"a/sync.yaml", flux("sync", "path: all"), "b/sync.yaml", flux("sync", "path: all"))},
		{name: "a cluster that deploys itself", edited: "apps/web/web.yaml", files: with(apps, "a/apps.yaml", flux("apps", "path: apps"),
			"a/sync.yaml", flux("sync", "path: a"), "a/kustomization.yaml", "resources: [apps.yaml, sync.yaml]\n")},
		{name: "a cluster is a link to another", refusal: "readers:…b may read a/apps.yaml",
			files: with(apps, "a/apps.yaml", flux("apps", "path: apps"), "b", "-> a")},
		{name: "the cluster lists a missing file", edited: "apps/web/web.yaml",
			files: with(apps, "a/apps.yaml", flux("apps", "path: apps"), "a/p.yaml", mail,
				"a/kustomization.yaml", "resources: [apps.yaml, gone.yaml]\npatches: [{path: p.yaml}]\n")},
		{name: "a component", edited: "size/p.yaml", files: with(apps, "f.yaml", flux("apps", "path: apps\ncomponents: [../size]"),
			"size/kustomization.yaml", "kind: Component\npatches: [{path: p.yaml}]\n", "size/p.yaml", deploymentHead+limited)},
		{name: "a patch of the limit", edited: "apps/web/web.yaml f.yaml",
			files: with(apps, "f.yaml", flux("apps", "path: apps\npatches:\n- target: {name: web}\n  "+limitPatch))},
		{name: "a patch of another workload", edited: "apps/web/web.yaml",
			files: with(apps, "apps/mail.yaml", mail, "f.yaml", flux("apps", "path: apps\npatches:\n- target: {name: mail}\n  "+limitPatch))},
		{name: "an image", edited: "apps/web/web.yaml", image: "web:2",
			files: with(apps, "f.yaml", flux("apps", "path: apps\nimages: [{name: web, newTag: '2'}]"))},
		{name: "a tag in a variable", edited: "apps/web/web.yaml", image: "web:3", files: with(apps, "apps/web/web.yaml",
			deploymentHead+"        image: web:${TAG}\n", "f.yaml", flux("apps", "path: apps\npostBuild: {substitute: {TAG: '3'}}"))},
		{name: "a limit in the ConfigMap of another root", edited: "config/v.yaml", files: with(variable,
			"a/f.yaml", flux("apps", "path: apps\npostBuild: {substituteFrom: [{kind: ConfigMap, name: v}]}"), "a/g.yaml",
			flux("config", "path: config"),
			"config/v.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: v}\ndata: {M: 2Gi}\n")},
		{name: "a path that the cluster fills in", files: with(apps, "f.yaml", flux("apps", "path: apps/${APP}")),
			refusal: "readers:…Kustomization flux/apps"},
		{name: "another repository", edited: "apps/web/web.yaml", files: with(apps, "f.yaml", flux("apps", "path: apps")+
			strings.Replace(flux("other", "path: ./"), "self", "other", 1), "s.yaml",
			"kind: GitRepository\nmetadata: {name: self}\nspec: {url: 'git@example.test:a/deploy.git'}\n---\n"+
				"kind: GitRepository\nmetadata: {name: other}\nspec: {url: 'https://example.test/a/other'}\n")},
	} {
		t.Run(x.name, x.run)
	}
}

func TestArgoCD(t *testing.T) {
	const own = "apps/web/web.yaml"
	plain := files{"envs/shop/web.yaml": web, "envs/test/web.yaml": web}
	for _, x := range []example{
		{name: "an image and a prefix", edited: own, image: "mirror:5000/web:2", want: func(w *Want) { w.Name = "p-web" },
			files: with(apps, "a.yaml", argo("web", "shop", "path: apps/web\nkustomize: {namePrefix: p-, images: ['web=mirror:5000/web:2']}"))},
		{name: "the Image Updater", edited: own, image: "web:4", files: with(apps, "a.yaml", argo("web", "shop", "path: apps/web"),
			"apps/web/.argocd-source-web.yaml", "kustomize: {images: ['web:4']}\n")},
		{name: "a parent folder", to: "envs/shop", refusal: "Application all…reads envs/shop/web.yaml too", files: with(plain, "a.yaml",
			argo("web", "shop", "path: envs/shop")+argo("all", "test", "path: envs\ndirectory: {recurse: true, exclude: '{test,dev}/*'}"))},
		{name: "two parents of one Application", edited: own, files: with(apps, "all/web.yaml", argo("web", "shop", "path: apps/web"),
			"a.yaml", argo("a", "argo", "path: all")+argo("b", "argo", "path: all"))},
		{name: "a set of folders", edited: "envs/shop/web.yaml",
			files: with(plain, "s.yaml", applicationSet("{git: {directories: [{path: envs/*}]}}", "{{path.basename}}", "path: '{{path}}'"))},
		{name: "a matrix", edited: "envs/shop/web.yaml",
			files: with(plain, "shop.json", `{"in": "SHOP"}`, "test.json", `{"in": "TEST"}`, "s.yaml",
				applicationSet("{matrix: {generators: [{list: {elements: [{a: shop}, {a: test}]}}, {git: {files: [{path: '{{.a}}.json'}]}}]}}",
					"{{.in | lower}}", "path: 'envs/{{.a}}'"))},
		{name: "a set that shares a folder", refusal: "ApplicationSet set…reads apps/web/web.yaml too",
			files: with(apps, "s.yaml", applicationSet("{list: {elements: [{a: shop}, {a: test}]}}", "{{a}}", "path: apps/web"))},
		{name: "a set for all clusters", refusal: `readers:…generator "clusters"`,
			files: with(apps, "s.yaml", applicationSet("{clusters: {}}", "shop", "path: apps/web"))},
		{name: "a folder that a cluster chooses", refusal: "readers:…ApplicationSet set",
			files: with(apps, "s.yaml", applicationSet("{clusters: {}}", "shop", "path: 'apps/{{.metadata.labels.app}}'"))},
		{name: "a set for other folders", edited: own,
			files: with(apps, "s.yaml", applicationSet("{clusters: {}}", "shop", "path: 'infra/{{name}}'"))},
		{name: "a plugin", refusal: "readers:…a plugin", want: by("Application", "web"),
			files: with(apps, "a.yaml", argo("web", "shop", "path: apps/web\nplugin: {}"))},
		{name: "an Application that does not parse", refusal: "readers:…a.yaml",
			files: with(apps, "a.yaml", argo("a", "b", "path: apps/web")+"\t]")},
	} {
		t.Run(x.name, x.run)
	}
}

func TestOrdinaryOverlays(t *testing.T) {
	const own = "prod/kustomization.yaml"
	prod := overlays[own]
	for _, x := range []example{
		{name: "KSOPS", edited: own,
			files: with(overlays, own, prod+"generators: [g.yaml]\n", "prod/g.yaml", "apiVersion: viaduct.ai/v1\nkind: ksops\n")},
		{name: "another plugin", refusal: "can't be rendered",
			files: with(overlays, own, prod+"generators: [g.yaml]\n", "prod/g.yaml", "apiVersion: a/v1\nkind: Apps\nmetadata: {name: a}\n")},
		{name: "ignored files", edited: own, files: with(overlays, ".gitignore", "**/secret*.yaml\n",
			own, prod+"- secrets.yaml\nsecretGenerator: [{name: a, envs: [.env], files: [key=tls.key]}]\n")},
		{name: "production builds on staging", edited: own, files: with(overlays, own, "namespace: shop\nresources: [../test]\n")},
		{name: "Helm has deployed it", files: overlays, want: by(trial.ByHelm, "web"), refusal: "the Helm release web deploys"},
		{name: "a missing file", refusal: "gone.yaml", files: with(overlays, own, prod+"- gone.yaml\n")},
		{name: "a patch for all", edited: own, files: with(overlays, "base/web.yaml", web+limited+"---\n"+mail,
			own, prod+"patchesJson6902:\n- target: {kind: Deployment, name: '.*'}\n  "+limitPatch+"\n")},
		{name: "a link to the file", to: "test", refusal: "readers:…prod/web.yaml…a link",
			files: files{"test/web.yaml": web, "prod/web.yaml": "-> ../test/web.yaml"}},
		{name: "a link to the folder", to: "test", refusal: "readers:…prod…a link", files: files{"test/web.yaml": web, "prod": "-> test"}},
		{name: "an overlay reads through a link", to: "test", refusal: "overlay prod reads test/web.yaml too",
			files: files{"test/web.yaml": web, "prod/web.yaml": "-> ../test/web.yaml", own: "resources: [web.yaml]\n"}},
	} {
		t.Run(x.name, x.run)
	}
}

func TestKustomizePrintsNothing(t *testing.T) {
	printed, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	if err != nil {
		t.Fatal(err)
	}
	defer func(stderr *os.File) { os.Stderr = stderr; _ = printed.Close() }(os.Stderr)
	os.Stderr = printed
	example{files: with(overlays, "prod/kustomization.yaml", "bases: [../base]\n"), edited: "prod/kustomization.yaml"}.run(t)
	if content, err := os.ReadFile(printed.Name()); err != nil || len(content) > 0 {
		t.Errorf("%v: %s", err, content)
	}
}

func TestReleases(t *testing.T) {
	chart.NeedHelm(t)
	const head, all = "apiVersion: v2\nname: top\nversion: 1.0.0\n", "chart/templates/all.yaml"
	const size = "        resources: {{ toJson .Values.server.size }}\n"
	small := with(aChart, all, strings.Replace(web, "name: web", "name: {{ .Release.Name }}", 1)+size)
	job := func(name string) string {
		return "---\napiVersion: batch/v1\nkind: Job\nmetadata:\n  name: " + name +
			"\n  annotations: {helm.sh/hook: pre-upgrade}\nspec:\n  template:\n    spec:\n      containers:\n" +
			"      - name: migrate\n" + size
	}
	maker := with(small, "top/Chart.yaml", head, "top/templates/a.yaml",
		"{{ range .Values.apps }}\n"+argo("{{ .name }}", "shop", "path: chart\nhelm: {valuesObject: {{ toJson .own }} }")+"{{ end }}")
	examples := []example{
		{name: "the only other values", files: with(small, "chart/values-dev.yaml", "target: 1\n"), refusal: "nothing ties"},
		{name: "values named for the namespace", files: with(small, "chart/values-shop.yaml", "target: 1\n"), edited: "chart/values-shop.yaml"},
		{name: "the defaults come last", edited: "chart/values.yaml", files: with(small, "chart/values.yaml", values, "chart/a.yaml", values,
			"a.yaml", argo("web", "shop", "path: chart\nhelm: {valueFiles: [a.yaml, values.yaml]}"))},
		{name: "an init container", refusal: "shared:…initContainers[init]…96Mi",
			files: with(small, all, small[all]+"      initContainers:\n      - name: init\n"+size)},
		{name: "a Job", refusal: "shared:…Job…containers[migrate]…96Mi",
			files: with(small, all, small[all]+job("migrate"))},
		{name: "a Job with a random name", refusal: "shared:…Job…containers[migrate]…96Mi",
			files: with(small, all, small[all]+job("migrate-{{ randAlpha 9 | lower }}"))},
		{name: "a CronJob", refusal: "shared:…CronJob…containers[report]…96Mi",
			files: with(small, all, small[all]+
				"---\n{apiVersion: batch/v1, kind: CronJob, metadata: {name: report}, spec: {jobTemplate: {spec: "+
				"{template: {spec: {containers: [{name: report, resources: {{ toJson .Values.server.size }} }]}}}}}}")},

		{name: "a sidecar", refusal: "shared:…containers[proxy]…96Mi",
			files: with(small, all, small[all]+"      - name: proxy\n"+size)},
		{name: "another workload", refusal: "too…Deployment shop/mail",
			files: with(small, all, small[all]+"---\n"+strings.TrimSuffix(mail, limited)+size)},
		{name: "a chart makes Applications", refusal: "Application shop/mail…chart/values.yaml",
			files: with(maker, "top/values.yaml", "apps: [{name: web}, {name: mail}]\n")},
		{name: "and passes values on", edited: "top/values.yaml",
			files: with(maker, "top/values.yaml", "apps: [{name: web, own: {target: 1}}, {name: mail}]\n")},
		{name: "a Helmfile", to: "chart/values-a.yaml", refusal: "readers:…helmfile.yaml.gotmpl",
			files: with(small, "chart/values-a.yaml", values,
				"helmfile.yaml.gotmpl", "releases:\n- values: [chart/values-{{ .Environment.Name }}.yaml]\n")},
		{name: "releases of a Helmfile share a file", refusal: "release mail…reads a.yaml too", files: with(small, "a.yaml", values,
			"helmfile.yaml", "releases: [{name: web, chart: ./chart, values: [a.yaml]}, {name: mail, chart: ./chart, values: [a.yaml]}]\n")},
		{name: "a release of a Helmfile", edited: "a.yaml", want: by(trial.ByHelm, "web"), files: with(small, "a.yaml", values,
			"helmfile.yaml", "releases: [{name: web, chart: ./chart, values: [a.yaml]}, {name: mail, chart: ./chart}]\n")},
		{name: "values in the template of an Application", edited: "top/templates/a.yaml", files: with(maker, "top/values.yaml", "ns: shop\n",
			"top/templates/a.yaml",
			"{{ if .Values.ns }}\n"+argo("web", "{{ .Values.ns }} ", "path: chart\nhelm:\n  values: |\n    target: 1")+"{{ end }}")},
		{name: "a chart that deploys itself", edited: "chart/values.yaml",
			files: with(small, "chart/values-seed.yaml", "target: 1\n", "chart/templates/a.yaml", argo("web", "shop", "path: chart"))},
		{name: "API versions", edited: "chart/values.yaml",
			files: with(small, all, `{{ if .Capabilities.APIVersions.Has "a/v1" }}`+"\n"+small[all]+"{{ end }}",
				"a.yaml", argo("web", "shop", "path: chart\nhelm: {apiVersions: [a/v1]}"))},
		{name: "an umbrella chart", edited: "top/values.yaml",
			files: with(small, "top/values.yaml", "part: {}\n", "a.yaml", argo("web", "shop", "path: top"),
				"top/Chart.yaml", head+"dependencies: [{name: chart, alias: part, version: 1.0.0, repository: 'file://../chart'}]\n")},
		{name: "a chart in another repository", files: files{"a.yaml": argo("web", "shop", "path: service")}, chart: small, edited: "a.yaml"},
		{name: "Flux would not pack the chart again", files: with(small, "r.yaml", helmRelease), edited: "r.yaml"},
		{name: "postRenderers", edited: "r.yaml", files: with(small, "chart/values.yaml", values,
			"r.yaml", helmRelease+"  postRenderers:\n  - kustomize:\n      patches:\n      - target: {name: web}\n        "+limitPatch+"\n")},
		{name: "helmCharts", edited: "prod/v.yaml", files: with(small, "prod/v.yaml", values,
			"prod/kustomization.yaml", "helmGlobals: {chartHome: ..}\nhelmCharts: [{name: chart, releaseName: web, valuesFile: v.yaml}]\n")},
	}
	if !tier.RunsE2E() {
		examples = examples[:4]
	}
	for _, x := range examples {
		t.Run(x.name, x.run)
	}
}

func TestLimits(t *testing.T) {
	nested := func(levels int) string {
		return web + "a: " + strings.Repeat("[", levels) + strings.Repeat("]", levels)
	}
	example{files: files{"web.yaml": nested(1000)}, edited: "web.yaml"}.run(t)
	for _, around := range []files{{}, overlays} {
		for _, levels := range []int{0, 1010, 20_000} {
			folder := checkoutOf(t, with(around, "base/web.yaml", nested(levels)))
			if levels == 0 {
				if err := os.Truncate(filepath.Join(folder, "base/web.yaml"), input.MaxManifests+1); err != nil {
					t.Fatal(err)
				}
			}
			_, err := Plan(t.Context(), memory(), render.Where{Root: folder, Path: folder})
			if fault.KindOf(err) != fault.Input || !strings.Contains(err.Error(), "the limit of") {
				t.Errorf("%d levels: %v", levels, err)
			}
		}
	}
}

// FuzzCarriers has no addresses, no git and no helm, so that nothing is downloaded.
func FuzzCarriers(f *testing.F) {
	f.Setenv("PATH", "")
	f.Add(flux("a", "path: apps\npostBuild: {substitute: {A: b}}\nimages: [{name: web}]"))
	f.Add(argo("a", "shop", "path: apps\ndirectory: {recurse: true, include: '{a,web}/*'}"))
	f.Add(applicationSet("{matrix: {generators: [{clusters: {}}, {git: {directories: [{path: apps/*}]}}]}}", "{{.a}}",
		"path: '{{.path.path}}'"))
	f.Add(helmRelease)
	f.Fuzz(func(t *testing.T, carrier string) {
		if strings.Contains(strings.ToLower(carrier), "http") || strings.HasPrefix(carrier, "-> ") {
			return
		}
		folder := checkoutOf(t, with(apps, "a.yaml", carrier))
		if e, err := Plan(t.Context(), memory(), render.Where{Root: folder, Path: folder}); err == nil && len(e.Files) > 0 && e.Roots == 0 {
			t.Errorf("an edit without a proof:\n%s", e.Diff())
		}
	})
}
