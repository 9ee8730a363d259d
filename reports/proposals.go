package reports

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// basisText is for a cell of a table.
func basisText(b trial.Basis) string {
	if b == trial.OnToday {
		return "stays"
	}
	return clean(string(b))
}

// proposalBasis says what a whole proposal rests on.
func proposalBasis(p trial.Proposal) string {
	switch {
	case p.Missing != "" || len(p.Values) == 0:
		return "no values"
	case !p.Confirmed:
		return "production"
	case p.RestsOn() == trial.OnBoth:
		return "test and production"
	}
	return "test"
}

func proposalName(p trial.Proposal) string {
	return strings.TrimSpace(clean(p.Namespace + " " + p.Object()))
}

// valueName is like "CPU request".
func valueName(v trial.ProposedValue) string { return clean(v.Resource.Name() + " " + v.Setting) }

// amountText is "none" for a value that is not set.
func amountText(v trial.ProposedValue, amount int64) string { return clean(v.Resource.Text(amount)) }

func savingText(p trial.Proposal) string {
	return clean(signedMoney(p.Saving, scenarios.Prices{Currency: p.Currency}))
}

// withValues are the proposals that have new values.
func withValues(all []trial.Proposal) []trial.Proposal {
	return slices.DeleteFunc(slices.Clone(all), func(p trial.Proposal) bool { return p.Missing != "" })
}

// valuesTable has a row for each value of each container, and for what the autoscalers need.
func valuesTable(p trial.Proposal) document.Table {
	t := document.Table{Head: []string{"For", "Setting", "Now", "New", "Rests on", "Why"}}
	t.Amounts, t.Words = true, []int{1, 4, 5}
	last := ""
	add := func(owner string, cells ...string) {
		shown := owner
		if owner == last {
			shown = ""
		}
		last = owner
		t.Add(lists.Map(append([]string{shown}, cells...), clean)...)
	}
	for _, v := range p.Values {
		add(v.Container, valueName(v), amountText(v, v.Now), amountText(v, v.New), basisText(v.RestsOn), v.Why)
		if namesNobody := t.Rows[len(t.Rows)-1][0] == ""; namesNobody && v.New == v.Now {
			t.Minor()
		}
	}
	for _, c := range p.Autoscalers {
		for _, v := range lists.Map(c.Values, trial.ChangedValue.AsAbsolute) {
			owner := shortKind(c.Kind) + " " + c.Name
			add(owner, v.Name, cmp.Or(v.From, notSet), v.To, basisText(p.RestsOn()), whyChanged(v, nil))
			t.Essential()
		}
	}
	return t
}

const fitsRequests = "fits the new requests; apply sets it too"

// proposalsTable has the values of the first workloads. With onlyChanges it leaves out the values that stay.
func proposalsTable(all []trial.Proposal, workloads int, onlyChanges bool) document.Table {
	t := document.Table{Title: "Proposed from production, not tested", Amounts: true, Words: []int{1, 4}}
	t.Head = []string{"Workload", "Setting", "Now", "New", "Why"}
	all = slices.DeleteFunc(withValues(all), func(p trial.Proposal) bool { return onlyChanges && len(p.Changed()) == 0 })
	if len(all) > workloads {
		t.Note = fmt.Sprintf("and %d more: --output wide", len(all)-workloads)
	}
	for _, p := range all[:min(len(all), workloads)] {
		title := proposalName(p)
		for _, row := range valueRows(p, onlyChanges) {
			t.Add(append([]string{title}, row...)...)
			title = ""
		}
	}
	return t
}

// valueRows returns the name, today's amount, the new amount and the reason of each value, and then those of the
// autoscalers.
func valueRows(p trial.Proposal, onlyChanges bool) (rows [][]string) {
	add := func(cells ...string) { rows = append(rows, lists.Map(cells, clean)) }
	for _, v := range p.Values {
		if v.New != v.Now || !onlyChanges {
			add(qualifiedName(p, v), amountText(v, v.Now), amountText(v, v.New), v.Why)
		}
	}
	for _, c := range p.Autoscalers {
		for _, v := range lists.Map(c.Values, trial.ChangedValue.AsAbsolute) {
			add(shortKind(c.Kind)+" "+v.Name, cmp.Or(v.From, notSet), v.To, whyChanged(v, nil))
		}
	}
	return rows
}

