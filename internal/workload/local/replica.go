package local

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
)

// replica is one running copy of the workload.
type replica struct {
	number     int
	address    string
	probe      scenarios.Probe
	scheme     string // http or https
	containers []*container
	state      *state
	// portless: a worker without a probe is Ready once it runs.
	portless bool

	// term asks every container to stop, kill cuts their grace short.
	term, kill context.CancelFunc
	// done is closed when all goroutines have ended; err is theirs from then on.
	done chan struct{}
	err  error
}

func newReplica(file scenarios.File, number, port int, groups []*group) *replica {
	r := &replica{number: number, probe: file.Workload.Readiness, scheme: file.Traffic.Scheme(), done: make(chan struct{}),
		address: net.JoinHostPort(host, strconv.Itoa(port)), portless: file.Traffic.Queue != nil && file.Workload.Readiness.HTTPPath == ""}
	secrets := redact.New(file.Secrets())
	for i, spec := range file.Workload.Containers {
		r.containers = append(r.containers, &container{spec: spec, port: port, grace: file.Workload.StopGrace,
			group: groups[i], secrets: secrets})
	}
	r.state = newState(number, r.containers)
	return r
}

// start runs the replica until stop, which must be called even after an error.
func (r *replica) start() error {
	soft, term := context.WithCancel(context.Background())
	hard, kill := context.WithCancel(context.Background())
	r.term, r.kill = term, kill
	begun := make(chan error, len(r.containers))
	ends := make([]error, len(r.containers))
	var running sync.WaitGroup
	for i, c := range r.containers {
		running.Go(func() {
			ends[i] = c.keepRunning(soft, hard, r.state, func(err error) { begun <- err })
		})
	}
	running.Go(func() { r.keepProbing(soft) })
	go func() {
		running.Wait()
		r.err = errors.Join(ends...)
		close(r.done)
	}()
	var errs []error
	for range r.containers {
		errs = append(errs, <-begun)
	}
	return errors.Join(errs...)
}

const (
	// liftAfter is how long killed processes may take before their limits are lifted.
	liftAfter = time.Second
	// giveUpAfter is how long they may take after that.
	giveUpAfter = 10 * time.Second
	// killTime is when stop gives up.
	killTime = liftAfter + giveUpAfter + time.Second
)

// stop ends every process of the replica, gracefully until ctx is done.
func (r *replica) stop(ctx context.Context) error {
	defer r.kill()
	r.term()
	select {
	case <-r.done:
	case <-ctx.Done():
		r.kill()
		select {
		case <-r.done:
		case <-time.After(killTime):
			return fmt.Errorf("replica %d has not ended %v after it was killed: a process of it hangs in the kernel, or left its cgroup and holds its output", r.number, killTime)
		}
	}
	return r.err
}

func (r *replica) remove() error {
	return errors.Join(lists.Map(r.containers, func(c *container) error { return c.group.remove() })...)
}

// keepProbing asks whether the replica is Ready until ctx is done. After that, only a liveness probe goes on; if it fails too often
// in a row, every container is killed.
func (r *replica) keepProbing(ctx context.Context) {
	failures := 0
	for range sleep.Ticks(ctx, r.probe.Interval) {
		unready, ready := r.state.probing()
		if !ready || r.probe.LivenessFailures > 0 {
			var err error
			if !r.portless {
				err = check(ctx, r.probe, r.scheme, r.address)
			}
			switch {
			case ctx.Err() != nil:
				return
			case err == nil:
				r.state.passed(unready)
				failures = 0
			case !ready:
				r.state.refused(err)
				failures = 0
			default:
				failures++
			}
			if ready && failures >= r.probe.LivenessFailures && failures > 0 {
				r.killForLiveness(ctx)
				failures = 0
			}
		}
	}
}

func (r *replica) killForLiveness(stopping context.Context) {
	r.state.failsLiveness()
	for _, c := range r.containers {
		// Its container's goroutine reports what could not be killed.
		_ = c.group.kill(stopping)
	}
}

func (r *replica) instances() []workload.Instance {
	var instances []workload.Instance
	for _, c := range r.containers {
		i := workload.Instance{Address: r.address,
			Target: observer.Target{Container: c.spec.Name, Replica: r.number, Cgroup: c.group.at}}
		i.Restarts, i.Refusal = r.state.container(c)
		instances = append(instances, i)
	}
	return instances
}

// host that replicas listen on.
const host = "127.0.0.1"

// check returns nil if address is ready.
func check(ctx context.Context, p scenarios.Probe, scheme, address string) error {
	ctx, cancel := context.WithTimeoutCause(ctx, p.Timeout, fmt.Errorf("no answer within %v", p.Timeout))
	defer cancel()
	err := ask(ctx, p, scheme, address)
	if errors.Is(err, context.DeadlineExceeded) {
		return context.Cause(ctx)
	}
	return err
}

func ask(ctx context.Context, p scenarios.Probe, scheme, address string) error {
	if p.HTTPPath == "" {
		var d net.Dialer
		conn, err := d.DialContext(ctx, "tcp", address)
		if err != nil {
			return err
		}
		return conn.Close()
	}
	hit, err := http.NewRequestWithContext(ctx, http.MethodGet, scheme+"://"+address+p.HTTPPath, nil)
	if err != nil {
		return err
	}
	// As a kubelet: a connection for each probe, no proxy, any certificate, a redirect is an answer.
	transport := &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}
	reply, err := transport.RoundTrip(hit)
	if err != nil {
		return err
	}
	defer reply.Body.Close()
	_, _ = io.Copy(io.Discard, io.LimitReader(reply.Body, 10<<10))
	if reply.StatusCode < 200 || reply.StatusCode > 399 {
		return fmt.Errorf("status %d", reply.StatusCode)
	}
	return nil
}
