package scan

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	apps "k8s.io/api/apps/v1"
	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	clients "k8s.io/client-go/kubernetes"

	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/controlplane"
	"github.com/plimsoll/plimsoll/test/support/past"
	"github.com/plimsoll/plimsoll/trial"
)

const (
	mib = 1 << 20
	day = 24 * time.Hour
	// traceStep is the time that one value of a trace stands for.
	traceStep    = 5 * time.Minute
	stepsOfADay  = int(day / traceStep)
	stepsOfAWeek = 7 * stepsOfADay
)

// workload is a Deployment with one container, and what its busiest Pod has used until now.
type workload struct {
	namespace, name, image string
	replicas               int
	today                  scenarios.Resources
	cores, bytes           []float64
	// throttled is the share of its periods. killed: it was OOM-killed in the middle of its history.
	throttled float64
	killed    bool
	// injected is a container that its Pods have, and its template has not.
	injected string
	// limits of memory are those of its last two weeks, which each had their Pods. It was killed wherever it wanted more.
	limits []scenarios.Bytes
	// olderCores and olderBytes are what it has used before those two weeks. They may be empty.
	olderCores, olderBytes []float64
}

// templateHashes name the ReplicaSets of a workload. Each runs for a third of its history.
var templateHashes = []string{"5d8f7c9b6", "7b6c4d5f8", "6c9d8b7f4"}

func (w workload) podName(hash string, replica int) string {
	return fmt.Sprintf("%s-%s-x7kq%c", w.name, hash, "bcdfg"[replica])
}

func (w workload) deployment() *apps.Deployment {
	labels := map[string]string{"app": w.name}
	app := core.Container{Name: "app", Image: cmp.Or(w.image, "shop/"+w.name+":1")}
	app.Resources.Requests = past.Amounts(w.today.CPURequest, w.today.MemoryRequest)
	app.Resources.Limits = past.Amounts(w.today.CPULimit, w.today.MemoryLimit)
	d := &apps.Deployment{ObjectMeta: meta.ObjectMeta{Namespace: w.namespace, Name: w.name, Labels: labels}}
	d.APIVersion, d.Kind = "apps/v1", "Deployment"
	d.Spec.Replicas, d.Spec.Selector = new(int32(w.replicas)), &meta.LabelSelector{MatchLabels: labels}
	d.Spec.Template.Labels, d.Spec.Template.Spec.Containers = labels, []core.Container{app}
	return d
}

// create makes the Deployment, and the Pods that its controllers and a kubelet would.
func (w workload) create(ctx context.Context, c clients.Interface) error {
	d, err := c.AppsV1().Deployments(w.namespace).Create(ctx, w.deployment(), meta.CreateOptions{})
	if err != nil {
		return err
	}
	hash := templateHashes[len(templateHashes)-1]
	for replica := range w.replicas {
		pod := &core.Pod{Spec: *d.Spec.Template.Spec.DeepCopy()}
		pod.Name, pod.Labels = w.podName(hash, replica), map[string]string{"app": w.name, "pod-template-hash": hash}
		pod.OwnerReferences = []meta.OwnerReference{
			{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: w.name + "-" + hash, UID: d.UID, Controller: new(true)},
		}
		if w.injected != "" {
			proxy := core.Container{Name: w.injected, Image: "mesh/proxy:1"}
			proxy.Resources.Requests = past.Amounts(100, 0)
			pod.Spec.Containers = append(pod.Spec.Containers, proxy)
		}
		if pod, err = c.CoreV1().Pods(w.namespace).Create(ctx, pod, meta.CreateOptions{}); err != nil {
			return err
		}
		pod.Status.Phase = core.PodRunning
		if _, err = c.CoreV1().Pods(w.namespace).UpdateStatus(ctx, pod, meta.UpdateOptions{}); err != nil {
			return err
		}
	}
	return nil
}

// site is an API server and a store of metrics that both know the same workloads.
type site struct {
	t       *testing.T
	clients clients.Interface
	// program runs in dir, and reaches them by kubeconfig and metrics.
	program, dir, kubeconfig, metrics string
	env                               []string
}

func newSite(t *testing.T, metrics string, scrape time.Duration, all []workload) site {
	plane := controlplane.Start(t)
	config := plane.Config(controlplane.AdminToken)
	config.QPS = -1
	s := site{t: t, clients: clients.NewForConfigOrDie(config), metrics: metrics, dir: t.TempDir()}
	s.program, s.kubeconfig = built.Program(t, "cmd/plimsoll"), plane.Kubeconfig(t, controlplane.AdminToken)
	group, ctx := errgroup.WithContext(t.Context())
	group.SetLimit(4)
	now, made := time.Now(), map[string]bool{}
	for _, w := range all {
		if !made[w.namespace] {
			namespace := &core.Namespace{ObjectMeta: meta.ObjectMeta{Name: w.namespace}}
			_, err := s.clients.CoreV1().Namespaces().Create(ctx, namespace, meta.CreateOptions{})
			must(t, err)
			made[w.namespace] = true
		}
		group.Go(func() error { return errors.Join(w.create(ctx, s.clients), w.record(ctx, metrics, now, scrape)) })
	}
	must(t, group.Wait())
	return s
}

// ran is a command that has ended.
type ran struct {
	code         int
	out, printed string
	took         time.Duration
	peakBytes    int64
}

func (s site) run(program string, args ...string) ran {
	s.t.Helper()
	command := exec.CommandContext(s.t.Context(), program, args...)
	command.Dir = s.dir
	command.Env = append(os.Environ(), "KUBECONFIG="+s.kubeconfig, "GIT_CONFIG_GLOBAL="+os.DevNull,
		"KUBECACHEDIR="+filepath.Join(filepath.Dir(s.kubeconfig), "cache"))
	command.Env = append(command.Env, s.env...)
	var out, problems strings.Builder
	command.Stdout, command.Stderr = &out, &problems
	began := time.Now()
	if err := command.Run(); command.ProcessState == nil {
		s.t.Fatal(err)
	}
	usage, _ := command.ProcessState.SysUsage().(*syscall.Rusage)
	return ran{command.ProcessState.ExitCode(), out.String(), out.String() + problems.String(), time.Since(began),
		usage.Maxrss << 10}
}

// plimsoll fails the test unless the command ends with that code.
func (s site) plimsoll(code int, args ...string) ran {
	s.t.Helper()
	r := s.run(s.program, args...)
	if r.code != code {
		s.t.Fatalf("plimsoll %q ended with exit code %d, want %d:\n%s", args, r.code, code, r.printed)
	}
	return r
}

// scan returns the proposals for all namespaces, by the names of their workloads.
func (s site) scan(flags ...string) (map[string]trial.Proposal, ran) {
	s.t.Helper()
	r := s.plimsoll(0, append([]string{"scan", "-A", "--prometheus-url", s.metrics, "-o", "json"}, flags...)...)
	all, err := reports.ReadScan([]byte(r.out))
	must(s.t, err)
	byName := map[string]trial.Proposal{}
	for _, p := range all {
		byName[p.Namespace+"/"+p.Name] = p
	}
	return byName, r
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
