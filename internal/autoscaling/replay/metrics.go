package replay

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/robfig/cron/v3"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/trial"
)

// boundsOf are the settings of an autoscaler without its metrics.
func boundsOf(h autoscaling.HPA) Settings {
	usual := new(autoscaling.DefaultTolerance)
	return Settings{Min: max(h.Min, 1), Max: h.Max, Behavior: h.Behavior,
		UpTolerance: *cmp.Or(h.UpTolerance, usual), DownTolerance: *cmp.Or(h.DownTolerance, usual)}
}

// settingsOf reads an autoscaler. Its notes say what each metric is taken for, or why it is left out.
func (w *world) settingsOf(h autoscaling.HPA, c Config) (s Settings, notes []string, err error) {
	s = boundsOf(h)
	if err := s.validate(); err != nil {
		return s, nil, fmt.Errorf("%s: %w", h.Ref, err)
	}
	if h.Formula != "" {
		return s, nil, fmt.Errorf("%s scales by the formula of its scalingModifiers, which can't be simulated; give a copy without it with -f", h.Ref)
	}
	readers, err := c.readers(h)
	if err != nil {
		return s, nil, err
	}
	var others []string
	remedy := ""
	for i, name := range namesOf(h) {
		m, err := w.metricOf(h.Metrics[i], h.ByKEDA(), readers[i])
		switch {
		case errors.As(err, &leftOut{}):
			others = append(others, fmt.Sprintf("%s (%v)", name, err))
			if h.Metrics[i].Resource == "" {
				remedy = ". If a metric counts all requests per second, give --hits-metric NAME, or NAME=per-minute for another unit"
			}
		case err != nil:
			return s, nil, fmt.Errorf("%s, metric %s: %w", h.Ref, name, err)
		case !(m.Target > 0) || math.IsInf(m.Target, 0):
			return s, nil, fmt.Errorf("%s, metric %s: its target must be a number above 0", h.Ref, name)
		default:
			m.index = i
			s.Metrics, notes = append(s.Metrics, m), append(notes, w.metricNotes(m, name)...)
		}
	}
	left := strings.Join(others, "; ") + remedy
	if len(s.Metrics) == 0 {
		return s, nil, fmt.Errorf("%s has no metric that is known to follow from the request rate, only: %s", h.Ref, left)
	}
	if len(others) > 0 {
		notes = append(notes, fmt.Sprintf("these metrics of %s are not simulated, stay unchanged and may add Pods: %s", h.Ref, left))
	}
	if c.HitsMetric != "" && !slices.ContainsFunc(readers, func(r reader) bool { return r.Vouched }) {
		notes = append(notes, fmt.Sprintf("--hits-metric names no metric of %s, which has: %s", h.Ref, strings.Join(namesOf(h), ", ")))
	}
	return s, notes, nil
}

// mostReplicas is the most Pods that a cluster may have.
const mostReplicas = 150_000

// validate refuses what the API server would.
func (s Settings) validate() error {
	if s.Max < s.Min || s.Max > mostReplicas {
		return fmt.Errorf("its maximum is %d replicas; allowed: %d to %d", s.Max, s.Min, mostReplicas)
	}
	if s.Behavior == nil {
		return nil
	}
	for _, r := range []autoscaling.ScalingRules{s.Behavior.Up, s.Behavior.Down} {
		if r.Window < 0 || r.Window > 3600 || r.Select != "Max" && r.Select != "Min" && r.Select != "Disabled" {
			return fmt.Errorf("behavior: a window of %d s and selectPolicy %q given; allowed: 0 to 3600, and Max, Min or Disabled", r.Window, r.Select)
		}
		for _, p := range r.Policies {
			if p.Period < 1 || p.Period > 1800 || p.Value < 1 || p.Type != "Pods" && p.Type != "Percent" {
				return fmt.Errorf("behavior: a policy of %d %q in %d s given; allowed: 1 or more Pods or Percent in 1 to 1800 s", p.Value, p.Type, p.Period)
			}
		}
	}
	return nil
}

