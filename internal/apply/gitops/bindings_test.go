package gitops

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/chart"
	"github.com/plimsoll/plimsoll/trial"
)

// layout is a checkout that deploys web to two clusters, with the same namespace and the same values. ENV stands for
// "staging" and for "production" in each text.
type layout struct {
	files map[string]string
	to    string
	// values is the file that --values names.
	values string
}

const ownValues = "resources: {requests: {memory: 1000Mi}, limits: {memory: 1000Mi}}\n"

func layouts() map[string]layout {
	template, _, _ := strings.Cut(webManifest, "{requests")
	withChart := func(name, text string) map[string]string {
		return map[string]string{
			"chart/Chart.yaml":         "{apiVersion: v2, name: web, version: 1.0.0}",
			"chart/values.yaml":        "resources: {}\n",
			"chart/templates/web.yaml": template + "{{ toJson .Values.resources }}\n",
			name:                       text,
		}
	}
	withBase := func(name, text string) map[string]string {
		return map[string]string{
			"base/web.yaml":               webManifest + "\n",
			"base/kustomization.yaml":     "resources: [web.yaml]\n",
			"apps/ENV/kustomization.yaml": "namespace: shop\nresources: [../../base]\n",
			name:                          text,
		}
	}
	const flux = `{apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization,
metadata: {name: apps, namespace: flux-system},
spec: {path: ./apps/ENV, sourceRef: {kind: GitRepository, name: flux-system}}}`
	const argo = `{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: web-ENV},
spec: {destination: {namespace: shop}, source: {path: apps/ENV}}}`
	return map[string]layout{
		"manifests": {files: map[string]string{"clusters/ENV/web.yaml": webManifest}, to: "clusters/ENV"},
		"Kustomize": {files: withBase("README", ""), to: "apps/ENV"},
		"Flux":      {files: withBase("clusters/ENV/apps.yaml", flux), to: "clusters/ENV"},
		"Argo CD":   {files: withBase("clusters/ENV/web.yaml", argo), to: "clusters/ENV"},
		"Helm":      {files: withChart("chart/values-ENV.yaml", ownValues), to: "chart/values-ENV.yaml"},
		"Helm with --values": {
			files: withChart("chart/values-ENV.yaml", ownValues), to: "chart", values: "chart/values-ENV.yaml",
		},
	}
}

// cloneWith returns a checkout of the layout in which no folder is bound.
func cloneWith(t *testing.T, l layout) *clone {
	c := cloneOf(t)
	c.git("rm -q web.yaml " + bindingsFile)
	for name, text := range l.files {
		for _, env := range []string{"staging", "production"} {
			name := strings.ReplaceAll(name, "ENV", env)
			must(t, os.MkdirAll(filepath.Dir(filepath.Join(c.Path, name)), 0o700))
			c.write(name, strings.ReplaceAll(text, "ENV", env))
		}
	}
	c.commitAll()
	return c
}

func (c *clone) commitAll() {
	c.git("add -A")
	c.git("commit -q --allow-empty -m next")
}

// to returns the config that edits the folder of one environment.
func (c *clone) to(l layout, env string) Config {
	config := c.Config
	config.BindCommand = "the command"
	config.Path = filepath.Join(c.Path, strings.ReplaceAll(l.to, "ENV", env))
	if l.values != "" {
		config.Values = []string{filepath.Join(c.Path, strings.ReplaceAll(l.values, "ENV", env))}
	}
	return config
}

// originIn returns the origin of an object in one environment. Both have one address, as they do behind a tunnel.
func originIn(env string) *trial.Origin {
	return &trial.Origin{Server: "https://127.0.0.1:6443", NamespaceUID: "shop-of-" + env}
}

// applyFrom applies a test or a scan of one environment that gives web so many MiB.
func applyFrom(t *testing.T, c Config, kind, env string, mebibytes scenarios.Bytes) error {
	if kind == "tune" {
		measured := func(r *reports.Run) { r.Origin = originIn(env) }
		return Apply(t.Context(), c, []string{reportOf(t, "web", mebibytes, measured)})
	}
	p := trial.Proposal{Namespace: "shop", Kind: "Deployment", Name: "web", Made: time.Now(), Origin: originIn(env)}
	for _, setting := range []string{trial.RequestSetting, trial.LimitSetting} {
		p.Values = append(p.Values, trial.ProposedValue{
			Limit: trial.Limit{Container: "app", Resource: trial.Memory}, Setting: setting,
			Now: int64(1000 * scenarios.MiB), New: int64(mebibytes * scenarios.MiB),
		})
	}
	c.Allow = []string{"untested"}
	return Apply(t.Context(), c, nil, p)
}

