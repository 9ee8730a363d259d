package gitops

import (
	"slices"
	"testing"
)

func TestOnlyTheCommitOfAChangeIsReverted(t *testing.T) {
	c := cloneOfThree(t)
	revert := func(mebibytes int64) string {
		p := proposalOf("api", mebibytes)
		command, _ := MergedIn(t.Context(), c.Path).Revert("shop", "Deployment", "api", p.Today(), p.Settings())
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

func TestACommitKnowsTheEarlierValues(t *testing.T) {
	c := cloneOfThree(t)
	c.week("of 3 workloads", scanOfThree()...)
	c.run("merge -q --squash sizes", "commit -q --no-edit")
	merged, p := MergedIn(t.Context(), c.Path), proposalOf("api", 200)
	if got, at := merged.Before("shop", "Deployment", "api", p.Settings()); !slices.Equal(got, p.Today()) || at.IsZero() {
		t.Errorf("got %v at %v", got, at)
	}
	if got, _ := merged.Before("shop", "Deployment", "api", p.Today()); got != nil {
		t.Errorf("got %v for a change that was not rolled out", got)
	}
}
