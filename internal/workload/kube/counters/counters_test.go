package counters

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	authorization "k8s.io/api/authorization/v1"
	core "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// world is a namespace with a copy in it. Its sources only note that they are opened and closed.
type world struct {
	Config
	reader, noLogs bool
	// unread names the source that gives no samples.
	unread string
	pods   fakeCopy
	did    []string
}

func (w *world) open(t *testing.T) (*Counters, error) {
	t.Helper()
	typed := fake.NewClientset()
	if w.reader {
		typed = fake.NewClientset(&core.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: agent.ReaderAccount}})
	}
	typed.PrependReactor("create", "selfsubjectaccessreviews", func(clienttesting.Action) (bool, runtime.Object, error) {
		return true, &authorization.SelfSubjectAccessReview{Status: authorization.SubjectAccessReviewStatus{Allowed: !w.noLogs}}, nil
	})
	w.Client, w.Namespace, w.Notice = &kubernetes.Client{Typed: typed}, "shop", func(text string) { t.Log(text) }
	c, err := Choose(t.Context(), w.Config)
	if err != nil {
		return nil, err
	}
	for i, k := range c.kinds {
		if k.name != Sidecar {
			c.kinds[i].open = func(*Counters) (source, error) {
				w.did = append(w.did, "open "+k.name)
				return fakeSource{k.name, w}, nil
			}
		}
	}
	c.use(c.kind.name)
	if err := c.Join(t.Context(), &w.pods, false); err != nil {
		return nil, err
	}
	return c, c.Open(Pods{Slow: func() { w.did = append(w.did, "slow") }, Live: func(context.Context) ([]workload.Instance, error) { return nil, nil }})
}

type fakeSource struct {
	name  string
	world *world
}

func (s fakeSource) Name() string                                   { return s.name }
func (s fakeSource) Close()                                         { s.world.did = append(s.world.did, "close "+s.name) }
func (s fakeSource) Watch(func() []observer.Target) runner.Watching { return s }
func (s fakeSource) Stop(context.Context) []observer.Series         { return s.Series() }

func (s fakeSource) Series() []observer.Series {
	if s.name == s.world.unread {
		return []observer.Series{{Problems: []string{"403 Forbidden"}}}
	}
	return nil
}

// fakeCopy has one container. Its Pods have the sidecars of their last Apply.
type fakeCopy struct {
	workload.Workload
	next, running    copies.Sidecars
	refused, trouble string
	// crashes says whether the container ends by itself.
	crashes func(withSidecars bool) bool
}

func (f *fakeCopy) File() scenarios.File {
	return scenarios.File{Workload: scenarios.Workload{Containers: []scenarios.Container{{Name: "app"}}}}
}

func (f *fakeCopy) Pod() core.PodTemplateSpec {
	return core.PodTemplateSpec{Spec: core.PodSpec{Containers: []core.Container{{Name: "app"}}}}
}

func (f *fakeCopy) LivePod(context.Context) *core.Pod      { return nil }
func (f *fakeCopy) Exposed(context.Context) error          { return nil }
func (f *fakeCopy) SharesPodLimit(bool) bool               { return false }
func (f *fakeCopy) SetSidecars(s copies.Sidecars)          { f.next = s }
func (f *fakeCopy) ReserveForSidecars(core.ResourceList)   {}
func (f *fakeCopy) SidecarsRefused(context.Context) string { return f.refused }
func (f *fakeCopy) SidecarTrouble() string                 { return f.trouble }

func (f *fakeCopy) Apply(context.Context, trial.Settings, bool) (bool, error) {
	f.running = f.next
	return true, nil
}

func (f *fakeCopy) AwaitReady(context.Context) (time.Duration, bool, error) {
	return 0, len(f.Exits()) == 0, nil
}

func (f *fakeCopy) Exits() []workload.Exit {
	if f.crashes != nil && f.crashes(len(f.running.Containers) > 0) {
		return []workload.Exit{{Container: "app", Reason: workload.ExitedError, Code: 1}}
	}
	return nil
}

func withPrometheus() Config { return Config{Prometheus: prometheus.Config{URL: "http://127.0.0.1:1"}} }

func TestBestSourceThatWorks(t *testing.T) {
	refusing := fakeCopy{refused: "a policy refuses it"}
	for name, c := range map[string]struct {
		world
		want, fails string
	}{
		"the sidecar":                   {world: world{reader: true}, want: Sidecar},
		"the Pods can't get one":        {world: world{Config: Config{NoSidecar: "they are live"}, reader: true}, want: Reader},
		"the cluster refuses it":        {world: world{pods: refusing, reader: true}, want: Reader},
		"its logs may not be read":      {world: world{noLogs: true, reader: true}, want: Reader},
		"no reader either":              {world: world{Config: withPrometheus(), pods: refusing}, want: Prometheus},
		"nothing, in a dry run":         {world: world{Config: Config{DryRun: true}, pods: refusing}, want: MetricsServer},
		"nothing":                       {world: world{pods: refusing}, fails: "nothing was started"},
		"what the user asks for":        {world: world{Config: Config{Source: Proxy}, reader: true}, want: Proxy},
		"is not replaced when it fails": {world: world{Config: Config{Source: Sidecar}, pods: refusing, reader: true}, fails: "--metrics sidecar can't"},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := c.open(t)
			switch {
			case err != nil || c.fails != "":
				if c.fails == "" || !strings.Contains(fmt.Sprint(err), c.fails) {
					t.Errorf("%v, want %q", err, c.fails)
				}
			case got.kind.name != c.want:
				t.Errorf("%s, want %s", got.kind.name, c.want)
			case (len(c.pods.next.Containers) > 0) != (c.want == Sidecar) || slices.Contains(c.did, "slow") == (c.want == Sidecar):
				t.Errorf("with %s the Pods get %d sidecars, and it did %q", c.want, len(c.pods.next.Containers), c.did)
			}
		})
	}
}

func TestReaderFallsBackToPrometheusOnce(t *testing.T) {
	w := world{Config: withPrometheus(), reader: true, noLogs: true}
	c, err := w.open(t)
	if err != nil {
		t.Fatal(err)
	}
	broken := errors.New("the kubelet refuses")
	if first, second := c.FallBack(broken), c.FallBack(broken); !first || second || strings.Join(w.did, ", ") != "open reader, slow, close reader, open prometheus" {
		t.Errorf("fell back %v, then %v, and did %q", first, second, w.did)
	}
	w.Source = Reader
	if c, err = w.open(t); err != nil || c.FallBack(broken) {
		t.Errorf("a reader that the user has asked for was replaced, or: %v", err)
	}
}

func TestOnlyAKubeletNeedsALongerTrial(t *testing.T) {
	unread := []trial.Doubt{{Kind: trial.CountersMissing}}
	for _, k := range kinds() {
		want := k.name != Sidecar && k.name != MetricsServer
		if got := k.NeedsLongerThan(trial.Observation{Window: 2 * time.Second, Invalid: unread}); got != want {
			t.Errorf("%s, after a short trial without counters: %t", k.name, got)
		}
		for _, o := range []trial.Observation{{Window: 2 * time.Second}, {Window: MinWindow, Invalid: unread}} {
			if k.NeedsLongerThan(o) {
				t.Errorf("%s needs longer than %v with the doubts %v", k.name, o.Window, o.Invalid)
			}
		}
	}
}
