package kube

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Row is a sample of one cgroup: of a container, of a Pod (no Container) or of the node (no UID either).
type Row struct {
	Namespace, Pod, UID, Container string
	// ContainerID without the runtime's scheme; new after each restart; empty for a Pod or node.
	ContainerID string
	// Node is set by the source.
	Node string
	// Started is when the cgroup was created, in whole seconds; may be zero.
	Started time.Time
	// Taken is the sample's original time, which identifies it; zero until a source has translated At.
	Taken time.Time
	// Received from the network, cumulative. A row that has it is of a Pod's sandbox, and has nothing else.
	Received *scenarios.Bytes
	// Sample.At is when the sample was taken, not read.
	observer.Sample
}

// rowJSON has times in milliseconds and durations in nanoseconds.
type rowJSON struct {
	Namespace   string         `json:"ns,omitempty"`
	Pod         string         `json:"pod,omitempty"`
	UID         string         `json:"uid,omitempty"`
	Container   string         `json:"c,omitempty"`
	ContainerID string         `json:"id,omitempty"`
	Node        string         `json:"node,omitempty"`
	Started     int64          `json:"started,omitempty"`
	At          int64          `json:"at"`
	CPU         *time.Duration `json:"cpu,omitempty"`
	Periods     *int64         `json:"periods,omitempty"`
	Throttled   *int64         `json:"throttled,omitempty"`
	ThrottledNs *time.Duration `json:"throttled_ns,omitempty"`

	Usage      *scenarios.Bytes `json:"usage,omitempty"`
	WorkingSet *scenarios.Bytes `json:"ws,omitempty"`
	Anon       *scenarios.Bytes `json:"anon,omitempty"`
	File       *scenarios.Bytes `json:"file,omitempty"`
	Mapped     *scenarios.Bytes `json:"mapped,omitempty"`
	Peak       *scenarios.Bytes `json:"peak,omitempty"`

	Received *scenarios.Bytes `json:"received,omitempty"`

	OOMKills    *int64              `json:"oom,omitempty"`
	LimitHits   *int64              `json:"hits,omitempty"`
	MajorFaults *int64              `json:"faults,omitempty"`
	CPUStall    *time.Duration      `json:"cpu_psi,omitempty"`
	MemoryStall *time.Duration      `json:"mem_psi,omitempty"`
	CPULimit    *scenarios.MilliCPU `json:"cpu_limit,omitempty"`
	MemoryLimit *scenarios.Bytes    `json:"mem_limit,omitempty"`
}

// MarshalJSON implements json.Marshaler.
func (r Row) MarshalJSON() ([]byte, error) {
	w := rowJSON{
		Namespace: r.Namespace, Pod: r.Pod, UID: r.UID, Container: r.Container, ContainerID: r.ContainerID, Node: r.Node,
		At: r.At.UnixMilli(), CPU: r.CPU, Periods: r.Periods, Throttled: r.ThrottledPeriods, ThrottledNs: r.ThrottledTime,
		Usage: r.Usage, WorkingSet: r.WorkingSet, Anon: r.Anon, File: r.File, Mapped: r.MappedFile, Peak: r.Peak,
		OOMKills: r.OOMKills, LimitHits: r.LimitHits, MajorFaults: r.MajorFaults, CPUStall: r.CPUStall, MemoryStall: r.MemoryStall,
		CPULimit: r.CPULimit, MemoryLimit: r.MemoryLimit, Received: r.Received,
	}
	if !r.Started.IsZero() {
		w.Started = r.Started.UnixMilli()
	}
	return json.Marshal(w)
}

// UnmarshalJSON implements json.Unmarshaler.
func (r *Row) UnmarshalJSON(data []byte) error {
	var w rowJSON
	if err := json.Unmarshal(data, &w); err != nil {
		return err
	}
	*r = Row{
		Namespace: w.Namespace, Pod: w.Pod, UID: w.UID, Container: w.Container, ContainerID: w.ContainerID, Node: w.Node,
		Received: w.Received,
		Sample: observer.Sample{
			At: time.UnixMilli(w.At), CPU: w.CPU, Periods: w.Periods, ThrottledPeriods: w.Throttled, ThrottledTime: w.ThrottledNs,
			Usage: w.Usage, WorkingSet: w.WorkingSet, Anon: w.Anon, File: w.File, MappedFile: w.Mapped, Peak: w.Peak,
			OOMKills: w.OOMKills, LimitHits: w.LimitHits, MajorFaults: w.MajorFaults, CPUStall: w.CPUStall, MemoryStall: w.MemoryStall,
			CPULimit: w.CPULimit, MemoryLimit: w.MemoryLimit,
		},
	}
	if w.Started != 0 {
		r.Started = time.UnixMilli(w.Started)
	}
	return r.check()
}

