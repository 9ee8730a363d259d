// Package metric lists what an SLO can bound. scenarios reads an SLO by this table and trial judges it, so it imports nothing of
// ours. The values come from trial/reading.go.
package metric

// Name of a metric in saved runs.
type Name string

const (
	ResponseTime   Name = "response_time"   // a quantile of completion − planned start, e.g. "p99 < 200ms"
	ErrorRatio     Name = "errors"          // hits not ok over hits planned, 0–1; dropped and unfinished hits are errors
	ThrottledRatio Name = "throttled"       // throttled periods over periods of the busiest replica, 0–1
	ThroughputRate Name = "throughput"      // hits ok per second over hits offered per second, 0–1
	OOMKills       Name = "oom_kills"       // count, of a trial
	Restarts       Name = "restarts"        // count, of a trial; OOM kills are restarts too
	MemoryUse      Name = "memory_of_limit" // peak working set over memory limit, 0–1
	CPUUse         Name = "cpu_of_limit"    // CPU usage over CPU limit, 0–1
	Backlog        Name = "backlog"         // the most hits that were sent and not done, for each replica
	Query          Name = "query"           // of a Prometheus; a number in the user's unit
)

// Unit of a value: how it is read and written.
type Unit int

const (
	number  Unit = iota // of a metric that is not in the table
	Seconds             // "200ms"; scenarios.ParseSLO reads it for quantiles only
	Ratio               // 0–1: "0.1%"
	Count               // a whole number
)

// Metric is what a line of `slos:` can begin with.
type Metric struct {
	// Key is its name in the scenario file.
	Key  string
	Name Name
	Unit Unit
	// AtLeast: bounded from below.
	AtLeast bool
	Doc     string
}

// All metrics besides response times, which have a quantile as their key.
var All = []Metric{
	{"errors", ErrorRatio, Ratio, false, "the share of planned requests that failed, were dropped or did not finish"},
	{"throttled", ThrottledRatio, Ratio, false, "the share of CPU periods in which the busiest replica was throttled"},
	{"throughput", ThroughputRate, Ratio, true, "the share of planned requests that succeeded"},
	{"backlog", Backlog, Count, false, "the peak number of unfinished messages or requests per replica"},
	{"oom_kills", OOMKills, Count, false, "OOM kills in a trial"},
	{"restarts", Restarts, Count, false, "restarts in a trial; an OOM kill is a restart too"},
	{"memory", MemoryUse, Ratio, false, "the peak working set, as a share of the memory limit"},
	{"cpu", CPUUse, Ratio, false, "CPU usage, as a share of the CPU limit"},
}

// OfHits is true if the load alone answers it, without counters of containers.
func (n Name) OfHits() bool { return n == ResponseTime || n == ErrorRatio || n == ThroughputRate }

func (n Name) Unit() Unit {
	if n == ResponseTime {
		return Seconds
	}
	for _, m := range All {
		if m.Name == n {
			return m.Unit
		}
	}
	return number
}
