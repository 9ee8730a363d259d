package meaning

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
)

// Rate is a value that follows from the requests per second.
type Rate struct {
	// Factor is the value at one request per second: 60 for requests per minute.
	Factor float64
	// PerPod is true for the mean of the Pods, and false for their sum.
	PerPod bool
	// Window is the time that a query averages over; 0: not known.
	Window time.Duration
}

// Unit is "requests per minute".
func (r Rate) Unit() string {
	if name, ok := map[float64]string{1: "second", 60: "minute", 3600: "hour"}[r.Factor]; ok {
		return "requests per " + name
	}
	return "requests per " + units.Number(r.Factor) + " s"
}

func (r Rate) String() string {
	if r.PerPod {
		return "the " + r.Unit() + " of an average Pod"
	}
	return "the " + r.Unit() + " of all Pods"
}

// Reader reads the metrics of a workload. Its errors are reasons, for the user.
type Reader struct {
	// Workload is its name; empty: any.
	Workload string
	// Namespace is that of the workload; it may be empty.
	Namespace string
	// Vouched is true if the user says that the metric counts all requests. Then only its unit is read.
	Vouched bool
}

// Metric reads a rate that has only a name and labels, as in an HPA or from a recording rule.
func (r Reader) Metric(name string, matchers []Matcher) (Rate, error) {
	n := OfName(name, r.Workload)
	if err := r.counts(name, matchers); err != nil {
		return Rate{}, err
	}
	if n.Seconds == 0 && !r.Vouched {
		return Rate{}, fmt.Errorf("%s names no unit, such as per second", name)
	}
	return Rate{Factor: cmp.Or(n.Seconds, 1), PerPod: n.PerPod}, nil
}

// knownCounters count requests, although their words do not say so.
const knownCounters = "response_total grpc_server_handled_total grpc_server_started_total grpc_server_handling_seconds_count " +
	"grpc_server_call_duration_seconds_count http_server_duration_milliseconds_count"

// counts fails unless the series count each request of the workload once.
func (r Reader) counts(name string, matchers []Matcher) error {
	if r.Vouched {
		return nil
	}
	if err := OfName(name, r.Workload).allRequests(name); err != nil && !among(knownCounters, name) {
		return err
	}
	if _, err := r.whole(matchers); err != nil {
		return err
	}
	side := map[string]string{"istio_requests_total": "reporter", "istio_request_duration_milliseconds_count": "reporter",
		"request_total": "direction", "response_total": "direction"}[name]
	if side != "" && !slices.ContainsFunc(matchers, func(m Matcher) bool { return m.Label == side && !m.IsRegexp }) {
		return fmt.Errorf("%s may count a request twice without a matcher on %s", name, side)
	}
	return nil
}
