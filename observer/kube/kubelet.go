package kube

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/remoteload/clock"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/trial"
)

// largestText exceeds the metrics of 500 Pods.
const largestText = 256 << 20

// Kubelets reads /metrics/cadvisor through the API server or, inside the cluster, directly.
type Kubelets struct {
	// Title is the name in reports.
	Title string
	// Client has the credentials for the API server or the kubelets.
	Client *http.Client
	// URL of a node's metrics
	URL    func(node string) (string, error)
	Wanted Filter

	mu     sync.Mutex
	clocks map[string]*clock.Clock
}

// atOnce is how many kubelets are read side by side.
const atOnce = 8

// Name implements Source.
func (k *Kubelets) Name() string { return k.Title }

// Every is cAdvisor's longest interval: 10 seconds with up to 100% jitter
// (https://github.com/google/cadvisor/blob/v0.53.0/manager/container.go).
func (k *Kubelets) Every() time.Duration { return 20 * time.Second }

// Read may return rows with an error about other nodes.
func (k *Kubelets) Read(ctx context.Context, targets []observer.Target) ([]Row, error) {
	nodes := nodesOf(targets)
	scrapes := make([]Scrape, len(nodes))
	failed := lists.Each(nodes, atOnce, func(i int, node string) (err error) {
		scrapes[i], err = k.Fetch(ctx, node)
		return err
	})
	var rows []Row
	for _, s := range scrapes {
		rows = append(rows, s.translated()...)
	}
	return rows, cmp.Or(failed...)
}

// Note names nodes whose clocks are known less precisely than half a second.
func (k *Kubelets) Note() string {
	k.mu.Lock()
	defer k.mu.Unlock()
	for node, c := range k.clocks {
		if _, within, known := c.Offset(); !known || within > time.Second/2 {
			return "the clock of node " + node + " is known less precisely than half a second: its samples may be off by as much"
		}
	}
	return ""
}

// Place implements Source.
func (k *Kubelets) Place() *trial.Place { return nil }

// Scrape is one reply of a node.
type Scrape struct {
	Node string `json:"node"`
	// Ahead is how far the node's clock is ahead of the asker's, ± Within.
	Ahead  time.Duration `json:"ahead"`
	Within time.Duration `json:"within"`
	// Rows have the node's times.
	Rows []Row `json:"rows"`
}

// translated returns the rows with times on the asker's clock.
func (s Scrape) translated() []Row {
	rows := slices.Clone(s.Rows)
	for i := range rows {
		rows[i].Taken, rows[i].At = rows[i].At, rows[i].At.Add(-s.Ahead)
		if !rows[i].Started.IsZero() {
			rows[i].Started = rows[i].Started.Add(-s.Ahead)
		}
	}
	return rows
}

// Fetch asks one node. If access is denied the error names the missing right.
func (k *Kubelets) Fetch(ctx context.Context, node string) (Scrape, error) {
	url, err := k.URL(node)
	if err != nil {
		return Scrape{}, fmt.Errorf("read the metrics of node %s: %w", node, err)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return Scrape{}, fmt.Errorf("read the metrics of node %s: %w", node, err)
	}
	sent := time.Now()
	reply, err := k.Client.Do(request)
	if err != nil {
		return Scrape{}, fmt.Errorf("read the metrics of node %s: %w", node, err)
	}
	received := time.Now()
	defer reply.Body.Close()
	if reply.StatusCode != http.StatusOK {
		return Scrape{}, refusal(node, reply)
	}
	rows, err := DecodeCadvisor(io.LimitReader(reply.Body, largestText), k.Wanted)
	if err != nil {
		return Scrape{}, fmt.Errorf("read the metrics of node %s: %w", node, err)
	}
	for i := range rows {
		rows[i].Node = node
	}
	s := Scrape{Node: node, Rows: rows}
	s.Ahead, s.Within = k.ahead(node, sent, received, reply.Header.Get("Date"))
	return s, nil
}

// Without a Date header the clocks are assumed to agree.
func (k *Kubelets) ahead(node string, sent, received time.Time, date string) (ahead, within time.Duration) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.clocks == nil {
		k.clocks = map[string]*clock.Clock{}
	}
	c := cmp.Or(k.clocks[node], &clock.Clock{})
	k.clocks[node] = c
	if at, err := http.ParseTime(date); err == nil {
		c.Exchange(at, time.Second, sent, received)
	}
	ahead, within, _ = c.Offset()
	return ahead, within
}

func refusal(node string, reply *http.Response) error {
	text, _ := io.ReadAll(io.LimitReader(reply.Body, 1000))
	var status struct{ Message string } // of the API server; a kubelet answers in plain text
	if json.Unmarshal(text, &status) == nil && status.Message != "" {
		text = []byte(status.Message)
	}
	switch reply.StatusCode {
	case http.StatusForbidden, http.StatusUnauthorized:
		return fmt.Errorf("read the metrics of node %s: %s; nodes/metrics (straight from a kubelet) or nodes/proxy (through the API server) is not granted: %s",
			node, reply.Status, text)
	}
	return fmt.Errorf("read the metrics of node %s: %s: %s", node, reply.Status, text)
}

func nodesOf(targets []observer.Target) []string {
	all := lists.Map(targets, func(t observer.Target) string { return t.Pod.Node })
	slices.Sort(all)
	return lists.Filter(slices.Compact(all), func(node string) bool { return node != "" })
}

