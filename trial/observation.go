package trial

import (
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Observation is everything measured in one trial. A nil pointer means "not known", never zero.
type Observation struct {
	// Start of the load; of the apply if there was none.
	Start time.Time `json:"start"`
	// Window is the judged time: the load after Warmup, the wait for replicas that never became Ready, or the log-in that failed.
	Window time.Duration `json:"window_ns"`
	Warmup time.Duration `json:"warmup_ns"`
	// Planned is the length of the scenario; Complete: all of it ran.
	Planned  time.Duration `json:"planned_ns"`
	Complete bool          `json:"complete"`
	// Settled: the trial might have gone on, and ended because the service had settled.
	Settled bool `json:"settled,omitempty"`
	// Job is nil for a service.
	Job *JobRun `json:"job,omitempty"`
	// Stopped says why the trial ended early.
	Stopped string `json:"stopped,omitempty"`
	// Startup of the slowest replica until Ready; nil if none was started.
	Startup *time.Duration `json:"startup_ns,omitempty"`
	// NeverReady: a replica did not become Ready in time, so there was no load.
	NeverReady bool `json:"never_ready"`
	// NotBegun is why there was no load although every replica was Ready: the service failed at a log-in or a setup.
	NotBegun string `json:"not_begun,omitempty"`
	// Refusal is why the last readiness probe of a replica that was not Ready failed.
	Refusal string `json:"refusal,omitempty"`
	// Refused are the kinds of hit whose first answer kept the load from beginning.
	Refused []KindLoad `json:"refused_kinds,omitempty"`
	// Applying is the time until the settings were in force and all replicas Ready; 0: not measured.
	Applying time.Duration `json:"applying_ns,omitempty"`
	// Fresh: every replica was started for this trial.
	Fresh bool `json:"fresh_replicas"`
	// Aged is absent unless the step has an Ageing. All other figures, except those of the start, are from after it.
	Aged *Aged `json:"aged,omitempty"`
	Load *Load `json:"load,omitempty"`
	// Reader of the counters; nil: Plimsoll itself, or not known.
	Reader *Place `json:"counters_read_by,omitempty"`
	// Containers by replica, then in the order of the file.
	Containers []ContainerUse `json:"containers"`
	// JVMs names the containers of Step.FullHeaps in whose log a JVM said that it obeys. Only a copy in a cluster has them.
	JVMs []string `json:"jvms,omitempty"`
	// Programs has an entry for each container whose running processes could be read.
	Programs []Program `json:"programs,omitempty"`
	// Kills that nobody asked for, in order of time.
	Kills []Kill `json:"kills,omitempty"`
	// Stall is absent unless the purpose of the trial was Stalled.
	Stall *StallRun `json:"stall,omitempty"`
	// Dependencies are absent unless a sidecar in a cluster has looked for them, as in the first trial of a search.
	Dependencies *Dependencies `json:"dependencies,omitempty"`
	// Isolated says whether the copy has talked only to Pods of the test.
	// It is absent without a sidecar or a fence.
	Isolated *bool `json:"isolated,omitempty"`
	// Goroutines has the creators of goroutines by container, with the least memory that those goroutines take. It is
	// absent unless the step dumps them.
	Goroutines map[string][]LeakPlace `json:"goroutines,omitempty"`
	// Live is what production had shown by the end of the trial.
	Live []LiveUse `json:"live,omitempty"`
	// Queries has the results for the SLOs on queries.
	Queries []QueryResult `json:"queries,omitempty"`
	// Peers that the workload called in the window, the busiest first; absent if nobody could see them.
	Peers []Peer `json:"peers,omitzero"`
	// Calls, the workloads that the load hardly reached, and the Startup of each by its name are known only of an application.
	Calls     []Call                   `json:"calls,omitempty"`
	Unreached []string                 `json:"unreached,omitempty"`
	Startups  map[string]time.Duration `json:"startups_ns,omitempty"`
	// Busy is how much of its CPU the fullest machine with a replica used in the window, 0–1. In a cluster only the Pods under test count.
	// Absent unless the step names its replicas.
	Busy *float64 `json:"machine_busy_ratio,omitempty"`
	// BusyWith says what else used the machine, or the node of a Pod. It is set only if that may have spoilt the trial.
	BusyWith string `json:"machine_busy_with,omitempty"`
	// LostToEvictions is the time of earlier tries of this trial, during which a Pod was evicted.
	LostToEvictions time.Duration `json:"lost_to_evictions_ns,omitempty"`
	// Seconds of load, warm-up included.
	Seconds []Second `json:"seconds,omitempty"`
	// Recovery from the burst is absent unless there was one, and the seconds that showed it are merged.
	Recovery *Recovery `json:"recovery,omitempty"`
	// Invalid holds every reason why this trial can't be judged.
	Invalid []Doubt `json:"invalid,omitempty"`
	// Closing is how long the last counters took to arrive after the load.
	Closing time.Duration `json:"closing_ns,omitempty"`
	// LeastWindow is the judged time that the source of the counters needs from now on; 0: any.
	LeastWindow time.Duration `json:"least_window_ns,omitempty"`
	// Notes are warnings; they don't make the trial invalid.
	Notes []string `json:"notes,omitempty"`
}

// QueryResult is the worst value of a Prometheus query in the window.
type QueryResult struct {
	// Text is that of its SLO.
	Text string `json:"slo"`
	// Value is nil if it is not known; then Unknown says why.
	Value   *float64 `json:"value"`
	Unknown string   `json:"unknown_reason,omitempty"`
}

// DoubtKind names a reason why a trial can't be judged.
type DoubtKind string

// The kinds of doubt.
const (
	GeneratorBound  DoubtKind = "generator_bound"
	CountersMissing DoubtKind = "counters_missing" // could not be read, or went backwards
	SettingsDiffer  DoubtKind = "settings_differ"  // the replicas did not have the settings under test
	NodeDisturbed   DoubtKind = "node_disturbed"   // node-wide OOM, pressure, eviction
	RestartUnseen   DoubtKind = "restart_unseen"   // cause not known
	NotReached      DoubtKind = "not_reached"      // the hits were answered, but not by the Pods under test
	StoppedByUser   DoubtKind = "interrupted"      // or by a deadline
	HitsRefused     DoubtKind = "hits_refused"     // before the load, for a mistake in the scenario file
	UnlikeLive      DoubtKind = "unlike_live"      // the copy does not do the work of the live Pods
	Elsewhere       DoubtKind = "elsewhere"        // the service runs outside its limits, or listens on another port
	tooShort        DoubtKind = "too_short"        // too few hits or periods
	LittleLoad      DoubtKind = "little_load"      // fewer hits than planned, which the service may have slowed down: a pass says nothing
	LittleCPU       DoubtKind = "little_cpu"       // requested, so that others may have taken it: it matters only if an SLO is missed far from every limit
)

// Doubt is one reason why a trial can't be judged.
type Doubt struct {
	Kind DoubtKind `json:"kind"`
	Text string    `json:"text"`
}

func (o Observation) Has(kind DoubtKind) bool {
	return slices.ContainsFunc(o.Invalid, func(d Doubt) bool { return d.Kind == kind })
}

// Quantile is one point of a latency distribution.
type Quantile struct {
	// Q is 0–1: 0.99 is p99.
	Q    float64       `json:"q"`
	Time time.Duration `json:"time_ns"`
	// AtLeast: the quantile falls among hits that never completed. Print "≥".
	AtLeast bool `json:"at_least,omitempty"`
}

// Place is where a load generator or a reader of counters ran, if not beside Plimsoll. Its times are already corrected.
type Place struct {
	// Where in words: "Pod shop/plimsoll-load-x on node a".
	Where string `json:"where"`
	// ClockOffset is how far its clock was ahead of Plimsoll's; nil: not known.
	ClockOffset *time.Duration `json:"clock_offset_ns,omitempty"`
	// ClockWithin is the error of ClockOffset, either way; nil: bounded on one side only.
	ClockWithin *time.Duration `json:"clock_within_ns,omitempty"`
}

// Load is what the generator offered, and the replies, over the judged window.
type Load struct {
	// From is where the generator ran; nil: beside Plimsoll.
	From *Place `json:"from,omitempty"`
	// Offered hits were planned, Achieved started, Throughput ok.
	Offered    float64 `json:"offered_hits_per_second"`
	Achieved   float64 `json:"achieved_hits_per_second"`
	Throughput float64 `json:"throughput_hits_per_second"`
	// Outcomes counts each of Hits once: ok, unexpected_status, unexpected_body, refused, reset, timeout, dropped, unfinished,
	// protocol, tls, resolve, exhausted.
	Outcomes map[string]int64 `json:"outcomes"`
	// Late hits were never sent, by the generator's fault; Hits does not count them.
	Hits int64 `json:"hits"`
	Late int64 `json:"late_hits,omitempty"`
	// Response time starts at the planned instant, and SLOs are judged on it. A hit that never completed counts with the longest
	// wait seen. Service time starts when the hit was sent (ok hits only). Lag is between the two. All ascend by Q.
	Response []Quantile `json:"response"`
	Service  []Quantile `json:"service"`
	Lag      []Quantile `json:"lag"`
	// Histogram of response times: HdrHistogram V2, compressed, base64; may be empty.
	Histogram   string `json:"response_hdr_v2,omitempty"`
	MaxInFlight int64  `json:"max_in_flight"`
	// Stages of the scenario within the window.
	Stages []StageLoad `json:"stages,omitempty"`
	// Replicas counts ok hits by replica; nil: not known.
	Replicas []int64 `json:"replica_hits_ok,omitempty"`
	// Kinds of hit in the order of the file; nil: not known.
	Kinds []KindLoad `json:"kinds,omitempty"`
	// LateLogin is how a log-in during the load failed or came too late, so that the service may have refused hits. Empty: none did.
	LateLogin string `json:"late_login,omitempty"`
	// NewCookies is nil if no reply set a new cookie, or if that is not known.
	NewCookies *NewCookies `json:"new_cookies,omitempty"`
}

// NewCookies counts the replies that set a cookie to a new value. The service may keep a session for each.
type NewCookies struct {
	// Replies that set one.
	Replies int64 `json:"replies"`
	// Cookie is the name of the one that was new most often.
	Cookie string `json:"cookie"`
	// SentBack is true if the traffic has users, who send their cookies back.
	SentBack bool `json:"sent_back,omitempty"`
}

// KindLoad is what the hits of one kind were answered with.
type KindLoad struct {
	Name string `json:"name"`
	// Hits of this kind, late ones left out; OK of them were answered as expected.
	Hits int64 `json:"hits"`
	OK   int64 `json:"ok_hits"`
	// ExtraHits were sent after the load, because this kind is rare; ExtraOK of them were answered as expected.
	ExtraHits int64 `json:"extra_hits,omitempty"`
	ExtraOK   int64 `json:"extra_ok_hits,omitempty"`
	// Statuses counts the replies by status of HTTP, or of gRPC (0–16).
	Statuses map[int]int64 `json:"replies_by_status"`
	// Unexpected is the first reply that did not count as ok: its status, and why it failed. Only old files have its
	// body. FirstError is that of the first hit without a reply. Either may be empty.
	Unexpected string `json:"first_unexpected_reply,omitempty"`
	FirstError string `json:"first_error,omitempty"`
	// UnexpectedStatus is the status of that first reply. ToLoginPage is true if it redirects to a log-in page.
	UnexpectedStatus int  `json:"first_unexpected_status,omitempty"`
	ToLoginPage      bool `json:"redirects_to_login_page,omitempty"`
	// ErrorPages counts the replies that failed as "a log-in page" or with "GraphQL errors".
	ErrorPages map[string]int64 `json:"error_pages,omitempty"`
	// Outcomes and Response are as for the whole load. They are absent unless an SLO names this kind.
	Outcomes map[string]int64 `json:"outcomes,omitempty"`
	Response []Quantile       `json:"response,omitempty"`
}

// StageLoad is Load for one stage.
type StageLoad struct {
	Offered    float64    `json:"offered_hits_per_second"`
	Throughput float64    `json:"throughput_hits_per_second"`
	Response   []Quantile `json:"response"`
}

// Quantile returns the response time at q; false if it was not recorded.
func (l *Load) Quantile(q float64) (Quantile, bool) {
	if l == nil {
		return Quantile{}, false
	}
	return lists.Find(l.Response, func(x Quantile) bool { return x.Q == q })
}

// ContainerUse is what one container of one replica used over the judged window.
type ContainerUse struct {
	Container string `json:"container"`
	Replica   int    `json:"replica"`
	// Limits as read back from where they are enforced; 0 is "not set".
	CPULimit    scenarios.MilliCPU `json:"cpu_limit_millicores"`
	MemoryLimit scenarios.Bytes    `json:"memory_limit_bytes"`
	// CPU is the mean; CPUP95 and CPUMax are of the rates between samples.
	CPU    *float64 `json:"cpu_cores"`
	CPUP95 *float64 `json:"cpu_p95_cores"`
	CPUMax *float64 `json:"cpu_max_cores"`
	// Warm is the CPU at the end of the trial. It is absent unless seconds of the trial are merged.
	Warm *WarmUse `json:"warm_cpu,omitempty"`
	// StartupCPU is the CPU time until Ready; nil if the container was not started for this trial.
	StartupCPU *float64 `json:"startup_cpu_seconds"`
	// Periods are nil without a CPU limit, or if they could not be read.
	Periods          *int64         `json:"cfs_periods"`
	ThrottledPeriods *int64         `json:"cfs_throttled_periods"`
	ThrottledTime    *time.Duration `json:"throttled_ns"`
	// StartupThrottled is throttled periods over periods until Ready, 0–1.
	StartupThrottled *float64 `json:"startup_throttled_ratio"`
	// MemoryPeak is the kernel's high-water mark, page cache included; nil if older than this trial. The others are the largest
	// samples.
	WorkingSet *scenarios.Bytes `json:"working_set_max_bytes"`
	MemoryPeak *scenarios.Bytes `json:"memory_peak_bytes"`
	AnonPeak   *scenarios.Bytes `json:"anon_peak_bytes"`
	FilePeak   *scenarios.Bytes `json:"file_peak_bytes"`
	MappedFile *scenarios.Bytes `json:"mapped_file_max_bytes"`
	// InHeap is the part of the peak of anonymous memory that lay in a heap. It is absent if that part is not known.
	InHeap scenarios.Bytes `json:"in_heap_bytes,omitempty"`
	// MappedBeside is the MappedFile of another replica on this node, under test or not. The kernel charges the pages
	// of a file to the replica that reads them first. Only in a cluster.
	MappedBeside *scenarios.Bytes `json:"mapped_file_beside_bytes,omitempty"`
	// Shared is what its memory would grow by if each forked process had its own copy of the pages that they share. Absent: not known.
	Shared *scenarios.Bytes `json:"shared_by_forks_bytes,omitempty"`
	// Refaults are file pages read back after reclaim, LimitHits allocations that ran into the limit. Both high: thrashing.
	Refaults  *int64 `json:"file_refaults"`
	LimitHits *int64 `json:"memory_limit_hits"`
	// MajorFaults had to wait for the disk to read code or a mapped file. They show thrashing where refaults are not counted.
	MajorFaults *int64 `json:"major_faults,omitempty"`
	// PSI "some" time over the window, 0–1; nil if the kernel has none.
	MemoryStall *float64 `json:"memory_pressure_ratio"`
	CPUStall    *float64 `json:"cpu_pressure_ratio"`
	// CPUWait is how long its threads waited for a CPU, in seconds a second; only where there is no CPUStall.
	CPUWait *float64 `json:"cpu_wait_ratio,omitempty"`
	// MachineCPU is the mean usage of the whole machine or node, which has MachineCores.
	MachineCPU   *float64 `json:"machine_cpu_cores,omitempty"`
	MachineCores int      `json:"machine_cores,omitempty"`
	// PodReceived is the mean of what the Pod received from the network. Only in a cluster.
	PodReceived *float64 `json:"pod_received_bytes_per_second,omitempty"`
	// OOMKills and Restarts include the start-up.
	OOMKills *int64 `json:"oom_kills"`
	Restarts int    `json:"restarts"`
	// KillsUncounted: the source has no count of OOM kills. The status of the Pod shows all but those of child processes.
	KillsUncounted bool `json:"oom_kills_uncounted,omitempty"`
	// UnreadHeap says why the live data of its heap is missing. It is absent unless Step.CollectedHeaps names it.
	UnreadHeap UnreadHeap `json:"unread_heap,omitempty"`
	// Source of these figures; empty: the kernel beside Plimsoll.
	Source string `json:"source,omitempty"`
	// MetricsServer is usage by the metrics API of the cluster; nil if it had no sample in the window.
	MetricsServer *MetricsUse `json:"metrics_server,omitempty"`
}

// MetricsUse is usage as autoscalers and kubectl top see it. Spikes shorter than Window are lost.
type MetricsUse struct {
	// Samples inside the judged window, 1 or more; Window is the longest that one covers.
	Samples int           `json:"samples"`
	Window  time.Duration `json:"window_ns"`
	// CPU is the mean of the samples, CPUMax and WorkingSet the largest.
	CPU        float64         `json:"cpu_cores"`
	CPUMax     float64         `json:"cpu_max_cores"`
	WorkingSet scenarios.Bytes `json:"working_set_max_bytes"`
}

// ThrottledRatio is throttled periods over periods, 0–1; nil if there were none.
func (c ContainerUse) ThrottledRatio() *float64 {
	if c.Periods == nil || c.ThrottledPeriods == nil || *c.Periods == 0 {
		return nil
	}
	return new(float64(*c.ThrottledPeriods) / float64(*c.Periods))
}

// KillKind names how a container, or a process in it, ended.
type KillKind string

const (
	OOMKill      KillKind = "oom"       // the main process, for the memory limit
	OOMAtStart   KillKind = "oom_start" // the same, before it was Ready
	OOMChild     KillKind = "oom_child" // another process; the container lived on
	Crash        KillKind = "crash"     // it exited by itself
	LivenessKill KillKind = "liveness"
	NodeOOM      KillKind = "oom_node" // for the node's memory, not the limit
	Evicted      KillKind = "evicted"
	Deleted      KillKind = "deleted" // somebody deleted the Pod
	UnknownKill  KillKind = "unknown"
)

// Kill is the end of a container, or of a process in it.
type Kill struct {
	Kind      KillKind `json:"kind"`
	Container string   `json:"container"`
	Replica   int      `json:"replica"`
	// At is the time since Observation.Start; negative before the load.
	At time.Duration `json:"at_ns"`
	// ExitCode is 128 + signal after a signal; nil: a child was killed, or not known.
	ExitCode *int `json:"exit_code"`
	// Inferred is the evidence for an OOM kill that neither the runtime nor a counter reported; empty: one of them did.
	Inferred string `json:"inferred_from,omitempty"`
	// Output holds the last 20 lines, oldest first.
	Output []string `json:"output,omitempty"`
}

// Second is one second of a trial, or several of a long trial.
type Second struct {
	// Merged is the number of seconds in this row; absent: one. In a merged row, rates and CPU are means, P50 is the
	// median, Failed the sum, and P99 and InFlight the largest. Such rows come in pairs: the first has the lowest
	// memory, live data and descriptors of the pair, and the second the highest.
	Merged int `json:"merged_seconds,omitempty"`
	// At is the end of the second, since the load began.
	At         time.Duration `json:"at_ns"`
	Warmup     bool          `json:"warmup,omitempty"`
	Offered    float64       `json:"offered_hits_per_second"`
	Achieved   float64       `json:"achieved_hits_per_second"`
	Throughput float64       `json:"throughput_hits_per_second"`
	// Failed hits completed or were dropped in this second.
	Failed int64 `json:"failed_hits"`
	// P50 and P99 of hits that ended in this second; nil if none did.
	P50      *time.Duration `json:"p50_ns"`
	P99      *time.Duration `json:"p99_ns"`
	InFlight int64          `json:"in_flight"`
	// Containers in the order of Observation.Containers; nil: no sample.
	Containers []ContainerSecond `json:"containers,omitempty"`
}

// ContainerSecond is one container of one replica in one second. nil is "not known".
type ContainerSecond struct {
	CPU       *float64         `json:"cpu_cores"`
	Throttled *float64         `json:"throttled_ratio"`
	Memory    *scenarios.Bytes `json:"working_set_bytes"`
	// Anonymous is memory without files; nil: not known.
	Anonymous *scenarios.Bytes `json:"anonymous_bytes,omitempty"`
	// LiveData is what a heap held after a full collection that ended in this second. Only for Step.CollectedHeaps.
	LiveData *scenarios.Bytes `json:"live_data_bytes,omitempty"`
	// Inventory is absent unless one was taken in this second.
	Inventory *Inventory `json:"inventory,omitempty"`
	// OOMKills and Restarts since the trial began.
	OOMKills *int64 `json:"oom_kills"`
	Restarts int    `json:"restarts"`
}
