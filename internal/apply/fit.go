package apply

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
)

// maxAge is that of a result: traffic and data change, also if the image does not.
const maxAge = 30 * 24 * time.Hour

// UntestedWarning is said of values that no load test has run at.
const UntestedWarning = "these values rest on production alone: no load test has confirmed them"

// Fit is what speaks against a result on a workload.
type Fit struct {
	// Autoscalers are the changes that the autoscalers need, as they are now.
	Autoscalers []trial.AutoscalerChange

	allowed []string
	// ofSearch are the warnings of the result itself.
	ofSearch   []string
	warnings   []string
	mismatches []mismatch
	// unread are the kinds of object that may act on the workload, and could not be read.
	unread []string
}

// mismatch stops the change, unless the user allows its word.
type mismatch struct{ word, why string }

// Warn adds what the user should act on. The text says how.
func (f *Fit) Warn(format string, args ...any) {
	f.warnings = append(f.warnings, fmt.Sprintf(format, args...))
}

// Refuse adds a reason not to write the result, which the user may allow with word.
func (f *Fit) Refuse(word, format string, args ...any) {
	f.mismatches = append(f.mismatches, mismatch{word, fmt.Sprintf(format, args...)})
}

// Fit compares the result with the workload of s, as a cluster has it or a checkout renders it. now is what its containers have, counted
// as the search did. What a report lacks is only a warning. A new refusal is one more check here.
func (r Result) Fit(s autoscaling.Snapshot, now trial.Settings, today time.Time) Fit {
	f := Fit{allowed: r.Allow}
	f.ofSearch = append(reports.LaunchWarnings(r.Report), r.Report.Result.Result.Warnings...)
	if r.Untested() != nil && s.Origin != nil { // for a checkout, the caller says it once for all workloads
		f.ofSearch = []string{UntestedWarning}
	}
	f.checkAge(r.Report.Started, today)
	f.checkImages(r, s)
	onlyRaises := r.Untested() == nil && r.WhyOnlyRaises() != nil
	if !onlyRaises && f.checkCluster(r, s) {
		f.checkResources(r, s, now)
	}
	if !r.Target.Ends() {
		f.checkAutoscalers(r.Report, r.measured(), s)
	}
	f.checkReplicas(r.Report, s)
	f.checkHeaps(r, s, now)
	f.checkRollout(r, s.Workload, now)
	return f
}

func (f *Fit) checkAge(started, today time.Time) {
	switch age := today.Sub(started); {
	case started.IsZero():
		f.Warn("the report does not say when the search ran; tune again if it is older than a month")
	case age > maxAge:
		f.Refuse(AllowAge, "the search ran %.0f days ago, on %s", age.Hours()/24, started.Format(time.DateOnly))
	}
}

// checkImages refuses a result for another image. Untested values fit any image of a checkout: they rest on all
// releases of the last weeks, and many teams set the tag outside Git.
func (f *Fit) checkImages(r Result, s autoscaling.Snapshot) {
	tested := r.Report.Origin
	if tested == nil {
		f.Warn("the report does not say which cluster and image were tested; check that they are the same, or tune again")
		return
	}
	difference := "container %s was tested with %s, and runs %s"
	switch inCheckout := s.Origin == nil; {
	case r.Untested() != nil && inCheckout:
		return
	case r.Untested() != nil:
		difference = "container %s ran %s when its usage was read, and runs %s"
	case inCheckout:
		difference = "container %s was tested with %s, and the checkout has %s"
	}
	for _, c := range s.Workload.Containers {
		if release := r.Report.Goal.Release; release != nil && s.Origin == nil && release.Replaced[c.Name] == c.Image {
			continue // a pipeline sets the image when it deploys the manifests
		}
		if was, known := tested.Images[c.Name]; known && was != c.Image {
			f.Refuse(AllowImage, difference, c.Name, was, c.Image)
		}
	}
}

// checkCluster returns false if the search tested another object, whose requests and limits were never those of this one.
func (f *Fit) checkCluster(r Result, s autoscaling.Snapshot) (same bool) {
	switch was, is := r.Report.Origin, s.Origin; {
	case is == nil: // a checkout does not say where it is deployed
		return !slices.Contains(r.Allow, AllowCluster)
	case was != nil && was.UID != is.UID && was.Server != is.Server:
		f.Refuse(AllowCluster, "the search ran in the cluster at %s", was.Server)
		return false
	}
	return r.Report.File.Workload.Namespace == s.Workload.Namespace
}

// checkResources refuses a value that is neither the one before the search nor its result: somebody has set it since.
func (f *Fit) checkResources(r Result, s autoscaling.Snapshot, now trial.Settings) {
	before := r.Report.Goal.Before
	difference := "%s %s was %s when the search began, and is %s now"
	if r.Untested() != nil && s.Origin == nil {
		difference = "%s %s is %s in the cluster, and %s in Git"
	}
	for _, c := range r.Settings {
		if _, known := before.Of(c.Container); !known {
			continue
		}
		for _, resource := range []trial.Resource{trial.CPU, trial.Memory} {
			l := trial.Limit{Container: c.Container, Resource: resource}
			compare := func(bound string, value func(trial.Settings) int64) {
				if is := value(now); is != value(before) && is != value(r.Settings) {
					f.Refuse(AllowResources, difference, l, bound, resource.Text(value(before)), resource.Text(is))
				}
			}
			compare("request", func(s trial.Settings) int64 { return cmp.Or(s.Request(l), s.Limit(l)) }) // as the cluster fills it in
			compare("limit", func(s trial.Settings) int64 { return s.Limit(l) })
		}
	}
}

