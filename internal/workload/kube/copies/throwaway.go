package copies

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	resources "k8s.io/component-helpers/resource"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// A test may bring its own dependencies, such as a database, and Jobs that prepare them. This file plans them,
// throwaway_manifest.go makes their objects, and throwaway_run.go starts and watches them. The copy's Deployment owns
// them all, so they go with the copy.

// throwaway is a workload or a Job that the test brings along.
type throwaway struct {
	deployed.Throwaway
	// manifest has the name of the Pod or the Job that is created, and its Pod template.
	manifest objects.Object
	settings deployed.PodSettings
	// index is that of a workload in the Selects of twins, and notSelected for a Job.
	index int
	// restarts are those that the containers of a workload had when the copy was allowed to start.
	restarts int32
}

// notSelected is an index that no twin selects.
const notSelected = deployed.TheCopy - 1

func (t *throwaway) isJob() bool { return t.index == notSelected }

// planThrowaways plans the workloads and Jobs that the test brings along, and the twins of their Services. It changes
// nothing in the cluster.
func (k *Copy) planThrowaways(ctx context.Context, sources deployed.SettingSources) error {
	for _, r := range k.hosts.Redirects {
		if len(r.Ports) == 0 {
			return fault.BadInput(fmt.Errorf("--with: Service %s has no port, so nothing can stand in for it; "+
				"add the port to the Service or to the container that it selects", r.Service.Name))
		}
		name := k.twinName(len(k.twins))
		k.twins = append(k.twins, &twin{Redirect: r, name: name, label: twinLabel + name})
	}
	for n, brought := range k.Next().Brought() {
		t := &throwaway{Throwaway: brought, settings: sources.Resolve(brought.Pod().Spec), index: n}
		if n >= len(k.Next().Throwaways) {
			t.index = notSelected
		}
		t.manifest = k.throwawayManifest(ctx, t, n)
		template, _ := t.manifest.Template() // it was valid before
		if why := kubernetes.Uncopied(template); why != "" {
			return fault.BadInput(fmt.Errorf("--with: a throwaway Pod of %s would not work: %s; "+
				"name a file of manifests for tests instead", t.Name, why))
		}
		if !t.isJob() {
			k.countInQuotas(template.Spec)
		}
		k.throwaways = append(k.throwaways, t)
	}
	return nil
}

// countInQuotas adds the limits of a Pod to those of the run's other Pods, so that the search leaves room for the Pod.
func (k *Copy) countInQuotas(spec core.PodSpec) {
	limits := resources.PodLimits(&core.Pod{Spec: spec}, resources.PodResourcesOptions{})
	k.SetOtherPods(addResources(limits, k.OtherPods(), slices.Collect(maps.Keys(k.OtherPods()))...))
}

// twinsOf returns the twins that select the workload.
func (k *Copy) twinsOf(t *throwaway) []*twin {
	return slices.DeleteFunc(slices.Clone(k.twins), func(w *twin) bool { return !slices.Contains(w.Selects, t.index) })
}

// describeThrowaways returns a line for the plan about each workload and Job that the test brings along.
func (k *Copy) describeThrowaways() []string {
	return lists.Map(k.throwaways, func(t *throwaway) string {
		if t.isJob() {
			return t.Name + ", which runs " + k.timeOfJob(t) + ", " + t.Origin
		}
		var services []string
		for _, w := range k.twinsOf(t) {
			services = lists.AppendNew(services, w.Service.Name)
		}
		text := t.Name + " as a throwaway Pod with empty volumes"
		if len(services) == 0 {
			return text + "; no Service selects it, so the copy has no name for it"
		}
		return text + ", which only this test reaches as " + strings.Join(services, " and ")
	})
}

// DescribeJobs returns the name of each Job that the test brings along, and which version of that Job runs.
func (k *Copy) DescribeJobs() (lines []string) {
	for _, t := range k.throwaways {
		if t.isJob() {
			lines = append(lines, t.Name+" "+t.Origin)
		}
	}
	return lines
}

// isBrought reports whether the test brings along the workload or the Job with this name, such as job/migrate.
func (k *Copy) isBrought(name string) bool {
	return slices.Contains(deployed.ThrowawayNames(k.Next().Brought()), name)
}

// throwawayPolicies returns a sentence for each NetworkPolicy that admits connections to or from the live Pods of a
// workload or a Job, and not those of its throwaway Pod.
func (k *Copy) throwawayPolicies() (all []string) {
	for _, t := range k.throwaways {
		template, _ := t.manifest.Template() // it was valid before
		throwaway := "the throwaway Pod of " + t.Name
		for _, policy := range k.policies.all {
			if how := k.policies.peerDifferences(policy, t.Pod().Labels, template.Labels, throwaway); len(how) > 0 {
				all = append(all, policyText(policy, how))
			}
		}
	}
	return all
}

// MissingServicesError is the refusal of a copy that needs Services which the manifests have, and the namespace lacks.
type MissingServicesError struct {
	error
	// Workloads are those of the manifests that the Services select, such as sts/db.
	Workloads []string
}

func (e MissingServicesError) Unwrap() error { return e.error }

// workloadsBehind returns the names of the workloads of the manifests that the Service selects.
func (k *Copy) workloadsBehind(s core.Service) (names []string) {
	for _, o := range k.Next().Others {
		if kubernetes.IsWorkload(o) && deployed.Selects(s, objects.Of(o.Object)) {
			names = append(names, deployed.ShortName(o))
		}
	}
	return names
}
