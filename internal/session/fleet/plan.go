package fleet

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/production/traffic"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/learn"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// confirm asks once. Nobody reads the plans of the single workloads then, so they run as with --yes: a warning stops
// that workload.
func (r *batch) confirm(ctx context.Context, ask session.Ask) error {
	var b strings.Builder
	fmt.Fprintf(&b, "plimsoll will %s these workloads, one after the other", r.command)
	if r.MaxTime > 0 {
		b.WriteString(", within " + units.Time(r.MaxTime))
	}
	b.WriteString(":")
	inCluster, learned, how := false, false, "on a copy"
	if r.each.Cluster.Live {
		how = "LIVE: the workload itself is changed and loaded"
	}
	for i, m := range r.members {
		switch row := r.Report.Rows[i]; {
		case m.row.Learned && !m.testable() && !row.Done:
			fmt.Fprintf(&b, "\n  %s: left out: %s", row.Workload(), printable.Line(m.row.Why))
		case !r.due(i):
			fmt.Fprintf(&b, "\n  %s: skipped (%s)", row.Workload(), strings.ReplaceAll(string(row.State), "_", " "))
		case m.file.Job != nil:
			inCluster = inCluster || m.inCluster()
			fmt.Fprintf(&b, "\n  %s: %s, REPEATS its work up to %d times", row.Workload(), row.File, r.mostRuns(m))
		case row.Learned:
			inCluster, learned = true, true
			fmt.Fprintf(&b, "\n  %s: %s", row.Workload(), row.File)
			b.WriteString(indented(slices.Concat(whyTested(row), m.plan)))
		case m.inCluster():
			inCluster = true
			fmt.Fprintf(&b, "\n  %s: %s, %s", row.Workload(), row.File, how)
			b.WriteString(learnedRoutes(m.file.Traffic) + indented(append(r.hostAndOrigin(m), r.stall(m)...)))
		default:
			fmt.Fprintf(&b, "\n  %s: %s", row.Workload(), row.File)
		}
	}
	if inCluster {
		b.WriteString("\nThe cluster is " + printable.Line(r.each.Cluster.Name()) + ".")
	}
	b.WriteString(r.headersText())
	if learned {
		b.WriteString("\nEach test:" + indented(r.each.Cluster.SharedPlan()))
		fmt.Fprintf(&b, "\nThe learned traffic is in %s, which Git ignores.\n"+
			"To change what is sent, answer no, edit those files, and run the same command again. "+
			"To learn anew, delete them", learnedFolder)
	} else if runs := r.execPlan(); runs != nil {
		b.WriteString("\nEach test of memory:" + indented(runs))
	}
	r.tell.Notice(b.String())
	switch {
	case !inCluster || r.each.Yes || r.each.Cluster.DryRun:
		return nil
	case ask == nil:
		return allow.ErrNobodyToAsk
	}
	return ask(ctx)
}

// execPlan is nil unless a search reads the memory of live Pods.
func (r *batch) execPlan() []string {
	readsPods := func(m member) bool { return m.inCluster() && m.file.Job == nil && m.file.Tuning.Memory }
	if r.command != runlog.Tune || r.each.Uncompared || !slices.ContainsFunc(r.members, readsPods) {
		return nil
	}
	return r.each.Cluster.ExecPlan()
}

func indented(lines []string) (text string) {
	for _, line := range lines {
		text += "\n  " + line
	}
	return text
}

// whyTested is what a test may change in the values that production gives.
func whyTested(row reports.FleetRow) (lines []string) {
	if row.Values == nil {
		return nil
	}
	word := "because"
	for _, reason := range row.Values.WorthATest {
		lines, word = append(lines, cluster.PlanLine(word, printable.Line(reason.Text))), ""
	}
	return lines
}

// learnedRoutes lists what a run has learned: the user may have answered no to its plan.
func learnedRoutes(t scenarios.Traffic) (text string) {
	if !t.Learned {
		return ""
	}
	for _, line := range traffic.Listed(t.Hits) {
		text += "\n    " + line
	}
	return text
}

// hostAndOrigin are lines of the plan for a workload with a file of its own.
func (r *batch) hostAndOrigin(m member) (lines []string) {
	if headers := cluster.HeadersText(m.file.Traffic); headers != "" {
		lines = append(lines, cluster.PlanLine("sends", headers))
	}
	if m.file.Traffic.Learned {
		origin := learn.DescribeOrigin(m.row.File, m.text, r.each.Cluster.Name())
		lines = append(lines, cluster.PlanLine("learned", origin))
	}
	return lines
}

// stall returns the line of the plan for a workload with a file of its own, if it gets a stall.
func (r *batch) stall(m member) []string {
	file := m.file
	file.Tuning = r.each.Choices.Over(file.Tuning)
	text := cluster.StallText(file)
	if r.command != runlog.Tune || r.each.Cluster.Live || !m.inCluster() || text == "" {
		return nil
	}
	return []string{cluster.PlanLine("stalls", text)}
}

// mostRuns is how often a Job may do its work.
func (r *batch) mostRuns(m member) int {
	if r.command == runlog.Check {
		return 1 + m.file.Job.Runs + trial.JobRepeats
	}
	return cmp.Or(r.tune.MaxTrials, m.file.Tuning.MaxTrials)
}
