package queue

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/scenarios"
)

// rabbit publishes through the default exchange, which routes to the one queue of that name and to no binding.
type rabbit struct {
	Config
	login      amqp.PlainAuth
	connection *amqp.Connection
	publishing *amqp.Channel
	api        http.Client
	// earlier counts the acknowledgements before this load; nil: not read yet.
	earlier *int64

	mu sync.Mutex
	// asking is closed by each refusal of the broker.
	asking *amqp.Channel
}

func openRabbit(c Config, u *url.URL) (_ broker, err error) {
	r := &rabbit{Config: c, login: amqp.PlainAuth{Username: cmp.Or(u.User.Username(), "guest"), Password: cmp.Or(c.Password.Reveal(), "guest")},
		api: http.Client{Timeout: answerWithin, Transport: &http.Transport{TLSClientConfig: c.TLS}}}
	u.Host = c.Address
	r.connection, err = amqp.DialConfig(u.String(), amqp.Config{SASL: []amqp.Authentication{&r.login}, TLSClientConfig: c.TLS,
		Dial: amqp.DefaultDial(answerWithin), Heartbeat: answerWithin})
	if err != nil {
		return nil, err
	}
	go func(blocked chan amqp.Blocking) { // a broker that is short of memory or disk would let every call hang
		if _, is := <-blocked; is {
			r.close()
		}
	}(r.connection.NotifyBlocked(make(chan amqp.Blocking, 2)))
	if r.publishing, err = r.connection.Channel(); err == nil && c.TakenIsDone { // a message must be in the queue before it can have left
		err = r.publishing.Confirm(false)
	}
	if err != nil {
		r.close()
	}
	return r, err
}

// ask ignores that a queue does not exist.
func (r *rabbit) ask(call func(*amqp.Channel) error) (err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.asking == nil {
		if r.asking, err = r.connection.Channel(); err != nil {
			return err
		}
	}
	if err = call(r.asking); err != nil {
		r.asking = nil
	}
	if refusal, is := errors.AsType[*amqp.Error](err); is && refusal.Code == amqp.NotFound {
		return nil
	}
	return err
}

func (r *rabbit) inspect(name string) (q amqp.Queue, err error) {
	err = r.ask(func(c *amqp.Channel) (err error) {
		q, err = c.QueueDeclarePassive(name, false, false, false, false, nil)
		return err
	})
	return q, err
}

func (r *rabbit) length(_ context.Context, name string) (int64, bool, error) {
	q, err := r.inspect(name)
	return int64(q.Messages), q.Name != "", err
}

func (r *rabbit) workers(context.Context) (int, error) {
	q, err := r.inspect(r.Name)
	each := max(r.Consumers, 1)
	return (q.Consumers + each - 1) / each, err
}

// prepare declares no queue: a worker fails if one has other arguments than it declares itself.
func (r *rabbit) prepare(ctx context.Context) (err error) {
	if r.Management != "" && !r.InPod {
		err = r.get(ctx, "whoami", &struct{}{})
	}
	return err
}

func (r *rabbit) send(ctx context.Context, m Message) (position, error) {
	p := amqp.Publishing{MessageId: m.ID, CorrelationId: m.ID, ReplyTo: r.Replies, Body: m.Body, Headers: amqp.Table{}}
	for name, value := range m.Headers {
		if strings.EqualFold(name, "Content-Type") {
			p.ContentType = value
		} else {
			p.Headers[name] = value
		}
	}
	if p.ContentType == "" && json.Valid(m.Body) {
		p.ContentType, p.ContentEncoding = "application/json", "utf-8"
	}
	if r.Framework == scenarios.Celery {
		p.ReplyTo = m.ID // its rpc backend needs an address; the broker drops what goes there
	}
	confirmed, err := r.publishing.PublishWithDeferredConfirmWithContext(ctx, "", r.Name, false, false, p)
	if confirmed != nil && !confirmed.Wait() {
		err = errors.New("the broker refused it")
	}
	return position{}, err
}

