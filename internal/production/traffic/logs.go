package traffic

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/input/recorded"
	"github.com/plimsoll/plimsoll/internal/production"
)

// Pod is a live one.
type Pod struct {
	Name       string
	Started    time.Time
	Containers []string
	// Metrics are where it may serve them, such as "9090/metrics", the likeliest first.
	Metrics []string
	// Log has the kubelet's time in each line. Get takes one of Metrics.
	Log, Get func(ctx context.Context, which string) (io.ReadCloser, error)
}

// Workload has the sources.
type Workload struct {
	production.Live
	// Ready are all Pods that serve, the oldest first.
	Ready []Pod
	// History is nil unless a Prometheus counts its requests; NoHistory says why.
	History   *production.Reader
	NoHistory string
}

// readLogs takes the container that has logged the most requests: a proxy and its service log the same ones.
func (w Workload) readLogs(
	ctx context.Context, pods []Pod,
) (most *recorded.Live, container string, doubts []string, err error) {
	if len(pods) == 0 {
		return nil, "", nil, errors.New("no Pod is Ready")
	}
	for _, name := range pods[0].Containers {
		logs := recorded.NewLive(w.Probes, w.Services)
		for _, pod := range pods {
			log, failed := pod.Log(ctx, name)
			if failed == nil {
				failed = cmp.Or(logs.Read(log), log.Close())
			}
			err = cmp.Or(err, failed)
		}
		if logs.Calls() > 0 && (most == nil || logs.Calls() > most.Calls()) {
			most, container = logs, name
		}
	}
	if most == nil {
		return nil, "", nil, cmp.Or(err, fmt.Errorf("%s logged no request, besides probes and scrapes", strings.Join(pods[0].Containers, " and ")))
	}
	return most, container, most.Doubts(), nil
}
