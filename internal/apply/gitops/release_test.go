package gitops

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
)

// ofRelease makes a report that of a test of the image web:2 in place of web:1.
func ofRelease(release trial.Release) func(*reports.Run) {
	return func(r *reports.Run) {
		release.Replaced = map[string]string{"app": "web:1"}
		r.Goal.Release = &release
		r.Origin.Images = map[string]string{"app": "web:2"}
	}
}

func TestValuesOfAReleaseGoBackIntoItsManifests(t *testing.T) {
	c := cloneOf(t)
	must(t, os.Mkdir(filepath.Join(c.Path, "tested"), 0o700))
	c.write("tested/web.yaml", webManifest)
	release := ofRelease(trial.Release{Manifests: filepath.Join(c.Path, "tested"), Deployed: true})

	err := Apply(t.Context(), c.Config, []string{reportOf(t, "web", 96, release)})
	if err == nil || !strings.Contains(err.Error(), "only raises values") {
		t.Errorf("lower values from staging got the error %v", err)
	}
	must(t, Apply(t.Context(), c.Config, []string{reportOf(t, "web", 2000, release)}))
	written, err := os.ReadFile(filepath.Join(c.Path, "tested", "web.yaml"))
	must(t, err)
	if want := strings.ReplaceAll(webManifest, "1000Mi", "2000Mi"); string(written) != want {
		t.Errorf("the tested manifest is now:\n%s", written)
	}
	c.git("diff --exit-code web.yaml")
}

func TestValuesGoToTheNamespaceOfTheManifests(t *testing.T) {
	c := cloneOf(t)
	c.write("web.yaml", strings.Replace(webManifest, "{name: web}", "{name: web, namespace: prod}", 1))
	release := ofRelease(trial.Release{Manifests: c.Path, Namespace: "prod", ProductionHistory: true})
	c.Bind = true
	must(t, Apply(t.Context(), c.Config, []string{reportOf(t, "web", 96, release)}))
	if diff := c.git("diff"); !strings.Contains(diff, "96Mi") || !strings.Contains(diff, "namespace: prod\n") {
		t.Errorf("apply said:\n%s\nand changed:\n%s", c.said.String(), diff)
	}
}

func TestAnEmptyNamespaceGivesOnlyFirstValues(t *testing.T) {
	c := cloneOf(t)
	c.Bind = true
	report := []string{reportOf(t, "web", 96, ofRelease(trial.Release{Manifests: c.Path, New: true}))}
	if err := Apply(t.Context(), c.Config, report); err == nil || !strings.Contains(err.Error(), "only raises values") {
		t.Errorf("lower values got the error %v", err)
	}
	c.git("diff --exit-code")
	withoutValues, _, _ := strings.Cut(webManifest, "        resources:")
	c.write("web.yaml", withoutValues)
	must(t, Apply(t.Context(), c.Config, report))
	if diff := c.git("diff"); strings.Count(diff, "96Mi") != 2 {
		t.Errorf("want a first request and a first limit:\n%s", diff)
	}
}
