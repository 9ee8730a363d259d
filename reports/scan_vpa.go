package reports

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// vpaTable has the containers of the workloads that have a VPA, the most wasteful first.
func vpaTable(r ranking.Ranking) document.Table {
	t := document.Table{Title: "What VPAs recommend, for one replica", Amounts: true,
		Head: []string{"Container", "CPU request", "Used", "VPA", "Memory request", "Used", "VPA"}}
	withVPA := map[[3]string][]ranking.Container{}
	for _, w := range r.Reading.Workloads {
		if r.Reading.HasVPA(w) {
			withVPA[[3]string{w.Namespace, w.Kind, w.Name}] = w.Containers
		}
	}
	for _, row := range r.BySpare {
		for _, c := range withVPA[[3]string{row.Namespace, row.Kind, row.Name}] {
			t.Rows = append(t.Rows, []string{workloadName(row) + " " + clean(c.Name),
				trial.CPU.Text(int64(c.CPURequest)), orUnknown(c.UsedCPU, millicores), orUnknown(c.VPACPU, millicores),
				trial.Memory.Text(int64(c.MemoryRequest)), orUnknown(c.UsedMemory, units.Memory), orUnknown(c.VPAMemory, units.Memory)})
		}
	}
	return t
}

// millicores may be 0, unlike a setting.
func millicores(m scenarios.MilliCPU) string { return units.Cores(m.Cores()) }

// vpaHint is empty unless the cluster could gather more recommendations.
func vpaHint(r ranking.Ranking) string {
	missing := len(slices.DeleteFunc(r.Reading.MissingVPAs(), func(v ranking.VPA) bool {
		return slices.ContainsFunc(r.Proposals, func(p trial.Proposal) bool {
			return p.Missing == "" && p.Namespace == v.Namespace && p.Kind == v.TargetKind && p.Name == v.TargetName
		})
	}))
	if r.Reading.VPAs == nil || missing == 0 {
		return ""
	}
	return fmt.Sprintf("No VPA gathers data on %s; --output vpa prints VPAs in mode Off, which change no Pod.", units.Count(missing, "workload"))
}

// ScanVPAs writes a VerticalPodAutoscaler in mode Off for each workload that has none.
func ScanVPAs(w io.Writer, r ranking.Ranking) error {
	var b strings.Builder
	missing := r.Reading.MissingVPAs()
	switch {
	case r.Reading.VPANotInstalled:
		b.WriteString("# This cluster has no VerticalPodAutoscaler. Install it before you apply these.\n")
	case r.Reading.VPAs == nil:
		return errors.New("it is not known which workloads have a VPA: " +
			"that takes the RBAC permission to list verticalpodautoscalers. \"plimsoll scan\" says what failed")
	case len(missing) == 0:
		b.WriteString("# No running workload lacks a VPA.\n")
	}
	for _, v := range missing {
		text, err := yamlText(map[string]any{"apiVersion": "autoscaling.k8s.io/v1", "kind": "VerticalPodAutoscaler",
			"metadata": map[string]string{"name": v.Name, "namespace": v.Namespace},
			"spec": map[string]any{"updatePolicy": map[string]string{"updateMode": "Off"},
				"targetRef": map[string]string{"apiVersion": v.TargetVersion(), "kind": v.TargetKind, "name": v.TargetName}}})
		if err != nil {
			return fmt.Errorf("write a VPA: %w", err)
		}
		b.WriteString("---\n" + text)
	}
	return write(w, b.String())
}
