package pods

import (
	"context"
	"io"
	"net/http"
	"slices"
	"sync"
	"time"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/test/support/machine"
)

// The load is a fifth of the peak for quietTime, which is not judged. It then rises, and stays at the peak. A Pod is
// deleted after peakTime, which lets the HPA remove the Pods that it has added for cold ones.
const (
	quietTime = 3 * time.Minute
	riseTime  = 5 * time.Minute
	peakTime  = 6 * time.Minute
	afterLoss = 3 * time.Minute
)

// slowReply is the bound of the SLO on p90.
const slowReply = 500 * time.Millisecond

// riseRecord is what happened to a deployed service while the load rose, and at the peak.
type riseRecord struct {
	// PodsAtPeak is the number of Ready Pods just before one was deleted.
	PodsAtPeak int      `json:"pods_at_peak"`
	Minutes    []minute `json:"minutes"`
}

// minute counts the requests that were due in one minute, and the most Ready Pods.
type minute struct {
	Requests int `json:"requests"`
	Slow     int `json:"slow"`
	Failed   int `json:"failed"`
	Pods     int `json:"pods"`
}

// missesSLOs judges by the SLOs that tune was given. A failed request counts as a slow one too.
func (m minute) missesSLOs() bool {
	return m.Requests == 0 || 10*(m.Slow+m.Failed) >= m.Requests || 100*m.Failed >= m.Requests
}

// rateAt returns the load at a time since its start.
func rateAt(elapsed time.Duration, peak float64) float64 {
	risen := min(max((elapsed-quietTime).Seconds()/riseTime.Seconds(), 0), 1)
	return peak * (0.2 + 0.8*risen)
}

// balancer gives each request to the next Ready Pod, as an ingress controller does. A Service would keep the open
// connections on the old Pods.
type balancer struct {
	client *http.Client
	path   string

	// lock guards the other fields.
	lock    sync.Mutex
	ready   []core.Pod
	turn    int
	deleted string
	record  riseRecord
}

// sendRise sends the load to the Pods of the proof's namespace, and deletes one of those Pods at the peak.
func (p *proof) sendRise(path string, peak float64) result {
	const length = quietTime + riseTime + peakTime + afterLoss
	b := &balancer{
		client: &http.Client{Timeout: 5 * time.Second, Transport: &http.Transport{MaxIdleConnsPerHost: 64}},
		path:   path,
		record: riseRecord{Minutes: make([]minute, (length-quietTime)/time.Minute)},
	}
	defer b.client.CloseIdleConnections()
	b.readPods(p)
	defer machine.Every(time.Second, func() { b.readPods(p) })()
	machineLoad := machine.WatchLoad()

	var running sync.WaitGroup
	deleteAPod := sync.OnceFunc(func() { running.Go(func() { b.deletePod(p) }) })
	began := time.Now()
	for due := time.Duration(0); due < length && p.ctx.Err() == nil; {
		time.Sleep(time.Until(began.Add(due)))
		if due >= length-afterLoss {
			deleteAPod()
		}
		at := due
		running.Go(func() { b.send(began, at) })
		due += time.Duration(float64(time.Second) / rateAt(due, peak))
	}
	running.Wait()
	r := result{Took: time.Since(began), Rise: &b.record}
	r.Load, r.MostLoad = machineLoad()
	must(p.t, p.ctx.Err())
	return r
}

// readPods replaces the Ready Pods. It keeps the known Pods if the API server does not answer.
func (b *balancer) readPods(p *proof) {
	ctx, cancel := context.WithTimeout(p.ctx, 10*time.Second)
	defer cancel()
	list, err := p.cluster.Clients.CoreV1().Pods(p.namespace).List(ctx, meta.ListOptions{})
	if err != nil {
		return
	}
	isReady := func(c core.PodCondition) bool { return c.Type == core.PodReady && c.Status == core.ConditionTrue }
	b.lock.Lock()
	defer b.lock.Unlock()
	b.ready = slices.DeleteFunc(list.Items, func(pod core.Pod) bool {
		return pod.DeletionTimestamp != nil || !slices.ContainsFunc(pod.Status.Conditions, isReady)
	})
}

// deletePod deletes the oldest Ready Pod, which is the warmest.
func (b *balancer) deletePod(p *proof) {
	b.lock.Lock()
	b.record.PodsAtPeak = len(b.ready)
	if len(b.ready) > 0 {
		byAge := func(x, y core.Pod) int { return x.CreationTimestamp.Compare(y.CreationTimestamp.Time) }
		b.deleted = slices.MinFunc(b.ready, byAge).Name
	}
	name := b.deleted
	b.lock.Unlock()
	if err := p.cluster.Clients.CoreV1().Pods(p.namespace).Delete(p.ctx, name, meta.DeleteOptions{}); err != nil {
		p.t.Errorf("delete the Pod %q: %v", name, err)
	}
}

// send sends one request, and counts its time from the moment at which it was due. A request that the deleted Pod has
// failed to answer is not counted.
func (b *balancer) send(began time.Time, due time.Duration) {
	name, address := b.nextPod()
	isAnswered := address != "" && b.get(address)
	took := time.Since(began.Add(due))

	b.lock.Lock()
	defer b.lock.Unlock()
	if due < quietTime || (!isAnswered && name != "" && name == b.deleted) {
		return
	}
	m := &b.record.Minutes[(due-quietTime)/time.Minute]
	m.Requests++
	m.Pods = max(m.Pods, len(b.ready))
	if !isAnswered {
		m.Failed++
	} else if took >= slowReply {
		m.Slow++
	}
}

// nextPod returns the name and the address of the Pod whose turn it is. Both are empty if no Pod is Ready.
func (b *balancer) nextPod() (name, address string) {
	b.lock.Lock()
	defer b.lock.Unlock()
	if len(b.ready) == 0 {
		return "", ""
	}
	b.turn++
	pod := &b.ready[b.turn%len(b.ready)]
	return pod.Name, pod.Status.PodIP
}

// get reports whether the Pod at that address has answered with the status 200.
func (b *balancer) get(address string) bool {
	reply, err := b.client.Get("http://" + address + ":8080" + b.path)
	if err != nil {
		return false
	}
	_, err = io.Copy(io.Discard, reply.Body)
	return reply.Body.Close() == nil && err == nil && reply.StatusCode == http.StatusOK
}
