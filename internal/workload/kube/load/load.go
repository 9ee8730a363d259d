// Package load sends the hits of a run in a cluster: from this machine, or from Jobs. It knows addresses and no workload, so one load
// can serve several.
package load

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Config says where the load runs.
type Config struct {
	// From is Here or Job; anything else lets the run choose.
	From string
	// Namespace of the Job; empty: the workload's.
	Namespace string
	// Agents is how many Pods share the load; 0: as many as its rate needs.
	Agents uint
}

// The values of Config.From.
const (
	Here = "here"
	Job  = "job"
)

// In is the namespace of the load's Pods, beside a workload in namespace.
func (c Config) In(namespace string) string { return cmp.Or(c.Namespace, namespace) }

// Size is that of the load of file, if it runs in the cluster.
func (c Config) Size(file scenarios.File) agent.LoadSize {
	return agent.SizeFor(file.Traffic, file.PeakRate(), int(c.Agents))
}

// Route is where a load starts, and where it goes.
type Route struct {
	// FromPods: Pods of its own send it, which need rights and an image.
	FromPods bool
	// ToURL: it goes to traffic.url, and not to the addresses of a plan.
	ToURL bool
}

// Route begins here if a URL leads to the Pods under test, or if this program runs inside the cluster; else in a Job. It is never a
// port-forward, which is one connection to one Pod through the API server.
func (c Config) Route(hasURL, inside bool) Route {
	switch {
	case c.From == Job:
		return Route{FromPods: true}
	case hasURL:
		return Route{ToURL: true}
	}
	return Route{FromPods: c.From != Here && !inside}
}

// Carries refuses traffic that no trial could send by this route.
func (r Route) Carries(traffic scenarios.Traffic) error {
	if !r.FromPods {
		return nil
	}
	return fault.BadInput(agent.FitsALoadPod(traffic))
}

// Generator sends one load after the other.
type Generator interface {
	// Expire makes the cluster remove the generator's Pods if the run dies, as far as they are outside of the namespace home.
	// acquire returns a Lease that owns what the run makes in a namespace.
	Expire(home string, acquire func(namespace string) (*kubernetes.Lease, error)) error
	// Prepare starts what the next load needs, and does not wait for it.
	Prepare(context.Context) error
	Run(context.Context, loadgen.Plan) (loadgen.Result, error)
	Close() error
}

// Open returns the generator for the load of file, and where it runs in words. pods has what its Pods have in common with the run's
// others. They start when they are needed.
func (c Config) Open(route Route, file scenarios.File, pods *agent.LoadJob) (_ Generator, where string, err error) {
	traffic := file.Traffic
	switch {
	case !route.FromPods && c.Agents > 1:
		return nil, "", fault.BadInput(errors.New("--agents: this load runs here, and only Pods can share one; add --load-from job"))
	case route.ToURL:
		return here{toURL: true}, "from here to " + traffic.URL, nil
	case !route.FromPods:
		return here{}, "from here to the Pods' own addresses", nil
	case len(traffic.Command) > 0 && traffic.Image == "":
		return nil, "", fault.BadInput(errors.New("traffic.image is missing: a load from within the cluster needs an image that holds traffic.command"))
	}
	pods.Namespace, pods.Size, pods.Grows, pods.CommandImage = c.In(pods.AvoidNamespace), c.Size(file), c.Agents == 0, traffic.Image
	where = "from a Job"
	if pods.Size.Pods > 1 {
		where = fmt.Sprintf("from %d Pods", pods.Size.Pods)
	}
	return &jobs{LoadJob: pods}, where + " in namespace " + pods.Namespace + ", image " + pods.Image, nil
}