func (r Row) check() error {
	if r.At.UnixMilli() <= 0 {
		return errors.New("a sample without a time")
	}
	if r.Container != "" && (r.UID == "" && r.Pod == "") {
		return fmt.Errorf("container %q without a Pod", r.Container)
	}
	for name, below := range map[string]bool{
		"CPU time": negative(r.CPU), "periods": negative(r.Periods), "throttled periods": negative(r.ThrottledPeriods),
		"throttled time": negative(r.ThrottledTime), "usage": negative(r.Usage), "working set": negative(r.WorkingSet),
		"anonymous memory": negative(r.Anon), "file memory": negative(r.File), "mapped files": negative(r.MappedFile),
		"memory peak": negative(r.Peak), "OOM kills": negative(r.OOMKills), "limit hits": negative(r.LimitHits),
		"CPU pressure": negative(r.CPUStall), "memory pressure": negative(r.MemoryStall), "CPU limit": negative(r.CPULimit),
		"memory limit": negative(r.MemoryLimit), "major faults": negative(r.MajorFaults), "received bytes": negative(r.Received),
	} {
		if below {
			return fmt.Errorf("negative %s", name)
		}
	}
	return nil
}

func negative[N ~int64](n *N) bool { return n != nil && *n < 0 }

// longestLine exceeds any line of a kubelet.
const longestLine = 1 << 20

// Filter selects Pods and series. Rows of the node are always included.
type Filter struct {
	// Namespace of the Pods; empty: all
	Namespace string
	// Prefixes of the Pods' names; empty: all
	Prefixes []string
	// Series by name; empty: all that a Row can hold
	Series []string
}

func (f Filter) wants(namespace, pod string) bool {
	return (f.Namespace == "" || namespace == f.Namespace) && (len(f.Prefixes) == 0 ||
		slices.ContainsFunc(f.Prefixes, func(p string) bool { return strings.HasPrefix(pod, p) }))
}

// skips reports whether a line need not be parsed. Names in Kubernetes need no escaping.
func (f Filter) skips(series string, line []byte) bool {
	return len(f.Series) > 0 && !slices.Contains(f.Series, series) ||
		f.Namespace != "" && !bytes.Contains(line, []byte(`namespace="`+f.Namespace+`"`)) && !bytes.Contains(line, []byte(`id="/"`))
}

type setter func(r *Row, value float64)

// https://github.com/google/cadvisor/blob/master/docs/storage/prometheus.md
var series = map[string]setter{
	cpuSeries:                                   func(r *Row, v float64) { r.CPU = seconds(v) },
	"container_cpu_cfs_periods_total":           func(r *Row, v float64) { r.Periods = integer[int64](v) },
	"container_cpu_cfs_throttled_periods_total": func(r *Row, v float64) { r.ThrottledPeriods = integer[int64](v) },
	"container_cpu_cfs_throttled_seconds_total": func(r *Row, v float64) { r.ThrottledTime = seconds(v) },
	"container_memory_usage_bytes":              func(r *Row, v float64) { r.Usage = integer[scenarios.Bytes](v) },
	"container_memory_working_set_bytes":        func(r *Row, v float64) { r.WorkingSet = integer[scenarios.Bytes](v) },
	"container_memory_rss":                      func(r *Row, v float64) { r.Anon = integer[scenarios.Bytes](v) },
	"container_memory_cache":                    func(r *Row, v float64) { r.File = integer[scenarios.Bytes](v) },
	mappedSeries:                                func(r *Row, v float64) { r.MappedFile = integer[scenarios.Bytes](v) },
	// 0 before Linux 5.19 on version 2
	"container_memory_max_usage_bytes": func(r *Row, v float64) { r.Peak = aboveZero(integer[scenarios.Bytes](v)) },
	"container_memory_failcnt":         func(r *Row, v float64) { r.LimitHits = aboveZero(integer[int64](v)) }, // version 1
	faultSeries:                        func(r *Row, v float64) { r.MajorFaults = integer[int64](v) },
	// from 1.37, version 2
	"container_memory_events_max_total":               func(r *Row, v float64) { r.LimitHits = integer[int64](v) },
	"container_oom_events_total":                      func(r *Row, v float64) { r.OOMKills = integer[int64](v) },
	"container_pressure_cpu_waiting_seconds_total":    func(r *Row, v float64) { r.CPUStall = seconds(v) },
	"container_pressure_memory_waiting_seconds_total": func(r *Row, v float64) { r.MemoryStall = seconds(v) },
	"container_spec_memory_limit_bytes":               func(r *Row, v float64) { r.MemoryLimit = integer[scenarios.Bytes](v) },
	"container_spec_cpu_quota":                        func(r *Row, v float64) { r.CPULimit = integer[scenarios.MilliCPU](v) }, // over the period below
	networkSeries:                                     nil,
	"container_spec_cpu_period":                       nil,
	"container_start_time_seconds":                    func(r *Row, v float64) { r.Started = unix(v) },
}

