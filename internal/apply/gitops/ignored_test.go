package gitops

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/apply"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/test/chart"
	"github.com/plimsoll/plimsoll/trial"
)

func TestAManifestThatGitIgnoresIsNotEdited(t *testing.T) {
	c := cloneOf(t)
	c.write(".gitignore", "web.yaml\n")
	report := []string{reportOf(t, "web", 96)}
	must(t, Apply(t.Context(), c.Config, report)) // the file is committed, so the pattern does not count

	c.git("checkout -q web.yaml")
	c.git("rm -q --cached web.yaml")
	err := Apply(t.Context(), c.Config, report)
	if err == nil || !strings.Contains(fault.Message(err), "Git ignores web.yaml") {
		t.Fatalf("got %v", err)
	}
	c.said.Reset()
	c.Allow = []string{apply.AllowIgnored}
	must(t, Apply(t.Context(), c.Config, report))
	if said := c.said.String(); !strings.Contains(said, "Changed web.yaml. Git ignores web.yaml") {
		t.Errorf("apply said:\n%s", said)
	}
}

const sized = "resources: {requests: {memory: 1000Mi}, limits: {memory: 1000Mi}}"

// cloneWithChart returns a clone whose chart needs a token. Git ignores private.yaml, which has the content private.
func cloneWithChart(t *testing.T, private string) *clone {
	chart.NeedHelm(t)
	c := cloneOf(t)
	must(t, os.MkdirAll(filepath.Join(c.Path, "chart", "templates"), 0o700))
	c.write("chart/Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.0.0\n")
	c.write("chart/values.yaml", sized+"\n")
	template := strings.Replace(webManifest, sized, "resources: {{ toJson .Values.resources }}", 1)
	c.write("chart/templates/web.yaml", template+"\n        args: [{{ required `no token` .Values.token }}]\n")
	c.write(".gitignore", "private.yaml\n")
	c.write("private.yaml", private)
	c.git("rm -q web.yaml")
	return c
}

// testOfChart returns the report of a test of the chart with these files of values.
func (c *clone) testOfChart(release trial.Release, values ...string) []string {
	c.git("add .")
	c.git("commit -qm chart")
	release.Manifests = filepath.Join(c.Path, "chart")
	release.HelmRelease = "web"
	release.Deployed = true
	c.Bind = true
	for _, name := range values {
		release.Values = append(release.Values, filepath.Join(c.Path, name))
	}
	return []string{reportOf(c.T, "web", 96, func(r *reports.Run) { r.Goal.Release = &release })}
}

func TestValuesGoToTheLastFileThatGitSees(t *testing.T) {
	for want, values := range map[string][]string{
		"prod.yaml":         {"prod.yaml", "private.yaml"},
		"chart/values.yaml": {"private.yaml"},
	} {
		c := cloneWithChart(t, "token: made-up\n")
		if want == "prod.yaml" {
			c.write(want, sized+"\n")
		}
		report := c.testOfChart(trial.Release{}, values...)
		onBranch := c.Config
		onBranch.OneBranch = "sizes"
		must(t, Apply(t.Context(), onBranch, report))
		must(t, Apply(t.Context(), c.Config, report))
		for _, command := range []string{"diff main sizes -- ", "diff -- "} {
			if diff := c.git(command + want); !strings.Contains(diff, "96Mi") {
				t.Errorf("%v: git %s%s shows no new value; apply said:\n%s", values, command, want, c.said.String())
			}
		}
	}
}

func TestResourcesInAFileThatGitIgnoresAreRefused(t *testing.T) {
	c := cloneWithChart(t, "token: made-up\n"+sized+"\n")
	c.write("prod.yaml", sized+"\n")
	err := Apply(t.Context(), c.Config, c.testOfChart(trial.Release{}, "prod.yaml", "private.yaml"))
	if err == nil || !strings.Contains(err.Error(), "private.yaml, which Git ignores") {
		t.Errorf("got %v", err)
	}
	c.git("diff --exit-code")
}

func TestASecretValueOfSetNeedNotBeGivenAgain(t *testing.T) {
	c := cloneWithChart(t, "")
	report := c.testOfChart(trial.Release{Set: []trial.HelmValue{{Key: "token", Secret: true}}})
	must(t, Apply(t.Context(), c.Config, report))
	if diff := c.git("diff"); !strings.Contains(diff, "96Mi") || strings.Contains(diff, "token") {
		t.Errorf("apply changed:\n%s", diff)
	}
}
