package queue

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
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

// member of a consumer group.
type member struct {
	group, host string
	leaving     kmsg.LeaveGroupRequestMember
	// reads: it has a partition of the test topic.
	reads bool
}

// members are those of all groups, since a live one may subscribe by a pattern. Each group protocol has a request of its own.
func (k *kafka) members(ctx context.Context) (all []member, err error) {
	listed, unlisted := k.admin.ListGroups(ctx)
	classic, err := k.admin.DescribeGroups(ctx)
	for _, g := range classic {
		for _, m := range g.Members {
			alone := kadm.DescribedGroup{Members: []kadm.DescribedGroupMember{m}}
			all = append(all, member{g.Group, m.ClientHost, kmsg.LeaveGroupRequestMember{MemberID: m.MemberID, InstanceID: m.InstanceID},
				len(alone.AssignedPartitions()[k.Name]) > 0})
		}
	}
	others := slices.DeleteFunc(listed.Groups(), func(name string) bool { g, is := classic[name]; return is && g.Err == nil && g.State != "Dead" })
	if err = cmp.Or(err, unlisted); err != nil || len(others) == 0 { // an older broker would refuse the request
		return all, err
	}
	newer, err := k.admin.DescribeConsumerGroups(ctx, others...)
	for _, g := range newer {
		for _, m := range g.Members {
			all = append(all, member{g.Group, m.ClientHost, kmsg.LeaveGroupRequestMember{MemberID: m.MemberID, InstanceID: m.InstanceID},
				len(m.Assignment[k.Name]) > 0 || len(m.Assignment) > 0 && slices.Contains(m.SubscribedTopics, k.Name)}) // an ID may stand for its name
		}
	}
	return all, err
}

// workers counts hosts.
func (k *kafka) workers(ctx context.Context) (int, error) {
	all, err := k.members(ctx)
	hosts := map[string]bool{}
	for _, m := range all {
		switch own := m.group == k.Group; {
		case own && k.Replicas == 0: // emptyGroup would remove it
			return 0, fmt.Errorf("%w in group %s: stop its members, or choose another group", errShared, k.Group)
		case !own && m.reads:
			return 0, fmt.Errorf("%w of %s: group %q reads it, and traffic.queue.group is %s", errShared, k.Name, m.group, k.Group)
		case m.reads:
			hosts[m.host] = true
		}
	}
	return len(hosts), err
}

// prepare adds no partition to a topic that exists: a worker may take minutes to notice one.
func (k *kafka) prepare(ctx context.Context) error {
	for _, name := range k.names() {
		ends, err := k.admin.ListEndOffsets(ctx, name)
		if has := len(ends[name]); errors.Is(cmp.Or(err, ends.Error()), kerr.UnknownTopicOrPartition) || err == nil && has == 0 {
			_, err = k.admin.CreateTopic(ctx, int32(cmp.Or(k.Partitions, -1)), -1, nil, name)
		} else if err == nil && name == k.Name && has != cmp.Or(k.Partitions, has) {
			return fmt.Errorf("topic %s has %d partitions, and traffic.queue.partitions is %d: delete the topic, or set num.partitions of a "+
				"broker in the copy's Pod", name, has, k.Partitions)
		}
		if unless(err, kerr.TopicAlreadyExists) != nil {
			return fmt.Errorf("create topic %s: %w", name, err)
		}
	}
	return k.emptyGroup(ctx)
}

// emptyGroup removes all members. A killed one would keep its partitions until its session ends; a living one joins again.
func (k *kafka) emptyGroup(ctx context.Context) error {
	all, err := k.members(ctx)
	leave := kmsg.LeaveGroupRequest{Group: k.Group}
	for _, m := range all {
		if m.group == k.Group {
			leave.Members = append(leave.Members, m.leaving)
		}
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
