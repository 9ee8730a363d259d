package queue

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/logging"

	"github.com/plimsoll/plimsoll/scenarios"
)

// redisList is filled at the end that its worker does not pop, so that the oldest message comes first.
type redisList struct {
	Config
	client *redis.Client
	// subscription is nil without a framework.
	subscription *redis.PubSub
	popsLeft     atomic.Bool
}

// clientName tells our connections from those of workers.
const clientName = "plimsoll-load"

// silenceRedis keeps the library from printing the errors that it also returns.
var silenceRedis = sync.OnceFunc(logging.Disable)

func openRedis(ctx context.Context, c Config) (broker, error) {
	silenceRedis()
	o, err := redis.ParseURL(c.URL)
	if err != nil {
		return nil, err
	}
	o.Addr, o.Password, o.TLSConfig, o.ClientName = c.Address, c.Password.Reveal(), c.TLS, clientName
	o.MaxRetries, o.DialerRetries, o.Protocol, o.ReadTimeout = -1, 1, 2, answerWithin // a retry may send a message twice
	list := &redisList{Config: c, client: redis.NewClient(o)}
	if err := list.client.Ping(ctx).Err(); err != nil {
		list.close()
		return nil, err
	}
	if c.Broker == scenarios.RedisStream {
		return redisStream{list}, nil
	}
	return list, nil
}

func (r *redisList) key(name string) string {
	if r.Framework == scenarios.Sidekiq {
		return "queue:" + name
	}
	return name
}

func (r *redisList) length(ctx context.Context, name string) (int64, bool, error) {
	n, err := r.client.LLen(ctx, r.key(name)).Result()
	return n, n > 0, err
}

// consumer is a line of CLIENT LIST whose last command takes or acknowledges messages, with its host and its database.
var consumer = regexp.MustCompile(` addr=(\S+):\d+ .* db=(\d+) .* cmd=(b?[lr]m?pop|b?lmove|xread|xack)`)

// workers counts hosts in the whole database: Redis does not tell on which key a client waits.
func (r *redisList) workers(ctx context.Context) (int, error) {
	clients, err := r.client.ClientList(ctx).Result()
	hosts := map[string]bool{}
	for line := range strings.Lines(clients) {
		m := consumer.FindStringSubmatch(line)
		if m != nil && m[2] == strconv.Itoa(r.client.Options().DB) && !strings.Contains(line, " name="+clientName+" ") {
			hosts[m[1]] = true
			r.popsLeft.Store(strings.HasSuffix(m[3], "lpop"))
		}
	}
	return len(hosts), err
}

func (r *redisList) prepare(context.Context) error { return nil }

func (r *redisList) send(ctx context.Context, m Message) (position, error) {
	if r.popsLeft.Load() {
		return position{}, r.client.RPush(ctx, r.key(r.Name), m.Body).Err()
	}
	return position{}, r.client.LPush(ctx, r.key(r.Name), m.Body).Err()
}

func (r *redisList) acknowledged(context.Context) (func(position) bool, error) {
	return nil, errors.ErrUnsupported
}

// mostRead entries come in one answer. It is the largest traffic.max_in_flight.
const mostRead = 1_000_000

func (r *redisList) take(ctx context.Context, name string) ([]string, error) {
	all, err := r.client.RPopCount(ctx, r.key(name), mostRead).Result()
	return all, unless(err, redis.Nil)
}

func (r *redisList) events(ctx context.Context, each func([]byte)) error {
	r.subscription = r.client.PSubscribe(ctx, "plimsoll:sidekiq", fmt.Sprintf("/%d.celeryev/task.*", r.client.Options().DB))
	if _, err := r.subscription.ReceiveTimeout(ctx, answerWithin); err != nil {
		return err
	}
	go func() {
		for m := range r.subscription.Channel() {
			each([]byte(m.Payload))
		}
	}()
	return nil
}

func (r *redisList) purge(ctx context.Context, name string) error {
	return r.client.Del(ctx, r.key(name)).Err()
}

func (r *redisList) remove(ctx context.Context, name string) error {
	return r.client.Del(ctx, r.key(name), "_kombu.binding."+name).Err() // Celery declares a queue by that key
}

func (r *redisList) close() {
	if r.subscription != nil {
		_ = r.subscription.Close()
	}
	_ = r.client.Close()
}

// redisStream is read by one consumer group.
type redisStream struct{ *redisList }

func (r redisStream) length(ctx context.Context, name string) (int64, bool, error) {
	if n, err := r.client.Exists(ctx, name).Result(); n == 0 {
		return 0, false, err
	}
	n, err := r.client.XLen(ctx, name).Result()
	return n, true, err
}

// group is nil if there is none yet.
func (r redisStream) group(ctx context.Context) (own *redis.XInfoGroup, err error) {
	if n, err := r.client.Exists(ctx, r.Name).Result(); n == 0 {
		return nil, err
	}
	groups, err := r.client.XInfoGroups(ctx, r.Name).Result()
	for _, g := range groups {
		if own = &g; g.Name != r.Group {
			return nil, fmt.Errorf("%w of %s: group %q reads it, and traffic.queue.group is %s", errShared, r.Name, g.Name, r.Group)
		}
	}
	return own, err
}

func (r redisStream) workers(ctx context.Context) (int, error) {
	if _, err := r.group(ctx); err != nil {
		return 0, err
	}
	return r.redisList.workers(ctx)
}

func (r redisStream) prepare(ctx context.Context) error {
	if err := r.client.XGroupCreateMkStream(ctx, r.Name, r.Group, "$").Err(); !redis.HasErrorPrefix(err, "BUSYGROUP") {
		return err
	}
	return nil
}

func (r redisStream) send(ctx context.Context, m Message) (position, error) {
	if len(m.Body) > 0 {
		m.Headers["body"] = string(m.Body)
	}
	id, err := r.client.XAdd(ctx, &redis.XAddArgs{Stream: r.Name, Values: m.Headers}).Result()
	return positionOf(id), err
}

func positionOf(id string) (p position) {
	_, _ = fmt.Sscanf(id, "%d-%d", &p[0], &p[1]) // Redis made it
	return p
}

// acknowledged entries were delivered, and are not pending afterwards. It trims them, or a soak would fill the broker.
func (r redisStream) acknowledged(ctx context.Context) (func(position) bool, error) {
	g, err := r.group(ctx)
	if g == nil {
		return nil, err
	}
	all, err := r.client.XPendingExt(ctx, &redis.XPendingExtArgs{Stream: r.Name, Group: r.Group, Start: "-", End: "+", Count: mostRead}).Result()
	delivered, pending, oldest := positionOf(g.LastDeliveredID), map[position]bool{}, g.LastDeliveredID
	for _, entry := range slices.Backward(all) {
		pending[positionOf(entry.ID)], oldest = true, entry.ID
	}
	if err == nil {
		err = r.client.XTrimMinID(ctx, r.Name, oldest).Err()
	}
	return func(p position) bool { return slices.Compare(p[:], delivered[:]) <= 0 && !pending[p] }, err
}

func (r redisStream) take(ctx context.Context, name string) (all []string, err error) {
	entries, err := r.client.XRange(ctx, name, "-", "+").Result()
	if len(entries) == 0 {
		return nil, err
	}
	var ids []string
	for _, e := range entries {
		all, ids = append(all, fmt.Sprint(e.Values)), append(ids, e.ID)
	}
	return all, r.client.XDel(ctx, name, ids...).Err()
}

func (r redisStream) purge(ctx context.Context, name string) error {
	return r.client.XTrimMaxLen(ctx, name, 0).Err()
}
