package session

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/scenarios"
)

// findPrometheus chooses the one that knows w, unless the user has named one. A run goes on without.
func (s *session) findPrometheus(ctx context.Context, w scenarios.Workload) {
	asked := !s.Yes || s.Learn || s.Rate == ProductionRate                                                                // a pipeline's verdict must not change because a Prometheus was installed
	if !s.FindsPrometheus || !asked || s.Prometheus.URL != "" || s.noPrometheus != "" || s.Prometheus.Validate() != nil { // no token goes to a stranger
		return
	}
	namespace, _ := s.Cluster.Namespace() // the next step reports what is wrong
	t, err := kube.ParseTarget(cmp.Or(w.Namespace, namespace), w.Object)
	if err != nil || t.Namespace == "" {
		return
	}
	limited, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	services, _ := s.Cluster.PrometheusServices(limited, t.Namespace) // the next step reports a cluster that is away
	var knowing []string
	s.noPrometheus = "none is among the Services that you may see"
	for _, service := range services {
		m := s.metrics()
		m.Prometheus.URL = service
		if err := m.Knows(limited, production.Workload{Namespace: t.Namespace, Kind: t.Name, Name: t.Object}, time.Now()); err != nil {
			s.noPrometheus = fmt.Sprintf("%s is not used: %v", service, err)
			s.tell.Detail("Prometheus: " + s.noPrometheus)
			continue
		}
		knowing = append(knowing, service)
	}
	if len(knowing) > 1 {
		s.noPrometheus = fmt.Sprintf("%s know %s; choose one with --prometheus-url", strings.Join(knowing, " and "), t)
		question := ""
		for i, service := range knowing {
			question += fmt.Sprintf("  %d  %s\n", i+1, service)
		}
		answer, _ := s.prompt(ctx, question+"Which Prometheus has production's history? [none] ")
		n, err := strconv.Atoi(answer)
		if err != nil || n < 1 || n > len(knowing) {
			s.tell.Notice("Prometheus: none is used. " + s.noPrometheus)
			return
		}
		knowing = knowing[n-1 : n]
	}
	if len(knowing) == 1 {
		s.Prometheus.URL, s.foundPrometheus = knowing[0], true
		s.tell.Notice("Prometheus: " + knowing[0] + ", through a port-forward; --prometheus-url names another, or none")
	}
}
