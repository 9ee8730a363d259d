package cluster

import (
	"cmp"
	"context"

	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/kubernetes/preflight"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
	"github.com/plimsoll/plimsoll/internal/workload/kube/counters"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Preflight says what a run on the workload of file may do and see. file needs no more than the object, and not even that. Preflight
// fails if the cluster does not answer or the object does not exist.
func Preflight(ctx context.Context, request Request, file scenarios.File) (preflight.Report, error) {
	c, err := request.connect(ctx, &file)
	if err != nil {
		return preflight.Report{}, err
	}
	w := file.Workload
	if c.Setup {
		if err := c.setUp(ctx); err != nil {
			return preflight.Report{}, err
		}
	}
	q := c.ask(w, c.Load.Route(file.Traffic.URL != "", c.client.Inside()))
	report, err := preflight.Run(ctx, c.client, q)
	if err != nil {
		return report, err
	}
	if !report.Ready() {
		if narrow, err := preflight.Run(ctx, c.client, onCopy(q, deployed.CopyName(q.Name))); err == nil &&
			narrow.Ready() {
			report = narrow
			c.Tell.Notice("your RBAC permissions are enough to test a copy, and not for --live on " +
				cmp.Or(w.Object, "every kind of workload"))
		}
	}
	if w.Object != "" {
		s, err := snapshot.Read(ctx, c.client, w.Namespace, w.Object)
		if err != nil {
			return report, err
		}
		report.AddSnapshot(s)
		if err := c.tryCopy(ctx, file, &report); err != nil {
			report.Unknown = append(report.Unknown, "whether the cluster accepts a copy: "+err.Error())
		}
	}
	if report.Refused = c.refusedPods(ctx, file, report); len(report.Refused) > 0 {
		if report.Adaptation, err = c.adaptation(ctx, file, report); err != nil {
			report.Unknown = append(report.Unknown, "a Pod template that the cluster accepts: "+err.Error())
		}
	}
	return report, nil
}

// tryCopy adds what keeps the workload from getting a copy with sidecars.
func (c connection) tryCopy(ctx context.Context, file scenarios.File, report *preflight.Report) error {
	if report.Uncopied != "" {
		return nil
	}
	target, err := deployed.ParseTarget(c.namespace, file.Workload.Object)
	if err == nil && len(file.Workload.Containers) == 0 {
		file.Workload, _, err = deployed.Describe(ctx, c.client, target, "", nil)
	}
	if err != nil {
		return err
	}
	tested, err := copies.OpenCopy(ctx, c.client, file, deployed.CopyName(target.Object),
		kube.Options{Notice: c.Tell.Notice})
	if err != nil {
		return err
	}
	if err := tested.Refused(ctx); err != nil {
		report.Uncopied = "the cluster refuses the copy: " + err.Error()
		return nil
	}
	config := counters.Config{Client: c.client, Namespace: c.namespace, Image: c.image(), Template: c.template}
	if why := counters.WhyNoSidecar(ctx, config, tested); why != "" {
		report.RefuseSidecar(why)
	}
	return nil
}

// refusedPods is what the cluster has against the Pods that a run makes.
func (c connection) refusedPods(ctx context.Context, file scenarios.File, report preflight.Report) []preflight.Refusal {
	namespace := file.Workload.Namespace
	var all []preflight.Refusal
	add := func(mode preflight.Mode, err error) {
		if err != nil {
			all = append(all, preflight.Refusal{Mode: mode, Why: err.Error()})
		}
	}
	load := agent.LoadJob{Client: c.client, Namespace: c.Load.In(namespace), Image: c.image(), Template: c.template,
		CommandImage: file.Traffic.Image}
	add(preflight.Load, load.Refused(ctx))
	if report.Answers(preflight.Reader) {
		add(preflight.Reader, (&agent.ReadJob{Client: c.client, Namespace: namespace, Image: c.image(), Template: c.template}).Refused(ctx))
	}
	if agent.WhyNoAccount(ctx, c.client, namespace, agent.GuardAccount) == "" {
		add(preflight.Guard, (&agent.GuardJob{Client: c.client, Namespace: namespace, Image: c.image(), Template: c.template}).Refused(ctx))
	}
	return all
}

// adaptation looks for what makes the cluster accept Plimsoll's Pods. The workload shows what its policies allow.
func (c connection) adaptation(
	ctx context.Context, file scenarios.File, report preflight.Report,
) (*preflight.Adaptation, error) {
	search := agent.TemplateSearch{Given: c.template, Image: c.image()}
	search.Accepts = func(template agent.PodTemplate, image string) bool {
		adapted := c
		adapted.template, adapted.Image = template, image
		return len(adapted.refusedPods(ctx, file, report)) == 0
	}
	if w := file.Workload; w.Object != "" {
		if err := search.LearnFrom(ctx, c.client, w, c.Load.In(w.Namespace)); err != nil {
			return nil, err
		}
	}
	found, err := search.Run()
	if err != nil || found == nil {
		return nil, err
	}
	adaptation := &preflight.Adaptation{Repository: found.Repository}
	if found.Template != nil {
		text, err := found.Template.YAML()
		if err != nil {
			return nil, err
		}
		adaptation.PodTemplate = string(text)
	}
	return adaptation, nil
}
