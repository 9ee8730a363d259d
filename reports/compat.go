package reports

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// Compat is what was found about one workload and the autoscalers, budgets, ranges and quotas around it.
type Compat struct {
	autoscaling.Report
	// Combination of autoscalers that fits the trials; null without trials.
	Combination *autoscaling.Combination `json:"combination"`
	// Coexistence is the verdict on the trial with the autoscalers; null if none was run.
	Coexistence *autoscaling.Coexistence `json:"coexistence"`
}

// checkedRules is empty if all were checked. The other formats say which were not, and why.
func checkedRules(r autoscaling.Report) string {
	open := map[string]bool{}
	for _, u := range r.Unchecked {
		open[u.Rule] = true
	}
	if len(open) == 0 {
		return ""
	}
	all := len(autoscaling.Rules())
	return fmt.Sprintf(" (%d of %d rules checked)", all-len(open), all)
}

// tally is like "1 error, 2 warnings, 1 info".
func tally(r autoscaling.Report) string {
	var parts []string
	for _, s := range []autoscaling.Severity{autoscaling.Error, autoscaling.Warning, autoscaling.Info} {
		n := lists.Count(r.Findings, func(f autoscaling.Finding) bool { return f.Severity == s })
		if n > 0 {
			text := fmt.Sprintf("%d info", n)
			if s != autoscaling.Info {
				text = units.Count(n, string(s))
			}
			parts = append(parts, text)
		}
	}
	return cmp.Or(strings.Join(parts, ", "), "no conflicts")
}

// uncheckedLines has one line per reason.
func uncheckedLines(r autoscaling.Report) []string {
	var reasons []string
	kinds, rules := map[string][]string{}, map[string][]string{}
	for _, u := range r.Unchecked {
		reasons = lists.AppendNew(reasons, u.Why)
		if u.Kind != "" {
			kinds[u.Why] = lists.AppendNew(kinds[u.Why], string(u.Kind))
		}
		rules[u.Why] = lists.AppendNew(rules[u.Why], u.Rule)
	}
	var lines []string
	for _, why := range reasons {
		line := fmt.Sprintf("not fully checked: %s (", strings.Join(rules[why], ", "))
		if len(kinds[why]) > 0 {
			line += strings.Join(kinds[why], ", ") + ": "
		}
		lines = append(lines, line+clean(why)+")")
	}
	return lines
}

// combinationLine says what one Pod handles, and how that is known.
func combinationLine(k autoscaling.Combination) string {
	return fmt.Sprintf("One Pod handles %s (%s).", units.Rate(k.Limit), clean(k.From))
}

// combinationNotes returns the sentences on the plan for the peak, on a queue and on the VPA.
func combinationNotes(k autoscaling.Combination) (all []string) {
	if k.Plan != nil {
		all = planLines(peakNeeds(*k.Plan), "should keep", *k.Plan)
	}
	if k.Max > 0 && (k.Plan == nil || !k.Plan.OwnTarget) {
		all = append(all, suggestionText(k))
	}
	if k.Predictive != "" {
		all = append(all, k.Predictive)
	}
	for _, c := range k.Compared {
		all = append(all, c.Text)
	}
	return all
}

// patchCommand is the kubectl command that applies a patch saved as file. Users paste it, so it is empty if a name has
// control characters.
func patchCommand(m autoscaling.Patch, file string) string {
	target := strings.ToLower(m.Object.Kind) + " " + shell.Word(m.Object.Name)
	target += shell.Flag("n", m.Object.Namespace).String()
	var command string
	switch m.How {
	case autoscaling.StrategicPatch:
		command = "kubectl patch " + target + " --patch-file " + shell.Word(file)
	case autoscaling.MergePatch:
		command = "kubectl patch " + target + " --type merge --patch-file " + shell.Word(file)
	case autoscaling.Create:
		command = "kubectl create -f " + shell.Word(file)
	case autoscaling.Delete:
		command = "kubectl delete " + target
	}
	command += shell.Flag("context", m.Context).String()
	if strings.ContainsFunc(command, printable.Unsafe) {
		return ""
	}
	return command
}

// WithCommand has the command of a patch as a comment. A whole manifest needs none.
func WithCommand(m autoscaling.Patch) string {
	if m.How == autoscaling.Create {
		return m.YAML
	}
	return "# " + patchCommand(m, "patch.yaml") + "\n" + m.YAML
}
