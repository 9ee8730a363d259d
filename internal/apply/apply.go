// Package apply makes the values of a search permanent. incluster/ writes them to a cluster, and gitops/ to a Git checkout. Both take
// their refusals from here: apply.go has those that the report alone shows, and fit.go those that need the workload.
package apply

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// The words of --allow.
const (
	AllowCluster     = "cluster"
	AllowImage       = "image"
	AllowAge         = "age"
	AllowResources   = "resources"
	AllowAutoscalers = "autoscalers"
	AllowHeap        = "heap"
	AllowUntested    = "untested"
	AllowBelowTest   = "below-test"
	// These are only for a checkout.
	AllowDerived    = "derived"
	AllowContainers = "containers"
	AllowReaders    = "readers"
	AllowGenerated  = "generated"
	AllowIgnored    = "ignored"
	AllowDeclined   = "declined"
	AllowEarly      = "early"
)

// CheckAllowed refuses a word that is none of these.
func CheckAllowed(words []string) error {
	known := []string{AllowCluster, AllowImage, AllowAge, AllowResources, AllowAutoscalers, AllowHeap, AllowUntested,
		AllowDerived, AllowContainers, AllowReaders, AllowGenerated, AllowIgnored, AllowDeclined, AllowBelowTest,
		AllowEarly}
	for _, word := range words {
		if word != "" && !slices.Contains(known, word) {
			return fault.BadInput(fmt.Errorf("--allow: %q given; allowed: %s", word, strings.Join(known, ", ")))
		}
	}
	return nil
}

// Result is a search whose values may be written, if they fit the workload.
type Result struct {
	Report   reports.Run
	Settings trial.Settings
	// Target gets the values. Its namespace is empty if neither the report nor the user names one.
	Target deployed.Target
	// Allow are the words for what need not fit.
	Allow []string

	// unmeasured says why the result is not known to be about the workload that gets it. ForProduction sets it.
	unmeasured error
	// left are the values in Settings that ForProduction has left as the workload has them. No trial ran with them.
	left []trial.ProposedValue
}

// Whole is a report, with a result for each workload that gets new values: one, unless it is about an application.
type Whole struct {
	Report  reports.Run
	Results []Result
}

// Read reads the report at path. namespace replaces that of the report, unless it is empty.
func Read(path, namespace string, allow []string) (w Whole, err error) {
	if w.Report, err = reportdir.ReadReport(path); err != nil {
		return w, err
	}
	if step := w.Report.Result; step != nil && step.Result != nil {
		// If the test has values too, the user is told why they can't be applied.
		wanted := step.Result.Settings == nil || slices.Contains(allow, AllowUntested)
		if p := step.Result.Untested; p != nil && p.Missing == "" && wanted {
			return FromProposal(*p, namespace, allow)
		}
	}
	runs := slices.DeleteFunc(w.Report.Parts(), reports.Run.Kept)
	if len(runs) == 0 {
		runs = []reports.Run{w.Report}
	}
	for _, run := range runs {
		r, err := resultOf(run, path, namespace, allow)
		if err != nil {
			return w, err
		}
		w.Results = append(w.Results, r)
	}
	return w, nil
}

func resultOf(run reports.Run, path, namespace string, allow []string) (r Result, err error) {
	r.Report, r.Allow = run, allow
	if r.Settings, err = Applicable(r.Report, path); err != nil {
		return r, err
	}
	err = r.setTarget(path, namespace)
	return r, err
}

// setTarget takes the workload of the report, which source names in errors.
func (r *Result) setTarget(source, namespace string) (err error) {
	w := r.Report.File.Workload
	isOther := namespace != "" && w.Namespace != "" && namespace != w.Namespace
	if isOther && r.Untested() != nil && !slices.Contains(r.Allow, AllowCluster) { // ForProduction guards tested values
		other := fmt.Errorf("-n %s given, but %s is for namespace %s", namespace, source, w.Namespace)
		return fault.WithRemedy(fault.BadInput(other), fault.Allow("leave out -n, or", AllowCluster))
	}
	r.Target, err = deployed.ParseTarget(cmp.Or(namespace, w.Namespace), w.Object)
	return err
}

// Applicable are the settings of the containers that were searched. A live workload gets only what was confirmed under
// the user's own traffic. path names the report in errors.
func Applicable(r reports.Run, path string) (trial.Settings, error) {
	switch assumed := r.File.Traffic.Assumed; {
	case r.File.Workload.Kind == scenarios.Docker:
		return nil, fault.BadInput(fmt.Errorf("%s is from a container engine; confirm it in the cluster first: plimsoll tune deploy/NAME --from %[1]s", path))
	case r.Simulated || r.File.Workload.Kind != scenarios.Kubernetes:
		return nil, fault.BadInput(fmt.Errorf("%s is not about a workload in a cluster", path))
	case r.Result == nil || !r.Result.Result.Verified:
		return nil, fmt.Errorf("%s has no confirmed limits, so nothing is applied; run \"plimsoll tune\" to its end", path)
	case len(assumed) > 0:
		return nil, fault.WithRemedy(fmt.Errorf("nothing is applied: plimsoll assumed the %s of %s, and a health check does less than the service; set them in its file",
			strings.Join(assumed, " and "), path), fault.Remedy{Flag: "--rate", Text: ", or tune again with --path and --rate"})
	}
	return searchedSettings(r), nil
}

func searchedSettings(r reports.Run) trial.Settings {
	return slices.DeleteFunc(slices.Clone(r.Result.Result.Settings), func(s trial.ContainerSettings) bool {
		return !slices.ContainsFunc(r.Goal.Limits, func(l trial.Searched) bool { return l.Container == s.Container })
	})
}
