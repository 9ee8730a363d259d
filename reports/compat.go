package reports

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/printable"
	"github.com/plimsoll/plimsoll/internal/retired"
	"github.com/plimsoll/plimsoll/internal/units"
)

// FindingsVersion is the version of FindingsJSON and of "compat" in report.json. Within a version, fields are only
// added.
const FindingsVersion = 1

// Compat is what was found about one workload and the autoscalers, budgets, ranges and quotas around it.
type Compat struct {
	autoscaling.Report
	// Combination of autoscalers that fits the trials; null without trials.
	Combination *autoscaling.Combination `json:"combination"`
	// Coexistence is the verdict on the trial with the autoscalers; null if none was run.
	Coexistence *autoscaling.Coexistence `json:"coexistence"`
}

type compatField struct {
	SchemaVersion int `json:"schema_version"`
	Compat
}

func newCompatField(c *Compat) *compatField {
	if c == nil {
		return nil
	}
	return &compatField{FindingsVersion, *c}
}

type findingsDocument struct {
	SchemaVersion int      `json:"schema_version"`
	Workloads     []Compat `json:"workloads"`
}

// FindingsJSON writes {"schema_version": 1, "workloads": […]}.
func FindingsJSON(w io.Writer, all []Compat) error {
	var old []*retired.Compat
	for _, c := range all {
		old = append(old, new(retired.Compat).For(c.Findings))
	}
	return withRetired(w, findingsDocument{FindingsVersion, all}, map[string]any{"workloads": old}, false)
}

