package evidence

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/internal/workload/kube/monitoring"
)

const (
	// discoveryTimeout limits the time for listing the Services and querying each candidate.
	discoveryTimeout = time.Minute
	// noneAmongServices is the reason in Discovery.WhyNone if the cluster shows no candidate.
	noneAmongServices = "none is among the Services that you may see"
)

// Discovery is the outcome of a search for Prometheus among the Services of a cluster.
type Discovery struct {
	// Found is true if the search has chosen the Prometheus, so the user has not named it.
	Found bool
	// WhyNone explains why the search has chosen no Prometheus. It is empty if no search was made, and means nothing
	// if Found is true.
	WhyNone string
}

// PassedOver reports whether the discovery has found a Prometheus that it did not choose.
func (d Discovery) PassedOver() bool { return d.WhyNone != "" && d.WhyNone != noneAmongServices }

// Prompt asks the user a question, and returns the answer.
type Prompt func(ctx context.Context, question string) (string, error)

// DiscoverPrometheus returns a copy of s that uses the cluster's Prometheus with metrics of one of the workloads. If
// several have such metrics, it asks the user through prompt, which may be nil. It never fails, because a run can go
// on without Prometheus: Discovery.WhyNone then has the reason.
func (s Source) DiscoverPrometheus(ctx context.Context, prompt Prompt, tell event.Listener,
	workloads ...production.Workload,
) Source {
	if !s.needsDiscovery() || len(workloads) == 0 {
		return s
	}
	first := workloads[0]
	target, _ := deployed.ParseTarget(first.Namespace, first.Kind+"/"+first.Name) // the workload was made from a target
	limited, cancel := context.WithTimeout(ctx, discoveryTimeout)
	defer cancel()
	var services []string
	if client, err := s.Cluster.Connect(limited); err == nil { // the next step reports a cluster that can't be reached
		services = monitoring.PrometheusServices(limited, client, target.Namespace)
	}
	var usable []string
	s.Discovery.WhyNone = noneAmongServices
	for _, service := range services {
		if err := s.checkCandidate(limited, service, workloads); err != nil {
			s.Discovery.WhyNone = fmt.Sprintf("%s is not used: %s", service, fault.Message(err))
			tell.Detail("Prometheus: " + s.Discovery.WhyNone)
			continue
		}
		usable = append(usable, service)
	}
	if len(usable) == 0 {
		return s
	}
	chosen := usable[0]
	if len(usable) > 1 {
		const several = "%s know %s; choose one with --prometheus-url"
		s.Discovery.WhyNone = fmt.Sprintf(several, strings.Join(usable, " and "), target)
		var answered bool
		if chosen, answered = askWhichPrometheus(ctx, prompt, usable); !answered {
			tell.Notice("Prometheus: none is used. " + s.Discovery.WhyNone)
			return s
		}
	}
	s.Metrics.Prometheus.URL = chosen
	s.Discovery.Found = true
	tell.Notice("Prometheus: " + chosen + ", through a port-forward; --prometheus-url names another, or none")
	return s
}

// needsDiscovery reports whether a search for Prometheus is allowed and still needed. No search is made if the user
// has given credentials without a URL, because a token must not go to a server that the user has not named.
func (s Source) needsDiscovery() bool {
	hasCredentials := s.Metrics.Prometheus.Validate() != nil
	isDecided := s.HasPrometheus() || s.Discovery.WhyNone != ""
	return s.MayDiscover && !isDecided && !hasCredentials
}

// checkCandidate returns nil if the Prometheus at address has metrics of one of the workloads. Otherwise the error
// says why that Prometheus can't be used.
func (s Source) checkCandidate(ctx context.Context, address string, workloads []production.Workload) (err error) {
	if strings.HasPrefix(address, prometheus.ServicePrefix+prometheus.WithTLS) {
		return errors.New("it wants a token; name it with --prometheus-url, and add --prometheus-token-file")
	}
	metrics := s.Metrics
	metrics.Prometheus.URL = address
	for _, w := range workloads {
		if err = metrics.Knows(ctx, w, time.Now()); err == nil {
			break
		}
	}
	return err
}

// askWhichPrometheus lets the user choose one of the services by its number. answered is false if nobody can be
// asked, or if the answer is not one of the numbers.
func askWhichPrometheus(ctx context.Context, prompt Prompt, services []string) (chosen string, answered bool) {
	if prompt == nil {
		return "", false
	}
	question := ""
	for i, service := range services {
		question += fmt.Sprintf("  %d  %s\n", i+1, service)
	}
	answer, _ := prompt(ctx, question+"Which Prometheus has production's history? [none] ")
	number, err := strconv.Atoi(answer)
	isListed := number >= 1 && number <= len(services)
	if err != nil || !isListed {
		return "", false
	}
	return services[number-1], true
}
