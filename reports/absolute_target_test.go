package reports

import (
	"encoding/csv"
	"encoding/json"
	"slices"
	"strings"
	"testing"
)

// Both texts are the same change: as this version writes it, and as commit d3d276e3 did.
const (
	targetOfToday = `{"name":"CPU target in %","field":"spec.metrics[0].resource.target.averageUtilization",` +
		`"from":"70","to":"95","absolute_field":"spec.metrics[0].resource.target.averageValue",` +
		`"absolute_to":"700m","same_load":true}`
	earlierTarget = `{"name":"CPU target","field":"spec.metrics[0].resource.target.averageValue",` +
		`"from":"70%","to":"700m","percent":"95","same_load":true}`
)

func TestBothFormsOfAnAbsoluteTargetMeanTheSame(t *testing.T) {
	for _, written := range []string{targetOfToday, earlierTarget} {
		proposals, err := ReadScan([]byte(`{"scan_format":1,"proposals":[{"name":"web","autoscalers":` +
			`[{"kind":"HorizontalPodAutoscaler","name":"web","values":[` + written + `]}]}]}`))
		if err != nil {
			t.Fatal(err)
		}
		change := proposals[0].Autoscalers[0]
		value := change.Values[0]
		if again, _ := json.Marshal(value); string(again) != targetOfToday {
			t.Errorf("%s is written again as %s", written, again)
		}
		if got := value.AsAbsolute(); got.To != "700m" || !strings.HasSuffix(got.Field, ".averageValue") {
			t.Errorf("as an absolute target, %s is %+v", written, got)
		}
		if got := ChangeText(change); !strings.Contains(got, "CPU target 70% → 700m") {
			t.Errorf("people read %s as %q", written, got)
		}

		var table strings.Builder
		if err := proposalsCSV(&table, proposals); err != nil {
			t.Fatal(err)
		}
		rows, err := csv.NewReader(strings.NewReader(table.String())).ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		for column, want := range map[string]string{
			"autoscalers":      "HorizontalPodAutoscaler web: CPU target in % 70 → 95",
			"absolute_targets": "HorizontalPodAutoscaler web: CPU target 700m",
		} {
			if got := rows[1][slices.Index(rows[0], column)]; got != want {
				t.Errorf("for %s, the column %s has %q, want %q", written, column, got, want)
			}
		}
	}
}
