package scenarios

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/trial/metric"
)

// finish derives the remaining values and checks values against each other, if they could be read.
func (r *reader) finish(d *draft) {
	r.finishWorkload(d)
	if r.finishJob(d) {
		return
	}
	r.finishTraffic(d)
	for i := range d.shapes {
		r.finishShape(&d.shapes[i])
		d.Scenarios = append(d.Scenarios, d.shapes[i].scenario)
	}
	r.checkSteady(d)
	unique(r, "scenario", d.shapes, func(s *shapeDraft) *string { return &s.scenario.Name })
	r.checkSLOs(d.SLOs)
	r.finishRequestSLOs(d)
	r.finishAutoSLOs(d)
	r.shareHeaders(d)
	r.finishTuning(d)
}

func (r *reader) finishWorkload(d *draft) {
	w := &d.Workload
	w.Name = cmp.Or(w.Name, path.Base(w.Object))
	if (w.Kind == Kubernetes || w.Kind == Docker) && !r.given(&w.Startup) {
		w.Startup = 2 * time.Minute
	}
	if w.Kind == Docker {
		r.finishDocker(d)
	}
	if last := w.Port + w.Replicas - 1; w.Kind == Local && w.Port > 0 && last > 65535 {
		r.problem(r.at(&w.Port), "%d replicas from port %d end at %d; 65535 is the last port", w.Replicas, w.Port, last)
	}
	if w.Kind == Simulated && len(w.Containers) > 1 {
		r.problem(r.at(&w.Containers), "%d containers; a simulated workload has exactly one", len(w.Containers))
	}
	unique(r, "container", w.Containers, func(c *Container) *string { return &c.Name })
	for i := range w.Containers {
		c := &w.Containers[i]
		if w.Kind == Local {
			c.Directory = r.env.path(cmp.Or(c.Directory, "."))
			r.checkPort(c)
			c.Runtime = r.runtimeSizes(c)
		}
		r.checkResources(&c.Resources)
		r.inheritBounds(&c.Bounds, &d.tuning.bounds)
		r.checkBounds(&c.Bounds)
	}
}

func (r *reader) checkPort(c *Container) {
	for i := range c.Env {
		if v := &c.Env[i]; v.Name == "PORT" {
			r.problem(r.at(&v.Value), "each replica gets a PORT of its own; set workload.port instead")
		}
	}
}

func (r *reader) checkResources(x *Resources) {
	if r.sound(&x.CPURequest, &x.CPULimit) && x.CPULimit > 0 && x.CPURequest > x.CPULimit {
		r.problem(r.at(&x.CPURequest), "the request of %s is over the limit of %s", x.CPURequest, x.CPULimit)
	}
	if r.sound(&x.MemoryRequest, &x.MemoryLimit) && x.MemoryLimit > 0 && x.MemoryRequest > x.MemoryLimit {
		r.problem(r.at(&x.MemoryRequest), "the request of %s is over the limit of %s", x.MemoryRequest, x.MemoryLimit)
	}
}

// checkBounds skips defaults: they leave enough to search.
func (r *reader) checkBounds(b *Bounds) {
	if b.CPUMin >= b.CPUMax && r.sound(&b.CPUMin, &b.CPUMax) && (r.given(&b.CPUMin) || r.given(&b.CPUMax)) {
		r.problem(r.at(&b.CPUMin, &b.CPUMax), emptyBounds, b.CPUMin, b.CPUMax)
	}
	if b.MemoryMin >= b.MemoryMax && r.sound(&b.MemoryMin, &b.MemoryMax) && (r.given(&b.MemoryMin) || r.given(&b.MemoryMax)) {
		r.problem(r.at(&b.MemoryMin, &b.MemoryMax), emptyBounds, b.MemoryMin, b.MemoryMax)
	}
}

const emptyBounds = "from %s to %s leaves nothing to search; min must be below max (tune: false leaves a container alone)"

// inheritBounds takes the ends that a container does not give from tuning.bounds.
func (r *reader) inheritBounds(b, from *Bounds) {
	for _, end := range []struct{ to, from *MilliCPU }{{&b.CPUMin, &from.CPUMin}, {&b.CPUMax, &from.CPUMax}} {
		if !r.given(end.to) {
			*end.to = *end.from
		}
	}
	for _, end := range []struct{ to, from *Bytes }{{&b.MemoryMin, &from.MemoryMin}, {&b.MemoryMax, &from.MemoryMax}} {
		if !r.given(end.to) {
			*end.to = *end.from
		}
	}
}

