package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// throughService sends the load of a copy to its Service, if it has one. The Host header stays as it would be without:
// a service may accept only the address of its Pod.
//
// A Service spreads connections by chance, and the fullest Pod would decide the trial. So several Pods get their shares directly,
// unless a mesh needs the Service: then there are many connections.
func (t *copyTrials) throughService(load runner.LoadFunc) runner.LoadFunc {
	return func(ctx context.Context, plan loadgen.Plan) (loadgen.Result, error) {
		if t.inMesh && t.lacksService() && plan.Traffic.Queue == nil {
			const cause = "no load was sent, because it might reach the live Pods. "
			return loadgen.Result{}, errors.New(cause + serviceAdvice)
		}
		if plan.Traffic.FollowRedirects {
			plan.OwnHosts = t.publicHosts(ctx)
		}
		pods := len(plan.Addresses)
		if q := plan.Traffic.Queue; q != nil && (pods > 1 || q.Management != "") { // each Pod has its broker, and the Service has one port
			return load(ctx, plan)
		}
		if t.copy.Address() != "" && (pods == 1 || pods > 1 && (t.inMesh || t.copy.Injected())) {
			plan.Traffic.URL = cmp.Or(plan.Traffic.URL, plan.Traffic.Scheme()+"://"+plan.Addresses[0])
			plan.Addresses = slices.Repeat([]string{t.copy.Address()}, 1+(pods-1)*connectionsPerPod)
		}
		return load(ctx, plan)
	}
}

// connectionsPerPod leave each Pod within about a fifth of its share.
const connectionsPerPod = 32

// mostUnreached trials in a row end the run: somebody else gets their load.
const mostUnreached = 2

// checkReached voids a trial in which the copy shows no sign of the load. An idle copy would pass at any limits.
func (t *copyTrials) checkReached(o *trial.Observation) {
	why := noSignOfLoad(*o, t.copy.File().Traffic.Protocol)
	blind := o.Load != nil && len(o.Invalid)+len(o.Kills) == 0 && len(o.Containers) > 0 && o.Containers[0].PodReceived == nil
	if why == "" {
		if t.unreached = nil; blind {
			const unseen = "whether the load reached the copy could not be checked: the metrics lack container_network_receive_bytes_total"
			o.Notes = append(o.Notes, unseen)
			t.sayUnseen.Do(func() { t.notice("warning: " + unseen + "; look for the requests in the copy's log") })
		}
		return
	}
	doubt := trial.Doubt{Kind: trial.NotReached, Text: why}
	o.Invalid, t.unreached = append(o.Invalid, doubt), append(t.unreached, doubt)
}

// lacksService reports whether the load comes from Pods, and the copy has no Service for them.
func (t *copyTrials) lacksService() bool { return t.route.FromPods && t.copy.Address() == "" }

const serviceAdvice = "A service mesh routes by the Host header. " +
	"Let the copy have a Service of its own: apply deploy/rbac.yaml of this release"

func (t *copyTrials) reachAdvice() string {
	if t.lacksService() {
		return serviceAdvice
	}
	return "Check what answers instead: a proxy, a service mesh that routes by the Host header, or an address that traffic.command has of its own"
}

// The least that a hit costs the Pod that answers it. They are far below what is usual, so that only an idle Pod is below them.
const (
	// An HTTP/1.1 request has a packet of its own, with 54 bytes of headers; a mesh may pack several into one.
	leastBytes = 40
	// A frame of HTTP/2 has a header of 9 bytes.
	leastFrameBytes = 10
	leastCPU        = time.Microsecond
)

// noSignOfLoad says why the Pod can't have answered the hits; "" if it may have, or nobody knows.
func noSignOfLoad(o trial.Observation, protocol scenarios.Protocol) string {
	rate := steadyRate(o.Seconds)
	if rate == 0 || len(o.Kills) > 0 || len(o.Containers) == 0 { // a kill is a sign, and may leave counters of an idle time
		return ""
	}
	least := float64(leastFrameBytes)
	if protocol == scenarios.HTTP1 {
		least = leastBytes
	}
	pods := float64(o.Containers[len(o.Containers)-1].Replica + 1)
	if received := o.Containers[0].PodReceived; received != nil && *received < rate/pods*least {
		return fmt.Sprintf("%s/s were answered, but the copy received only %.0f bytes/s", units.Number(rate), *received)
	}
	cores := 0.0
	for _, c := range o.Containers {
		if c.CPU == nil {
			return ""
		}
		cores += *c.CPU
	}
	if cores < rate*leastCPU.Seconds() {
		return fmt.Sprintf("%s/s were answered, but the copy used next to no CPU", units.Number(rate))
	}
	return ""
}

// steadyRate is the throughput of nine judged seconds in ten: counters cover only a part of the window, which may be a calm one.
func steadyRate(seconds []trial.Second) float64 {
	var rates []float64
	for _, s := range seconds {
		if !s.Warmup {
			rates = append(rates, s.Throughput)
		}
	}
	if len(rates) == 0 {
		return 0
	}
	slices.Sort(rates)
	return rates[len(rates)/10]
}
