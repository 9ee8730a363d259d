package cluster

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
)

// confirm shows one plan for all copies, and asks once.
func (a *application) confirm(ctx context.Context, found []inspection) (plans []kube.Plan, err error) {
	var slowest kube.Plan
	var needs []string
	var refused []error
	for _, i := range found {
		plan, err := i.plan(ctx)
		if err != nil {
			refused = append(refused, fmt.Errorf("%s: %w", i.workload.Original(), err))
		}
		needs = lists.AppendNew(needs, plan.Sharing.Needs()...)
		plans, slowest.Startup, slowest.JVM = append(plans, plan), max(slowest.Startup, plan.Startup), slowest.JVM || plan.JVM
	}
	if len(refused) > 0 {
		return nil, errors.Join(refused...)
	}
	if err := a.copies.Admit(ctx); err != nil {
		return nil, err
	}
	whole := found[0]
	whole.goal = a.Goal()
	return plans, whole.agree(ctx, slowest, needs, a.planText(found, plans, whole.estimate(slowest)))
}

func (a *application) planText(found []inspection, plans []kube.Plan, estimate Estimate) *planLines {
	b, entry := &planLines{}, found[0]
	fmt.Fprintf(&b.short, "Nothing live in namespace %s is changed: plimsoll tests copies that call each other, and deletes them\n", entry.namespace)
	word := "copies"
	for _, i := range found {
		text := fmt.Sprintf("%s: %d of %s", i.workload.Original(), i.goal.Replicas, units.Count(i.goal.Pods, "Pod"))
		if load := a.Share * float64(i.goal.Pods) / float64(i.goal.Replicas); load > 1.005 {
			text += fmt.Sprintf(", each with %s more load than a live Pod", units.Percent(load-1))
		}
		b.line(word, "%s", text)
		word = ""
	}
	b.detail("names", "of these Services lead to the copies: %s", strings.Join(a.copies.Services(), ", "))
	b.sends(entry.workload.File(), estimate)
	b.line("", "to the copy of %s, which is %s of the stated load", entry.workload.Original(), units.Percent(a.Share))
	b.assumed(entry.workload.File())
	b.line("expects", "%s", sloText(entry.workload.File().SLOs))
	b.line("shares", "all else with the live Pods, such as databases and queues. What the requests do there is real")
	b.line("", "timers, consumers and migrations inside the workloads also run in the copies")
	for _, text := range a.Shared {
		b.line("", "%s", text)
	}
	b.line("alerts", "may see the restarts, throttling and logs of the copies: silence pod=~\".*-plimsoll-.*\"")
	b.line("takes", "%s", estimate)
	b.lack(entry.missing)
	for n, plan := range plans {
		t := found[n].workload.Original()
		for _, text := range plan.Patched {
			b.line("patches", "%s: %s", t, printable.Line(text))
		}
		if s := plan.Sharing; s.Changed != "" {
			b.line("changed", "%s: %s. It may migrate %s", t, s.Changed, sharedText(s))
			b.noFence(s)
			b.consent(s)
		}
		if !plan.Monitored || n == 0 { // all have the same SLOs
			b.monitoring(plan)
		}
		b.risks(t, plan)
	}
	return b
}