func TestValuesFallOnlyInTheFolderOfTheMeasuredEnvironment(t *testing.T) {
	for name, l := range layouts() {
		for _, kind := range []string{"tune", "scan"} {
			t.Run(name+"/"+kind, func(t *testing.T) {
				if strings.HasPrefix(name, "Helm") {
					chart.NeedHelm(t)
				}
				c := cloneWith(t, l)
				// staysFor applies lower values, and checks that nothing changes and that the reason is given.
				staysFor := func(reason string, config Config, env string) {
					t.Helper()
					c.said.Reset()
					if err := applyFrom(t, config, kind, env, 96); err != nil {
						c.said.WriteString(fault.Message(err))
					}
					if status := c.git("status --short"); status != "" || !strings.Contains(c.said.String(), reason) {
						t.Fatalf("want no change, and %q in:\n%s\n%s", reason, &c.said, status)
					}
				}
				staysFor("\n  the command", c.to(l, "production"), "staging")

				bind := c.to(l, "staging")
				bind.Bind = true
				must(t, applyFrom(t, bind, kind, "staging", 96))
				c.commitAll()
				staysFor("does not say which cluster", c.to(l, "production"), "staging")
				staysFor("does not say which cluster", c.to(l, "production"), "production")

				bind = c.to(l, "production")
				bind.Bind = true
				must(t, applyFrom(t, bind, kind, "production", 500))
				c.git("add " + bindingsFile)
				c.git("commit -qm bound")
				c.git("checkout .")
				staysFor("--allow cluster", c.to(l, "production"), "staging")
				staysFor("remove its entries", bind, "staging")

				must(t, applyFrom(t, c.to(l, "production"), kind, "production", 64))
				if diff := c.git("diff"); !strings.Contains(diff, "64Mi") {
					t.Errorf("the bound folder has kept its values:\n%s", &c.said)
				}
			})
		}
	}
}

func TestAFolderThatIsNotBoundRises(t *testing.T) {
	l := layouts()["manifests"]
	for _, kind := range []string{"tune", "scan"} {
		c := cloneWith(t, l)
		must(t, applyFrom(t, c.to(l, "production"), kind, "staging", 2000))
		if diff := c.git("diff"); strings.Count(diff, "2000Mi") != 2 {
			t.Errorf("%s:\n%s", kind, diff)
		}
	}
}

func TestABindingHoldsForNoOtherFolder(t *testing.T) {
	l := layouts()["manifests"]
	const ofStaging = "{path: ., server: a, namespace: shop, uid: shop-of-staging}"
	c := cloneWith(t, l)
	c.write(bindingsFile, "folders: ["+ofStaging+"]")
	if err := applyFrom(t, c.to(l, "production"), "tune", "staging", 96); err == nil {
		t.Error("the binding of a folder above --to has counted")
	}
	c.git("rm -qr clusters/staging")
	c.write(bindingsFile, "folders: ["+ofStaging+", {path: clusters/production, server: b, namespace: shop}]")
	if err := applyFrom(t, c.Config, "tune", "staging", 96); err == nil {
		t.Error("the binding of a folder below --to has not counted")
	}
	c.git("diff --exit-code")
}

func TestABranchRecordsTheBinding(t *testing.T) {
	l := layouts()["manifests"]
	c := cloneWith(t, l)
	config := c.to(l, "production")
	config.Bind = true
	config.OneBranch = "sizes"
	must(t, applyFrom(t, config, "tune", "production", 500))
	changed := c.git("diff --name-only main sizes")
	if changed != bindingsFile+"\nclusters/production/web.yaml\n" || c.git("status --short") != "" {
		t.Errorf("the branch changes:\n%s", changed)
	}
}

func TestBindingsThatCanNotBeReadStopTheEdit(t *testing.T) {
	for text, says := range map[string]string{
		"version: 2":                "upgrade plimsoll",
		"<<<<<<< HEAD\nfolders: []": "damaged",
	} {
		c := cloneOf(t)
		c.write(bindingsFile, text)
		err := Apply(t.Context(), c.Config, []string{reportOf(t, "web", 96)})
		if err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%q: %v", text, err)
		}
	}
}