// checkHeaps refuses a memory limit that a heap may outgrow. A heap that can't be read may outgrow any lower limit,
// unless the result has measured the workload with that heap.
func (f *Fit) checkHeaps(r Result, s autoscaling.Snapshot, now trial.Settings) {
	for _, c := range s.Workload.Containers {
		memory := trial.Limit{Container: c.Name, Resource: trial.Memory}
		if !r.Report.Goal.Derives(memory) {
			continue
		}
		limits, _ := r.Settings.Of(c.Name)
		for _, a := range runtimes.Overflowing(limits, c.Env, c.Command) {
			f.Refuse(AllowHeap, "%s of container %s is %s: %s", a.Setting, c.Name, cmp.Or(a.Now, "not set"), a.Why)
		}
		fallsBlindly := r.unmeasured != nil && r.Falls(memory, trial.LimitSetting, now, false)
		for _, name := range slices.Sorted(maps.Keys(c.Env)) {
			if c.Env[name] == runtimes.Unread && fallsBlindly {
				f.Refuse(AllowHeap, "%s of container %s can't be read, and may set a larger heap", name, c.Name)
			}
		}
	}
}

// checkAutoscalers judges the result by the rules of compat, as the autoscalers are now. An error that the present values have too is not the
// result's fault. Heap settings, R20, are judged apart.
func (f *Fit) checkAutoscalers(report reports.Run, measured *autoscaling.Measured, s autoscaling.Snapshot) {
	before := autoscaling.Evaluate(s, nil).Findings
	after := autoscaling.Evaluate(s, measured)
	if len(report.Result.Result.Autoscalers) > 0 { // fitted anew: a patch repeats whole lists, which may have changed since
		set := autoscaling.Fit(s, measured)
		after, f.Autoscalers = set.Report, set.Changes
	} else if report.Result.Result.Untested != nil {
		for _, unseen := range autoscaling.Fit(s, measured).Changes {
			f.Refuse(AllowAutoscalers, "%s %s needs a new target, and the scan did not see it", unseen.Kind, unseen.Name)
		}
	}
	for _, found := range after.Findings {
		old := slices.ContainsFunc(before, found.Same)
		switch text := fmt.Sprintf("%s, %s: %s", found.Rule, found.Object, found.Why); {
		case found.Severity == autoscaling.Info, found.Rule == autoscaling.RuntimeRule, found.Untested:
		case found.Severity == autoscaling.Error && !old:
			f.Refuse(AllowAutoscalers, "%s; %s", text, found.Fix)
		case !s.Offline: // a checkout shows too little for warnings
			f.Warn("%s; %s", text, found.Fix)
		}
	}
	if s.Offline && report.Result.Result.Breaks() { // the checkout may lack what the search saw
		f.Refuse(AllowAutoscalers, "the values conflict with an autoscaler, as \"plimsoll report\" shows")
	}
	if !s.Offline {
		for _, u := range after.Unchecked {
			if u.Matters && !slices.Contains(f.unread, string(u.Kind)) {
				f.unread = append(f.unread, string(u.Kind))
			}
		}
	}
	if c := report.Compat; c != nil && c.Coexistence != nil && c.Coexistence.Judgement == trial.Fail {
		f.Refuse(AllowAutoscalers, "%s", reports.TogetherLine(*c.Coexistence, nil))
	}
}

// PodLevelChanges are those that the requests and limits of the Pod as a whole need beside the result; "" if none.
func (r Result) PodLevelChanges(s autoscaling.Snapshot) string {
	if s.Workload.PodLevel == nil {
		return ""
	}
	fields := kube.PodLevelFields(*s.Workload.PodLevel, autoscaling.OwnAfter(s, r.Report.Goal, r.Settings))
	return strings.Join(lists.Map(fields, kube.PodLevelField.String), ", ")
}

// Refusal is nil if all fits, or is allowed. words are all that --allow needs to write the result anyway.
func (f *Fit) Refusal() (words string, why error) {
	needed, reasons := slices.Clone(f.allowed), []string(nil)
	for _, m := range f.mismatches {
		if !slices.Contains(f.allowed, m.word) {
			needed, reasons = append(needed, m.word), append(reasons, printable.Line(m.why))
		}
	}
	if len(reasons) == 0 {
		return "", nil
	}
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(needed))), ","), errors.New(strings.Join(reasons, "; "))
}

// NeedsOnly reports whether allowing this one word would end every refusal.
func (f *Fit) NeedsOnly(word string) bool {
	return !slices.ContainsFunc(f.mismatches, func(m mismatch) bool {
		return m.word != word && !slices.Contains(f.allowed, m.word)
	})
}

// Text has each warning and mismatch, and begins with a line break.
func (f *Fit) Text() (text string) {
	if len(f.unread) > 0 {
		text = "\nNot checked, because they could not be read: " + strings.Join(f.unread, ", ")
	}
	for _, warning := range slices.Concat(f.ofSearch, f.warnings) {
		lines := strings.Split(warning, "\n")
		shown := document.Warning{Level: document.Warn, Text: lines[0], More: lines[1:]}
		text += "\n" + strings.TrimSuffix(shown.Wrapped(nil), "\n")
	}
	for _, m := range f.mismatches {
		if slices.Contains(f.allowed, m.word) {
			text += "\nallowed: " + printable.Line(m.why)
		} else {
			text += "\ndoes not fit: " + printable.Line(m.why)
		}
	}
	return text
}

// Warnings are those that the report lacks, and what does not fit although the user has allowed it.
func (f *Fit) Warnings() []string {
	all := lists.Map(f.warnings, func(text string) string { return strings.ReplaceAll(text, "\n", " ") })
	for _, m := range f.mismatches {
		if slices.Contains(f.allowed, m.word) {
			all = append(all, m.why)
		}
	}
	return all
}
