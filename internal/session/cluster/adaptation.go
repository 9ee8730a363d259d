package cluster

import (
	"context"

	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/kubernetes/preflight"
	"github.com/plimsoll/plimsoll/scenarios"
)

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