// statisticsAge is how old the figures of the management API may be, by default.
const statisticsAge = 6 * time.Second

// acknowledged first waits until the count stands still: an acknowledgement of an earlier load would make this one look fast.
func (r *rabbit) acknowledged(ctx context.Context) (func(position) bool, error) {
	for before := int64(-1); ; sleep.For(ctx, statisticsAge) {
		var queue struct {
			Stats struct{ Ack int64 } `json:"message_stats"`
		}
		if err := r.get(ctx, "queues/"+url.PathEscape(r.connection.Config.Vhost)+"/"+url.PathEscape(r.Name), &queue); err != nil {
			return nil, err
		}
		n := queue.Stats.Ack
		if r.earlier == nil && n == before {
			r.earlier = &n
		}
		if before = n; r.earlier != nil {
			return func(p position) bool { return p[1] <= n-*r.earlier }, nil
		}
	}
}

func (r *rabbit) get(ctx context.Context, path string, into any) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, strings.TrimSuffix(r.Management, "/")+"/api/"+path, nil)
	if err != nil {
		return err
	}
	if host, _, _ := net.SplitHostPort(r.Address); r.InPod {
		request.URL.Host = net.JoinHostPort(host, request.URL.Port())
	}
	request.SetBasicAuth(r.login.Username, r.login.Password)
	reply, err := r.api.Do(request)
	if err != nil {
		return fmt.Errorf("traffic.queue.management: %w", err)
	}
	defer reply.Body.Close()
	if reply.StatusCode != http.StatusOK {
		return fmt.Errorf("traffic.queue.management answers %s; check its URL, and that the user has the tag management", reply.Status)
	}
	return json.NewDecoder(io.LimitReader(reply.Body, 16<<20)).Decode(into)
}

// take declares the queue if the worker has not.
func (r *rabbit) take(_ context.Context, name string) (all []string, err error) {
	q, err := r.inspect(name)
	if err != nil {
		return nil, err
	}
	err = r.ask(func(c *amqp.Channel) (err error) {
		if q.Name == "" {
			_, err = c.QueueDeclare(name, true, false, false, false, nil)
		}
		for ; q.Messages > 0 && err == nil; q.Messages-- {
			var m amqp.Delivery
			m, _, err = c.Get(name, true)
			all = append(all, m.CorrelationId+" "+string(m.Body))
		}
		return err
	})
	return all, err
}

// events come through a queue that the broker deletes with this connection.
func (r *rabbit) events(_ context.Context, each func([]byte)) error {
	c, err := r.connection.Channel()
	if err != nil {
		return err
	}
	q, err := c.QueueDeclare("", false, true, true, false, nil)
	if err == nil {
		err = c.QueueBind(q.Name, "task.#", "celeryev", false, nil)
	}
	var events <-chan amqp.Delivery
	if err == nil {
		events, err = c.Consume(q.Name, "", true, true, false, false, nil)
	}
	if err != nil {
		return fmt.Errorf("listen for Celery's task events: %w; start the worker with -E", err)
	}
	go func() {
		for e := range events {
			each(e.Body)
		}
	}()
	return nil
}

func (r *rabbit) purge(_ context.Context, name string) error {
	return r.ask(func(c *amqp.Channel) error {
		_, err := c.QueuePurge(name, false)
		return err
	})
}

func (r *rabbit) remove(_ context.Context, name string) error {
	return r.ask(func(c *amqp.Channel) error {
		_, err := c.QueueDelete(name, false, false, false)
		if err == nil && r.Framework == scenarios.Celery { // it declares an exchange with each queue
			err = c.ExchangeDelete(name, true, false)
		}
		return err
	})
}

func (r *rabbit) close() {
	r.api.CloseIdleConnections()
	_ = r.connection.CloseDeadline(time.Now().Add(time.Second))
}
