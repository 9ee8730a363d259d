package cluster

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/internal/workload/kube/counters"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/internal/workload/kube/load"
	"github.com/plimsoll/plimsoll/internal/workload/kube/nodes"
)

// Config says how a run uses a cluster. The zero value tests a copy, in the cluster that kubectl would use.
type Config struct {
	// Kubectl names the cluster and the namespace; nil: as the kubeconfig does.
	Kubectl *kubernetes.ConfigFlags
	// InNamespace, unless it is empty, replaces the namespace that Kubectl names.
	InNamespace string
	// DryRun lets the cluster check the first changes, and stops.
	DryRun bool
	// Planned: the user has seen the plan, among those of other workloads.
	Planned bool
	// Live changes the object itself, not a copy.
	Live bool
	// Next is tested in place of the deployed version, unless it is nil.
	Next *deployed.NextVersion
	// Unapproved is true if the version has not been approved yet, as at a rollout gate. Its copy counts as changed.
	Unapproved bool
	// OnlyCopy sends no hit to the live Pods, not even a GET to try the load.
	OnlyCopy bool
	// NoExec runs no command in the live Pods, so the kernel's record of their peak is not read.
	NoExec bool
	// NodeSelector are labels of the nodes that the copy may run on.
	NodeSelector map[string]string
	// Allow names what is refused otherwise: package allow has the words.
	Allow []string
	// WordRemedy words the remedy in a warning for a user who has no flags. It may be nil.
	WordRemedy func(fault.Remedy) string
	// Image is for the Pods that a run makes; empty: that of this version. PodTemplate is a file that changes these Pods.
	Image, PodTemplate string
	Load               load.Config
	// Counters is their source: sidecar, reader, proxy, prometheus, metrics-server, or Auto.
	Counters           string
	KubeletInsecureTLS bool
	// Setup makes what counters and guard need in the namespace, after asking.
	Setup bool
	// NoGuard leaves out the Pod that restores the workload if this run dies.
	NoGuard bool
	// AbortWhen is a PromQL condition that ends the run.
	AbortWhen string
	// RestoreTimeout limits restoring, and the wait for an API server that does not answer; 0: DefaultRestoreTimeout.
	RestoreTimeout time.Duration
	Coexistence    Coexistence
}

// Auto lets the run choose where the load runs or the counters come from. An empty text means the same.
const Auto = "auto"

// DefaultRestoreTimeout is several times what a rollout of a few replicas takes.
const DefaultRestoreTimeout = 5 * time.Minute

func (c Config) restoreTimeout() time.Duration {
	return cmp.Or(c.RestoreTimeout, DefaultRestoreTimeout)
}

func (c Config) kubectl() *kubernetes.ConfigFlags {
	return cmp.Or(c.Kubectl, kubernetes.Flags())
}

// validate returns all mistakes.
func (c Config) validate(p prometheus.Config) error {
	all := []error{
		oneOf("--metrics", c.Counters, append([]string{Auto}, counters.Names()...)...),
		oneOf("--load-from", c.Load.From, Auto, load.Here, load.Job),
		c.Coexistence.validate(),
		c.validateNodeSelector(),
		allow.InCluster.Validate(c.Allow),
	}
	if c.Counters == counters.Prometheus && p.URL == "" {
		all = append(all, errors.New("--metrics prometheus needs --prometheus-url"))
	}
	if c.Counters == counters.Sidecar && c.Live {
		all = append(all, errors.New("--metrics sidecar joins the Pod of a copy, and --live makes none; leave out one of them"))
	}
	if c.AbortWhen != "" && p.URL == "" {
		all = append(all, errors.New("--abort-when needs --prometheus-url"))
	}
	return errors.Join(all...)
}

// oneOf also allows an empty text.
func oneOf(flag, given string, allowed ...string) error {
	if given == "" || slices.Contains(allowed, given) {
		return nil
	}
	return fmt.Errorf("%s: %q given; allowed: %s", flag, given, strings.Join(allowed, ", "))
}

// ContextFlags are those with which a printed command reaches this cluster and namespace. Each begins with a space.
func (c Config) ContextFlags(namespace string) string {
	return kubernetes.ContextOf(c.kubectl()).Flags(namespace)
}

// askedCounters is empty if the run may choose their source.
func (c Config) askedCounters() string {
	if c.Counters == Auto {
		return ""
	}
	return c.Counters
}

// ShortTrials is true if a run first tries the sidecar, with which trials may be as short as on this machine.
func (c Config) ShortTrials() bool {
	return !c.Live && cmp.Or(c.askedCounters(), counters.Sidecar) == counters.Sidecar
}

func (c Config) validateNodeSelector() error {
	if len(c.NodeSelector) > 0 && c.Live {
		return errors.New("--node-selector places a copy, and --live makes none; leave out one of them")
	}
	for key, value := range c.NodeSelector {
		if !nodes.IsLabel(key, value) {
			return fmt.Errorf("--node-selector: %q is not a node label; write it like node.kubernetes.io/instance-type=m7i.large", key+"="+value)
		}
	}
	return nil
}