func (r *reader) finishTraffic(d *draft) {
	w, t := &d.Workload, &d.Traffic
	if t.Queue != nil {
		r.finishQueue(d)
		return
	}
	switch tells := w.Kind == Local || w.Kind == Simulated; {
	case tells && t.URL != "":
		r.problem(r.at(&t.URL), "a %s workload is loaded at its own addresses; remove the url", w.Kind)
	case w.Kind == External && t.URL == "" && r.sound(&t.URL):
		r.problem(r.at(t, w), "url is missing; an external workload is loaded at its URL")
	case w.Kind == Kubernetes && t.URL == "" && w.Port == 0 && r.sound(&t.URL, &w.Port):
		r.problem(r.at(w), "neither port nor traffic.url is given; one of them is needed")
	}
	r.checkTLS(t)
	if t.GRPC != nil && t.Protocol != GRPCP && r.sound(&t.Protocol) {
		r.problem(r.at(&t.GRPC), "the protocol is %s; these keys are for grpc", t.Protocol)
	}
	if t.GRPC != nil {
		t.GRPC.locate(r.env)
	}
	r.checkCommand(d)
	r.readAllData(t)
	r.finishUsers(t)
	r.finishHits(t)
	r.finishAround(t)
	r.finishLogin(t)
}

// checkCommand refuses what the command can't follow: it is handed one URL and one rate.
func (r *reader) checkCommand(d *draft) {
	t := &d.Traffic
	switch {
	case len(t.Command) == 0 && len(t.Hits) == 0 && r.given(t) && r.sound(&t.Command, &t.Hits):
		r.problem(r.at(t), "hits are missing; list the requests to send under traffic.hits, or give traffic.command")
	case len(t.Command) == 0 && (r.given(&t.Env) || r.given(&t.Image)):
		r.problem(r.at(&t.Env, &t.Image), "this key needs traffic.command")
	case len(t.Command) == 0:
	case r.given(&t.Hits):
		r.problem(r.at(&t.Hits), "the command sends the requests; remove traffic.hits or traffic.command")
	case t.Login != nil || len(t.Setup)+len(t.Teardown) > 0:
		r.problem(r.at(&t.Login, &t.Setup, &t.Teardown), "the command sends all requests; remove this")
	case d.Workload.Kind == Simulated:
		r.problem(r.at(&t.Command), "a simulated workload has no address that a command could load; write traffic.hits")
	case d.Workload.Kind == Local && d.Workload.Replicas > 1:
		r.problem(r.at(&d.Workload.Replicas), "a command gets the URL of a single replica; write 1")
	}
	if len(t.Command) > 0 {
		t.Directory = r.env.path(".")
	}
}

func (r *reader) checkTLS(t *Traffic) {
	if (t.TLS.CertFile == "") != (t.TLS.KeyFile == "") && r.sound(&t.TLS.CertFile, &t.TLS.KeyFile) {
		r.problem(r.at(&t.TLS.CertFile, &t.TLS.KeyFile), "cert_file and key_file go together; one of them is missing")
	}
	for _, file := range []*string{&t.TLS.CAFile, &t.TLS.CertFile, &t.TLS.KeyFile} {
		*file = r.env.path(*file)
	}
}

func (r *reader) finishShape(s *shapeDraft) {
	if r.failed[s] {
		return
	}
	x := &s.scenario
	if x.Stages = s.stages(); !r.openLengths(s) {
		return
	}
	total := x.Duration()
	switch {
	case x.Kind == spike && s.at+s.length > s.total:
		r.problem(r.at(&s.total), "a total of %s ends before the peak, which lasts from %s to %s", shortDuration(s.total), shortDuration(s.at), shortDuration(s.at+s.length))
	case x.Kind == Sine && s.amplitude > s.mean:
		r.problem(r.at(&s.amplitude), "an amplitude of %v/s around %v/s would need a rate below 0", s.amplitude, s.mean)
	case x.PeakRate() == 0:
		r.problem(r.at(&s.legs, &s.rate, &s.to, &s.peak, &s.mean), "the rate is 0 all the time; nothing would be measured")
	case total > longest:
		r.problem(r.at(s), "%s in all; at most %s is allowed", shortDuration(total), shortDuration(longest))
	case x.Warmup >= total:
		r.problem(r.at(&x.Warmup), "a warm-up of %s leaves nothing of the %s to judge", shortDuration(x.Warmup), shortDuration(total))
	}
	r.checkSLOs(x.SLOs)
}

// checkSteady refuses a changing rate for a command, which is handed one.
func (r *reader) checkSteady(d *draft) {
	for i := range d.Scenarios {
		if _, steady := d.Scenarios[i].SteadyRate(); !steady && len(d.Traffic.Command) > 0 && !r.failed[&d.shapes[i]] {
			r.problem(r.at(&d.shapes[i]), "its rate changes, and a command gets a single rate; write kind: soak")
		}
	}
}

// checkSLOs refuses two SLOs on the same metric in one list.
func (r *reader) checkSLOs(slos []SLO) {
	type bound struct {
		metric   metric.Name
		quantile float64
		query    string
		request  string
	}
	first := map[bound]int{}
	for i := range slos {
		s := &slos[i]
		if !r.sound(s) {
			continue
		}
		key := bound{s.Metric, s.Quantile, s.Query, s.Request}
		if line, double := first[key]; double {
			r.problem(r.at(s), "%q bounds the same metric as line %d; remove one of the two", s.Text, line)
			continue
		}
		first[key] = r.at(s).Line
	}
}

