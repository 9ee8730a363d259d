package verify

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/evidence"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Config says which workload One checks.
type Config struct {
	// Production reaches the cluster and Prometheus.
	Production evidence.Source
	// Prompt asks the user which Prometheus to use if the cluster has several. It may be nil.
	Prompt evidence.Prompt
	// Report is the path of a saved search, which has the workload, the SLOs and the prediction. It may be empty.
	Report string
	// Object names the workload, such as deploy/web, if Report is empty.
	Object string
	// File is the scenario file of Object. If File is empty, the default file is used if it exists.
	File string
	// LookupEnv reads the variables that the scenario file names. Stdin is read if File is "-".
	LookupEnv func(string) (string, bool)
	Stdin     io.Reader
	// Since is the time of the change. If it is zero, the revisions of the workload tell the time.
	Since time.Time
}

// One returns whether the last change of a workload's requests and limits holds in production, and the figures that
// show it.
func One(ctx context.Context, c Config, listen event.Listener) (production.Verification, error) {
	var none production.Verification
	now := time.Now()
	if err := cmp.Or(checkSince(c.Since), c.Production.Metrics.Prometheus.Validate()); err != nil {
		return none, err
	}
	report, err := c.readReportOrFile(listen)
	if err != nil {
		return none, err
	}
	ctx, cancel := context.WithTimeout(ctx, evidence.HistoryTimeout)
	defer cancel()
	d, err := c.Production.Cluster.ReadDeployed(ctx, report.File.Workload)
	if err == nil {
		d, err = d.Serving(ctx)
	}
	if err != nil {
		return none, err
	}
	metrics, err := requirePrometheus(ctx, c.Production, c.Prompt, listen, d.Workload)
	if err != nil {
		return none, err
	}
	change, err := d.LastChange(ctx, c.Since, report.Goal.Before)
	if err != nil {
		return none, err
	}
	for _, t := range report.Trials { // a test finds a JVM that the image hides
		change.Heaps.Following = lists.AppendNew(change.Heaps.Following, t.Observation.JVMs...)
	}
	var notes []string
	predicted := predictionOf(report)
	if predicted != nil && !hasRecommendedValues(change.After, report) {
		if change.At.Before(report.Started) {
			return none, c.notAppliedError(report.File.Workload)
		}
		notes = append(notes, "The prediction is for the recommended requests and limits, and the workload has others.")
	}
	verification, err := production.Verify(ctx, metrics, d.Live, change, report.File, predicted, now)
	verification.Notes = append(verification.Notes, notes...)
	return verification, err
}

// notAppliedError returns the error for a workload that has not changed since the search in c.Report.
func (c Config) notAppliedError(w scenarios.Workload) error {
	const text = `%s has not changed since the search of %s; "plimsoll apply%s" puts its values on it, ` +
		`and "plimsoll verify %[1]s%[3]s" looks at the change before`
	return fmt.Errorf(text, w.Object, c.Report, c.Production.Cluster.ContextFlags(w.Namespace))
}

// checkSince returns an error if the value of --since is in the future.
func checkSince(since time.Time) error {
	if since.After(time.Now()) {
		return fault.BadInput(fmt.Errorf("--since: %s is in the future", since.Format(time.RFC3339)))
	}
	return nil
}
