// Package autoscaling checks whether settings work together with the autoscalers, disruption budgets, quotas and LimitRanges around
// a workload. Its 22 rules, R1 to R22, are functions of a Snapshot, which kubernetes/snapshot reads, and of what trials measured.
// It also finds the Pods and the HPA that a peak needs (peak.go), suggests autoscalers (Combine), and plans
// and judges the trial beside them.
package autoscaling

import (
	"cmp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/trial"
)

type Rule struct {
	ID      string
	Title   string
	needs   []Kind // the kinds of object that it reads
	derived bool   // it needs derived settings
	check   func(view) []Finding
}

// RuntimeRule is about heap sizes and the like, which a search tests by itself.
const RuntimeRule = "R20"

// Rules are R1 to R22, in order.
func Rules() []Rule {
	return []Rule{
		{ID: "R1", Title: "an HPA and a VPA on the same resource", needs: []Kind{HPAs, VPAs}, check: spiral},
		{ID: "R2", Title: "an HPA on an average value of what a VPA controls", needs: []Kind{HPAs, VPAs}, check: sharedAverage},
		{ID: "R3", Title: "an HPA that can never scale out", needs: []Kind{HPAs, LimitRanges}, check: unreachableTarget},
		{ID: "R4", Title: "a changed request moves the HPA's scale-out point", needs: []Kind{HPAs}, derived: true, check: movedScaleOut},
		{ID: "R5", Title: "an HPA that scales too late", needs: []Kind{HPAs}, derived: true, check: lateScaleOut},
		{ID: "R6", Title: "a request that the HPA needs is missing", needs: []Kind{HPAs, LimitRanges}, check: missingRequest},
		{ID: "R7", Title: "replica bounds against quota, nodes and the VPA", needs: []Kind{HPAs, VPAs, Quotas, Nodes}, check: replicaBounds},
		{ID: "R8", Title: "a VPA or webhook that overrides the settings", needs: []Kind{VPAs, Pods, Webhooks}, check: overrides},
		{ID: "R9", Title: "settings outside what the VPA allows", needs: []Kind{VPAs}, check: outsidePolicy},
		{ID: "R10", Title: "limits that grow with the VPA's requests", needs: []Kind{VPAs, LimitRanges, Nodes}, check: growingLimits},
		{ID: "R11", Title: "settings against LimitRanges", needs: []Kind{LimitRanges, VPAs}, check: outsideRange},
		{ID: "R12", Title: "a rollout against ResourceQuotas", needs: []Kind{Quotas, Pods}, check: overQuota},
		{ID: "R13", Title: "a changed QoS class", derived: true, check: changedQoS},
		{ID: "R14", Title: "what a resize in place can't do", needs: []Kind{Version}, derived: true, check: resizeInPlace},
		{ID: "R15", Title: "a disruption budget that allows no disruption", needs: []Kind{PDBs, VPAs}, check: noDisruption},
		{ID: "R16", Title: "two autoscalers on one workload", needs: []Kind{HPAs, VPAs, ScaledObjects}, check: twoAutoscalers},
		{ID: "R17", Title: "sidecars and init containers that a VPA sees differently", needs: []Kind{VPAs, Pods}, check: sidecars},
		{ID: "R18", Title: "replicas or settings that GitOps will revert", needs: []Kind{HPAs}, check: reverted},
		{ID: "R19", Title: "an HPA on memory that is never released", needs: []Kind{HPAs}, check: memoryTarget},
		{ID: RuntimeRule, Title: "runtime settings that contradict the limits", check: runtimeSizes},
		{ID: "R21", Title: "probes that end a slow start", needs: []Kind{Pods}, check: startupBudget},
		{ID: "R22", Title: "resources of the Pod as a whole", check: podLevel},
	}
}

// Page explains the rule. It is a path in the source, as the manual has no public address.
func (f Finding) Page() string {
	return "docs/rules/" + strings.ToLower(f.Rule) + ".md"
}

type Severity string

// From the worst.
const (
	Error   Severity = "error"   // will break, or overwrite the derived settings
	Warning Severity = "warning" // may
	Info    Severity = "info"    // worth knowing
)

// Finding is one conflict.
type Finding struct {
	Rule     string   `json:"rule"` // R1 to R22
	Severity Severity `json:"severity"`
	Object   Ref      `json:"object"`
	Field    string   `json:"field"`
	Value    string   `json:"value"`
	Why      string   `json:"why"`
	Fix      string   `json:"fix"`
	Patch    *Patch   `json:"patch,omitempty"` // nil: a person has to choose the values
	// Untested: it follows from a CPU target whose trials could not be judged. The result of the search has the warning for that.
	Untested bool `json:"target_untested,omitempty"`
}

// Report is all rules evaluated on one workload.
type Report struct {
	Workload  Ref         `json:"workload"`
	Findings  []Finding   `json:"findings"` // the worst first
	Unchecked []Unchecked `json:"unchecked"`
	Unread    []Unread    `json:"unread"`
	Derived   bool        `json:"derived"` // derived settings were checked, not the present ones
}

// Unchecked is a rule that could not be checked, or not completely.
type Unchecked struct {
	Rule    string `json:"rule"`
	Kind    Kind   `json:"kind,omitempty"` // of object that could not be read
	Why     string `json:"why"`
	Matters bool   `json:"matters"` // the check is inconclusive
}

// Worst is empty if nothing was found.
func (r Report) Worst() Severity {
	if len(r.Findings) == 0 {
		return ""
	}
	return r.Findings[0].Severity
}

// Inconclusive is true if something that matters could not be read.
func (r Report) Inconclusive() bool {
	return slices.ContainsFunc(r.Unchecked, func(u Unchecked) bool { return u.Matters })
}

// Evaluate checks every rule, on the derived settings if there are any.
func Evaluate(s Snapshot, measured *Measured) Report { return newView(s, measured).evaluate() }

func (v view) evaluate() Report {
	s, measured := v.Snapshot, v.measured
	r := Report{Workload: s.Workload.Ref, Unread: s.Unread, Derived: measured != nil}
	for _, rule := range Rules() {
		for _, u := range s.Unread {
			if slices.Contains(rule.needs, u.Kind) {
				r.Unchecked = append(r.Unchecked, Unchecked{rule.ID, u.Kind, u.Why, u.Kind.Matters() && !s.Offline})
			}
		}
		if rule.derived && measured == nil {
			r.Unchecked = append(r.Unchecked, Unchecked{Rule: rule.ID, Why: "no recommended settings to compare with"})
			continue
		}
		for _, f := range rule.check(v) {
			f.Rule = rule.ID
			s.setContext(f.Patch)
			r.Findings = append(r.Findings, f)
		}
	}
	severities := []Severity{Error, Warning, Info}
	slices.SortStableFunc(r.Findings, func(a, b Finding) int {
		return cmp.Compare(slices.Index(severities, a.Severity), slices.Index(severities, b.Severity))
	})
	return r
}

var both = []trial.Resource{trial.CPU, trial.Memory}