const (
	cpuSeries    = "container_cpu_usage_seconds_total"
	mappedSeries = "container_memory_mapped_file"
)

// faultSeries counts minor and major faults, each for the cgroup alone and with its children.
const faultSeries = "container_memory_failures_total"

// networkSeries has a value for each interface of a Pod's sandbox.
const networkSeries = "container_network_receive_bytes_total"

// sandbox is the ContainerID of the rows with networkSeries.
const sandbox = "sandbox"

// These series are all 0 on a kernel without PSI.
const pressureSeries = "container_pressure_"

// DecodeCadvisor reads a kubelet's /metrics/cadvisor. Rows are ordered by Pod, container and ID. Missing series leave
// nil.
func DecodeCadvisor(r io.Reader, wanted Filter) ([]Row, error) {
	d := newDecoding(wanted)
	lines := bufio.NewScanner(r)
	lines.Buffer(make([]byte, 0, 64<<10), longestLine)
	for lines.Scan() {
		if err := d.line(lines.Bytes()); err != nil {
			return nil, err
		}
	}
	if err := lines.Err(); err != nil {
		return nil, fmt.Errorf("read metrics: %w", err)
	}
	return d.finish(), nil
}

// decoding has rows and CPU periods by cgroup.
type decoding struct {
	wanted  Filter
	rows    map[string]*Row
	periods map[string]float64
	// interfaces that are counted in a row
	interfaces map[[2]string]bool
	// some pressure was above 0
	pressed bool
}

func newDecoding(wanted Filter) *decoding {
	return &decoding{wanted: wanted, rows: map[string]*Row{}, periods: map[string]float64{}, interfaces: map[[2]string]bool{}}
}

func (d *decoding) line(text []byte) error {
	name := text
	if i := bytes.IndexAny(text, "{ "); i >= 0 {
		name = text[:i]
	}
	set, known := series[string(name)]
	if !known || d.wanted.skips(string(name), text) {
		return nil
	}
	// The parser is slow: it gets only the wanted lines.
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(bytes.NewReader(append(bytes.Clone(text), '\n')))
	if err != nil {
		return fmt.Errorf("decode metrics: %w: %.100q", err, text)
	}
	for _, family := range families {
		for _, m := range family.GetMetric() {
			d.metric(family.GetName(), set, m)
		}
	}
	return nil
}

func (d *decoding) metric(name string, set setter, m *dto.Metric) {
	label := map[string]string{}
	for _, l := range m.GetLabel() {
		label[l.GetName()] = l.GetValue()
	}
	at := time.Time{}
	if m.TimestampMs != nil {
		at = time.UnixMilli(m.GetTimestampMs())
	}
	d.value(name, set, label, m.GetUntyped().GetValue(), at)
}