func (r *reader) finishTuning(d *draft) {
	t := &d.Tuning
	t.CPU, t.Memory = slices.Contains(d.tuning.limits, "cpu"), slices.Contains(d.tuning.limits, "memory")
	if t.QoS == NoCPULimit && !t.CPU && r.sound(&t.QoS, &d.tuning.limits) {
		r.problem(r.at(&t.QoS), "no-cpu-limit derives a CPU request; add cpu to tuning.limits, or choose burstable")
	}
	switch { // as in the files that init writes
	case r.given(&t.MaxTime):
	case d.Job != nil:
		t.MaxTime = 4 * time.Hour
	case d.Workload.Kind == Kubernetes:
		t.MaxTime = 90 * time.Minute
	case d.Workload.Kind == Docker:
		t.MaxTime = time.Hour
	}
	r.checkBounds(&d.tuning.bounds)
	r.chooseScenarios(d)
	if d.Workload.Kind == External {
		if r.given(&d.tuning) {
			r.problem(r.at(&d.tuning), "an external workload can be loaded, and not tuned; remove it")
		}
		return
	}
	tuned := slices.ContainsFunc(d.Workload.Containers, func(c Container) bool { return c.Tune })
	if len(d.Workload.Containers) > 0 && !tuned && r.sound(&d.Workload.Containers) {
		r.problem(r.at(&d.Workload.Containers), "every container has tune: false; nothing is left to tune")
	}
	r.checkBudget(d)
	if t.Start == Current && d.Workload.Kind != Kubernetes && len(d.Workload.Compose) == 0 && r.sound(&t.Start) {
		r.checkCurrent(d)
	}
}

// checkBudget refuses a budget too short for one probing and one confirming trial.
func (r *reader) checkBudget(d *draft) {
	t := &d.Tuning
	if !r.sound(&d.shapes, &t.MaxTime, &t.Probe, &t.Confirm) {
		return
	}
	need := min(d.Workload.Startup, defaultWorkload().Startup) // a start seldom takes all the time that it may
	for i := range d.Scenarios {
		for _, name := range []string{t.Probe, t.Confirm} {
			if d.Scenarios[i].Name == name {
				need += d.Scenarios[i].Duration()
			}
		}
	}
	if need > t.MaxTime {
		r.problem(r.at(&t.MaxTime, &d.tuning, &d.shapes), "a budget of %s is too short: one trial of %s, one of %s and a start take up to %s; write a longer tuning.budget.time",
			shortDuration(t.MaxTime), t.Probe, t.Confirm, shortDuration(need))
	}
}

// checkCurrent refuses "start: current" if a current limit is missing or out of bounds.
func (r *reader) checkCurrent(d *draft) {
	for i := range d.Workload.Containers {
		c := &d.Workload.Containers[i]
		x, b := &c.Resources, c.Bounds
		if !c.Tune || !r.sound(x, &c.Bounds) {
			continue
		}
		if at := r.at(&x.CPULimit, x, c); d.Tuning.CPU && d.Tuning.QoS != NoCPULimit && (x.CPULimit < b.CPUMin || x.CPULimit > b.CPUMax) {
			r.problem(at, "start: current needs a CPU limit within the bounds; it is %s, and the bounds are %s to %s", orNone(x.CPULimit), b.CPUMin, b.CPUMax)
		}
		if at := r.at(&x.MemoryLimit, x, c); d.Tuning.Memory && (x.MemoryLimit < b.MemoryMin || x.MemoryLimit > b.MemoryMax) {
			r.problem(at, "start: current needs a memory limit within the bounds; it is %s, and the bounds are %s to %s", orNone(x.MemoryLimit), b.MemoryMin, b.MemoryMax)
		}
	}
}

func orNone[T interface {
	~int64
	String() string
}](limit T) string {
	if limit == 0 {
		return "not given"
	}
	return limit.String()
}

func (r *reader) chooseScenarios(d *draft) {
	var names []string
	for i := range d.Scenarios {
		names = append(names, d.Scenarios[i].Name)
	}
	choose := func(to *string, fits func(Scenario) bool) {
		switch {
		case len(names) == 0 || !r.sound(to, &d.shapes):
		case !r.given(to):
			*to = names[max(0, slices.IndexFunc(d.Scenarios, fits))]
		case !slices.Contains(names, *to):
			r.problem(r.at(to), "%q is not a scenario of this file; %s", *to, hint(*to, names))
		}
	}
	choose(&d.Tuning.Probe, func(s Scenario) bool { return s.Kind != Soak })
	choose(&d.Tuning.Confirm, func(s Scenario) bool { return s.Kind == Soak })
}

// unique refuses equal names, whatever their case.
func unique[T any](r *reader, what string, all []T, name func(*T) *string) {
	first := map[string]int{}
	for i := range all {
		n := name(&all[i])
		if !r.given(n) || !r.sound(n) {
			continue
		}
		if line, double := first[strings.ToLower(*n)]; double {
			r.problem(r.at(n), "a second %s is called %q; the first is in line %d", what, *n, line)
			continue
		}
		first[strings.ToLower(*n)] = r.at(n).Line
	}
}