// FindingsText writes each finding with its reason and what to do, then what was not checked.
func FindingsText(w io.Writer, all []Compat, style Style) error {
	var b strings.Builder
	for i, c := range all {
		if i > 0 {
			b.WriteString("\n")
		}
		compatText(&b, c, style)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

func compatText(b *strings.Builder, c Compat, style Style) {
	b.WriteString(style.apply(Strong, Clean(c.Workload.String())) + " with its autoscalers, budgets and quotas: " + tally(c.Report) + checkedRules(c.Report) + "\n")
	for _, f := range c.Findings {
		findingText(b, f, style)
	}
	if len(c.Findings) > 0 {
		b.WriteString("  " + style.apply(Faint, c.Findings[0].Rule+" explained: "+c.Findings[0].Page()) + "\n")
	}
	important := c.Report
	important.Unchecked = slices.DeleteFunc(slices.Clone(c.Unchecked), func(u autoscaling.Unchecked) bool { return !u.Matters })
	for _, line := range uncheckedLines(important) {
		b.WriteString("  " + style.apply(Faint, line) + "\n")
	}
	combinationText(b, c, style)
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
		n := 0
		for _, f := range r.Findings {
			if f.Severity == s {
				n++
			}
		}
		if n > 0 {
			text := fmt.Sprintf("%d info", n)
			if s != autoscaling.Info {
				text = units.Count(n, string(s))
			}
			parts = append(parts, text)
		}
	}
	if len(parts) == 0 {
		return "no conflicts"
	}
	return strings.Join(parts, ", ")
}

func findingText(b *strings.Builder, f autoscaling.Finding, style Style) {
	role := map[autoscaling.Severity]Role{autoscaling.Error: Bad, autoscaling.Warning: Doubt, autoscaling.Info: Faint}[f.Severity]
	fmt.Fprintf(b, "  %s %-3s  %s  %s: %s\n", style.apply(role, fmt.Sprintf("%-7s", f.Severity)), f.Rule, Clean(f.Object.String()), Clean(f.Field), Clean(f.Value))
	fmt.Fprintf(b, "               %s\n", Clean(f.Why))
	fmt.Fprintf(b, "               → %s\n", Clean(f.Fix))
}

// uncheckedLines has one line per reason.
func uncheckedLines(r autoscaling.Report) []string {
	var reasons []string
	kinds, rules := map[string][]string{}, map[string][]string{}
	for _, u := range r.Unchecked {
		if !slices.Contains(reasons, u.Why) {
			reasons = append(reasons, u.Why)
		}
		if kind := string(u.Kind); kind != "" && !slices.Contains(kinds[u.Why], kind) {
			kinds[u.Why] = append(kinds[u.Why], kind)
		}
		if !slices.Contains(rules[u.Why], u.Rule) {
			rules[u.Why] = append(rules[u.Why], u.Rule)
		}
	}
	var lines []string
	for _, why := range reasons {
		line := fmt.Sprintf("not fully checked: %s (", strings.Join(rules[why], ", "))
		if len(kinds[why]) > 0 {
			line += strings.Join(kinds[why], ", ") + ": "
		}
		lines = append(lines, line+Clean(why)+")")
	}
	return lines
}

func combinationText(b *strings.Builder, c Compat, style Style) {
	if k := c.Combination; k != nil {
		fmt.Fprintf(b, "  %s\n", style.apply(Strong, combinationLine(*k)))
		for _, text := range append(combinationNotes(*k), k.Notes...) {
			fmt.Fprintf(b, "    %s\n", Clean(text))
		}
	}
	if x := c.Coexistence; x != nil {
		fmt.Fprintf(b, "  %s\n", style.apply(Strong, "with its autoscalers: "+judgement(x.Judgement)))
		for _, check := range x.Checks {
			fmt.Fprintf(b, "    %s: %s: %s\n", check.Name, judgement(check.Judgement), Clean(check.Why))
		}
	}
}

func combinationLine(k autoscaling.Combination) string {
	text := fmt.Sprintf("one Pod handles %s (%s)", units.Rate(k.Limit), Clean(k.From))
	if k.OnQuery == nil { // nothing can scale a DaemonSet
		return text
	}
	if k.OnHits == nil {
		return text + fmt.Sprintf(": a ScaledObject on hits at %s per Pod, %d to %d replicas", units.Number(k.Target), k.Min, k.Max)
	}
	return text + fmt.Sprintf(": an HPA on %s at %s per Pod, %d to %d replicas", Clean(k.Metric), units.Number(k.Target), k.Min, k.Max)
}

// combinationNotes has the replicas for each load, then notes on predictive scaling and the VPA.
func combinationNotes(k autoscaling.Combination) []string {
	var all []string
	for _, n := range k.Replicas {
		all = append(all, fmt.Sprintf("%s load %s: %s", n.Load, units.Rate(n.Hits), units.Count(n.Replicas, "replica")))
	}
	if k.Predictive != "" {
		all = append(all, k.Predictive)
	}
	for _, c := range k.Compared {
		all = append(all, c.Text)
	}
	return all
}

// PatchCommand is the kubectl command that applies a patch saved as file. Users paste it, so it is empty if a name has
// control characters.
func PatchCommand(m autoscaling.Patch, file string) string {
	target := strings.ToLower(m.Object.Kind) + " " + shell(m.Object.Name)
	if m.Object.Namespace != "" {
		target += " -n " + shell(m.Object.Namespace)
	}
	var command string
	switch m.How {
	case autoscaling.StrategicPatch:
		command = "kubectl patch " + target + " --patch-file " + shell(file)
	case autoscaling.MergePatch:
		command = "kubectl patch " + target + " --type merge --patch-file " + shell(file)
	case autoscaling.Create:
		command = "kubectl create -f " + shell(file)
	case autoscaling.Delete:
		command = "kubectl delete " + target
	}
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
	return "# " + PatchCommand(m, "patch.yaml") + "\n" + m.YAML
}

// FindingsMarkdown writes findings for a merge request, with patches folded.
func FindingsMarkdown(w io.Writer, all []Compat) error {
	var b strings.Builder
	for _, c := range all {
		fmt.Fprintf(&b, "## %s: %s\n\n", markdown(c.Workload.String()), tally(c.Report))
		findingsMarkdown(&b, c)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// compatMarkdown takes one line if there is nothing to report.
func compatMarkdown(b *strings.Builder, r Run) {
	c := r.Compat
	switch {
	case c == nil:
	case len(c.Findings) == 0 && !c.Inconclusive() && c.Combination == nil && c.Coexistence == nil:
		fmt.Fprintf(b, "\nAutoscalers, budgets and quotas: %s%s\n", tally(c.Report), checkedRules(c.Report))
	default:
		fmt.Fprintf(b, "\n### Autoscalers, budgets and quotas: %s\n\n", tally(c.Report))
		findingsMarkdown(b, *c)
	}
}

func findingsMarkdown(b *strings.Builder, c Compat) {
	if len(c.Findings) > 0 {
		g := grid{Head: []string{"Severity", "Rule", "Object", "Found", "Why", "What to do"}}
		for _, f := range c.Findings {
			g.Rows = append(g.Rows, []string{string(f.Severity), f.Rule, f.Object.String(), f.Field + ": " + f.Value, f.Why, f.Fix})
		}
		text := g.markdown()
		for _, f := range c.Findings {
			text = strings.Replace(text, "| "+f.Rule+" |", "| ["+f.Rule+"]("+f.Page()+") |", 1)
		}
		b.WriteString(text + "\n")
	}
	for _, line := range uncheckedLines(c.Report) {
		fmt.Fprintf(b, "- %s\n", markdown(line))
	}
	if k := c.Combination; k != nil {
		fmt.Fprintf(b, "\n**%s**\n\n", markdown(combinationLine(*k)))
		for _, text := range append(combinationNotes(*k), k.Notes...) {
			fmt.Fprintf(b, "- %s\n", markdown(text))
		}
	}
	if x := c.Coexistence; x != nil {
		fmt.Fprintf(b, "\n**With its autoscalers: %s**\n\n", judgement(x.Judgement))
		for _, check := range x.Checks {
			fmt.Fprintf(b, "- %s: %s: %s\n", check.Name, judgement(check.Judgement), markdown(check.Why))
		}
	}
	for i, m := range patchesOf(c) {
		fmt.Fprintf(b, "\n<details><summary>%s</summary>\n\n```yaml\n# %s\n%s```\n\n</details>\n", markdown(m.Label), Clean(m.Command(i)), fenced(m.Patch.YAML))
	}
	b.WriteString("\n")
}

// fenced keeps text from ending its code block.
func fenced(text string) string { return strings.ReplaceAll(text, "```", "` ` `") }

type labelledPatch struct {
	Label string
	Patch autoscaling.Patch
}

// Command assumes that each patch is saved in a file of its own.
func (m labelledPatch) Command(i int) string {
	return PatchCommand(m.Patch, fmt.Sprintf("fix-%d.yaml", i+1))
}

// patchesOf has each patch once, in the order of the findings, then the suggested autoscalers.
func patchesOf(c Compat) []labelledPatch {
	var all []labelledPatch
	add := func(label string, m *autoscaling.Patch) {
		if m == nil || slices.ContainsFunc(all, func(o labelledPatch) bool { return o.Patch == *m }) {
			return
		}
		all = append(all, labelledPatch{label, *m})
	}
	for _, f := range c.Findings {
		add(f.Rule+": "+f.Fix, f.Patch)
	}
	if k := c.Combination; k != nil {
		add("an HPA on hits per second", k.OnHits)
		add("an HPA on CPU", k.OnCPU)
		add("a ScaledObject for KEDA, on hits per second", k.OnQuery)
		add("a VPA that keeps to what was recommended", k.VPA)
	}
	return all
}
