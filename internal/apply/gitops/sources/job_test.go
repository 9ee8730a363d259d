package sources

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/chart"
	"github.com/plimsoll/plimsoll/trial"
)

func TestJobsAndCronJobs(t *testing.T) {
	job := strings.NewReplacer("apps/v1", "batch/v1", "Deployment", "Job").Replace(web + limited)
	head, spec, _ := strings.Cut(strings.Replace(job, "Job", "CronJob", 1), "\nspec:")
	cronJob := head + "\nspec:\n  jobTemplate:" + strings.ReplaceAll("\nspec:"+strings.TrimSuffix(spec, "\n"), "\n", "\n    ") + "\n"
	for kind, manifest := range map[string]string{"Job": job, "CronJob": cronJob} {
		template, _, _ := strings.Cut(manifest, "resources:")
		for edited, checkout := range map[string]files{
			"job.yaml":          {"job.yaml": manifest},
			"prod/":             with(overlays, "base/web.yaml", manifest),
			"chart/values.yaml": with(aChart, "chart/templates/all.yaml", template+"resources: {{ toJson .Values.server.size }}\n"),
		} {
			t.Run(kind+" in "+edited, func(t *testing.T) {
				if checkout["chart/Chart.yaml"] != "" {
					chart.NeedHelm(t)
				}
				root := checkoutOf(t, checkout)
				want := Want{Kind: kind, Namespace: "shop", Name: "web", Limits: []trial.Limit{{Container: "app", Resource: trial.Memory}},
					Settings: trial.Settings{{Container: "app", Resources: scenarios.Resources{MemoryLimit: 96 * scenarios.MiB}}}}
				e, err := Plan(t.Context(), want, render.Where{Root: root, Path: root})
				if err != nil || len(e.Files) == 0 || !strings.HasPrefix(e.Files[0].Path, edited) || !strings.Contains(e.Diff(), "96Mi") {
					t.Errorf("%v\n%s", err, e.Diff())
				}
			})
		}
	}
}
