package gitops

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/test/support/forge"
	"github.com/plimsoll/plimsoll/trial"
)

// application makes a report that of these workloads, each with the same result. One more keeps its values.
func application(names ...string) func(*reports.Run) {
	return func(r *reports.Run) {
		var a trial.Application
		var parts []trial.Result
		for _, name := range append(names, "unreached") {
			m := reports.Member{Workload: r.File.Workload, Origin: r.Origin}
			m.Workload.Object = "deploy/" + name
			a.Workloads, parts, r.Members = append(a.Workloads, trial.Workload{Name: name, Goal: r.Goal}), append(parts, *r.Result.Result), append(r.Members, m)
		}
		parts[len(names)] = trial.Result{Outcome: trial.Kept}
		r.Goal, *r.Result.Result = a.Goal(), a.Result(parts)
	}
}

func TestAnApplicationGoesToGitWhole(t *testing.T) {
	c := cloneOf(t)
	c.write("web.yaml", webManifest+"\n---\n"+strings.ReplaceAll(webManifest, "web", "cart"))
	c.git("commit -qam both")
	c.git("push -q origin main")
	if err := Apply(t.Context(), c.Config, []string{reportOf(t, "web", 96, application("web", "absent"))}); err == nil || c.git("status --short") != "" {
		t.Fatalf("with a workload that the checkout lacks: %v\n%s", err, c.git("diff"))
	}
	report := []string{reportOf(t, "web", 96, application("web", "cart"))}
	must(t, Apply(t.Context(), c.Config, report))
	if changed := c.git("diff --stat"); !strings.Contains(changed, "2 insertions(+), 2 deletions(-)") {
		t.Fatal(changed)
	}
	f := forge.Start(t, forge.GitHub, c.bare)
	c.PullRequest, c.LookupEnv = true, func(name string) (string, bool) { return f.Env[name], true }
	must(t, Apply(t.Context(), c.Config, report))
	if pulls := f.Pulls(); len(pulls) != 1 || !strings.Contains(pulls[0].Body, "`cart: app memory limit`") {
		t.Fatalf("%+v", pulls)
	}
	c.git("diff --exit-code origin/plimsoll/shop/application-web")
}
