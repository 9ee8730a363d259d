package gitops

import (
	"slices"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

func TestOnlyTheCommitOfAChangeIsReverted(t *testing.T) {
	c := cloneOfThree(t)
	revert := func(mebibytes int64) string {
		p := proposalOf("api", mebibytes)
		merged := MergedIn(t.Context(), c.Path)
		defer merged.Close()
		command, _ := merged.Revert("shop", "Deployment", "api", p.Today(), p.Settings())
		return command
	}
	c.week("of 3 workloads", scanOfThree()...)
	c.run("merge -q --squash sizes", "commit -q --no-edit")
	if got := revert(200); got != "" {
		t.Errorf("%s would undo all three", got)
	}
	c.run("reset -q --hard sizes")
	if want := "git revert " + c.git("rev-parse sizes~1")[:8]; revert(200) != want || revert(300) != "" {
		t.Errorf("got %q, want %q; for other values: %q", revert(200), want, revert(300))
	}
}

func TestGitKnowsTheEarlierValues(t *testing.T) {
	for name, commit := range map[string]string{
		"with the messages":    "commit -q --no-edit",
		"with the title alone": "commit -qm sizes",
	} {
		t.Run(name, func(t *testing.T) {
			c := cloneOfThree(t)
			c.week("of 2 workloads", proposalOf("api", 200), proposalOf("mail", 200))
			c.run("merge -q --squash sizes", commit, "mv web.yaml all.yaml", "commit -qm move")
			merged := MergedIn(t.Context(), c.Path)
			defer merged.Close()
			p := proposalOf("api", 200)
			before := func(name string, now trial.Settings) (trial.Settings, bool) {
				got, _, known := merged.Before(t.Context(), time.Now().Add(-day), "shop", "Deployment", name, now)
				return got, known
			}
			if got, known := before("api", p.Settings()); !slices.Equal(got, p.Today()) || !known {
				t.Errorf("got %v, %v", got, known)
			}
			if got, known := before("web", p.Today()); got != nil || !known {
				t.Errorf("got %v, %v for a workload that has not changed", got, known)
			}
			if got, known := before("api", p.Today()); got != nil || known {
				t.Errorf("got %v, %v for a change that was not rolled out", got, known)
			}
		})
	}
}
