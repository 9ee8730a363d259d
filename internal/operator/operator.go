// Package operator runs LoadTests in a cluster. It starts a Job for each run, copies what that tells to the run's status, and decides
// nothing about a trial.
//
// tests.go checks a LoadTest and starts its runs; queue.go says which run is next; runs.go takes a run from there to its verdict.
// All state is in the cluster. There is no leader: every step is safe with several operators at once, as runs.go explains.
package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/go-logr/logr"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/events"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/operator/api"
	"github.com/plimsoll/plimsoll/internal/operator/policy"
)

// Config is what the administrator chooses.
type Config struct {
	// Namespaces that it serves; none: all.
	Namespaces []string
	// MaxRuns is the limit on runs at once, and MaxRunsPerNamespace that of each namespace; 0: see runsPerNamespace.
	MaxRuns, MaxRunsPerNamespace int
	Allow                        policy.Allowed
	// Image is that of this version. PodTemplate is merged into all Pods of a run, as JSON; nil: none.
	Image       string
	PodTemplate []byte
	// Listen is the address of gates and metrics.
	Listen string
	Log    logr.Logger
}

type operator struct {
	Config
	// Client reads from the cache, live from the API server.
	client.Client
	live    client.Reader
	cache   cache.Cache
	cluster *kubernetes.Client
	events  events.EventRecorder

	tests controller.Controller
	// watched are the kinds of workload that tests have named so far.
	watched sync.Map
}

// The indexes of the cache: runs by their test, and whether they have ended.
const (
	byTest = "spec.loadTest"
	byOpen = "open"
)

// Run returns when ctx is done.
func Run(ctx context.Context, cluster *kubernetes.Client, c Config) error {
	if err := c.validate(); err != nil {
		return fault.BadInput(err)
	}
	log.SetLogger(c.Log)
	config, scheme := rest.CopyConfig(cluster.Config), runtime.NewScheme()
	config.QPS = -1 // the API server has its own fairness
	api.AddTo(scheme)
	if err := errors.Join(corev1.AddToScheme(scheme), batchv1.AddToScheme(scheme)); err != nil {
		return err
	}
	m, err := manager.New(config, manager.Options{Scheme: scheme, Cache: c.cacheOptions(), Metrics: metricsserver.Options{BindAddress: "0"}})
	if err != nil {
		return fmt.Errorf("start the operator: %w", err)
	}
	o := &operator{Config: c, Client: m.GetClient(), live: m.GetAPIReader(), cache: m.GetCache(), cluster: cluster, events: m.GetEventRecorder("plimsoll")}
	if err := o.watch(ctx, m); err != nil {
		return fmt.Errorf("start the operator: %w\n  deploy/operator.yaml installs its kinds and its role", err)
	}
	server := &http.Server{Addr: c.Listen, Handler: o.routes(), ReadTimeout: 10 * time.Second, WriteTimeout: 30 * time.Second}
	return cmp.Or(m.Add(&manager.Server{Name: "gates and metrics", Server: server}), m.Start(ctx))
}

func (c Config) validate() (err error) {
	if c.MaxRuns < 1 {
		err = fmt.Errorf("--max-runs: %d given; at least 1 is needed", c.MaxRuns)
	}
	if c.MaxRunsPerNamespace < 0 {
		err = errors.Join(err, fmt.Errorf("--max-runs-per-namespace: %d given; at least 1 is needed", c.MaxRunsPerNamespace))
	}
	for _, word := range c.Allow {
		if !slices.Contains(policy.Words(), word) {
			err = errors.Join(err, fmt.Errorf("--allow: %q given; allowed: %s", word, strings.Join(policy.Words(), ", ")))
		}
	}
	return err
}

// runsPerNamespace by default leaves one slot to the other namespaces, if the operator serves any.
func (c Config) runsPerNamespace() int {
	if len(c.Namespaces) == 1 {
		return cmp.Or(c.MaxRunsPerNamespace, c.MaxRuns)
	}
	return cmp.Or(c.MaxRunsPerNamespace, max(c.MaxRuns-1, 1))
}

// cacheOptions keep the cache small: our own Jobs, and only the names of ConfigMaps and workloads.
func (c Config) cacheOptions() cache.Options {
	options := cache.Options{
		ByObject: map[client.Object]cache.ByObject{
			&batchv1.Job{}:           {Label: labels.SelectorFromSet(labels.Set(jobLabels()))},
			&corev1.ServiceAccount{}: {Field: fields.OneTermEqualSelector("metadata.name", api.Account)},
		},
		DefaultTransform: func(object any) (any, error) {
			if o, ok := object.(*metav1.PartialObjectMetadata); ok {
				o.ObjectMeta = metav1.ObjectMeta{Namespace: o.Namespace, Name: o.Name, ResourceVersion: o.ResourceVersion}
			}
			return cache.TransformStripManagedFields()(object)
		},
	}
	if len(c.Namespaces) > 0 {
		options.DefaultNamespaces = map[string]cache.Config{}
	}
	for _, namespace := range c.Namespaces {
		options.DefaultNamespaces[namespace] = cache.Config{}
	}
	return options
}

