package cluster

import (
	"errors"
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// AllowsConsumer is true if the user accepts that the tested workload may take real messages.
func (c Config) AllowsConsumer() bool { return slices.Contains(c.Allow, allow.Consumer) }

// risk is what a copy may do to production, and the word that allows it. With asked, a person's yes is enough.
type risk struct {
	word, why, remedy string
	asked             bool
}

// isServed reports whether the run tests the workload itself, or a Service sends to the live Pods.
func isServed(plan kube.Plan) bool { return plan.Copy == "" || len(plan.Services) > 0 }

// risksOf returns the risks of a copy. served is true if a Service sends to the live Pods. Each risk takes a
// connection that leaves the test, so a copy behind a fence has none.
func risksOf(plan kube.Plan, served bool) (all []risk) {
	if plan.Sharing.IsFenced() {
		return nil
	}
	add := func(is bool, r risk) {
		if is {
			all = append(all, r)
		}
	}
	const testQueue = `give it a test queue with "plimsoll init --worker" (docs/workers.md)`
	add(plan.Stateful, risk{allow.Stateful, "the Pods of a StatefulSet may form a cluster, as those of a database do, and a copy may join the live one",
		"keep it apart with workload.copy_patch", true})
	add(plan.Consumer != "" && !plan.Worker, risk{allow.Consumer, plan.Consumer + ", so a copy would take real messages", testQueue, false})
	add(!served && plan.Consumer == "" && !plan.Worker, risk{allow.Consumer,
		"no Service is known to send to it, so it may take its work from a queue, and a copy would take real messages", testQueue, true})
	add(plan.Scheduler != "", risk{allow.Scheduler, plan.Scheduler + ", so a copy would start the periodic tasks a second time", "take it out in workload.copy_patch", false})
	add(plan.Peers != "", risk{allow.Stateful, plan.Peers, "check that before you go on", true})
	return all
}

// allows reports whether the user has accepted the risk with --allow.
func (c Config) allows(r risk) bool { return slices.Contains(c.Allow, r.word) }

// uncopyable says why a workload with such Pods may not be copied; nil if it may. It warns of what the user has allowed.
func (r Request) uncopyable(t deployed.Target, pod copies.PodRisks) error {
	if why := pod.Uncopied; why != "" { // preflight reports the same
		return fault.WithRemedy(fault.BadInput(fault.Untestable(fmt.Errorf("a copy of %s would not work: %s", t, why))),
			fault.Remedy{Flag: "--live", Text: "; --live tests the object itself"})
	}
	for _, risk := range []struct{ word, why string }{{allow.Volumes, pod.Volumes}, {allow.Registry, pod.Registry}} {
		switch {
		case risk.why == "":
		case slices.Contains(r.Allow, risk.word):
			r.Tell.Notice("WARNING: the copy is not isolated: " + risk.why)
		default:
			return refuse(risk.word, fmt.Sprintf("a copy of %s would not be isolated: %s", t, risk.why))
		}
	}
	return nil
}

// refusal says why a workload may not be copied or changed without Allow; nil if it may.
func (r Request) refusal(plan kube.Plan) error {
	if plan.System != "" && !slices.Contains(r.Allow, allow.System) {
		return refuse(allow.System, "the cluster itself needs this workload: "+plan.System)
	}
	for _, risk := range risksOf(plan, isServed(plan)) {
		isInPlan := r.Trials.First == nil || slices.Contains(r.Trials.First.Risks, risk.word)
		isAsked := risk.asked && isInPlan && !r.Unattended
		if !r.allows(risk) && !isAsked {
			return refuse(risk.word, risk.why+": "+risk.remedy)
		}
	}
	return nil
}

// refuse is the error for what the user may allow with word.
func refuse(word, why string) error {
	return fault.WithRemedy(fault.BadInput(fault.Untestable(errors.New(why))), fault.Allow("to test it anyway,", word))
}
