// Package kubernetes holds what Plimsoll knows about a cluster: connections, Leases, workloads, Pods and amounts.
package kubernetes

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	metrics "k8s.io/metrics/pkg/client/clientset/versioned"

	"github.com/plimsoll/plimsoll/internal/fault"
)

// FieldManager owns the fields that Plimsoll writes.
const FieldManager = "plimsoll"

// client-go's 5 calls a second cause long silent waits. The API server has its own fairness
// (https://kubernetes.io/docs/concepts/cluster-administration/flow-control/).
const (
	callsPerSecond = 50
	callsBurst     = 100
)

type Client struct {
	Namespace string // of the flags, else of the kubeconfig's context
	Context   Context
	Server    string       // its address
	Config    *rest.Config // of the other fields; change only a copy
	Typed     kubernetes.Interface
	Dynamic   dynamic.Interface
	Metrics   metrics.Interface
	Discovery discovery.DiscoveryInterface
	Mapper    meta.RESTMapper
	// Owners are those of the Jobs that a run makes, by namespace. They are set before its first Job.
	Owners map[string][]metav1.OwnerReference
}

// SetOwners sets the Owners of the Jobs in a namespace.
func (c *Client) SetOwners(namespace string, owners ...metav1.OwnerReference) {
	if c.Owners == nil {
		c.Owners = map[string][]metav1.OwnerReference{}
	}
	c.Owners[namespace] = owners
}

// ConfigFlags name a cluster, a user and a namespace, as the flags of kubectl do.
type ConfigFlags = genericclioptions.ConfigFlags

// Flags are kubectl's. Without them and a kubeconfig, New uses its own Pod's account.
func Flags() *genericclioptions.ConfigFlags { return genericclioptions.NewConfigFlags(true) }

// New does not call the cluster yet.
func New(flags genericclioptions.RESTClientGetter) (*Client, error) {
	config, err := flags.ToRESTConfig()
	if err != nil {
		return nil, fault.BadInput(fmt.Errorf("read the kubeconfig: %w", err))
	}
	config.QPS, config.Burst, config.UserAgent = callsPerSecond, callsBurst, FieldManager
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return bounded{next} }) // below a login, which may wait for a person
	namespace, _, err := flags.ToRawKubeConfigLoader().Namespace()
	if err != nil {
		return nil, fault.BadInput(fmt.Errorf("read the namespace of the kubeconfig: %w", err))
	}
	calls, err := rest.HTTPClientFor(config)
	if err != nil { // it reads the certificates that the kubeconfig names
		return nil, fault.BadInput(fmt.Errorf("make a client: %w", err))
	}
	calls = &http.Client{Transport: renewing{cmp.Or(calls.Transport, http.DefaultTransport)}, Timeout: calls.Timeout}
	c := &Client{Namespace: namespace, Config: config, Server: config.Host}
	if named, ok := flags.(*genericclioptions.ConfigFlags); ok {
		c.Context = ContextOf(named)
	}
	if c.Typed, err = kubernetes.NewForConfigAndClient(config, calls); err != nil {
		return nil, fmt.Errorf("make a client: %w", err)
	}
	if c.Dynamic, err = dynamic.NewForConfigAndClient(config, calls); err != nil {
		return nil, fmt.Errorf("make a dynamic client: %w", err)
	}
	if c.Metrics, err = metrics.NewForConfigAndClient(config, calls); err != nil {
		return nil, fmt.Errorf("make a client of the metrics API: %w", err)
	}
	if c.Discovery, err = flags.ToDiscoveryClient(); err != nil {
		return nil, fmt.Errorf("make a discovery client: %w", err)
	}
	if c.Mapper, err = flags.ToRESTMapper(); err != nil {
		return nil, fmt.Errorf("make a resource mapper: %w", err)
	}
	return c, nil
}

// Inside is true in a Pod of the same cluster, which reaches other Pods directly.
func (c *Client) Inside() bool {
	own, err := rest.InClusterConfig()
	return err == nil && own.Host == c.Config.Host
}

// Workload takes a name as kubectl does ("deploy/web").
func (c *Client) Workload(ctx context.Context, namespace, object string) (unstructured.Unstructured, error) {
	var none unstructured.Unstructured
	kind, name, ok := strings.Cut(object, "/")
	if !ok || kind == "" || name == "" {
		return none, fmt.Errorf("workload %q given; write it like deploy/web", object)
	}
	resource, err := c.Mapper.ResourceFor(schema.GroupVersionResource{Resource: kind})
	if err != nil {
		return none, fmt.Errorf("find what %q is: %w", kind, err)
	}
	w, err := c.Dynamic.Resource(resource).Namespace(namespace).Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return none, fmt.Errorf("read %s in namespace %s: %w", object, namespace, err)
	}
	if resource.Group == "batch" {
		return none, NotForJobs(object)
	}
	if !IsWorkload(*w) {
		return none, fmt.Errorf("%s is a %s: %w", object, w.GetKind(), ErrNoWorkload)
	}
	if err := c.FollowRef(ctx, w); err != nil {
		return none, fmt.Errorf("%s: %w", object, err)
	}
	return *w, nil
}

// Connect is New, and fails within ten seconds if the server does not answer.
func Connect(ctx context.Context, flags genericclioptions.RESTClientGetter) (*Client, error) {
	c, err := New(flags)
	if err == nil {
		err = c.Reach(ctx)
	}
	if err != nil {
		return nil, err
	}
	return c, nil
}
