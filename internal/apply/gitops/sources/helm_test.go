package sources

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/test/chart"
	"github.com/plimsoll/plimsoll/trial"
)

// chartWith returns the place of a chart with one template. more are the names and contents of further files.
func chartWith(t *testing.T, template string, more ...string) render.Where {
	plain := with(aChart, "chart/templates/all.yaml", template, "chart/values.yaml", "resources: {}\n")
	root := checkoutOf(t, with(plain, more...))
	return render.Where{Root: root, Path: filepath.Join(root, "chart"), Release: "web"}.InChart()
}

const sizedByValues = web + "        resources: {{ toJson .Values.resources }}\n"

func TestAChartThatDropsItsPresetKeepsItsLimits(t *testing.T) {
	chart.NeedHelm(t)
	const preset = "        resources: {{ if .Values.resources }}{{ toJson .Values.resources }}{{ else }}" +
		"{requests: {cpu: 500m, memory: 1Gi}, limits: {cpu: 750m, memory: 1Gi}}{{ end }}\n"
	for _, others := range []string{"      initContainers:\n      - name: prepare\n", "      - name: proxy\n"} {
		e, err := Plan(t.Context(), memory(), chartWith(t, web+preset+others+"        image: web:1\n"+preset))
		shared := strings.Join(e.Shared, "\n")
		if err != nil || !strings.Contains(e.Diff(), "750m") || shared == "" || strings.Contains(shared, "none") {
			t.Errorf("with %q: %v\n%s\nshared: %s", others, err, e.Diff(), shared)
		}
	}
}

func TestTheBoundsOfAnHPAOnlyRiseInAChart(t *testing.T) {
	chart.NeedHelm(t)
	const bounds = "  minReplicas: {{ .Values.hpa.minReplicas }}\n  maxReplicas: {{ .Values.hpa.maxReplicas }}\n"
	where := chartWith(t, sizedByValues+"---\n"+hpa+bounds,
		"chart/values.yaml", "resources: {}\nreplicaCount: 4\nhpa:\n  minReplicas: 4\n  maxReplicas: 4\n")
	want := memory()
	want.Autoscalers = []trial.AutoscalerChange{{
		Kind: "HorizontalPodAutoscaler", Name: "web", Patch: "spec: {minReplicas: 3, maxReplicas: 7}",
		Values: []trial.ChangedValue{
			{Name: "minReplicas", Field: "spec.minReplicas", From: "2", To: "3", IsBound: true},
			{Name: "maxReplicas", Field: "spec.maxReplicas", From: "4", To: "7", IsBound: true},
		},
	}}
	e, err := Plan(t.Context(), want, where)
	if diff := e.Diff(); err != nil || !strings.Contains(diff, "+  maxReplicas: 7") || strings.Contains(diff, ": 3") {
		t.Errorf("%v\n%s", err, diff)
	}
}

func TestAnEditIsProvenWithTheValuesOfSet(t *testing.T) {
	chart.NeedHelm(t)
	where := chartWith(t, strings.Replace(sizedByValues, "web:1", `web:{{ required "no tag" .Values.tag }}`, 1))
	if _, err := Plan(t.Context(), memory(), where); err == nil || !strings.Contains(err.Error(), "--set KEY=VALUE") {
		t.Errorf("without the tag: %v", err)
	}
	where.Set = []trial.HelmValue{{Key: "tag", Value: "007", AsString: true}}
	if e, err := Plan(t.Context(), memory(), where); err != nil || e.Containers[0].Image != "web:007" {
		t.Errorf("with the tag: %v, %+v", err, e.Containers)
	}
	where.Set = append(where.Set, trial.HelmValue{Key: "resources.limits.memory", Value: "1Gi"})
	_, err := Plan(t.Context(), memory(), where)
	if err == nil || !strings.Contains(err.Error(), "--set resources.limits.memory") {
		t.Errorf("with a limit that no file can override: %v", err)
	}
}

func TestRefusalsOfAChartGiveAdviceForATest(t *testing.T) {
	chart.NeedHelm(t)
	encrypted := chartWith(t, web, "private.yaml", "token: ENC[AES256_GCM,data:abcd]\n")
	encrypted.Values = []string{filepath.Join(encrypted.Root, "private.yaml")}
	unbuilt := chartWith(t, web, "chart/Chart.yaml",
		aChart["chart/Chart.yaml"]+"dependencies: [{name: store, version: 1.0.0, repository: '@not-added'}]\n")
	telling := chartWith(t, `{{ fail .Values.password }}`)
	telling.Set = []trial.HelmValue{{Key: "password", Value: "hunter2", Secret: true}}
	for advice, where := range map[string]render.Where{
		"decrypt it": encrypted, "helm dependency build": unbuilt, "(hidden)": telling,
	} {
		_, err := render.Render(t.Context(), where, render.Workload{})
		if err == nil || !strings.Contains(err.Error(), advice) || strings.Contains(err.Error(), "--chart") {
			t.Errorf("want %q, and no flag of apply: %v", advice, err)
		}
	}
}
