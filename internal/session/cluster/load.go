package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Load says where the load runs.
type Load struct {
	// From is here, job, or Auto.
	From string
	// Namespace of the Job; empty: the workload's.
	Namespace string
	// Agents is how many Pods share the load; 0: as many as its rate needs.
	Agents uint
}

// The values of Load.From.
const (
	loadFromHere = "here"
	loadFromJob  = "job"
)

// place is where the load runs, and where it goes.
type place int

const (
	inJob place = iota
	hereToPods
	hereToURL
)

// place is here if the file gives a URL or this is a Pod of the cluster, else a Job. It is never a port-forward, which is one
// connection to one Pod through the API server. No URL leads to a copy.
func (l Load) place(traffic scenarios.Traffic, live, inside bool) place {
	switch {
	case l.From == loadFromJob:
		return inJob
	case traffic.URL != "" && live:
		return hereToURL
	case l.From == loadFromHere || inside:
		return hereToPods
	}
	return inJob
}

// load returns what sends the load, and its place in words.
func (p place) load(traffic scenarios.Traffic, job *agent.LoadJob) (runner.LoadFunc, string, error) {
	switch {
	case p != inJob && !job.Grows && job.Size.Pods > 1:
		return nil, "", errors.New("--agents: this load runs here, and only Pods can share one; add --load-from job")
	case p == hereToURL:
		return func(ctx context.Context, plan loadgen.Plan) (loadgen.Result, error) {
			plan.Addresses = nil
			return loadgen.Run(ctx, plan)
		}, "from here to " + traffic.URL, nil
	case p == hereToPods:
		return loadgen.Run, "from here to the Pods' own addresses", nil
	case len(traffic.Command) > 0 && traffic.Image == "":
		return nil, "", errors.New("traffic.image is missing: a load from within the cluster needs an image that holds traffic.command")
	}
	job.CommandImage = traffic.Image
	from := "from a Job"
	if job.Size.Pods > 1 {
		from = fmt.Sprintf("from %d Pods", job.Size.Pods)
	}
	return job.Run, from + " in namespace " + job.Namespace + ", image " + job.Image, nil
}

// size is that of the load of file, if it runs in the cluster.
func (l Load) size(file scenarios.File) agent.LoadSize {
	return agent.SizeFor(file.Traffic, file.PeakRate(), int(l.Agents))
}

// in is the namespace of the load's Pods, beside a workload in namespace.
func (l Load) in(namespace string) string { return cmp.Or(l.Namespace, namespace) }

// loadJob is for loads that run in the cluster.
func (r *Run) loadJob() *agent.LoadJob {
	t, file := r.workload.Target(), r.workload.File()
	return &agent.LoadJob{
		Client: r.client, Namespace: r.Load.in(t.Namespace), Image: r.image(), Version: r.Version,
		Avoid: r.workload.PodSelectors(), AvoidNamespace: t.Namespace, Labels: agentLabels(t), Template: r.template,
		Size: r.Load.size(file), Grows: r.Load.Agents == 0, AtMost: r.agentDeadline(), Waits: r.Tell.Notice,
	}
}
