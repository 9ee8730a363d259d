package gitops

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/apply"
	"github.com/plimsoll/plimsoll/test/support/forge"
	"github.com/plimsoll/plimsoll/trial"
)

func (c *clone) on(kind forge.Kind) *forge.Forge {
	f := forge.Start(c.T, kind, c.bare)
	c.PullRequest, c.LookupEnv = true, func(name string) (string, bool) { return f.Env[name], true }
	return f
}

// week applies a scan, and expects these words.
func (c *clone) week(says string, scan ...trial.Proposal) {
	c.Helper()
	c.said.Reset()
	c.out.Reset()
	must(c.T, Apply(c.Context(), c.Config, nil, scan...))
	if printed := c.said.String() + c.out.String(); !strings.Contains(printed, says) {
		c.Fatalf("%q is missing from:\n%s", says, printed)
	}
}

func (c *clone) run(lines ...string) {
	c.Helper()
	for _, line := range lines {
		c.git(line)
	}
}

func from(mebibytes int64, p trial.Proposal) trial.Proposal {
	for i := range p.Values {
		p.Values[i].Now = mebibytes << 20
	}
	return p
}

func killed(p trial.Proposal) trial.Proposal {
	p.Risks, p.WorthATest = []string{"app was OOM-killed"}, []trial.TestReason{{Kind: trial.ForKills}}
	p.Saving = new(-2.0)
	return p
}

func TestARevertedChangeDoesNotComeAgain(t *testing.T) {
	for name, merge := range map[string][]string{
		"merged":   {"merge -q sizes"},
		"squashed": {"merge -q --squash sizes", "commit -q --no-edit"},
	} {
		t.Run(name, func(t *testing.T) {
			c := cloneOfThree(t)
			c.week("of 1 workload", proposalOf("api", 200))
			c.run(append(merge, "revert --no-edit HEAD")...)
			c.week("was undone or not merged", proposalOf("api", 220))
			c.week("of 1 workload", proposalOf("api", 190), proposalOf("mail", 200))
			c.week("of 1 workload", proposalOf("api", 400))
			c.Allow = append(c.Allow, apply.AllowDeclined)
			c.week("of 1 workload", proposalOf("api", 200))
		})
	}
}

func TestOurOwnRaiseIsNoRevert(t *testing.T) {
	c := cloneOfThree(t)
	c.Allow = append(c.Allow, apply.AllowEarly)
	lower := proposalOf("api", 200)
	for _, p := range []trial.Proposal{lower, from(200, proposalOf("api", 1000)), lower} {
		c.week("of 1 workload", p)
		c.run("merge -q sizes")
	}
}

func TestAKillBringsADeclinedRaiseBack(t *testing.T) {
	c := cloneOfThree(t)
	c.week("of 1 workload", proposalOf("api", 2000))
	c.run("merge -q sizes", "revert --no-edit HEAD")
	c.week("No branch is made", proposalOf("api", 2000))
	raise := killed(proposalOf("api", 2000))
	c.week("of 1 workload", raise)
	c.run("merge -q sizes", "revert --no-edit HEAD")
	c.week("No branch is made", raise)
	raise.LastKill = time.Now().Add(time.Hour)
	c.week("of 1 workload", raise)
}

func TestAScanDoesNotUndoATest(t *testing.T) {
	c := cloneOfThree(t)
	must(t, Apply(t.Context(), c.Config, []string{reportOf(t, "web", 720)}))
	c.run("merge -q sizes")
	lower := from(720, proposalOf("web", 240))
	c.week("a load test confirmed 720Mi", lower)

	mixed := killed(from(720, proposalOf("web", 240)))
	mixed.Values[1].New = 1440 << 20
	c.week("| memory limit | 720Mi | 1440Mi |", mixed)
	if file := c.git("show sizes:web.yaml"); !strings.Contains(file, "{memory: 720Mi}, limits: {memory: 1440Mi}") {
		t.Errorf("only the limit may change:\n%s", file)
	}
	c.Allow = append(c.Allow, apply.AllowBelowTest)
	c.week("of 1 workload", lower)
}

