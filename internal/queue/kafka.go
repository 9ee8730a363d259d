package queue

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/url"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

type kafka struct {
	Config
	options []kgo.Opt
	client  *kgo.Client
	admin   *kadm.Client
	// readers by topic, and how many records each has read.
	readers map[string]*kgo.Client
	taken   map[string]int64
}

// openKafka tries each way to log in: a broker may offer one for which the user has no password.
func openKafka(ctx context.Context, c Config, u *url.URL) (_ broker, err error) {
	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		if c.InPod { // it advertises localhost
			address = c.Address
		}
		dialer := &net.Dialer{Timeout: answerWithin}
		if c.TLS != nil {
			return (&tls.Dialer{NetDialer: dialer, Config: c.TLS}).DialContext(ctx, network, address)
		}
		return dialer.DialContext(ctx, network, address)
	}
	logins := []kgo.Opt{kgo.SASL()}
	if user := (scram.Auth{User: u.User.Username(), Pass: c.Password.Reveal()}); user.User != "" {
		logins = []kgo.Opt{kgo.SASL(user.AsSha512Mechanism()), kgo.SASL(user.AsSha256Mechanism()),
			kgo.SASL(plain.Auth{User: user.User, Pass: user.Pass}.AsMechanism())}
	}
	var refusal error
	for _, login := range logins {
		k := &kafka{Config: c, readers: map[string]*kgo.Client{}, taken: map[string]int64{}, options: []kgo.Opt{login, kgo.Dialer(dial),
			kgo.SeedBrokers(c.Address), kgo.ClientID(clientName), kgo.ProducerLinger(0), kgo.DisableIdempotentWrite(), kgo.KeepControlRecords(),
			kgo.RecordPartitioner(kgo.StickyKeyPartitioner(nil)), kgo.RecordDeliveryTimeout(answerWithin), kgo.RetryTimeout(answerWithin),
			kgo.MetadataMinAge(100 * time.Millisecond)}}
		if k.client, err = kgo.NewClient(k.options...); err != nil {
			return nil, err
		}
		if err = k.client.Ping(ctx); err == nil {
			k.admin = kadm.NewClient(k.client)
			return k, nil
		}
		k.close()
		refusal = cmp.Or(refusal, unless(err, kerr.UnsupportedSaslMechanism))
	}
	return nil, cmp.Or(refusal, err)
}

func unless(err, harmless error) error {
	if errors.Is(err, harmless) {
		return nil
	}
	return err
}

// length counts the records that the topic keeps, read or not.
func (k *kafka) length(ctx context.Context, name string) (n int64, exists bool, err error) {
	starts, err := k.admin.ListStartOffsets(ctx, name)
	if err = cmp.Or(err, starts.Error()); err != nil {
		return 0, false, unless(err, kerr.UnknownTopicOrPartition)
	}
	ends, err := k.admin.ListEndOffsets(ctx, name)
	for partition, end := range ends[name] {
		n += end.Offset - starts[name][partition].Offset
	}
	return n, len(ends[name]) > 0, cmp.Or(err, ends.Error())
}

// workers counts hosts. It looks at all groups, since a live one may subscribe by a pattern.
func (k *kafka) workers(ctx context.Context) (int, error) {
	groups, err := k.admin.DescribeGroups(ctx)
	hosts := map[string]bool{}
	for _, g := range groups {
		if k.Replicas == 0 && g.Group == k.Group && len(g.Members) > 0 { // emptyGroup would remove them
			return 0, fmt.Errorf("%w in group %s: stop its members, or choose another group", errShared, k.Group)
		}
		if len(g.AssignedPartitions()[k.Name]) == 0 {
			continue
		}
		if g.Group != k.Group {
			return 0, fmt.Errorf("%w of %s: group %q reads it, and traffic.queue.group is %s", errShared, k.Name, g.Group, k.Group)
		}
		for _, m := range g.Members {
			hosts[m.ClientHost] = true
		}
	}
	return len(hosts), err
}

func (k *kafka) prepare(ctx context.Context) error {
	for _, name := range k.names() {
		_, exists, err := k.length(ctx, name)
		if err == nil && !exists {
			_, err = k.admin.CreateTopic(ctx, -1, -1, nil, name)
		}
		if unless(err, kerr.TopicAlreadyExists) != nil {
			return fmt.Errorf("create topic %s: %w", name, err)
		}
	}
	return k.emptyGroup(ctx)
}

// emptyGroup removes all members. A killed one would keep its partitions until its session ends; a living one joins again.
func (k *kafka) emptyGroup(ctx context.Context) error {
	groups, err := k.admin.DescribeGroups(ctx)
	leave := kmsg.LeaveGroupRequest{Group: k.Group}
	for _, m := range groups[k.Group].Members {
		leave.Members = append(leave.Members, kmsg.LeaveGroupRequestMember{MemberID: m.MemberID, InstanceID: m.InstanceID})
	}
	if len(leave.Members) > 0 {
		_, err = leave.RequestWith(ctx, k.client)
	}
	return err
}

func (k *kafka) send(ctx context.Context, m Message) (position, error) {
	r := &kgo.Record{Topic: k.Name, Key: []byte(cmp.Or(m.Headers["key"], m.ID)), Value: m.Body}
	delete(m.Headers, "key")
	for name, value := range m.Headers {
		r.Headers = append(r.Headers, kgo.RecordHeader{Key: name, Value: []byte(value)})
	}
	err := k.client.ProduceSync(ctx, r).FirstErr()
	return position{int64(r.Partition), r.Offset}, err
}

func (k *kafka) acknowledged(ctx context.Context) (func(position) bool, error) {
	committed, err := k.admin.FetchOffsets(ctx, k.Group)
	return func(p position) bool { return p[1] < committed[k.Name][int32(p[0])].At }, cmp.Or(err, committed.Error())
}

func (k *kafka) take(ctx context.Context, name string) (all []string, err error) {
	if k.readers[name] == nil {
		reader, err := kgo.NewClient(append(k.options, kgo.ConsumeTopics(name))...)
		if err != nil {
			return nil, err
		}
		k.readers[name] = reader
	}
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	n, _, err := k.length(ctx, name)
	for err == nil && k.taken[name] < n {
		fetched := k.readers[name].PollFetches(ctx)
		for r := range fetched.RecordsAll() {
			all = append(all, fmt.Sprintf("%s %s %s", r.Key, r.Headers, r.Value))
			k.taken[name]++
		}
		err = fetched.Err()
	}
	return all, err
}

func (k *kafka) events(context.Context, func([]byte)) error { return errors.ErrUnsupported }

func (k *kafka) purge(ctx context.Context, name string) error {
	ends, err := k.admin.ListEndOffsets(ctx, name)
	if err != nil {
		return err
	}
	deleted, err := k.admin.DeleteRecords(ctx, ends.Offsets())
	return cmp.Or(err, deleted.Error())
}

// remove leaves the group to Kafka, which drops an empty one with the offsets of its last topic.
func (k *kafka) remove(ctx context.Context, name string) error {
	_, err := k.admin.DeleteTopic(ctx, name)
	return unless(err, kerr.UnknownTopicOrPartition)
}

func (k *kafka) close() {
	for _, reader := range k.readers {
		reader.Close()
	}
	k.client.Close()
}
