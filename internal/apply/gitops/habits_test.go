package gitops

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/support/forge"
	"github.com/plimsoll/plimsoll/trial"
)

const noBranch = "No branch is made"

// commitFiles writes files, given as names and texts in turn, and commits them.
func (c *clone) commitFiles(namesAndTexts ...string) {
	c.Helper()
	for i := 0; i < len(namesAndTexts); i += 2 {
		must(c.T, os.MkdirAll(filepath.Dir(filepath.Join(c.Path, namesAndTexts[i])), 0o700))
		c.write(namesAndTexts[i], namesAndTexts[i+1])
	}
	c.run("add .", "commit -qm edit")
}

func TestADecisionFollowsItsWorkload(t *testing.T) {
	for name, move := range map[string]func(*clone){
		"renamed":        func(c *clone) { c.run("mv web.yaml all.yaml", "commit -qm move") },
		"into Kustomize": func(c *clone) { c.commitFiles("kustomization.yaml", "resources: [web.yaml]") },
	} {
		t.Run(name, func(t *testing.T) {
			c := cloneOfThree(t)
			plain := c.Config
			plain.OneBranch = ""
			must(t, Apply(t.Context(), plain, []string{reportOf(t, "mail", 660)}))
			c.commitFiles()
			must(t, Apply(t.Context(), c.Config, []string{reportOf(t, "web", 720)}, proposalOf("api", 200)))
			c.run("merge -q sizes", "revert --no-edit HEAD")
			move(c)
			c.week(noBranch, from(720, proposalOf("web", 120)), from(660, proposalOf("mail", 120)),
				proposalOf("api", 200))
		})
	}
}

func TestADecisionStaysInItsCluster(t *testing.T) {
	c := cloneOfThree(t)
	c.run("rm -q web.yaml")
	c.commitFiles("staging/web.yaml", webManifest, "prod/web.yaml", webManifest)
	const bound = ", server: " + production + ", namespace: shop}"
	c.commitFiles(bindingsFile, "folders: [{path: staging"+bound+", {path: prod"+bound+"]")
	top := c.Path
	c.Path = filepath.Join(top, "staging")
	c.week("of 1 workload", proposalOf("web", 200))
	c.run("merge -q sizes", "revert --no-edit HEAD", "branch -d sizes")
	c.Path = filepath.Join(top, "prod")
	c.week("of 1 workload", proposalOf("web", 200))

	c.Path = top
	c.run("mv prod production", "commit -qm move")
	c.Path = filepath.Join(top, "production")
	c.Bind = true
	c.week("of 1 workload", proposalOf("web", 300)) // the branch of the folder that is gone is replaced
}

func TestARaiseByHandStaysForFourWeeks(t *testing.T) {
	c := cloneOfThree(t)
	c.commitFiles("web.yaml", strings.ReplaceAll(webManifest, "1000Mi", "300Mi"))
	c.commitFiles("web.yaml", webManifest)
	for range 2 * mostStates {
		c.run("commit -qm release --allow-empty")
	}
	lower := proposalOf("web", 300)
	c.week("raised it less than four weeks ago", lower)
	lower.Made = time.Now().Add(28 * day)
	c.week("of 1 workload", lower)
}

func TestUntestedValuesFitAnyTag(t *testing.T) {
	c := cloneOfThree(t)
	p := proposalOf("web", 200)
	p.Origin.Images = map[string]string{"app": "web:1.8.3"}
	c.week("of 1 workload", p)
}

func TestWhatIsOrdinaryInAClusterFailsNoScan(t *testing.T) {
	c := cloneOfThree(t)
	c.OfMany = true
	host := c.on(forge.GitHub)
	ingress := proposalOf("ingress", 200)
	c.week("Opened", ingress, proposalOf("web", 200))
	if body := host.Pulls()[0].Body; !strings.Contains(body, "deployment/ingress: it has no manifest here") {
		t.Error(body)
	}
	c.week("is 500Mi in the cluster, and 1000Mi in Git", from(500, proposalOf("web", 200)))
	c.Judged = []trial.Proposal{ingress, proposalOf("web", 1000)}
	c.week(noBranch, ingress)

	c.Judged = c.Judged[:1]
	if err := Apply(t.Context(), c.Config, nil, ingress); err == nil || !strings.Contains(err.Error(), "MANIFESTS") {
		t.Errorf("a folder without any of the workloads gives %v", err)
	}
}

