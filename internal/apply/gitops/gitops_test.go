package gitops

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/forge"
	"github.com/plimsoll/plimsoll/trial"
)

const webManifest = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  template:
    spec:
      containers:
      - name: app
        image: web:1
        resources: {requests: {memory: 1000Mi}, limits: {memory: 1000Mi}}`

// production is the cluster that the reports have measured, and that the checkout of cloneOf is bound to.
const production = "https://production"

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// reportOf writes that of a search for the memory of a Deployment.
func reportOf(t *testing.T, name string, mebibytes scenarios.Bytes, changes ...func(*reports.Run)) string {
	settings := func(n scenarios.Bytes) trial.Settings {
		return trial.Settings{{Container: "app", Resources: scenarios.Resources{MemoryRequest: n * scenarios.MiB, MemoryLimit: n * scenarios.MiB}}}
	}
	r := reports.Run{RunID: "run", Started: time.Now(), Result: &trial.Step{Result: &trial.Result{Verified: true, Settings: settings(mebibytes)}},
		Goal: trial.Goal{Replicas: 2, Before: settings(1000), Limits: []trial.Searched{{Limit: trial.Limit{Container: "app", Resource: trial.Memory}}}}}
	r.Origin = &trial.Origin{Server: production}
	r.File.Workload = scenarios.Workload{Kind: scenarios.Kubernetes, Namespace: "shop", Object: "deploy/" + name, Replicas: 2}
	for _, change := range changes {
		change(&r)
	}
	var b strings.Builder
	must(t, reports.JSON(&b, r))
	path := filepath.Join(t.TempDir(), reportdir.ReportName)
	must(t, os.WriteFile(path, []byte(b.String()), 0o600))
	return path
}

type clone struct {
	*testing.T
	Config
	bare      string
	out, said strings.Builder
}

func cloneOf(t *testing.T) *clone {
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	c := &clone{T: t, bare: t.TempDir()}
	c.Config = Config{Where: render.Where{Path: t.TempDir()}, Remote: "origin", BranchPrefix: "plimsoll", Noise: DefaultNoise, Out: &c.out, Say: func(s string) { c.said.WriteString(s + "\n") }}
	c.write("web.yaml", webManifest)
	c.write(bindingsFile, "folders: [{path: ., server: "+production+", namespace: shop}]")
	for _, line := range []string{"init -q --bare -b main " + c.bare, "init -q -b main", "config user.name Test", "config user.email test@example.com",
		"remote add origin " + c.bare, "add .", "commit -qm first", "push -q origin main"} {
		c.git(line)
	}
	return c
}

func (c *clone) write(name, text string) {
	must(c.T, os.WriteFile(filepath.Join(c.Path, name), []byte(text), 0o600))
}

func (c *clone) git(line string) string {
	c.Helper()
	out, err := exec.Command("git", append([]string{"-C", c.Path}, strings.Fields(line)...)...).CombinedOutput()
	if err != nil {
		c.Fatalf("git %s: %v\n%s", line, err, out)
	}
	return string(out)
}

func TestDryRunPrintsWhatAnEditWrites(t *testing.T) {
	c, report := cloneOf(t), []string{reportOf(t, "web", 96)}
	c.DryRun = true
	must(t, Apply(t.Context(), c.Config, report))
	if status := c.git("status --short"); status != "" {
		t.Fatal(status)
	}
	c.DryRun = false
	must(t, Apply(t.Context(), c.Config, report))
	if changed := c.git("diff --stat"); !strings.Contains(changed, "1 insertion(+), 1 deletion(-)") {
		t.Fatal(changed)
	}
	c.write(".git/printed", c.out.String())
	c.git("apply --reverse .git/printed")
	c.git("diff --exit-code")
}

func TestPullRequest(t *testing.T) {
	const branch = "plimsoll/shop/deployment-web"
	for _, kind := range []forge.Kind{forge.GitHub, forge.GitLab} {
		t.Run(string(kind), func(t *testing.T) {
			c := cloneOf(t)
			f := forge.Start(t, kind, c.bare)
			c.PullRequest, c.LookupEnv = true, func(name string) (string, bool) { return f.Env[name], true }
			c.write("staged.yaml", webManifest)
			c.git("add .")
			c.write("web.yaml", webManifest+"\n# not yet committed")
			work := func() string {
				return c.git("status --short --branch") + c.git("diff") + c.git("diff --cached") + c.git("branch -v")
			}
			before := work()

			must(t, Apply(t.Context(), c.Config, []string{reportOf(t, "web", 950)}))
			if heads := c.git("ls-remote --heads"); len(f.Pulls()) > 0 || strings.Contains(heads, "plimsoll/") || !strings.Contains(c.said.String(), "within the noise") {
				t.Fatalf("5%% less opened something: %s\n%s", heads, &c.said)
			}
			err := Apply(t.Context(), c.Config, []string{reportOf(t, "absent", 96), reportOf(t, "web", 500)})
			if err == nil || !strings.Contains(err.Error(), "Deployment absent") || len(f.Pulls()) != 1 {
				t.Fatalf("one failure must not stop the other: %v, %v", err, f.Pulls())
			}
			must(t, Apply(t.Context(), c.Config, []string{reportOf(t, "web", 96)}))
			pulls := f.Pulls()
			if len(pulls) != 1 || pulls[0].Branch != branch || pulls[0].Base != "main" || pulls[0].Updates != 1 ||
				!strings.Contains(pulls[0].Body, "| `app memory limit` | `1000Mi` | `96Mi` |") || !strings.Contains(pulls[0].Body, "saves") {
				t.Errorf("%+v", pulls)
			}
			if got := c.git("show origin/" + branch + ":web.yaml"); got != strings.ReplaceAll(webManifest, "1000Mi", "96Mi") || c.git("rev-list --count main..origin/"+branch) != "1\n" {
				t.Errorf("the branch has\n%s", got)
			}
			if refused, laterPages := f.Met(); refused == 0 || laterPages == 0 {
				t.Errorf("%d calls met the rate limit, %d asked for a later page", refused, laterPages)
			}
			if after := work(); after != before {
				t.Errorf("the user's work was\n%s\nand is\n%s", before, after)
			}

			c.git("push -q origin main:test")
			other := c.Config
			other.Base = "test"
			if err := Apply(t.Context(), other, []string{reportOf(t, "web", 200)}); err == nil || !strings.Contains(err.Error(), "--branch-prefix") {
				t.Errorf("another base took the branch: %v", err)
			}
			c.git("commit -qa -C origin/" + branch) // as if amended
			c.git("push -qf origin HEAD:refs/heads/" + branch)
			if err := Apply(t.Context(), c.Config, []string{reportOf(t, "web", 200)}); err == nil || !strings.Contains(err.Error(), "commits of others") {
				t.Errorf("a commit of the user was not kept: %v", err)
			}
		})
	}
}

// Hooks and Git's clean-up must never take our index for the user's.
func TestPullRequestKeepsItsIndexToItself(t *testing.T) {
	c := cloneOf(t)
	f := forge.Start(t, forge.GitHub, c.bare)
	c.PullRequest, c.LookupEnv = true, func(name string) (string, bool) { return f.Env[name], true }
	for _, name := range []string{"a", "b"} { // two packs make a clean-up due
		c.git("commit -q --allow-empty -m " + name)
		c.git("repack -q")
	}
	c.write("work.txt", "staged")
	for _, line := range []string{"add .", "config gc.autoPackLimit 1", "config gc.pruneExpire now", "config gc.autoDetach false"} {
		c.git(line)
	}
	c.write("work.txt", "edited since")
	for _, hook := range []string{"pre-push", "reference-transaction", "post-index-change"} {
		script := "#!/bin/sh\necho " + hook + " $GIT_INDEX_FILE >>.git/seen\n"
		must(t, os.WriteFile(filepath.Join(c.Path, ".git", "hooks", hook), []byte(script), 0o700))
	}
	must(t, Apply(t.Context(), c.Config, []string{reportOf(t, "web", 96)}))
	seen, err := os.ReadFile(filepath.Join(c.Path, ".git", "seen"))
	if must(t, err); !strings.Contains(string(seen), "pre-push\n") || strings.Contains(string(seen), "index") || c.git("show :work.txt") != "staged" {
		t.Errorf("the hooks saw:\n%s", seen)
	}
}

func TestNothingElseDiffersOnlyIfThatIsKnown(t *testing.T) {
	c, report := cloneOf(t), []string{reportOf(t, "web", 96)}
	c.DryRun = true
	if must(t, Apply(t.Context(), c.Config, report)); !strings.Contains(c.said.String(), "1 set of manifests before and after the edit: nothing else differs") {
		t.Error(&c.said)
	}
	must(t, os.Symlink("web.yaml", filepath.Join(c.Path, "link.yaml")))
	if err := Apply(t.Context(), c.Config, report); err == nil || !strings.HasSuffix(fault.Message(err), "--allow readers") {
		t.Error(err)
	}
	c.said.Reset()
	c.Allow = []string{"readers"}
	if must(t, Apply(t.Context(), c.Config, report)); !strings.Contains(c.said.String(), "The effect on 1 reader of the edited files is not known") {
		t.Error(&c.said)
	}
}

func TestBranchOfAnEarlierVersionIsUpdated(t *testing.T) {
	c := cloneOf(t)
	f := forge.Start(t, forge.GitHub, c.bare)
	c.PullRequest, c.LookupEnv = true, func(name string) (string, bool) { return f.Env[name], true }
	c.write("web.yaml", strings.ReplaceAll(webManifest, "1000Mi", "500Mi"))
	c.git("add .")
	c.write(".git/message", "Set\n\nPlimsoll-Place: other words on main"+treeTrailer+c.git("write-tree"))
	c.git("commit -qF .git/message")
	c.git("push -q origin HEAD:refs/heads/plimsoll/shop/deployment-web")
	must(t, Apply(t.Context(), c.Config, []string{reportOf(t, "web", 96)}))
	if got := c.git("show origin/plimsoll/shop/deployment-web:web.yaml"); !strings.Contains(got, "96Mi") {
		t.Error(got)
	}
}