// qualifiedName names the container too, if the workload has several.
func qualifiedName(p trial.Proposal, v trial.ProposedValue) string {
	if len(p.Today()) > 1 {
		return clean(v.Container) + " " + valueName(v)
	}
	return valueName(v)
}

// worthATest are the workloads that have values which a test could change, the most urgent first.
func worthATest(all []trial.Proposal) []trial.Proposal {
	worth := slices.DeleteFunc(slices.Clone(all), func(p trial.Proposal) bool {
		return !slices.ContainsFunc(p.WorthATest, func(r trial.TestReason) bool { return r.Kind != trial.ForEvidence })
	})
	saves := func(p trial.Proposal) float64 { return *cmp.Or(p.TestCouldSave, new(0.0)) }
	slices.SortStableFunc(worth, func(a, b trial.Proposal) int {
		return cmp.Or(b.Urgency()-a.Urgency(), cmp.Compare(saves(b), saves(a)))
	})
	return worth
}

func reasonTexts(p trial.Proposal) []string {
	return lists.Map(p.WorthATest, func(r trial.TestReason) string { return clean(r.Text) })
}

func worthATestTable(all []trial.Proposal) document.Table {
	t := document.Table{Title: "Worth a load test", Head: []string{"Workload", "Why"}}
	saves, _ := testCouldSave(all)
	if saves != nil {
		t.Head = slices.Insert(t.Head, 1, "Could save on memory")
	}
	for _, p := range worthATest(all) {
		row := []string{proposalName(p), strings.Join(reasonTexts(p), "\n")}
		if saves != nil {
			row = slices.Insert(row, 1, testSavingText(p))
		}
		t.Add(row...)
	}
	return t
}

// leftTable lists the workloads that others size. Those that the owners have chosen come first.
func leftTable(all []trial.Proposal) document.Table {
	t := document.Table{Title: "Left alone", Head: []string{"Workload", "Why"}}
	for _, to := range []trial.LeftTo{trial.LeftByOwners, trial.LeftToManager} {
		for _, p := range all {
			if p.Left == to {
				t.Add(proposalName(p), clean(p.Missing))
			}
		}
	}
	return t
}

// totalSaving is like "save $12.50 a month"; empty if no saving is known.
func totalSaving(all []trial.Proposal) string { return strings.Join(savingsByCurrency(all), ", and ") }

// savingsByCurrency returns words such as "save $12.50 a month" for each currency in which a saving is known.
func savingsByCurrency(all []trial.Proposal) (parts []string) {
	sums := map[string]float64{}
	for _, p := range all {
		if p.Saving != nil {
			sums[p.Currency] += *p.Saving
		}
	}
	for _, currency := range slices.Sorted(maps.Keys(sums)) {
		format := "save %s a month"
		if sums[currency] < 0 {
			format = "cost %s a month more"
		}
		parts = append(parts, clean(fmt.Sprintf(format, units.Money(math.Abs(sums[currency]), currency))))
	}
	return parts
}

// proposalFacts say once which workloads have no values for the same reason, and which containers are injected.
func proposalFacts(all []trial.Proposal) (facts []string) {
	var reasons, injected []string
	missing, withInjected := map[string][]string{}, 0
	for _, p := range all {
		if p.Missing != "" && p.Left == "" {
			reasons = lists.AppendNew(reasons, p.Missing)
			missing[p.Missing] = append(missing[p.Missing], proposalName(p))
		}
		injected, withInjected = lists.AppendNew(injected, p.Injected...), withInjected+min(len(p.Injected), 1)
	}
	for _, why := range reasons {
		facts = append(facts, clean(fmt.Sprintf("No values for %s: %s.", firstAndMore(missing[why]), why)))
	}
	if withInjected > 0 {
		facts = append(facts, clean(fmt.Sprintf("Injected into %s, and so in no manifest and without values: %s.",
			units.Count(withInjected, "workload"), strings.Join(injected, ", "))))
	}
	return facts
}

// firstAndMore is like "shop deployment/web and 9 more".
func firstAndMore(names []string) string { return units.FirstOf(names, 1) }

// warningTexts are those of the proposal, and the conflicts that the new values would bring.
func warningTexts(p trial.Proposal) []string {
	return append(lists.Map(p.Warnings, clean), conflictTexts(p)...)
}

