package gitops

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/apply"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/test/support/forge"
	"github.com/plimsoll/plimsoll/trial"
)

func proposalOf(name string, mebibytes int64) trial.Proposal {
	p := trial.Proposal{Namespace: "shop", Kind: "Deployment", Name: name, Replicas: 1, Made: time.Now()}
	p.Origin = &trial.Origin{Server: production}
	p.Saving, p.Currency = new(2.0), "$"
	for _, setting := range []string{trial.RequestSetting, trial.LimitSetting} {
		v := trial.ProposedValue{Limit: trial.Limit{Container: "app", Resource: trial.Memory}, Setting: setting}
		v.Now, v.New, v.RestsOn = 1000<<20, mebibytes<<20, trial.OnProduction
		p.Values = append(p.Values, v)
	}
	return p
}

// cloneOfThree has web, api and mail in one file.
func cloneOfThree(t *testing.T) *clone {
	c := cloneOf(t)
	var documents []string
	for _, name := range []string{"web", "api", "mail"} {
		documents = append(documents, strings.ReplaceAll(webManifest, "web", name))
	}
	c.write("web.yaml", strings.Join(documents, "\n---\n"))
	c.git("commit -qam three")
	c.git("push -q origin main")
	c.OneBranch, c.Allow = "sizes", []string{apply.AllowUntested}
	return c
}

func TestOnePullRequestForAll(t *testing.T) {
	c := cloneOfThree(t)
	f := forge.Start(t, forge.GitHub, c.bare)
	c.PullRequest, c.LookupEnv = true, func(name string) (string, bool) { return f.Env[name], true }
	tested := []string{reportOf(t, "web", 96)}
	err := Apply(t.Context(), c.Config, tested, proposalOf("absent", 50), proposalOf("api", 200), proposalOf("mail", 990))
	if err == nil || !strings.Contains(err.Error(), "Deployment absent") || len(f.Pulls()) != 1 {
		t.Fatalf("one failure must not stop the others: %v, %v", err, f.Pulls())
	}
	for _, part := range []string{
		"for 2 workloads", "Confirmed by a load test: 1. From production alone, not tested: 1.", "In total",
		"web (tested) | memory request | 1000Mi | 96Mi |", "api | memory request | 1000Mi | 200Mi |",
		"Left as they were", "deployment/absent: it could not be edited",
	} {
		if body := f.Pulls()[0].Body; !strings.Contains(body, part) {
			t.Errorf("%q is missing from:\n%s", part, body)
		}
	}
	const subjects = "Set the requests and limits of Deployment api in shop\n" +
		"Set the requests and limits of Deployment web in shop\n"
	if got := c.git("log --format=%s main..origin/sizes"); got != subjects {
		t.Errorf("the commits are\n%s", got)
	}

	must(t, Apply(t.Context(), c.Config, tested, proposalOf("api", 300)))
	file := c.git("show origin/sizes:web.yaml")
	if pulls := f.Pulls(); len(pulls) != 1 || pulls[0].Updates != 1 || strings.Count(file, " 300Mi") != 2 {
		t.Errorf("a second call gives %+v, and\n%s", pulls, file)
	}
}

func TestABranchOfTheCheckoutKeepsTheUsersWork(t *testing.T) {
	c := cloneOfThree(t)
	c.write("web.yaml", "# not yet committed")
	must(t, Apply(t.Context(), c.Config, nil, proposalOf("api", 200), proposalOf("mail", 200)))
	if status := c.git("status --short --branch"); status != "## main\n M web.yaml\n" {
		t.Errorf("the checkout has\n%s", status)
	}
	must(t, Apply(t.Context(), c.Config, nil, proposalOf("api", 300)))
	if count := c.git("rev-list --count main..sizes"); count != "1\n" {
		t.Errorf("a second call leaves %s commits", count)
	}

	for _, line := range []string{"checkout -qf sizes", "commit -qm mine --allow-empty", "checkout -q main",
		"branch production main~1"} {
		c.git(line)
	}
	for name, want := range map[string]string{
		"sizes": "commits of others", "production": "commits of others", "main": "a new branch", "a..b": "no name",
	} {
		c.OneBranch = name
		err := Apply(t.Context(), c.Config, nil, proposalOf("api", 400))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestUntestedValuesNeedTheirFlag(t *testing.T) {
	c := cloneOfThree(t)
	c.OneBranch, c.Allow = "", nil
	err := Apply(t.Context(), c.Config, nil, proposalOf("api", 200))
	if err == nil || !strings.Contains(fault.Message(err), "--allow untested") || c.git("status --short") != "" {
		t.Error(err)
	}
}

func TestAManifestWithoutANamespaceIsNotGivenTheValuesOfANamesake(t *testing.T) {
	c := cloneOfThree(t)
	staging := proposalOf("api", 50)
	staging.Namespace = "staging"
	err := Apply(t.Context(), c.Config, nil, staging, proposalOf("api", 200), proposalOf("mail", 200))
	if err == nil || !strings.Contains(err.Error(), "names no namespace") ||
		c.git("rev-list --count main..sizes") != "1\n" {
		t.Error(err)
	}
}

func TestRisksComeFirst(t *testing.T) {
	c := cloneOfThree(t)
	c.MaxChanges = 2
	large, raised := proposalOf("api", 100), killed(proposalOf("mail", 2000))
	large.Saving, raised.Origin = new(9.0), &trial.Origin{Server: production, Context: "production"}
	raised.Values[1].Why = "twice the limit of its kill"
	c.week("1 more workload will follow", proposalOf("web", 200), large, raised)
	rest := c.out.String()
	for _, part := range []string{"Cluster: production", "OOM-killed", "| 2000Mi", "of its kill", "| 100Mi"} {
		var found bool
		if _, rest, found = strings.Cut(rest, part); !found {
			t.Fatalf("%q is missing or too early in:\n%s", part, &c.out)
		}
	}
}

func TestWhatIsLeftOnPurposeFailsNoRun(t *testing.T) {
	annotated := func(text string) string {
		return strings.Replace(webManifest, "{name: web}", "{name: web, annotations: {"+text+"}}", 1)
	}
	const namespace = "{apiVersion: v1, kind: Namespace, metadata: {name: shop, annotations: {plimsoll.dev/skip: 'true'}}}"
	for says, manifest := range map[string]string{
		"plimsoll.dev/skip on Deployment web": annotated("plimsoll.dev/skip: true"),
		"plimsoll.dev/skip on namespace shop": webManifest + "\n---\n" + namespace,
		"asks for 300Mi":                      annotated("plimsoll.dev/min-requests: memory=300Mi"),
		"web.yaml is generated":               "---\n# Code generated by cdk8s. DO NOT EDIT.\n" + webManifest,
	} {
		c := cloneOfThree(t)
		c.write("web.yaml", manifest)
		c.run("commit -qam decided")
		if c.week(says, proposalOf("web", 200)); c.git("branch --list sizes") != "" {
			t.Errorf("%s, and there is a branch", says)
		}
	}
}
