package cluster

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/runtimes"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
)

// The words of Config.Allow for Apply.
const (
	allowCluster     = "cluster"
	allowImage       = "image"
	allowAge         = "age"
	allowResources   = "resources"
	allowAutoscalers = "autoscalers"
	allowHeap        = "heap"
)

// MaxAge is that of a result: traffic and data change, also if the image does not.
const MaxAge = 30 * 24 * time.Hour

// fit is what speaks against a result on a workload.
type fit struct {
	warnings   []string
	mismatches []mismatch
	// autoscalers change together with the workload.
	autoscalers []trial.AutoscalerChange
}

// mismatch stops Apply, unless the user allows its word.
type mismatch struct{ word, why string }

func (f *fit) warn(format string, args ...any) {
	f.warnings = append(f.warnings, fmt.Sprintf(format, args...))
}

func (f *fit) refuse(word, format string, args ...any) {
	f.mismatches = append(f.mismatches, mismatch{word, fmt.Sprintf(format, args...)})
}

// fitOf compares the search in report, which found settings, with the workload of s, which has now. What a report lacks is only a warning.
func fitOf(report reports.Run, settings trial.Settings, s autoscaling.Snapshot, now trial.Settings, today time.Time) fit {
	result := *report.Result.Result
	f := fit{warnings: slices.Clone(result.Warnings)}
	switch age := today.Sub(report.Started); {
	case report.Started.IsZero():
		f.warn("the report does not say when the search ran")
	case age > MaxAge:
		f.refuse(allowAge, "the search ran %.0f days ago, on %s", age.Hours()/24, report.Started.Format(time.DateOnly))
	}
	if f.compareOrigin(report.Origin, *s.Origin, report.File.Workload.Namespace == s.Workload.Namespace) {
		for _, c := range settings {
			was, known := report.Goal.Before.Of(c.Container)
			if is, _ := now.Of(c.Container); known && is != was {
				f.refuse(allowResources, "the requests or limits of container %s were changed after the search", c.Container)
			}
		}
	}
	f.checkAutoscalers(report, s)
	f.checkReplicas(report, s)
	for _, c := range s.Workload.Containers {
		limits, _ := settings.Of(c.Name)
		if !report.Goal.Derives(trial.Limit{Container: c.Name, Resource: trial.Memory}) {
			continue
		}
		for _, a := range runtimes.Overflowing(limits, c.Env, c.Command) {
			f.refuse(allowHeap, "%s of container %s is %s: %s", a.Setting, c.Name, cmp.Or(a.Now, "not set"), a.Why)
		}
	}
	for _, a := range result.Advice {
		f.warn("apply does not change %s of container %s; a soak passed with %s", a.Setting, a.Container, cmp.Or(a.Suggest, "none"))
	}
	return f
}

// compareOrigin returns false if the search tested another object, whose requests and limits were never those of this one.
func (f *fit) compareOrigin(was *trial.Origin, is trial.Origin, sameNamespace bool) bool {
	if was == nil {
		f.warn("the report does not say which cluster and image were tested")
		return sameNamespace
	}
	for _, name := range slices.Sorted(maps.Keys(was.Images)) {
		if image, ok := is.Images[name]; ok && image != was.Images[name] {
			f.refuse(allowImage, "container %s was tested with %s, and runs %s", name, was.Images[name], image)
		}
	}
	if was.UID != is.UID && was.Server != is.Server {
		f.refuse(allowCluster, "the search ran in the cluster at %s", was.Server)
		return false
	}
	return sameNamespace
}

// checkAutoscalers judges the result by the rules of compat, as the cluster is now. An error that the present values have too is not the
// result's fault. Heap settings, R20, are judged apart.
func (f *fit) checkAutoscalers(report reports.Run, s autoscaling.Snapshot) {
	before := autoscaling.Evaluate(s, nil).Findings
	measured := autoscaling.FromTrials(report.File, report.Trials, *report.Result.Result)
	after := autoscaling.Evaluate(s, measured)
	if len(report.Result.Result.Autoscalers) > 0 { // fitted anew: a patch repeats whole lists, which may have changed since
		set := autoscaling.Fit(s, measured)
		after, f.autoscalers = set.Report, set.Changes
	}
	for _, found := range after.Findings {
		old := slices.ContainsFunc(before, found.Same)
		switch text := fmt.Sprintf("%s, %s: %s", found.Rule, found.Object, found.Why); {
		case found.Severity == autoscaling.Info, found.Rule == "R20":
		case found.Severity == autoscaling.Error && !old:
			f.refuse(allowAutoscalers, "%s; %s", text, found.Fix)
		default:
			f.warn("%s", text)
		}
	}
	if after.Inconclusive() {
		f.warn("not all autoscalers and quotas could be read; \"plimsoll compat\" says which")
	}
	if c := report.Compat; c != nil && c.Coexistence != nil && c.Coexistence.Judgement == trial.Fail {
		f.refuse(allowAutoscalers, "%s", reports.TogetherLine(*c.Coexistence, nil))
	}
}

// words are those of the mismatches, each once.
func (f fit) words() (all []string) {
	for _, m := range f.mismatches {
		if !slices.Contains(all, m.word) {
			all = append(all, m.word)
		}
	}
	return all
}

// text has a line for each warning and mismatch, and begins with a line break.
func (f fit) text(allowed []string) (text string) {
	for _, warning := range f.warnings {
		text += "\nwarning: " + reports.Clean(warning)
	}
	for _, m := range f.mismatches {
		if slices.Contains(allowed, m.word) {
			text += "\nallowed: " + reports.Clean(m.why)
		} else {
			text += "\ndoes not fit: " + reports.Clean(m.why)
		}
	}
	return text
}
