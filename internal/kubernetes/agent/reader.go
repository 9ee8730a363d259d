package agent

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/observer/kube"
)

// Reader gets counters from a Job in the cluster. The Job starts when the nodes of the Pods are known, and again if
// they change or it ends.
type Reader struct {
	kube.Inbox
	job ReadJob

	mu    sync.Mutex
	args  []string
	nodes map[string]string
	began time.Time
	done  chan struct{} // closed when the Job has ended; nil: no Job
	stop  func()
}

// readerPause is the least time between two starts.
const readerPause = 10 * time.Second

// NewReader runs job for the wanted Pods. With insecure it does not check the certificates of kubelets. The caller calls Close.
func NewReader(job ReadJob, wanted kube.Filter, insecure bool) *Reader {
	r := &Reader{job: job, nodes: map[string]string{}, stop: func() {}}
	r.job.Namespace, r.job.Started, r.job.Each = wanted.Namespace, r.Started, r.Line
	r.args = []string{"--namespace", wanted.Namespace}
	for _, p := range wanted.Prefixes {
		r.args = append(r.args, "--pods", p)
	}
	if insecure {
		r.args = append(r.args, "--kubelet-insecure-tls")
	}
	return r
}

// Read returns what has arrived, and has the nodes of the targets read.
func (r *Reader) Read(ctx context.Context, targets []observer.Target) ([]kube.Row, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	placed := lists.Filter(targets, func(t observer.Target) bool { return t.Pod.Node != "" && t.Pod.NodeIP != "" })
	isNew := func(t observer.Target) bool { return r.nodes[t.Pod.Node] != t.Pod.NodeIP }
	fresh := r.ended() || slices.ContainsFunc(placed, isNew)
	if fresh {
		// Pods may come back to a node, unless it is gone.
		maps.DeleteFunc(r.nodes, func(node, _ string) bool { return !r.Answers(node) })
		for _, t := range placed {
			r.nodes[t.Pod.Node] = t.Pod.NodeIP
		}
	}
	if fresh && len(r.nodes) > 0 {
		r.restart()
	}
	return r.Inbox.Read(ctx, targets)
}

// ended is true if the Job ended by itself and may be started again.
func (r *Reader) ended() bool {
	return isClosed(r.done) && time.Since(r.began) > readerPause
}

func (r *Reader) restart() {
	r.stop()
	job := r.job
	job.Args = slices.Clone(r.args)
	for _, n := range slices.Sorted(maps.Keys(r.nodes)) {
		job.Args = append(job.Args, "--node", n+"="+r.nodes[n])
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	r.began, r.done = time.Now(), done
	go func() {
		defer close(done)
		if err := job.Run(ctx); err != nil {
			r.Fail(err)
		}
	}()
	r.stop = func() {
		cancel()
		select {
		case <-done:
		case <-time.After(30 * time.Second):
		}
	}
}

// Close ends the Job.
func (r *Reader) Close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stop()
}
