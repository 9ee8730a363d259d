package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/kubernetes/preflight"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/scenarios"
)

// checkRights returns what the run will lack. If the run is impossible, the error says why and what to do.
func (r *Run) checkRights(ctx context.Context, w scenarios.Workload) ([]preflight.Missing, error) {
	q := r.question(w)
	switch r.Counters {
	case fromReader:
		q.Needed = append(q.Needed, preflight.Reader)
	case fromProxy:
		q.Needed = append(q.Needed, preflight.Proxy)
	}
	if !r.Live {
		q = onCopy(q)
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
		return nil, fmt.Errorf("you lack rights in namespace %s; nothing was changed\n  %s\n"+
			"  plimsoll preflight %s%s shows all of them", w.Namespace, strings.Join(blocks, "\n  "), w.Object, r.client.Context.Flags(w.Namespace))
	}
	if r.Counters == fromReader && !report.Answers(preflight.Reader) {
		return nil, fault.BadInput(errors.New("--metrics reader: " + report.Lacking(preflight.Reader) + "; nothing was changed"))
	}
	if !r.Live {
		missing = withUnknown(missing)
	}
	return missing, nil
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
	return append(rest, preflight.Missing{Mode: preflight.Nodes, Unknown: text, What: text + ": you may not read them, and the test of a copy goes without"})
}

// onCopy asks for the rights to change the copy, and not the workload.
func onCopy(q preflight.Question) preflight.Question {
	q.Needed = append(slices.Clone(q.Needed), preflight.Copy)
	q.Resource, q.Name, q.CopyLease = "deployments", kube.CopyName(q.Name), kube.CopyLease(q.Name)
	return q
}

// concerns is true for what this run needs or would use.
func (r *Run) concerns(m preflight.Missing, needed []preflight.Mode) bool {
	if r.NoGuard && isCleanUp(m) {
		return false
	}
	switch m.Mode {
	case preflight.Nodes:
		return true
	case preflight.Reader:
		return r.counters == fromReader || r.counters == fromMetricsServer
	}
	return slices.Contains(needed, m.Mode)
}

func isCleanUp(m preflight.Missing) bool { return m.CleanUp }

// question asks for what every run on w needs.
func (r *Run) question(w scenarios.Workload) preflight.Question {
	q := preflight.Question{
		Namespace: w.Namespace, LoadNamespace: r.Load.in(w.Namespace), ReaderAccount: agent.ReaderAccount,
		Needed: []preflight.Mode{preflight.Tune}, Now: time.Now(),
	}
	if r.place == inJob {
		q.Needed = append(q.Needed, preflight.Load)
	}
	if kind, name, named := strings.Cut(w.Object, "/"); named {
		if resource, err := r.client.Mapper.ResourceFor(schema.GroupVersionResource{Resource: kind}); err == nil {
			q.Resource, q.Name = resource.Resource, name
		}
	}
	return q
}

// Warnings say what the result will lack.
func (r *Run) Warnings() []string {
	var all []string
	for _, m := range r.missing {
		if m.Fix == "" {
			all = append(all, "unknown, because you may not read them: "+m.Unknown)
			continue
		}
		all = append(all, fmt.Sprintf("this result lacks %s; to get it: %s", m.What, strings.TrimSpace(m.Fix)))
	}
	if r.copy != nil {
		for _, policy := range r.copy.Policies() {
			all = append(all, policy+": the copy may have done other work than they do")
		}
	}
	return all
}

// Preflight says what a run on the workload of file may do and see. file needs no more than the object, and not even that. Preflight
// fails if the cluster does not answer or the object does not exist.
func Preflight(ctx context.Context, request Request, file scenarios.File) (preflight.Report, error) {
	r := &Run{Request: request}
	if err := r.connect(ctx, &file); err != nil {
		return preflight.Report{}, err
	}
	w := file.Workload
	if r.Setup {
		if err := r.setUp(ctx, w.Namespace); err != nil {
			return preflight.Report{}, err
		}
	}
	r.place = r.Load.place(file.Traffic, true, r.client.Inside())
	report, err := preflight.Run(ctx, r.client, r.question(w))
	if err != nil {
		return report, err
	}
	if !report.Ready() {
		if narrow, err := preflight.Run(ctx, r.client, onCopy(r.question(w))); err == nil && narrow.Ready() {
			report = narrow
			r.Tell.Notice("your rights are enough to test a copy, and not for --live on " + cmp.Or(w.Object, "every kind of workload"))
		}
	}
	if w.Object != "" {
		s, err := snapshot.Read(ctx, r.client, w.Namespace, w.Object)
		if err != nil {
			return report, err
		}
		report.AddSnapshot(s)
	}
	report.Refused = r.refusedPods(ctx, w.Namespace, report)
	return report, nil
}

// refusedPods is what the cluster has against the Pods that a run makes.
func (r *Run) refusedPods(ctx context.Context, namespace string, report preflight.Report) []preflight.Refusal {
	var all []preflight.Refusal
	add := func(mode preflight.Mode, err error) {
		if err != nil {
			all = append(all, preflight.Refusal{Mode: mode, Why: err.Error()})
		}
	}
	add(preflight.Load, (&agent.LoadJob{Client: r.client, Namespace: r.Load.in(namespace), Image: r.image(), Template: r.template}).Refused(ctx))
	if report.Answers(preflight.Reader) {
		add(preflight.Reader, (&agent.ReadJob{Client: r.client, Namespace: namespace, Image: r.image(), Template: r.template}).Refused(ctx))
	}
	if r.whyNoAccount(ctx, namespace, agent.GuardAccount) == "" {
		add(preflight.Guard, (&agent.GuardJob{Client: r.client, Namespace: namespace, Image: r.image(), Template: r.template}).Refused(ctx))
	}
	return all
}
