package evidence

import (
	"cmp"
	"context"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/production/traffic"
	"github.com/plimsoll/plimsoll/scenarios"
)

// ReadTraffic returns the requests that the live Pods of w get, as their logs and metrics show them. secure says that
// the Pods serve TLS. The reader is nil unless Prometheus has request metrics of the workload.
func (s Source) ReadTraffic(ctx context.Context, w scenarios.Workload, secure bool,
) (traffic.Seen, *production.Reader, error) {
	ctx, cancel := context.WithTimeout(ctx, HistoryTimeout)
	defer cancel()
	d, err := s.Cluster.ReadDeployed(ctx, w)
	if err != nil {
		return traffic.Seen{}, nil, err
	}
	sources := d.Traffic(w.Port, secure)
	if !s.MayScrapePods {
		for i := range sources.Ready {
			sources.Ready[i].Metrics = nil
		}
	}
	sources.NoHistory = cmp.Or(s.Discovery.WhyNone, "not asked")
	if s.HasPrometheus() {
		sources.History, err = production.Open(ctx, s.Metrics, d.Live, time.Now())
		if fault.KindOf(err) == fault.Input && !s.Discovery.Found {
			return traffic.Seen{}, nil, err
		}
		if err != nil {
			sources.History = nil
			sources.NoHistory = err.Error()
		}
	}
	seen := sources.Look(ctx)
	if cores, err := d.Cores(ctx); err == nil { // the usage can only cast doubt on a peak, and is no evidence for one
		seen.CheckUsage(cores)
	}
	return seen, sources.History, nil
}

// ReadTrafficOfFile returns the requests that the live Pods of a scenario file's workload get.
func (s Source) ReadTrafficOfFile(ctx context.Context, file scenarios.File) (traffic.Seen, error) {
	seen, _, err := s.ReadTraffic(ctx, file.Workload, file.Traffic.Scheme() == "https")
	return seen, err
}

// readTrafficOnce reads the requests that the live Pods get, so that their CPU usage can be compared with the usage
// in a soak. Later calls do nothing. In an application, only the requests of the entry are read.
func (c *Collector) readTrafficOnce(ctx context.Context) {
	mayRead := c.source.MayScrapePods && !c.source.Ignored
	isEntry := c.tested.Nodes != nil // of the members of an application, only the entry has Nodes
	getsRequests := isEntry && sendsRequests(c.tested.File)
	isDue := mayRead && getsRequests && c.traffic == nil
	if !isDue {
		return
	}
	c.traffic = &traffic.Seen{}
	if seen, err := c.source.ReadTrafficOfFile(ctx, c.tested.File); err == nil {
		c.traffic = &seen
		c.Live.Rate = seen.Lately / float64(max(seen.Pods, 1))
	}
}

// sendsRequests reports whether the load of file consists of requests, rather than of messages in a queue.
func sendsRequests(file scenarios.File) bool {
	return len(file.Traffic.Hits) > 0 && file.Traffic.Queue == nil
}