func conflictTexts(p trial.Proposal) (all []string) {
	for _, c := range p.Conflicts {
		if c.New {
			all = append(all, clean(conflictText(c)))
		}
	}
	return all
}

// addUntested adds production's values to the result of a search that has found none.
func addUntested(d *document.Document, r Run) {
	result, _ := r.ended()
	p := result.Untested
	if p == nil {
		return
	}
	if result.Settings != nil {
		if len(p.Changed()) > 0 {
			d.Why, d.Next = append(d.Why, changesOf(*p)), append(d.Next, applyUntested(r))
		}
		return
	}
	d.Facts = proposalFacts([]trial.Proposal{*p})
	if p.Missing != "" {
		return
	}
	t := valuesTable(*p)
	t.Title, t.Head[3] = "From production alone", "Not tested"
	if d.Tables = []document.Table{t}; len(p.Changed()) == 0 {
		d.Tables, d.Facts = nil, append(d.Facts, "Production alone changes no request and no limit.")
		d.Safety = nil
		d.Detail(document.Section{Title: "Why they stay", Tables: []document.Table{t}})
	} else if total := totalSaving([]trial.Proposal{*p}); total != "" {
		d.Facts = append(d.Facts, "These CPU and memory requests would "+total+".")
	}
	d.Warn(warningTexts(*p)...)
	if len(r.Trials) == 0 {
		d.Next = afterLack(r)
	}
	if len(p.Changed()) > 0 {
		d.Next = append(d.Next, applyUntested(r))
	}
}

func applyUntested(r Run) document.Step {
	line := r.Saved.line("apply") + " --allow untested" + cmp.Or(r.Saved.Cluster, whereFlags(r))
	return document.Step{Command: line, Text: "rolls out production's values, if you want no test"}
}

// changesOf a proposal are one sentence, for a result whose table has the values of a test.
func changesOf(p trial.Proposal) string {
	var changes []string
	for _, v := range p.Values {
		if v.New != v.Now {
			changes = append(changes, qualifiedName(p, v)+" "+v.Resource.Text(v.New))
		}
	}
	return "From production alone, and not tested: " + strings.Join(changes, ", ") + "."
}

// ProposalOf has the values of a confirmed search. known is what production has shown of the workload; it may be empty.
func ProposalOf(r Run, known trial.Proposal) trial.Proposal {
	result, _ := r.ended()
	p := known
	p.Made, p.Origin, p.Confirmed, p.Missing, p.WorthATest = r.Started, r.Origin, result.Verified, "", nil
	p.Autoscalers, p.Conflicts, p.Values = result.Autoscalers, result.Conflicts, nil
	p.TestCouldSave, p.Warnings, p.Added, p.Left = nil, nil, 0, ""
	for _, a := range answersOf(r) {
		v := trial.ProposedValue{Limit: trial.Limit{Container: a.Container, Resource: a.Resource}, Setting: a.Setting}
		v.Now, v.New = a.Before, *cmp.Or(a.Recommended, &a.Before)
		v.RestsOn, v.Why = cmp.Or(a.RestsOn, trial.OnToday), winningFloor(r, a)
		p.Values = append(p.Values, v)
	}
	p.Saving, p.Currency = nil, r.Goal.Tuning.Prices.Currency
	if s := saving(r); s != nil && s.Before.Month != nil && s.After.Month != nil {
		p.Saving = new(math.Round(100*(*s.Before.Month-*s.After.Month)) / 100)
	}
	return p
}

func containersOf(p trial.Proposal) []string {
	return lists.Map(p.Today(), func(c trial.ContainerSettings) string { return c.Container })
}

func valueColumns() []string {
	return []string{"CPU request", "CPU limit", "Memory request", "Memory limit"}
}

// valueCells are for valueColumns. Each has a line for each container, like "500m → 120m".
func valueCells(p trial.Proposal) []string {
	lines := make([][]string, len(valueColumns()))
	for _, v := range p.Values {
		text := amountText(v, v.Now)
		if v.New != v.Now {
			text += " → " + amountText(v, v.New)
		}
		lines[columnOf(v)] = append(lines[columnOf(v)], text)
	}
	return lists.Map(lines, func(cell []string) string { return strings.Join(cell, "\n") })
}

func columnOf(v trial.ProposedValue) (column int) {
	if v.Resource != trial.CPU {
		column = 2
	}
	if v.Setting == trial.LimitSetting {
		column++
	}
	return column
}
