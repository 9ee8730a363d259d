package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
)

// agreementTo returns what a user accepts with the plan.
func agreementTo(plan kube.Plan) testbed.Agreement {
	words := lists.Map(risksOf(plan, isServed(plan)), func(r risk) string { return r.word })
	brings := plan.Version != nil && len(plan.Version.Brings) > 0
	return testbed.Agreement{Fenced: plan.Fenced, Brings: brings, Shared: plan.Hosts.Shared(), Risks: words}
}

// RisksForJob returns the words of --allow that a job in CI needs in place of the user's answer. A job whose test
// brings nothing along accepts a migration by itself.
func RisksForJob(a testbed.Agreement) []string {
	needsNoFlag := func(word string) bool { return word == AllowMigration && !a.Brings }
	return slices.DeleteFunc(slices.Clone(a.Risks), needsNoFlag)
}

// beyond returns those of the names that the first copy does not share.
func beyond(a testbed.Agreement, names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(a.Shared, name) })
}

// checkSecondCopy refuses a second copy that would reach more than the first. In a test that brings its database, the
// other version's settings may name the live database, and its Jobs would migrate that one.
func (i inspection) checkSecondCopy(plan kube.Plan) error {
	first := i.Trials.First
	if first == nil || !first.Brings || plan.Fenced {
		return nil
	}
	if i.fence == nil {
		return errors.New("it brings nothing along, so it would use the shared dependencies")
	}
	if first.Fenced {
		return fmt.Errorf("it would run without a fence: %w", i.fence.lack)
	}
	if more := beyond(*first, plan.Hosts.Shared()); len(more) > 0 {
		names := printable.Line(strings.Join(more, ", "))
		return fmt.Errorf("it would share %s, which the tested version does not", names)
	}
	return nil
}

// planSecondCopy adds to the plan of the first copy that a second one runs the version before, and where that copy
// differs. It adds nothing if the run has no second copy.
func (i inspection) planSecondCopy(ctx context.Context, b *planLines, plan kube.Plan) {
	name := "the base version"
	if !i.Trials.BesideBranch {
		if !i.Trials.BesideDeployed || !i.workload.IsDeployed() {
			return
		}
		name = "the deployed version"
	}
	b.line("compares", "with a second copy that runs %s; --before none leaves it out", name)
	if len(i.Next.Brought()) > 0 {
		b.line("", "the second copy has its own throwaway Pods and Jobs")
	}
	b.lines("", i.secondCopyDiffers(ctx, plan))
	if !plan.Fenced {
		b.line("", "both copies get this load; if they share a dependency, it gets up to twice as much")
	}
}

// secondCopyDiffers returns a line about each Job of the second copy, and one about the hosts that only it names.
func (i inspection) secondCopyDiffers(ctx context.Context, plan kube.Plan) []string {
	before := i.Trials.Before
	name := before.CopyName(i.workload.Original().Object)
	second, err := copies.OpenCopy(ctx, i.client, i.file, name, kube.Options{Next: before})
	if err != nil {
		return []string{"the second copy can't be made: " + fault.Cause(err)}
	}
	lines := lists.Map(second.DescribeJobs(), func(text string) string { return "it runs " + text })
	more := beyond(agreementTo(plan), second.Shared())
	if len(more) == 0 {
		return lines
	}
	text := "the settings of the second copy also name " + strings.Join(more, ", ")
	if i.fence != nil && !plan.Fenced {
		text += ". Nothing would stop it, so it is left out"
	}
	return append(lines, text)
}