func TestAScanDoesNotUndoATestThatTheUserHasCommitted(t *testing.T) {
	c := cloneOfThree(t)
	plain := c.Config
	plain.OneBranch = ""
	must(t, Apply(t.Context(), plain, []string{reportOf(t, "web", 720)}))
	c.run("add .", "commit -qm launch")
	lower := from(720, proposalOf("web", 240))
	c.week("a load test confirmed 720Mi (.plimsoll-confirmed)", lower)

	c.write(confirmedFile, "Plimsoll-Value: app memory")
	if err := Apply(t.Context(), plain, nil, lower); err == nil || !strings.Contains(err.Error(), "damaged line") {
		t.Error(err)
	}
}

func TestARevertOnTheOpenBranchBlocksNobody(t *testing.T) {
	c := cloneOfThree(t)
	c.week("of 2 workloads", proposalOf("api", 200), proposalOf("mail", 200))
	c.run("checkout -q sizes", "revert --no-edit HEAD~1", "checkout -q main")
	for _, mail := range []int64{300, 500} {
		c.week("of 1 workload", proposalOf("api", 200), proposalOf("mail", mail))
	}
	c.run("merge -q sizes", "branch -d sizes")
	c.week("No branch is made", proposalOf("api", 200))
}

func TestARevertWithOtherWorkIsKept(t *testing.T) {
	c := cloneOfThree(t)
	c.week("of 1 workload", proposalOf("api", 200))
	c.run("checkout -q sizes", "revert --no-edit HEAD")
	c.write("notes.txt", "why")
	c.run("add .", "commit -q --amend --no-edit", "checkout -q main")
	err := Apply(t.Context(), c.Config, nil, proposalOf("mail", 200))
	if err == nil || !strings.Contains(err.Error(), "commits of others") {
		t.Error(err)
	}
}

func TestARevertOfLastWeeksChangeIsKept(t *testing.T) {
	c := cloneOfThree(t)
	c.week("of 1 workload", proposalOf("api", 200))
	c.run("merge -q sizes")
	c.week("of 1 workload", proposalOf("mail", 200))
	c.run("checkout -q sizes", "revert --no-edit main", "checkout -q main")
	err := Apply(t.Context(), c.Config, nil, proposalOf("mail", 400))
	if err == nil || !strings.Contains(err.Error(), "commits of others") {
		t.Error(err)
	}
}

func TestTheWeeksOfAPullRequest(t *testing.T) {
	for _, kind := range []forge.Kind{forge.GitHub, forge.GitLab} {
		t.Run(string(kind), func(t *testing.T) {
			c := cloneOfThree(t)
			f := c.on(kind)
			c.week("Opened", proposalOf("api", 200))
			pushed := c.git("ls-remote --heads")
			if c.week("stays as it is", proposalOf("api", 202)); c.git("ls-remote --heads") != pushed {
				t.Error("2Mi of difference were pushed")
			}
			c.Judged = []trial.Proposal{proposalOf("mail", 1000)}
			if c.week("No branch is made"); f.Pulls()[0].Closed {
				t.Error("the scan of another team has closed it")
			}
			c.Judged = append(c.Judged, proposalOf("api", 1000))
			if c.week("Closed the pull request"); !f.Pulls()[0].Closed {
				t.Error("the outdated one is open")
			}
			c.week("Opened", proposalOf("api", 200))

			f.Close(2)
			fresh := t.TempDir() // as in a pipeline
			c.run("push -q origin :sizes", "clone -q --no-local "+c.bare+" "+fresh)
			c.Path = fresh
			c.week("was undone or not merged", proposalOf("api", 200))
			if pulls := f.Pulls(); len(pulls) != 2 {
				t.Errorf("%+v", pulls)
			}
		})
	}
}

func FuzzRecords(f *testing.F) {
	f.Add("Plimsoll-Workload: shop/Deployment/web in web.yaml\nPlimsoll-Value: app cpu request 1000 110 test")
	f.Fuzz(func(t *testing.T, message string) {
		read := commit{message: message}.records()
		if again := (commit{message: trailersOf(read)}).records(); len(again) != len(read) {
			t.Errorf("%+v became %+v", read, again)
		}
	})
}
