package reports

import (
	"encoding/json"
	"fmt"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// ChangeText is like "HorizontalPodAutoscaler web: CPU target in % 99 → 79".
func ChangeText(c trial.AutoscalerChange) string {
	var values []string
	for _, v := range lists.Map(c.Values, trial.ChangedValue.AsAbsolute) {
		text := v.Name + " " + v.From + " → " + v.To
		if v.From == "" {
			text = v.Name + " " + v.To
		}
		if v.SameLoad {
			text += " (it scales at the same load as today)"
		}
		values = append(values, text)
	}
	return clean(c.Kind + " " + c.Name + ": " + strings.Join(values, ", "))
}

// whyChanged returns the reason for a new value of an autoscaler, for a table. plan may be nil.
func whyChanged(v trial.ChangedValue, plan *trial.PeakPlan) string {
	switch {
	case v.SameLoad:
		return "it scales at the same load as today; apply sets it too"
	case plan != nil && v.IsBound:
		return fmt.Sprintf("for the Pods of the peak of %s; apply sets it too", units.Rate(plan.Peak))
	case plan != nil && plan.OwnTarget && v.OnCPU:
		return fmt.Sprintf("it adds a Pod at %s per Pod; apply sets it too", units.Rate(plan.AddsAt))
	}
	return fitsRequests
}

// confirmingLines are what the confirming trials showed, a sentence each.
func confirmingLines(r Run) (all []string) {
	result, _ := r.ended()
	if result.Verified && result.Outcome == trial.Derived {
		all = append(all, sentence(result.Why))
	}
	for _, e := range result.Evidence {
		if e.Warm != nil && result.Verified {
			all = append(all, fmt.Sprintf("The CPU request of %s was not tested as a limit.", e.Container))
		}
	}
	if result.Recovery != nil {
		all = append(all, sentence(fmt.Sprintf("%s (trial %d)", result.Recovery, result.Recovery.Trial)))
	}
	if s := result.Startup; s != nil && s.Ample > 0 {
		all = append(all, fmt.Sprintf("A start took %s, and %s with generous limits.", units.Startup(s.Took), units.Time(s.Ample)))
	}
	return append(all, coldLines(r)...)
}

func conflictText(c trial.Conflict) string {
	if c.New {
		return fmt.Sprintf("with these values: %s (%s)", c.Text, c.Rule)
	}
	return fmt.Sprintf("already today: %s (%s)", c.Text, c.Rule)
}

// autoscalerCommands apply the changes of autoscalers.
func autoscalerCommands(r Run) ([]string, error) {
	result, _ := r.ended()
	var all []string
	for _, c := range result.Autoscalers {
		if strings.Contains(c.Patch, fmt.Sprint(scenarios.Secret{})) {
			return nil, fmt.Errorf("%s %s holds a secret, which the report hides, so there is no patch for it; \"plimsoll apply\" can change it", clean(c.Kind), clean(c.Name))
		}
		var patch struct {
			Spec map[string]any `yaml:"spec" json:"spec"`
		}
		if err := yaml.Unmarshal([]byte(c.Patch), &patch); err != nil {
			return nil, fmt.Errorf("the patch of %s %s: %w", clean(c.Kind), clean(c.Name), err)
		}
		text, err := json.Marshal(patch)
		if err != nil {
			return nil, fmt.Errorf("the patch of %s %s: %w", clean(c.Kind), clean(c.Name), err)
		}
		all = append(all, fmt.Sprintf("kubectl patch %s --type merge -p %s%s", shell.Word(strings.ToLower(c.Kind)+"/"+c.Name), shell.Word(string(text)), whereFlags(r)))
	}
	return all, nil
}

// whereFlags lead kubectl to the workload's namespace and cluster. Each begins with a space.
func whereFlags(r Run) string {
	flags := shell.Flag("n", r.File.Workload.Namespace)
	if r.Origin != nil {
		flags = flags.With("context", r.Origin.Context)
	}
	return flags.String()
}

// BesidePatch names what Patch and HelmValues, which are for one object, leave out of the recommended set; empty: nothing.
// It also says if a memory limit does not survive a stall.
func BesidePatch(r Run) string {
	result, _ := r.ended()
	var lines []string
	commands, _ := autoscalerCommands(r) // without them the values are still named
	for i, c := range result.Autoscalers {
		if lines = append(lines, "These values need a change of "+ChangeText(c)); i < len(commands) {
			lines = append(lines, "  "+clean(commands[i]))
		}
	}
	return strings.Join(append(lines, failedStalls(r)...), "\n")
}