func (w *world) metricOf(m autoscaling.Metric, trigger bool, r reader) (Metric, error) {
	switch f, ahead := forecastOf(text(m.Written, "name"), queryOf(m.Written)); {
	case m.Resource == trial.CPU:
		return w.pod.onCPU(m)
	case m.Resource != "":
		return Metric{}, leftOut{errors.New("it does not follow from the request rate")}
	case !trigger && m.Name == "":
		return Metric{}, errors.New("it has no metric.name; write the HPA as autoscaling/v2")
	case trigger && m.Name == "cron":
		return w.schedule(m.Written)
	case ahead:
		threshold, _ := strconv.ParseFloat(text(m.Written, "metadata", "threshold"), 64) // a wrong threshold is 0, which is refused
		return w.ahead(f, threshold), nil
	}
	return r.onRequests(m, trigger)
}

// onCPU caps the CPU at the limits, above which a Pod can't show that it is overloaded.
func (p Pod) onCPU(written autoscaling.Metric) (Metric, error) {
	if p.perHit == 0 {
		return Metric{}, errors.New("the CPU time of a request is not known; give a report of \"plimsoll capacity\" on the workload with --capacity")
	}
	var share, request, limit float64
	for _, c := range p.containers {
		if written.Container != "" && written.Container != c.name {
			continue
		}
		if c.request == 0 && written.Target == autoscaling.Utilization {
			return Metric{}, fmt.Errorf("the container %s has no CPU request, so the autoscaler can't work out a utilization; set one", c.name)
		}
		share, request, limit = share+c.share, request+c.request, limit+cmp.Or(c.limit, math.Inf(1))
	}
	if share == 0 {
		return Metric{}, errors.New("\"plimsoll capacity\" saw no CPU time of the containers that it names; run that on this workload")
	}
	m, unit := Metric{Kind: Millicores, Target: float64(written.Average)}, 1.0
	if written.Target == autoscaling.Utilization {
		m, unit = Metric{Kind: Utilization, Target: float64(written.Utilization)}, 100/request
	}
	m.idle, m.perHit, m.most = p.idle*share*unit, p.perHit*share*unit, limit*unit
	return m, nil
}

// schedule is KEDA's cron trigger: it asks for its replicas while the next end comes before the next start.
func (w *world) schedule(t map[string]any) (Metric, error) {
	zone, noZone := time.LoadLocation(text(t, "metadata", "timezone"))
	parser := cron.NewParser(cron.Minute | cron.Hour | cron.Dom | cron.Month | cron.Dow)
	var times [2]cron.Schedule
	for i, key := range []string{"start", "end"} {
		line := text(t, "metadata", key)
		if len(strings.Fields(line)) != 5 { // the parser panics on a lone "TZ=UTC"
			return Metric{}, fmt.Errorf("%s: %q given; write five fields, such as \"0 8 * * 1-5\"", key, line)
		}
		var err error
		if times[i], err = parser.Parse(strings.Join(strings.Fields(line), " ")); err != nil {
			return Metric{}, fmt.Errorf("%s: %w", key, err)
		}
	}
	replicas, noNumber := strconv.Atoi(text(t, "metadata", "desiredReplicas"))
	if err := cmp.Or(noZone, noNumber); err != nil {
		return Metric{}, fmt.Errorf("timezone or desiredReplicas: %w", err)
	}
	m := Metric{Kind: Cron, Target: 1, values: make([]float64, w.n)}
	var next [2]time.Time
	for i := range m.values {
		now := w.at(i).In(zone)
		for j := range next {
			if i == 0 || !next[j].IsZero() && !next[j].After(now) { // zero: never
				next[j] = times[j].Next(now)
			}
		}
		if !next[0].Before(next[1]) {
			m.values[i] = float64(replicas)
		}
	}
	return m, nil
}

// object is the map at path; nil if there is none.
func object(o map[string]any, path ...string) map[string]any {
	for _, key := range path {
		o, _ = o[key].(map[string]any)
	}
	return o
}

// text is the string at path; empty if there is none.
func text(o map[string]any, path ...string) string {
	s, _ := object(o, path[:len(path)-1]...)[path[len(path)-1]].(string)
	return s
}
