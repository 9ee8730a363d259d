package copies

import (
	"context"
	"fmt"
	"strings"

	core "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Copy is a temporary Deployment that is tested in place of the user's workload. It serves no users, and is deleted at
// the end of the run. It implements kube.Subject.
type Copy struct {
	*kube.Kube
	// manifest is created by Begin.
	manifest objects.Object
	// lacksCPU is true once no node had room for the CPU request of the copy's Pod.
	lacksCPU bool
	// started is true once a Pod of the copy has been Ready.
	started bool
	advice  []trial.RuntimeAdvice
	// service is the name of the copy's Service, and address is its host:port from Begin on. Both are empty if the
	// copy has no Service.
	service, address string
	// isCalled is true if other copies reach this copy through a Service.
	isCalled bool
	// watchPeers is nil until SeePeers.
	watchPeers PeerWatch
	policies   policies
	sidecars   Sidecars
	// patchLines has a line for each change that workload.copy_patch makes.
	patchLines []string
	// podSettings are the settings of the copy's Pod, and unpatchedSettings the same without workload.copy_patch.
	podSettings, unpatchedSettings deployed.PodSettings
	// temporary are the copies of the manifests' ConfigMaps and Secrets, and temporaryNames name their originals.
	temporary      []objects.Object
	temporaryNames []string
	// secretLines say which Secrets of the manifests take their values from the namespace, and sourceLacks which values
	// the copy does without.
	secretLines, sourceLacks []string
	hosts                    deployed.Hosts
	// absentAccount is the ServiceAccount that only the manifests have; it may be empty.
	absentAccount string
	// throwaways are the workloads and then the Jobs that the test brings along, and twins stand in for Services.
	throwaways []*throwaway
	twins      []*twin
	// fence is nil unless the test runs behind a proven fence.
	fence *Fence
	// live says whether the copy differs from the live Pods, and which of their images it runs.
	live deployed.LiveVersion
}

var _ kube.Subject = (*Copy)(nil)

// OpenCopy reads the workload that the file names, and plans its copy as a Deployment with this name, which
// deployed.CopyName makes. It changes nothing in the cluster.
func OpenCopy(
	ctx context.Context, client *kubernetes.Client, file scenarios.File, name string, options kube.Options,
) (*Copy, error) {
	k, o, err := kube.Open(ctx, client, file, options)
	if err != nil {
		return nil, err
	}
	c := &Copy{Kube: k}
	k.SetSubject(c)
	k.SetTarget(deployed.Target{Kind: deployed.Deployment, Namespace: k.Original().Namespace, Object: name})
	c.policies = c.readPolicies(ctx)
	c.policies.securityGroups = c.readSecurityGroups(ctx)
	c.manifest = newManifest(k.Original(), name, o, c.unselectedLabels(ctx, o, k.Template()), c.hasLowPriority(ctx, o))
	endAtOnce(c.manifest)
	if !c.isMonitored() {
		separateMetrics(c.manifest)
	}
	if err := c.chooseSettings(ctx); err != nil {
		return nil, err
	}
	c.compareWithLive(ctx)
	if options.FromInside && k.File().Workload.Port > 0 {
		c.service = "plimsoll-copy-" + strings.ToLower(k.Run())
	}
	return c, nil
}

// chooseSettings gives the copy's Pod the user's patch and the ConfigMaps and Secrets of the manifests, and finds the
// hosts that the Pod's settings then name.
func (k *Copy) chooseSettings(ctx context.Context) error {
	patch := k.File().Workload.CopyPatch.Reveal()
	sources := k.SettingSources(ctx, true)
	unpatched := k.Pod().Spec
	k.podSettings = sources.Resolve(unpatched)
	if patch != "" {
		if err := k.patch(patch, sources); err != nil {
			return fault.BadInput(fmt.Errorf("workload.copy_patch: %w", err))
		}
	}
	k.hosts = k.Hosts(ctx, sources, k.Pod().Spec, unpatched)
	if err := k.planThrowaways(ctx, sources); err != nil {
		return err
	}
	pods := lists.Map(k.throwaways, func(t *throwaway) core.PodSpec { return t.Pod().Spec })
	k.ReadSecrets(ctx, append(pods, k.Pod().Spec)...)
	return k.bringSources(ctx)
}

// Pod returns the Pod template of the copy as it is before any trial.
func (k *Copy) Pod() core.PodTemplateSpec {
	t, _ := k.manifest.Template() // OpenCopy has checked it
	return t
}

// Shared returns each thing outside the test that the settings of its Pods lead to.
func (k *Copy) Shared() []allow.Dependency { return k.hosts.Shared() }

// PlannedObject returns the manifest of the copy's Deployment before any trial has changed it.
func (k *Copy) PlannedObject(context.Context) (objects.Object, error) { return k.manifest, nil }

// SelectedObjects returns the copy, whose Pods are under test, and the original, whose Pods serve users.
func (k *Copy) SelectedObjects() []objects.Object { return []objects.Object{k.manifest, k.Initial} }

// RoomInQuota returns by how much the copy's Pod may grow if a quota has this much free. The whole Pod has to fit, but
// only once: the copy never has an old and a new Pod at the same time.
func (k *Copy) RoomInQuota(free, pod int64) int64 { return free - pod }

// AddToPlan adds to p what the user has to know about the copy. It fails if a live Service would select the copy, or if
// the cluster refuses the copy in a dry run.
func (k *Copy) AddToPlan(ctx context.Context, p *kube.Plan, _ bool) error {
	p.Copy = k.Target().String()
	p.Stateful = k.Original().Name == deployed.StatefulSet.Name
	p.Patched = k.patchLines
	p.Policies = append(k.Policies(), k.throwawayPolicies()...)
	p.Unseen = k.policies.unseen
	p.Version = k.versionPlan()
	p.Hosts = k.hosts
	p.Lacks = k.lacks(ctx)
	p.Monitored = k.isMonitored()
	p.SharedNames = k.sharedNames()
	k.planConduct(ctx, p)
	if err := k.Exposed(ctx); err != nil {
		return err
	}
	err := k.admit(ctx)
	p.CopyService = k.service
	if err != nil {
		return err
	}
	return k.admitThrowaways(ctx)
}

// Reclaim deletes the copy that an earlier run has left, if there is one. It fails if an object that Plimsoll did not
// make has the copy's name.
func (k *Copy) Reclaim(ctx context.Context) error {
	switch o, err := k.Store().Read(ctx, k.Target().Object); {
	case apierrors.IsNotFound(err):
		return nil
	case err == nil && !deployed.IsCopy(o):
		return fmt.Errorf("%s exists, and plimsoll did not make it", k.Target())
	}
	return k.RecoverEarlier(ctx)
}

// Prepare creates the copy, without Pods so far, and starts to watch it.
func (k *Copy) Prepare(ctx context.Context) error {
	k.manifest.SetOwnerReferences(k.Owner())
	o, err := k.create(ctx)
	k.CopyUID = o.GetUID()
	if err != nil {
		return err
	}
	return k.StartWatch(ctx, o)
}

// create creates the copy's Deployment, its Service, and its temporary ConfigMaps and Secrets. It returns the
// Deployment.
func (k *Copy) create(ctx context.Context, dryRun ...string) (objects.Object, error) {
	o, err := k.Store().Create(ctx, k.manifest, deployed.IsCopy, dryRun...)
	if err != nil {
		return o, fmt.Errorf("create %s: %w", k.Target(), err)
	}
	k.createService(ctx, o, dryRun...)
	return o, k.createTemporary(ctx, o, dryRun...)
}

// ReadProduction returns the Pods that serve users: the Pods of the original, and the other Pods of its Services.
func (k *Copy) ReadProduction(ctx context.Context) (*kube.Production, error) {
	return k.ProductionWithOriginal(ctx)
}