// report has a node's metrics or an error.
type report struct {
	Scrape
	// Written by the reader's clock
	Written time.Time `json:"written"`
	Error   string    `json:"error,omitempty"`
}

// Collect runs in the cluster. Once per pace it emits the new samples of each node as a JSON line, until ctx is done.
// A node that does not answer is asked less often: it may be gone. The error is emit's.
func Collect(ctx context.Context, k *Kubelets, nodes []string, pace time.Duration, emit func(line []byte) error) error {
	c := collector{Kubelets: k, pace: cmp.Or(pace, defaultPace), free: make(chan struct{}, atOnce), emit: emit}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	failed := lists.Each(nodes, len(nodes), func(_ int, node string) error {
		err := c.follow(ctx, node)
		if err != nil {
			stop()
		}
		return err
	})
	return cmp.Or(failed...)
}

type collector struct {
	*Kubelets
	pace    time.Duration
	free    chan struct{}
	writing sync.Mutex
	emit    func(line []byte) error
}

// longestPause is between two calls of such a node.
const longestPause = time.Minute

// follow reads one node until ctx is done.
func (c *collector) follow(ctx context.Context, node string) error {
	newest := map[cgroup]time.Time{}
	for {
		select {
		case <-ctx.Done():
			return nil
		case c.free <- struct{}{}:
		}
		began := time.Now()
		scrape, err := c.Fetch(ctx, node)
		<-c.free
		if ctx.Err() != nil {
			return nil
		}
		r := report{Scrape: scrape, Written: time.Now()}
		pause := c.pace
		if err != nil {
			r.Node, r.Error = node, err.Error()
			pause = min(max(c.pace, 4*time.Since(began)), longestPause)
		}
		r.Rows = slices.DeleteFunc(r.Rows, func(row Row) bool {
			g := cgroup{row.UID, row.Container, row.ContainerID, row.Node}
			old := !row.At.After(newest[g])
			newest[g] = row.At
			return old
		})
		if err := c.write(r); err != nil {
			return fmt.Errorf("write the metrics of node %s: %w", node, err)
		}
		if !sleep.For(ctx, pause-time.Since(began)) {
			return nil
		}
	}
}

func (c *collector) write(r report) error {
	line, err := json.Marshal(r)
	if err != nil {
		return err
	}
	c.writing.Lock()
	defer c.writing.Unlock()
	return c.emit(line)
}

// Inbox is a Source that gets the output of Collect, line by line. It is safe for concurrent use.
type Inbox struct {
	mu   sync.Mutex
	rows []Row
	// failed has the last error of each node, and that of the reader itself under "".
	failed map[string]error
	// where the reader runs, once it does
	where string
	// clockAhead is a lower bound for the reader's clock: a line arrives after it was written.
	clockAhead time.Duration
	clockKnown bool
}

// Name implements Source.
func (b *Inbox) Name() string { return "kubelet, read in the cluster" }

// Every implements Source.
func (b *Inbox) Every() time.Duration { return (*Kubelets)(nil).Every() }

// Note implements Source.
func (b *Inbox) Note() string { return "" }

// Started sets where the reader runs.
func (b *Inbox) Started(where string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.where = where
}

// Place implements Source. Its clock offset is a lower bound.
func (b *Inbox) Place() *trial.Place {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.where == "" {
		return nil
	}
	p := &trial.Place{Where: b.where}
	if b.clockKnown {
		p.ClockOffset = new(b.clockAhead)
	}
	return p
}

// Line adds a line of the reader.
func (b *Inbox) Line(line []byte, received time.Time) error {
	var r report
	if err := json.Unmarshal(line, &r); err != nil {
		return fmt.Errorf("a line of the reader: %w", err)
	}
	if r.Node == "" || r.Written.IsZero() {
		return errors.New("a line of the reader without node or time")
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if clockAhead := r.Written.Sub(received); !b.clockKnown || clockAhead > b.clockAhead {
		b.clockAhead, b.clockKnown = clockAhead, true
	}
	b.rows = append(b.rows, r.translated()...)
	b.fail("", nil)
	b.fail(r.Node, nil)
	if r.Error != "" {
		b.fail(r.Node, errors.New(r.Error))
	}
	return nil
}

// Fail records that the reader ended or never started.
func (b *Inbox) Fail(err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.fail("", err)
}

func (b *Inbox) fail(node string, err error) {
	if b.failed == nil {
		b.failed = map[string]error{}
	}
	b.failed[node] = err
}

// Answers is false if the last reading of a node failed.
func (b *Inbox) Answers(node string) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.failed[node] == nil
}

// Read returns what has arrived since the last call. Nodes without a target may fail: they may be gone.
func (b *Inbox) Read(_ context.Context, targets []observer.Target) ([]Row, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	rows := b.rows
	b.rows = nil
	for i := range rows {
		rows[i].At = rows[i].At.Add(-b.clockAhead)
		if !rows[i].Started.IsZero() {
			rows[i].Started = rows[i].Started.Add(-b.clockAhead)
		}
	}
	failed := b.failed[""]
	for _, node := range nodesOf(targets) {
		failed = cmp.Or(failed, b.failed[node])
	}
	return rows, failed
}
