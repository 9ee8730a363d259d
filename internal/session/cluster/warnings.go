package cluster

import (
	"fmt"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
)

// notes name what this user may not read, which is usual with the rights of one namespace, and what they were told before the question.
func (i inspection) notes() (all []string) {
	for _, m := range i.missing {
		if m.Fix == "" {
			all = append(all, "not checked, because you may not read them: "+m.Unknown)
		}
	}
	if text := i.staleReplicas(); text != "" && i.planIsRead() {
		all = append(all, text)
	}
	return all
}

// planIsRead decides where a warning about the file stands: before the question, or else in the result.
func (r Request) planIsRead() bool { return r.DryRun || !r.Unattended }

// warnings say what the result will lack, and how to get it.
func (i inspection) warnings(plan kube.Plan) []string {
	var all []string
	for _, m := range i.missing {
		if m.Fix != "" {
			all = append(all, fmt.Sprintf("this result lacks %s; to get it: %s", m.What, strings.TrimSpace(m.Fix)))
		}
	}
	for _, policy := range plan.Policies {
		all = append(all, policy+": the copy may have done other work than they do; let the policy select the label plimsoll.dev/copy too")
	}
	if text := i.staleReplicas(); text != "" && !i.planIsRead() {
		all = append(all, text)
	}
	return all
}

// staleReplicas is a warning if the scenario file shares its load among another number of Pods than the workload has; empty if not.
func (i inspection) staleReplicas() string {
	stated, now := i.replicas, i.workload.OriginalReplicas()
	if stated == 0 || now == 0 || stated == now {
		return ""
	}
	text := fmt.Sprintf("the scenario file shares its load among %s, and %s has %d", units.Count(stated, "replica"), i.workload.Original(), now)
	if now < stated {
		text += fmt.Sprintf(": at that load each has %s times what is tested", units.Number(float64(stated)/float64(now)))
	}
	return text + ". Correct workload.replicas, unless that is the number at the file's load"
}