// value takes a zero at for series without timestamps.
func (d *decoding) value(name string, set setter, label map[string]string, value float64, at time.Time) {
	if strings.HasPrefix(name, pressureSeries) && value > 0 {
		d.pressed = true
	}
	if cpu := label["cpu"]; cpu != "" && cpu != "total" {
		return
	}
	if name == faultSeries && (label["failure_type"] != "pgmajfault" || label["scope"] != "container") {
		return
	}
	if name == networkSeries {
		d.network(label, value, at)
		return
	}
	if label["id"] != "/" && !d.wanted.wants(label["namespace"], label["pod"]) || label["container"] == "" && label["name"] != "" {
		return // of another Pod, or a Pod's sandbox
	}
	id := cgroupOf(label)
	if name == "container_spec_cpu_period" {
		d.periods[id] = value
		return
	}
	row := d.rows[id]
	if row == nil {
		row = &Row{
			Namespace: label["namespace"], Pod: label["pod"], UID: uidOf(label["id"]), Container: label["container"], ContainerID: label["name"],
		}
		d.rows[id] = row
	}
	if !at.IsZero() {
		if row.At.IsZero() {
			row.At = at
		} else if row.At.Sub(at).Abs() > time.Second {
			return // from another sample: unknown for this one
		}
	}
	set(row, value)
}

// network adds an interface to the row of its sandbox. CRI-O names that container POD; containerd gives it no name.
func (d *decoding) network(label map[string]string, value float64, at time.Time) {
	id, received := cgroupOf(label)+"/"+sandbox, integer[scenarios.Bytes](value)
	one := [2]string{id, label["interface"]}
	if c := label["container"]; c != "" && c != "POD" || label["pod"] == "" || !d.wanted.wants(label["namespace"], label["pod"]) ||
		received == nil || d.interfaces[one] {
		return
	}
	d.interfaces[one] = true
	if row := d.rows[id]; row != nil {
		*row.Received = min(*row.Received+*received, 1<<62)
		return
	}
	d.rows[id] = &Row{Namespace: label["namespace"], Pod: label["pod"], UID: uidOf(label["id"]), ContainerID: sandbox, Received: received,
		Sample: observer.Sample{At: at}}
}

// setUntimed needs a row for the cgroup.
func (d *decoding) setUntimed(name string, set setter, label map[string]string, value float64) {
	if d.rows[cgroupOf(label)] != nil {
		d.value(name, set, label, value, time.Time{})
	}
}

// cgroupOf works even if a server has dropped the paths.
func cgroupOf(label map[string]string) string {
	if id := label["id"]; id != "" {
		return id
	}
	return label["pod"] + "/" + label["container"] + "/" + label["name"]
}

// finish converts quotas to limits and drops rows without a time.
func (d *decoding) finish() []Row {
	var all []Row
	for id, r := range d.rows {
		switch quota, period := r.CPULimit, d.periods[id]; {
		case quota != nil && period > 0:
			r.CPULimit = new(scenarios.MilliCPU(math.Round(float64(*quota) * 1000 / period)))
		case quota != nil:
			r.CPULimit = nil
		case period > 0:
			r.CPULimit = new(scenarios.MilliCPU(0)) // no quota: no limit
		}
		if !d.pressed {
			r.CPUStall, r.MemoryStall = nil, nil
		}
		if r.At.UnixMilli() > 0 {
			all = append(all, *r)
		}
	}
	slices.SortFunc(all, func(a, b Row) int {
		return cmp.Or(cmp.Compare(a.Pod, b.Pod), cmp.Compare(a.UID, b.UID), cmp.Compare(a.Container, b.Container), cmp.Compare(a.ContainerID, b.ContainerID))
	})
	return all
}

// podFolder matches the UID in a cgroup's path. systemd's driver writes _ for -.
var podFolder = regexp.MustCompile(`pod([0-9a-f]{8}[-_][0-9a-f]{4}[-_][0-9a-f]{4}[-_][0-9a-f]{4}[-_][0-9a-f]{12}|[0-9a-f]{32})(?:\.slice)?(?:/|$)`)

func uidOf(cgroup string) string {
	if m := podFolder.FindStringSubmatch(cgroup); m != nil {
		return strings.ReplaceAll(m[1], "_", "-")
	}
	return ""
}

// integer returns nil if v is negative, not a number or too large.
func integer[N ~int64](v float64) *N {
	if !(v >= 0 && v < 1<<62) {
		return nil
	}
	return new(N(math.Round(v)))
}

func aboveZero[N ~int64](n *N) *N {
	if n == nil || *n == 0 {
		return nil
	}
	return n
}

func seconds(v float64) *time.Duration { return integer[time.Duration](v * float64(time.Second)) }

func unix(v float64) time.Time {
	if ms := integer[int64](v * 1000); ms != nil && *ms > 0 {
		return time.UnixMilli(*ms)
	}
	return time.Time{}
}