func TestUpdateBranchIsNoWorkOfOthers(t *testing.T) {
	for _, update := range []string{"merge -q --no-edit main", "rebase -q main"} {
		t.Run(update, func(t *testing.T) {
			c := cloneOfThree(t)
			c.on(forge.GitHub)
			onBranch := func(lines ...string) {
				c.run("fetch -q", "checkout -qB sizes origin/sizes")
				c.run(append(lines, "push -qf origin sizes", "checkout -q main")...)
			}
			c.week("Opened", proposalOf("api", 200), proposalOf("web", 200))
			c.commitFiles("README", "The shop")
			c.run("push -q origin main")
			onBranch(update)
			c.week("stays as it is", proposalOf("api", 200), proposalOf("web", 200))
			c.week("Updated", proposalOf("api", 200), killed(proposalOf("mail", 2000)))

			c.commitFiles("README", "Our shop")
			c.run("push -q origin main")
			onBranch(update, "rm -q README", "commit -q --amend --no-edit")
			err := Apply(t.Context(), c.Config, nil, proposalOf("api", 300))
			if err == nil || !strings.Contains(err.Error(), "commits of others") {
				t.Errorf("an amended commit gives %v", err)
			}
		})
	}
}

func TestAnOutdatedPullRequestIsClosed(t *testing.T) {
	c := cloneOfThree(t)
	host := c.on(forge.GitHub)
	c.week("Opened", proposalOf("api", 200))
	c.Judged = []trial.Proposal{proposalOf("api", 1000)}
	if err := Apply(t.Context(), c.Config, nil, proposalOf("absent", 200)); err == nil || !host.Pulls()[0].Closed {
		t.Errorf("beside a workload that fails: %v, %+v", err, host.Pulls())
	}

	c.week("Opened", proposalOf("api", 200))
	c.commitFiles("web.yaml", webManifest)
	c.run("push -q origin main")
	c.Judged = []trial.Proposal{proposalOf("web", 1000)}
	c.week("Closed the pull request") // api was removed
}

func TestClosingDeclinesNoRaiseOfMemory(t *testing.T) {
	c := cloneOfThree(t)
	host := c.on(forge.GitHub)
	raise := killed(proposalOf("mail", 2000))
	raise.LastKill = time.Now().Add(-day)
	raise.Origin.Context = "arn:aws:eks:eu-west-1:1:cluster/prod"
	c.week("Opened", proposalOf("api", 200), raise)
	host.Close(1)
	c.week("Opened", proposalOf("api", 200), raise)
	const title = "Set the requests and limits of 1 workload in cluster prod: OOM kills in mail"
	if pull := host.Pulls()[1]; pull.Title != title || strings.Contains(pull.Body, "--allow") {
		t.Errorf("%+v", pull)
	}

	c.run("fetch -q", "checkout -qB sizes origin/sizes", "revert --no-edit HEAD", "push -q origin sizes")
	c.week("was undone or not merged", raise)
}

func TestWhatJsonnetWritesIsLeft(t *testing.T) {
	for _, x := range []struct{ file, text, says string }{
		{"Makefile", "OUT := rendered\nall:\n\tjsonnet -J vendor -m $(OUT) main.jsonnet", "Makefile writes it"},
		{"src/build.sh", "jsonnet main.jsonnet \\\n  | gojsontoyaml > ../rendered/web.yaml", "src/build.sh writes it"},
		{"main.jsonnet", "{web: k.apps.v1.deployment.new('web', 2)}", "main.jsonnet defines web"},
		{"Makefile", "all:\n\tjsonnet -m dashboards main.jsonnet\n\tkubectl apply -f rendered", "of 1 workload"},
		{"main.jsonnet", "{query: 'kube_deployment_labels{deployment=\"web\"}'}", "of 1 workload"},
	} {
		c := cloneOfThree(t)
		c.run("rm -q web.yaml")
		c.commitFiles("rendered/web.yaml", webManifest, x.file, x.text)
		c.week(x.says, proposalOf("web", 200))
	}
}
