package cluster

import (
	"context"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
)

// agreementTo returns what a user accepts with the plan.
func agreementTo(plan kube.Plan) testbed.Agreement {
	words := lists.Map(risksOf(plan, isServed(plan)), func(r risk) string { return r.word })
	if plan.Sharing.Reach == allow.Unproven {
		words = append(words, allow.Unfenced)
	}
	return testbed.Agreement{Sharing: plan.Sharing, Risks: words}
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
	if !plan.Sharing.IsFenced() {
		b.line("", "both copies get this load; if they share a dependency, it gets up to twice as much")
	}
}

// secondCopyDiffers returns a line about each Job of the second copy, and one if it shares more than the
// first copy.
func (i inspection) secondCopyDiffers(ctx context.Context, plan kube.Plan) []string {
	before := i.Trials.Before
	name := before.CopyName(i.workload.Original().Object)
	second, err := copies.OpenCopy(ctx, i.client, i.file, name, kube.Options{Next: before})
	if err != nil {
		return []string{"the second copy can't be made: " + fault.Cause(err)}
	}
	lines := lists.Map(second.DescribeJobs(), func(text string) string { return "it runs " + text })
	first := plan.Sharing
	accepted := first.List.With(first.Missing())
	s := allow.Decide(i.whyChanged(second), second.Shared(), accepted, before.BringsWorkload())
	if s.IsFenced() && first.NoFence != "" {
		s = s.WithoutFence(first.NoFence)
	}
	if s.Reach == allow.AsDeployed {
		return append(lines, "the second copy shares what the live Pods share")
	}
	if len(s.Missing()) > 0 { // an accepted host also lifts the fence of the first copy
		more := accepted.Missing(withNewNames(slices.Clone(first.Named), s.Missing()))
		return append(lines, "the second copy is left out, unless you add --allow "+
			strings.Join(allow.HostWords(allow.Names(more)), ","))
	}
	return lines
}
