package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/kubernetes/preflight"
	"github.com/plimsoll/plimsoll/internal/workload/kube/counters"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/internal/workload/kube/load"
	"github.com/plimsoll/plimsoll/scenarios"
)

// rightsCheck asks the cluster whether the user may do all that a run on object does.
type rightsCheck struct {
	connection
	object   string
	question preflight.Question
	counters counters.Traits
}

// run returns what the run will lack. If the run is impossible, the error says why and what to do.
func (r rightsCheck) run(ctx context.Context) ([]preflight.Missing, error) {
	q, asked := r.question, r.askedCounters() != ""
	if asked && r.counters.Rights != "" {
		q.Needed = append(q.Needed, r.counters.Rights)
	}
	report, err := preflight.Run(ctx, r.client, q)
	if err != nil {
		return nil, err
	}
	missing := slices.DeleteFunc(report.Missing(), func(m preflight.Missing) bool { return !r.concerns(m, q.Needed) })
	var blocks []string
	for _, m := range missing {
		if m.Blocks {
			blocks = append(blocks, m.What+"\n    "+m.Fix)
		}
	}
	if len(blocks) > 0 {
		return nil, fmt.Errorf("you lack RBAC permissions in namespace %s; nothing was changed\n  %s\n"+
			"  plimsoll preflight %s%s shows all of them", r.namespace, strings.Join(blocks, "\n  "), r.object, r.client.Context.Flags(r.namespace))
	}
	if asked && r.counters.Rights == preflight.Reader && !report.Answers(preflight.Reader) {
		return nil, fault.BadInput(errors.New("--metrics reader: " + report.Lacking(preflight.Reader) + "; nothing was changed"))
	}
	return missing, nil
}

// concerns is true for what this run needs or would use.
func (r rightsCheck) concerns(m preflight.Missing, needed []preflight.Mode) bool {
	if r.NoGuard && m.CleanUp {
		return false
	}
	switch m.Mode {
	case preflight.Nodes:
		return true
	case preflight.Reader:
		return r.counters.WantsReader
	}
	return slices.Contains(needed, m.Mode)
}

// withUnknown makes one entry of all that this user may not read. That is usual with the rights of one namespace.
func withUnknown(all []preflight.Missing) (rest []preflight.Missing) {
	var names []string
	for _, m := range all {
		if m.Unknown == "" {
			rest = append(rest, m)
		} else if !slices.Contains(names, m.Unknown) {
			names = append(names, m.Unknown)
		}
	}
	if len(names) == 0 {
		return rest
	}
	text := strings.Join(names, ", ")
	return append(rest, preflight.Missing{Mode: preflight.Nodes, Unknown: text, What: text + ": you may not read them, and the test of a copy does not need them"})
}

// onCopy asks for the rights to change the copy, and not the workload.
func onCopy(q preflight.Question, name string) preflight.Question {
	q.Needed = append(slices.Clone(q.Needed), preflight.Copy)
	q.Resource, q.Name, q.CopyLease = "deployments", name, deployed.CopyLease(name)
	return q
}

// ask is the question for what every run on w needs.
func (c connection) ask(w scenarios.Workload, route load.Route) preflight.Question {
	q := preflight.Question{
		Namespace: w.Namespace, LoadNamespace: c.Load.In(w.Namespace), ReaderAccount: agent.ReaderAccount,
		Needed: []preflight.Mode{preflight.Tune}, Now: time.Now(),
	}
	if route.FromPods {
		q.Needed = append(q.Needed, preflight.Load)
	}
	q.SetObject(c.client, w.Object)
	return q
}
