// Package queue sends messages to a worker's test queue, and sees when each is done. It knows no schedule: loadgen has that.
//
// queue.go has the steps around a run, tracker.go one load, envelope.go the frameworks, and each broker has a file.
package queue

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/queue/brokers"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Config reaches one broker.
type Config struct {
	scenarios.Queue
	// Address is host:port, in place of that of the URL.
	Address string
	// TLS is nil for a plain connection.
	TLS *tls.Config
	// Replicas under test read the queue.
	Replicas int
}

// Message is one to send. ID is a UUID.
type Message struct {
	ID      string
	Headers map[string]string
	Body    []byte
}

// position is where a broker has put a message: partition and offset, or the two parts of an ID in a stream.
type position [2]int64

// broker is a connection. send may be called beside everything else.
type broker interface {
	// length counts the messages that wait in a queue.
	length(ctx context.Context, name string) (n int64, exists bool, err error)
	// workers is the least number of replicas that explains the consumers of the test queue. The error is errShared for another group.
	workers(context.Context) (int, error)
	// prepare makes what a worker that starts expects to find.
	prepare(context.Context) error
	send(context.Context, Message) (position, error)
	// acknowledged returns a test for the messages that are done by now.
	acknowledged(context.Context) (func(position) bool, error)
	// take removes and returns what a queue holds.
	take(ctx context.Context, name string) ([]string, error)
	// events calls back with what the framework reports, until close.
	events(context.Context, func([]byte)) error
	purge(ctx context.Context, name string) error
	remove(ctx context.Context, name string) error
	close()
}

// answerWithin limits each call to a broker.
const answerWithin = 5 * time.Second

var (
	// ErrUnread: no worker has come to read the queue. A limit may be the cause.
	ErrUnread = errors.New("nobody reads the test queue")
	errShared = errors.New("the worker under test is not the only consumer")
)

func (c Config) connect(ctx context.Context) (b broker, err error) {
	u, err := url.Parse(c.URL)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	switch c.Broker {
	case scenarios.RabbitMQ:
		b, err = openRabbit(c, u)
	case scenarios.Kafka:
		b, err = openKafka(ctx, c, u)
	case scenarios.RedisList, scenarios.RedisStream:
		b, err = openRedis(ctx, c)
	default:
		return nil, fmt.Errorf("traffic.queue.broker: this version has no client for %q", c.Broker)
	}
	if err != nil {
		return nil, fmt.Errorf("can't connect to the broker at %s: %w; check url and password in traffic.queue", c.Address, err)
	}
	return b, nil
}

// names are all queues of the test.
func (c Config) names() []string {
	return slices.DeleteFunc([]string{c.Name, c.Replies, c.Failures}, func(name string) bool { return name == "" })
}

// Claim comes before the worker starts. It fails unless the queues are empty and have no consumer, so that all in them will be the
// run's own. It returns those that did not exist. It creates only a topic with Partitions, which the worker would create with others.
func (c Config) Claim(ctx context.Context) (absent []string, err error) {
	c.Replicas = 0
	b, err := c.connect(ctx)
	if err != nil {
		return nil, err
	}
	defer b.close()
	if _, err := c.read(ctx, b); err != nil {
		return nil, err
	}
	for _, name := range c.names() {
		switch n, exists, err := b.length(ctx, name); {
		case err != nil:
			return nil, fmt.Errorf("queue %s: %w", name, err)
		case n > 0:
			return nil, fmt.Errorf("queue %s is not empty (length %d): choose another name, or delete it if a killed run left it", name, n)
		case !exists:
			absent = append(absent, name)
		}
	}
	if c.Partitions > 0 {
		err = b.prepare(ctx)
	}
	return absent, err
}

// read is true if a worker reads the queue. It fails if more do than are under test.
func (c Config) read(ctx context.Context, b broker) (bool, error) {
	n, err := b.workers(ctx)
	if err != nil || n <= c.Replicas {
		return n > 0, err
	}
	return false, fmt.Errorf("%w of %s: %s", errShared, c.Name, brokers.Of(c.Broker).Crowded)
}

// Await returns when the worker reads the queue, and ErrUnread if ctx is done before.
func (c Config) Await(ctx context.Context) error {
	const every = 500 * time.Millisecond
	b, err := c.connect(ctx)
	for c.InPod && (errors.As(err, new(net.Error)) || errors.Is(err, io.EOF)) { // it starts with the Pod
		if !sleep.For(ctx, every) {
			return fmt.Errorf("%w: %w", ErrUnread, err)
		}
		b, err = c.connect(context.WithoutCancel(ctx))
	}
	if err == nil {
		defer b.close()
		err = b.prepare(ctx)
	}
	for read := false; err == nil && ctx.Err() == nil; sleep.For(ctx, every) {
		if read, err = c.read(context.WithoutCancel(ctx), b); read {
			return err
		}
	}
	if ctx.Err() != nil {
		return fmt.Errorf("%w %s", ErrUnread, c.Name)
	}
	return err
}

// Release comes after the worker has ended. It removes the queues that Claim found absent, and empties the others.
func (c Config) Release(ctx context.Context, absent []string) error {
	b, err := c.connect(ctx)
	if err != nil {
		return err
	}
	defer b.close()
	err = c.purge(ctx, b)
	for _, name := range absent {
		err = errors.Join(err, b.remove(ctx, name))
	}
	return err
}

func (c Config) purge(ctx context.Context, b broker) error {
	for _, name := range c.names() {
		n, _, err := b.length(ctx, name)
		if n > 0 {
			err = b.purge(ctx, name)
		}
		if err != nil {
			return fmt.Errorf("empty queue %s: %w", name, err)
		}
	}
	return nil
}
