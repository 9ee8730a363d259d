package deployed

import (
	"context"
	"fmt"
	"slices"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Reader reads one of the user's workloads, its Pods, and the objects around them. It changes nothing in the cluster.
type Reader struct {
	cluster  *kubernetes.Client
	original Target
	// Initial is the workload as it was when the run began, or else the next version in its place.
	Initial objects.Object
	file    scenarios.File
	// next is nil if the deployed version is tested. replaced are the images that the next version has replaced.
	next     *NextVersion
	replaced map[string]string
	// ownKeys are the keys of Secrets for which the manifests win over the namespace.
	ownKeys map[secretKey]bool
	// running is the deployed workload. It is empty if undeployed is true.
	running objects.Object
	// undeployed is true if only the manifests have the workload.
	undeployed bool
}

// NewReader returns a Reader for the workload t, without calling the cluster. ReadVersion then reads the workload.
func NewReader(c *kubernetes.Client, t Target) *Reader { return &Reader{cluster: c, original: t} }

// readObject reads the workload from the cluster. If the workload refers to another object for its Pod template, the
// result has that template. A CronJob is returned in the shape of a Job.
func (r *Reader) readObject(ctx context.Context) (objects.Object, error) {
	o, err := r.original.Store(r.cluster).Read(ctx, r.original.Object)
	if err == nil {
		err = r.cluster.FollowRef(ctx, &o.Unstructured)
	}
	if err != nil {
		return o, fmt.Errorf("read %s in namespace %s: %w",
			r.original, r.original.Namespace, kubernetes.Classified(err))
	}
	if r.original.Ends() {
		r.reshapeAsJob(ctx, o)
	}
	return o, nil
}

// File returns the scenario file, completed with the workload's containers and their current resources.
func (r *Reader) File() scenarios.File { return r.file }

// SetFile sets the scenario file that File returns, and from which the Reader takes the port, the replicas and the
// tuned containers.
func (r *Reader) SetFile(file scenarios.File) { r.file = file }

// Template returns the Pod template that the workload had when the run began.
func (r *Reader) Template() core.PodTemplateSpec {
	t, _ := r.Initial.Template() // kube.Open has checked it
	return t
}

// Original returns the user's own workload, even if the trials run on a copy.
func (r *Reader) Original() Target { return r.original }

// CompleteFile returns the scenario file with the current resources of the containers of the workload o. Containers
// that the file does not name are added as not tuned. It fails if the file names a container that o lacks.
func CompleteFile(file scenarios.File, o objects.Object) (scenarios.File, error) {
	t, err := o.Template()
	if err != nil {
		return file, err
	}
	live := kubernetes.LongRunning(t.Spec)
	named := slices.Clone(file.Workload.Containers)
	for i, c := range named {
		at := slices.IndexFunc(live, func(l core.Container) bool { return l.Name == c.Name })
		if at < 0 {
			return file, fault.BadInput(fmt.Errorf("workload.containers: %s has no container %q; it has %s",
				file.Workload.Object, c.Name, ContainerNames(live)))
		}
		named[i].Resources = kubernetes.Resources(live[at].Resources)
		named[i].Sidecar = kubernetes.IsSidecar(live[at])
		if c.Tune {
			named[i].Resources = Inherited(t.Spec, live[at])
		}
	}
	for _, l := range live {
		if !slices.ContainsFunc(named, func(c scenarios.Container) bool { return c.Name == l.Name }) {
			named = append(named, scenarios.Container{
				Name:      l.Name,
				Resources: kubernetes.Resources(l.Resources),
				Sidecar:   kubernetes.IsSidecar(l),
			})
		}
	}
	file.Workload.Containers = named
	return file, nil
}

// Claims returns the names of the volumes that the live Pods get from PersistentVolumeClaims. In a copy these volumes
// are empty.
func (r *Reader) Claims() []string {
	names := ClaimTemplateNames(r.Initial)
	for _, v := range r.Template().Spec.Volumes {
		if v.PersistentVolumeClaim != nil {
			names = append(names, v.Name)
		}
	}
	return names
}

// ClaimTemplateNames returns the names of the volumes for which each Pod of the StatefulSet o gets a claim of its own.
func ClaimTemplateNames(o objects.Object) []string {
	return lists.Map(objects.MapsAt(o.Object, "spec", "volumeClaimTemplates"), func(c map[string]any) string {
		return objects.Of(c).Text("metadata", "name")
	})
}

// OriginalReplicas returns how many Pods the user's workload wanted when the run began.
func (r *Reader) OriginalReplicas() int {
	if r.original.OnEveryNode {
		return int(r.Initial.Number(0, "status", "desiredNumberScheduled"))
	}
	return int(r.Initial.Number(1, "spec", "replicas"))
}
