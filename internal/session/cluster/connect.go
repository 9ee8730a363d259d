package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/kubernetes/image"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/internal/workload/kube/serving"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Connect fails within ten seconds if the server does not answer.
func (c Config) Connect(ctx context.Context) (*kubernetes.Client, error) {
	client, err := kubernetes.Connect(ctx, c.kubectl())
	if err == nil {
		client.Namespace = cmp.Or(c.InNamespace, client.Namespace)
	}
	return client, err
}

// connectTo refuses a -n that differs from the namespace that a file names.
func (c Config) connectTo(ctx context.Context, file, namespace string) (*kubernetes.Client, error) {
	if given := *c.kubectl().Namespace; given != "" && namespace != "" && given != namespace {
		return nil, fault.BadInput(fmt.Errorf("-n %s given, but %s is for namespace %s; leave out -n, or name another file", given, file, namespace))
	}
	return c.Connect(ctx)
}

// Name is the context with its API server, as many kubeconfigs call theirs "default". No cluster is asked.
func (c Config) Name() string {
	client, err := kubernetes.New(c.kubectl())
	if err != nil {
		return "not known"
	}
	server := client.Server
	if u, err := url.Parse(server); err == nil && u.Host != "" {
		server = u.Host + u.Path // without a password
	}
	if client.Context.Name == "" {
		return server
	}
	return client.Context.Name + " at " + server
}

// Namespace is that of objects that are named without one. No cluster is asked.
func (c Config) Namespace() (string, error) {
	client, err := kubernetes.New(c.kubectl())
	if err != nil {
		return "", err
	}
	return cmp.Or(c.InNamespace, client.Namespace), nil
}

// NamesNamespace reports whether the user has chosen the namespace, and has not left it to the kubeconfig.
func (c Config) NamesNamespace() bool { return c.InNamespace != "" || *c.kubectl().Namespace != "" }

// Lacks reports whether the cluster says that w.Namespace has no such workload. It returns false if the user may not
// look there.
func (c Config) Lacks(ctx context.Context, w scenarios.Workload) bool {
	client, err := c.Connect(ctx)
	if err == nil {
		_, err = client.Workload(ctx, w.Namespace, w.Object)
	}
	return kubernetes.NotFound(err)
}

// Describe reads what a scenario file needs from an object, such as deploy/web.
func (c Config) Describe(ctx context.Context, object string) (scenarios.Workload, scenarios.Guess, error) {
	return c.DescribeWorker(ctx, object, "")
}

// DescribeWorker adds what a worker of that kind needs.
func (c Config) DescribeWorker(ctx context.Context, object, kind string) (w scenarios.Workload, g scenarios.Guess, err error) {
	client, err := c.Connect(ctx)
	if err != nil {
		return w, g, err
	}
	target, err := deployed.ParseTarget(client.Namespace, object)
	if err == nil {
		w, g, err = deployed.Describe(ctx, client, target, kind, c.Next)
	}
	return w, g, err
}

// ReadDeployed reads the object of a scenario file.
func (c Config) ReadDeployed(ctx context.Context, w scenarios.Workload) (d serving.Deployed, err error) {
	client, err := c.connectTo(ctx, "the scenario file", w.Namespace)
	if err != nil {
		return d, err
	}
	t, err := deployed.ParseTarget(cmp.Or(w.Namespace, client.Namespace), w.Object)
	if err != nil {
		return d, err
	}
	return serving.Read(ctx, client, t)
}

// connection is a request with its cluster. It never changes during a run.
type connection struct {
	Request
	client *kubernetes.Client
	// namespace is the workload's.
	namespace string
	// template changes the Pods that the run makes.
	template agent.PodTemplate
	// kind is nil unless the run can load its image into a cluster of kind, and the user has named no image.
	kind *image.Kind
	// whyNotKind is set if the cluster looks like one of kind, and kind has not confirmed that.
	whyNotKind error
}

// connect completes file with the namespace.
func (r Request) connect(ctx context.Context, file *scenarios.File) (c connection, err error) {
	c.Request = r
	if c.template, err = readPodTemplate(r.PodTemplate); err != nil {
		return c, fault.BadInput(err)
	}
	if err := errors.Join(r.validate(r.Prometheus), r.Prometheus.Validate()); err != nil {
		return c, fault.BadInput(err)
	}
	if r.Live && file.Traffic.Queue != nil {
		return c, fault.BadInput(errors.New("--live would give test messages to the live workers; leave it out, to test a copy"))
	}
	if r.Live && isPatched(*file) {
		return c, fault.BadInput(errors.New("--live tests no copy, so workload.copy_patch would not protect the live data; leave out --live or the patch"))
	}
	if c.client, err = r.connectTo(ctx, "the scenario file", file.Workload.Namespace); err != nil {
		return c, err
	}
	c.namespace = cmp.Or(file.Workload.Namespace, c.client.Namespace)
	file.Workload.Namespace = c.namespace
	if r.Image == "" {
		c.kind, c.whyNotKind = image.FindKind(ctx, c.client.Context.Name, c.client.Config, r.Version)
	}
	return c, nil
}
