package cluster

import (
	"context"
	"fmt"
	"strings"

	"github.com/plimsoll/plimsoll/scenarios"
)

// Preview changes nothing. It returns the lines of the plan that differ between workloads, or why Open would fail.
func Preview(ctx context.Context, request Request, file scenarios.File) ([]string, error) {
	found, err := request.inspect(ctx, file)
	if err != nil {
		return nil, err
	}
	plan, err := found.plan(ctx)
	if err != nil {
		return nil, err
	}
	estimate := found.estimate(plan)
	text := found.subject.planText(plan, estimate, found.missing)
	text.repeats(found.workload.File())
	text.stall(found.workload.File(), found.goal.MakesStalls)
	if found.makesPods() {
		found.planImage(text)
	}
	var lines []string
	words := []string{
		"sends", "repeats", "stalls", "expects", "patches", "loads", "takes", "missing", "WARNING",
	}
	for _, word := range words {
		lines = append(lines, text.byWord[word]...)
	}
	if estimate.Dependencies != "" {
		lines = append(lines, PlanLine("shares", estimate.Dependencies))
	}
	return lines, nil
}

// PlanLine is a word and what it is about, as a plan has them.
func PlanLine(word, text string) string {
	return strings.TrimSuffix(fmt.Sprintf(planFormat, word, text), "\n")
}

// SharedPlan has the lines that the plans of all copies have in common.
func (c Config) SharedPlan() []string {
	lines := []string{
		PlanLine("creates", "a copy of one Pod that gets no live traffic, and Pods for the load; deleted at the end"),
		PlanLine("shares", "the live databases, queues and mail server. What the requests do there is real"),
		PlanLine("", alsoRun),
		PlanLine("alerts", `may see the restarts, throttling and logs of the copy: silence pod=~".*-plimsoll-.*"`),
	}
	return append(lines, c.ExecPlan()...)
}

// ExecPlan is the line of the plan about what a search of memory runs in the live Pods, if anything.
func (c Config) ExecPlan() []string {
	if c.NoExec {
		return nil
	}
	return []string{PlanLine("runs", runsCat)}
}
