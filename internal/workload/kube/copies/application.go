package copies

import (
	"context"
	"slices"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// Application is a group of copies in one namespace that call each other. Each Service of the originals gets a twin,
// which is a Service that selects the copies. Inside the Pods of the copies, the names of the live Service lead to its
// twin.
type Application struct {
	copies []*Copy
	twins  []*twin
}

// NewApplication groups the copies of several workloads that are tested together. For each live Service that selects
// one of the originals, it plans a second Service, called its twin, that selects the copies instead. It changes nothing
// in the cluster.
func NewApplication(ctx context.Context, copies []*Copy) (*Application, error) {
	a := &Application{copies: copies}
	for i, k := range copies {
		services, err := k.ServicesSelecting(ctx, k.Template())
		if err != nil {
			return nil, err
		}
		for _, s := range services {
			at := slices.IndexFunc(a.twins, func(t *twin) bool { return t.Service.Name == s.Name })
			if at < 0 {
				at = len(a.twins)
				t := &twin{name: k.twinName(at), label: twinLabel + s.Name}
				t.Service = s
				t.Hostnames = deployed.Hostnames(s.Namespace, s.Name)
				t.Ports = deployed.TwinPorts(s, k.Template().Spec)
				a.twins = append(a.twins, t)
			}
			t := a.twins[at]
			t.Selects = append(t.Selects, i)
			pods := deployed.PodHosts(k.Initial, s.Name, k.OriginalReplicas())
			t.Hostnames = append(t.Hostnames, deployed.Hostnames(s.Namespace, pods...)...)
		}
	}
	// A Service without ports gets no twin, and a call by its name stops the run.
	a.twins = slices.DeleteFunc(a.twins, func(t *twin) bool { return len(t.Ports) == 0 })
	return a, nil
}

// Services returns the names of the live Services for which a twin Service is created that selects the copies.
func (a *Application) Services() []string {
	return lists.Map(a.twins, func(t *twin) string { return t.Service.Name })
}

// HasTwin reports whether a twin Service selects the copy with index i.
func (a *Application) HasTwin(i int) bool {
	return slices.ContainsFunc(a.twins, func(t *twin) bool { return slices.Contains(t.Selects, i) })
}

// Headless returns the name of a headless Service that selects the original of copy i, or "" if there is none. The twin
// of such a Service has only one address for all Pods.
func (a *Application) Headless(i int) string {
	for _, t := range a.twins {
		if t.Service.Spec.ClusterIP == core.ClusterIPNone && slices.Contains(t.Selects, i) {
			return t.Service.Name
		}
	}
	return ""
}

// Admit creates the twin Services in a dry run, and returns the cluster's refusal if there is one.
func (a *Application) Admit(ctx context.Context) error { return a.createTwins(ctx, meta.DryRunAll) }

// Link creates the twin Services, and changes the Pod templates of the copies so that the names of the live Services
// lead to the twins. Call it after Begin of each copy, and before any copy has a Pod.
func (a *Application) Link(ctx context.Context) error {
	if err := a.createTwins(ctx); err != nil {
		return err
	}
	for i, k := range a.copies {
		if err := k.link(ctx, a.twins, i); err != nil {
			return err
		}
	}
	return nil
}

// createTwins creates the twin Services. Each twin is owned by the first copy that it selects.
func (a *Application) createTwins(ctx context.Context, dryRun ...string) error {
	for _, t := range a.twins {
		if err := a.copies[t.Selects[0]].createTwin(ctx, t, dryRun...); err != nil {
			return err
		}
	}
	return nil
}
