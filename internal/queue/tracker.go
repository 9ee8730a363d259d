package queue

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"sync"
	"sync/atomic"
	"time"

	"github.com/plimsoll/plimsoll/internal/sleep"
)

// ErrFailed is the end of a message that the worker has given up.
var ErrFailed = errors.New("the worker failed the message")

// Tracker sends the messages of one load. Several goroutines may use it.
type Tracker struct {
	config   Config
	broker   broker
	abort    func(error)
	stop     context.CancelFunc
	watching sync.WaitGroup
	// sent counts the messages that the broker has.
	sent atomic.Int64

	mu sync.Mutex
	// open are the messages that are not done, by ID.
	open map[string]*flight
	// acknowledged and earlier have the IDs of the latest messages that were done by the broker's word alone.
	acknowledged, earlier map[string]bool
}

// remembered is how many acknowledged messages are watched for a late failure, at least.
const remembered = 50_000

type flight struct {
	// at is nil until the broker has the message.
	at  *position
	end chan error
}

// Track empties the queues, and then asks the broker at this interval what is done. It calls abort if the load has to end:
// the broker is lost, or another consumer has come. The caller calls Close.
func (c Config) Track(ctx context.Context, every time.Duration, abort func(error)) (*Tracker, error) {
	b, err := c.connect(ctx)
	if err != nil {
		return nil, err
	}
	t := &Tracker{config: c, broker: b, abort: abort, open: map[string]*flight{}}
	if err := t.begin(ctx); err != nil {
		b.close()
		return nil, err
	}
	ctx, t.stop = context.WithCancel(context.WithoutCancel(ctx)) // messages may still end after an interruption
	t.repeat(ctx, every, t.look)
	t.repeat(ctx, 2*time.Second, t.alone)
	return t, nil
}

func (t *Tracker) begin(ctx context.Context) error {
	if err := t.alone(ctx); err != nil {
		return err
	}
	if err := t.config.purge(ctx, t.broker); err != nil {
		return err
	}
	if framework := t.config.Framework; framework != "" {
		return t.broker.events(ctx, func(event []byte) { readEvent(framework, event, t.end) })
	}
	return t.look(ctx)
}

func (t *Tracker) alone(ctx context.Context) error {
	_, err := t.config.read(ctx, t.broker)
	return err
}

func (t *Tracker) repeat(ctx context.Context, every time.Duration, do func(context.Context) error) {
	t.watching.Go(func() {
		for sleep.For(ctx, every) {
			if err := do(ctx); err != nil && ctx.Err() == nil {
				t.abort(err)
				return
			}
		}
	})
}

// Send returns when the message is done, with ErrFailed, or with the cause of ctx.
func (t *Tracker) Send(ctx context.Context, m Message) error {
	f := &flight{end: make(chan error, 1)}
	t.mu.Lock()
	t.open[m.ID] = f
	t.mu.Unlock()
	defer t.end(m.ID, nil)
	m, err := Envelop(t.config.Queue, m)
	var at position
	if err == nil {
		at, err = t.broker.send(context.WithoutCancel(ctx), m)
	}
	if err != nil {
		t.abort(fmt.Errorf("send a message: %w", err))
		return err
	}
	if n := t.sent.Add(1); t.config.Group == "" { // such a broker only counts
		at = position{0, n}
	}
	t.mu.Lock()
	f.at = &at
	t.mu.Unlock()
	select {
	case err := <-f.end:
		return err
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// end ignores a message that has ended, or is not ours.
func (t *Tracker) end(id string, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if f := t.open[id]; f != nil {
		f.end <- err
		delete(t.open, id)
	}
}

var uuids = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)

// look reads failures after acknowledgements, and applies them before: a worker acknowledges a message that it has moved there.
func (t *Tracker) look(ctx context.Context) error {
	c := t.config
	done, err := t.progress(ctx)
	if err == nil && c.Failures != "" {
		err = t.endNamed(ctx, c.Failures, fmt.Errorf("%w: it is in %s", ErrFailed, c.Failures))
	}
	if err == nil && c.Replies != "" {
		err = t.endNamed(ctx, c.Replies, nil)
	}
	if err != nil || done == nil {
		return err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for id, f := range t.open {
		if f.at != nil && done(*f.at) {
			f.end <- nil
			delete(t.open, id)
			t.remember(id)
		}
	}
	return nil
}

// remember leaves out what the management API has counted, which names no message. Only look calls it.
func (t *Tracker) remember(id string) {
	if t.config.Failures == "" || t.config.Management != "" {
		return
	}
	if len(t.acknowledged)%remembered == 0 {
		t.acknowledged, t.earlier = map[string]bool{}, t.acknowledged
	}
	t.acknowledged[id] = true
}

// progress is nil if the worker names the messages that it has done.
func (t *Tracker) progress(ctx context.Context) (func(position) bool, error) {
	switch c := t.config; {
	case c.Framework != "" || c.Replies != "":
		return nil, nil
	case c.TakenIsDone:
		sent := t.sent.Load()
		waiting, _, err := t.broker.length(ctx, c.Name)
		return func(p position) bool { return p[1] <= sent-waiting }, err
	}
	return t.broker.acknowledged(ctx)
}

func (t *Tracker) endNamed(ctx context.Context, queue string, how error) error {
	texts, err := t.broker.take(ctx, queue)
	for _, text := range texts {
		for _, id := range uuids.FindAllString(text, -1) {
			if t.acknowledged[id] || t.earlier[id] {
				return fmt.Errorf("the worker failed a message after the broker had called it done (it is in %s): set traffic.queue.replies", queue)
			}
			t.end(id, how)
		}
	}
	return err
}

// Close empties the queues, so that the next worker does not start on a backlog.
func (t *Tracker) Close() {
	t.stop()
	t.watching.Wait()
	ctx, cancel := context.WithTimeout(context.Background(), answerWithin)
	defer cancel()
	_ = t.config.purge(ctx, t.broker) // the next load and Release do it again, and report
	t.broker.close()
}
