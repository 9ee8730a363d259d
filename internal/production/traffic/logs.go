package traffic

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/input/recorded"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production"
)

// Pod is a live one.
type Pod struct {
	Name       string
	Started    time.Time
	Containers []string
	// Address is its IP with the served port.
	Address string
	// Serving is the container that owns the served port; empty: not known. Proxies pass requests on to it, and
	// OtherServers own other ports.
	Serving               string
	Proxies, OtherServers []string
	// Probes are its probes and scrapes. If there are none, Workload.Probes count.
	Probes []Probe
	// Metrics are where it may serve them, such as "9090/metrics", the likeliest first.
	Metrics []string
	// Log has the kubelet's time in each line. Get takes one of Metrics.
	Log, Get func(ctx context.Context, which string) (io.ReadCloser, error)
}

// Probe is a probe or a scrape.
type Probe = recorded.Probe

// Workload has the sources.
type Workload struct {
	production.Live
	// Ready are all Pods that serve, the oldest first.
	Ready []Pod
	// History is nil unless a Prometheus counts its requests; NoHistory says why.
	History   *production.Reader
	NoHistory string
	// Gateway is asked if the Pods have no access log. It may be nil.
	Gateway func(context.Context) (Gateway, error)
}

// containerLog is what one container has logged in all Pods that are read.
type containerLog struct {
	*recorded.Live
	name string
	err  error
}

func (c containerLog) doubts() []string {
	return lists.Map(c.Doubts(), func(doubt string) string { return "the log of " + c.name + ": " + doubt })
}

func (w Workload) readLog(ctx context.Context, pods []Pod, container string) containerLog {
	c := containerLog{Live: recorded.NewLive(w.Probes, w.Services), name: container}
	if len(pods[0].Probes) > 0 {
		c.Expect(pods[0].Probes)
	}
	for _, pod := range pods {
		log, err := pod.Log(ctx, container)
		if err == nil {
			err = cmp.Or(c.Read(log), log.Close())
		}
		c.err = cmp.Or(c.err, err)
	}
	return c
}

// readLogs takes the container that owns the served port, or else its proxy. Another one may log requests that users
// never sent, as PHP-FPM does, so it counts only if the owner has no access log. It may shorten w.Probes.
func (w *Workload) readLogs(
	ctx context.Context, pods []Pod,
) (logs *recorded.Live, container string, doubts []string, err error) {
	if len(pods) == 0 {
		return nil, "", nil, errors.New("no Pod is Ready")
	}
	owner, proxies, others := pods[0].containersByRole()
	var read []containerLog
	for _, name := range slices.Concat(owner, proxies) {
		c := w.readLog(ctx, pods, name)
		read = append(read, c)
		if c.Calls() > 0 {
			w.keepUsersPages(pods[0], c.Live)
			return c.Live, name, c.doubts(), nil
		}
	}
	if !slices.ContainsFunc(read, containerLog.LogsRequests) {
		var withCalls []containerLog
		for _, name := range others {
			c := w.readLog(ctx, pods, name)
			read = append(read, c)
			if c.Calls() > 0 {
				withCalls = append(withCalls, c)
			}
		}
		if len(withCalls) > 0 {
			c := likeliest(withCalls)
			w.keepUsersPages(pods[0], c.Live)
			doubts = c.doubts()
			if len(owner) > 0 || len(withCalls) > 1 {
				doubts = append(doubts, "the requests are those that "+c.name+" logged, "+
					"but nothing shows that it owns the served port; check that users send them")
			}
			return c.Live, c.name, doubts, nil
		}
	}
	for _, c := range read {
		if c.name == pods[0].Serving || len(owner) == 0 && slices.Contains(others, c.name) {
			doubts = append(doubts, c.doubts()...)
		}
		err = cmp.Or(err, c.err)
	}
	return nil, "", doubts, cmp.Or(err, noRequest(read))
}

// keepUsersPages takes from w.Probes the pages that the logs show users to ask for. Metrics can't tell who asked, and
// would lose those routes.
func (w *Workload) keepUsersPages(pod Pod, logs *recorded.Live) {
	if len(pod.Probes) == 0 { // without their periods, probes may have passed for users
		return
	}
	routes := logs.Routes()
	w.Probes = slices.DeleteFunc(slices.Clone(w.Probes), func(path string) bool {
		return slices.ContainsFunc(routes, func(r recorded.Route) bool { return r.Path == path && r.Unsent == "" })
	})
	if w.History != nil {
		history := *w.History
		history.Probes, w.History = w.Probes, &history
	}
}

// containersByRole leaves out those with a server of their own. owner has one name at most.
func (p Pod) containersByRole() (owner, proxies, others []string) {
	for _, name := range p.Containers {
		switch {
		case name == p.Serving:
			owner = append(owner, name)
		case slices.Contains(p.Proxies, name):
			proxies = append(proxies, name)
		case !slices.Contains(p.OtherServers, name):
			others = append(others, name)
		}
	}
	return owner, proxies, others
}

// likeliest is the log that raises the fewest doubts, and of those the busiest.
func likeliest(logs []containerLog) containerLog {
	return slices.MinFunc(logs, func(a, b containerLog) int {
		return cmp.Or(cmp.Compare(len(a.Doubts()), len(b.Doubts())), cmp.Compare(b.Calls(), a.Calls()))
	})
}

func noRequest(read []containerLog) error {
	for _, c := range read {
		if c.LeftOut() != "" {
			return fmt.Errorf("no request of a user was read in the log of %s, only %s", c.name, c.LeftOut())
		}
	}
	names := lists.Map(read, func(c containerLog) string { return c.name })
	return errors.New("no request was read in the log of " + cmp.Or(strings.Join(names, " or "), "any container"))
}
