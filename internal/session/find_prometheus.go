package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/scenarios"
)

const noneAmongServices = "none is among the Services that you may see"

// findPrometheus chooses the one that knows w, unless the user has named one. A run goes on without.
func (s *session) findPrometheus(ctx context.Context, w scenarios.Workload) {
	namespace, _ := s.Cluster.Namespace() // the next step reports what is wrong
	if t, err := kube.ParseTarget(cmp.Or(s.productionNamespace(w), w.Namespace, namespace), w.Object); err == nil &&
		t.Namespace != "" {
		s.findPrometheusOf(ctx, production.Workload{Namespace: t.Namespace, Kind: t.Name, Name: t.Object})
	}
}

// looksForPrometheus is false in most pipelines, whose verdict must not change because a Prometheus was installed.
func (s *session) looksForPrometheus() bool {
	asked := !s.Yes || s.Learn || s.asksForPeak()
	hasSecrets := s.Prometheus.Validate() != nil // no token goes to a stranger
	return s.FindsPrometheus && asked && s.Prometheus.URL == "" && s.noPrometheus == "" && !hasSecrets
}

// whyUnused is nil if the Prometheus at that address knows one of the workloads.
func (s *session) whyUnused(ctx context.Context, address string, workloads []production.Workload) (err error) {
	if strings.HasPrefix(address, prometheus.ServicePrefix+prometheus.WithTLS) {
		return errors.New("it wants a token; name it with --prometheus-url, and add --prometheus-token-file")
	}
	m := s.metrics()
	m.Prometheus.URL = address
	for _, w := range workloads {
		if err = m.Knows(ctx, w, time.Now()); err == nil {
			break
		}
	}
	return err
}

// findPrometheusOf chooses the one that knows one of the workloads.
func (s *session) findPrometheusOf(ctx context.Context, workloads ...production.Workload) {
	if !s.looksForPrometheus() || len(workloads) == 0 {
		return
	}
	first := workloads[0]
	t, _ := kube.ParseTarget(first.Namespace, first.Kind+"/"+first.Name) // it comes from one
	limited, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	services, _ := s.Cluster.PrometheusServices(limited, t.Namespace) // the next step reports a cluster that is away
	var knowing []string
	s.noPrometheus = noneAmongServices
	for _, service := range services {
		if err := s.whyUnused(limited, service, workloads); err != nil {
			s.noPrometheus = fmt.Sprintf("%s is not used: %s", service, fault.Message(err))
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