func (o *operator) watch(ctx context.Context, m manager.Manager) error {
	options := func(r reconcile.Func) controller.Options { // after an outage, the next try comes soon
		return controller.Options{Reconciler: r, ReconciliationTimeout: time.Minute,
			RateLimiter: workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](20*time.Millisecond, 10*time.Second)}
	}
	queue, err := controller.New("queue", m, options(o.advanceQueue))
	if err != nil {
		return err
	}
	if o.tests, err = controller.New("loadtest", m, options(o.updateTest)); err != nil {
		return err
	}
	wholeQueue := func(context.Context, client.Object) []reconcile.Request { return []reconcile.Request{{}} }
	itsTest := func(_ context.Context, run client.Object) []reconcile.Request {
		return []reconcile.Request{{NamespacedName: testOf(run.(*api.LoadTestRun))}}
	}
	configMap := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "ConfigMap"}}
	return errors.Join(
		o.cache.IndexField(ctx, &api.LoadTestRun{}, byTest, func(r client.Object) []string { return []string{r.(*api.LoadTestRun).Spec.LoadTest} }),
		o.cache.IndexField(ctx, &api.LoadTestRun{}, byOpen, func(r client.Object) []string {
			return []string{fmt.Sprint(!r.(*api.LoadTestRun).Status.Phase.Ended())}
		}),
		queue.Watch(o.source(&api.LoadTestRun{}, wholeQueue)),
		queue.Watch(o.source(&api.LoadTest{}, wholeQueue)),
		queue.Watch(o.source(&batchv1.Job{}, wholeQueue)),
		o.tests.Watch(source.Kind[client.Object](o.cache, &api.LoadTest{}, &handler.EnqueueRequestForObject{})),
		o.tests.Watch(o.source(&api.LoadTestRun{}, itsTest)),
		o.tests.Watch(o.source(configMap, o.testsThatName(func(s api.TestSpec) string { return s.ConfigMap }))),
		o.tests.Watch(o.source(&corev1.ServiceAccount{}, o.testsThatName(func(api.TestSpec) string { return api.Account }))),
	)
}

func (o *operator) source(kind client.Object, concerns handler.MapFunc) source.Source {
	return source.Kind(o.cache, kind, handler.EnqueueRequestsFromMapFunc(concerns))
}

// testsThatName finds the tests that an object of their namespace concerns.
func (o *operator) testsThatName(name func(api.TestSpec) string) handler.MapFunc {
	return func(ctx context.Context, object client.Object) (found []reconcile.Request) {
		var tests api.LoadTestList
		_ = o.List(ctx, &tests, client.InNamespace(object.GetNamespace()), client.UnsafeDisableDeepCopy) // not synced yet: all tests are still to come
		for i := range tests.Items {
			if name(tests.Items[i].Spec) == object.GetName() {
				found = append(found, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(&tests.Items[i])})
			}
		}
		return found
	}
}

func testOf(run *api.LoadTestRun) client.ObjectKey {
	return client.ObjectKey{Namespace: run.Namespace, Name: run.Spec.LoadTest}
}

func ownerReference(owner client.Object, kind string) metav1.OwnerReference {
	return metav1.OwnerReference{APIVersion: api.Version().String(), Kind: kind, Name: owner.GetName(), UID: owner.GetUID(), Controller: new(true)}
}

// outdated is true if the object has changed or gone since it was read. Its event brings the next try.
func outdated(err error) bool { return apierrors.IsConflict(err) || apierrors.IsNotFound(err) }

// setPassed sets the condition Passed, which is unknown without a measured verdict.
func setPassed(conditions *[]metav1.Condition, r api.Result) {
	status := cmp.Or(map[api.Phase]metav1.ConditionStatus{api.Passed: metav1.ConditionTrue, api.Failed: metav1.ConditionFalse}[r.Phase], metav1.ConditionUnknown)
	meta.SetStatusCondition(conditions, metav1.Condition{Type: "Passed", Status: status, Reason: string(r.Phase), Message: r.Message})
}

// record makes an event, which is a warning unless all is well.
func (o *operator) record(about client.Object, well bool, reason, text string) {
	kind := corev1.EventTypeWarning
	if well {
		kind = corev1.EventTypeNormal
	}
	o.events.Eventf(about, nil, kind, reason, reason, "%s", api.Clip(text, 1000))
}
