package kube

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/queue/brokers"
	"github.com/plimsoll/plimsoll/scenarios"
)

var (
	queueName = regexp.MustCompile(`(?i)^-q$|(queue|topic|stream|group)s?([._-]?(names?|id|key))?$`)
	// bindingName is a setting by which RabbitMQ would put real messages into the test queue too.
	bindingName = regexp.MustCompile(`(?i)(exchange|routing|binding)s?([._-]?(names?|keys?))?$`)
)

// isolation compares the Pod of a worker with that of its copy.
type isolation struct {
	scenarios.Queue
	signs        brokerSigns
	live, copied podSettings
}

func isolationOf(q scenarios.Queue, live, copied podSettings) isolation {
	return isolation{q, signsOf(brokers.Of(q.Broker).Server, live.services), live, copied}
}

// Isolation is for a file with a queue. The error says why the copy would take real messages, and doubt why its Pod does not show that it
// would not.
func (k *Copy) Isolation() (doubt string, err error) {
	return isolationOf(*k.file.Traffic.Queue, k.unpatched, k.told).check()
}

func (i isolation) check() (doubt string, err error) {
	all := i.copied.longRunning()
	kept := slices.DeleteFunc(slices.Clone(all), i.isAdded)
	workers := slices.DeleteFunc(i.live.workers(), func(c containerSettings) bool { return i.copied.container(c.Name).Name == "" })
	switch {
	case equality.Semantic.DeepEqual(i.live.Volumes, i.copied.Volumes) && !slices.ContainsFunc(kept, func(c containerSettings) bool {
		return !equality.Semantic.DeepEqual(i.live.container(c.Name).EnvFrom, c.EnvFrom) || slices.ContainsFunc(c.settings, i.isNew)
	}):
		return "", errors.New("copy_patch changes no variable, argument or volume of the worker")
	case i.InPod && len(kept) == len(all):
		return "", errors.New("traffic.queue.url names a broker in the copy's Pod, and copy_patch adds no container")
	}
	for _, c := range kept {
		if was := i.live.container(c.Name); !i.InPod && slices.ContainsFunc(was.settings, func(s podSetting) bool {
			return slices.Contains(strings.Split(s.value, ","), i.Name)
		}) {
			return "", fmt.Errorf("the live Pods name the test queue %s too", i.Name)
		}
		doubt = cmp.Or(doubt, i.liveAddress(c))
	}
	for _, c := range kept {
		if slices.ContainsFunc(workers, func(w containerSettings) bool { return w.Name == c.Name }) || len(workers) == 0 {
			doubt = cmp.Or(doubt, i.unredirected(c), i.liveQueue(c))
		}
	}
	if !i.InPod && i.Framework == "" && !i.signs.Stores { // there it has a database of its own
		doubt = cmp.Or(doubt, "it shares the broker, and Plimsoll can't see whether its code also reads or binds to a live queue, topic or exchange")
	}
	return doubt, nil
}

func (i isolation) isAdded(c containerSettings) bool { return i.live.container(c.Name).Name == "" }

func (i isolation) isNew(s podSetting) bool {
	return !slices.ContainsFunc(i.live.container(s.container).settings, func(old podSetting) bool { return old.name == s.name && old.value == s.value })
}

// replaces is false for a setting that is only added, which shows nothing: its name may be misspelt. The kubelet sets those of Services.
func (i isolation) replaces(s podSetting) bool {
	return i.isNew(s) && (slices.ContainsFunc(i.live.container(s.container).settings, func(old podSetting) bool { return old.name == s.name }) ||
		slices.ContainsFunc(i.signs.services, func(service core.Service) bool {
			return s.name == strings.ToUpper(strings.ReplaceAll(service.Name, "-", "_"))+"_SERVICE_HOST"
		}))
}

// isTest is true if s has addresses, and all are those of the test's broker; at a shared Redis, only with the test's database.
func (i isolation) isTest(c containerSettings, s podSetting) bool {
	all := i.signs.addresses(c, s, true)
	test, _ := url.Parse(i.URL) // the file's reader has checked it
	return len(all) > 0 && !slices.ContainsFunc(all, func(a brokerAddress) bool {
		if i.InPod {
			return !a.isLoopback() || !i.isNew(s) && i.signs.leads(c, s, true)
		}
		return a.host != test.Hostname() || a.path != test.Path || !i.isNew(s)
	})
}

// redirects is true if s puts the test's broker in place of the live one. Only the live value may have shown what s is about.
func (i isolation) redirects(c containerSettings, s podSetting) bool {
	was := i.live.container(c.Name)
	return i.replaces(s) && !storeName.MatchString(s.name) && (i.isTest(c, s) || i.InPod && brokerAddress{host: s.value}.isLoopback() &&
		slices.ContainsFunc(was.settings, func(old podSetting) bool { return old.name == s.name && i.signs.leads(was, old, true) }))
}

// isOverridden is true if the framework of c reads the broker in the Pod whatever else it is told.
func (i isolation) isOverridden(c containerSettings) bool {
	overrides := brokers.FrameworkOf(i.Framework).Overrides
	if options, _ := c.variable("RUBYOPT"); !i.InPod || len(overrides) == 0 || i.Framework == scenarios.Sidekiq && !strings.Contains(options.value, brokers.SidekiqHook) {
		return false
	}
	v, _ := c.variable(overrides[0])
	return i.isTest(c, v)
}

// ownBroker is true if the copy may not use the address of the live broker. Sidekiq and Celery move the retries of a whole database.
func (i isolation) ownBroker() bool { return i.InPod || i.signs.Stores }

// liveAddress names a setting of c that may still lead to the live broker; "" if there is none.
func (i isolation) liveAddress(c containerSettings) string {
	for _, s := range c.settings {
		if i.ownBroker() && len(i.signs.addresses(c, s, true)) > 0 && !i.isTest(c, s) && (s.volume == "" || i.InPod && !i.isOverridden(c)) {
			return s.String() + " may still name the live broker; replace it in copy_patch"
		}
	}
	return ""
}

// unredirected says why the worker c may reach the live broker by what its Pod does not show; "" if there is no such reason.
func (i isolation) unredirected(c containerSettings) string {
	framework, final := brokers.FrameworkOf(i.Framework), i.Framework.QueueFlags()
	if i.InPod {
		final = map[bool][]string{true: {framework.Variable, "-b", "--broker"}}[i.Framework == scenarios.Celery]
	}
	other, _ := c.broker(i.live.services, false)
	switch what, runs := c.consumes(); {
	case i.Framework != "" && runs != "" && runs != i.Framework:
		return fmt.Sprintf("container %s runs %s, and traffic.queue.framework is %s", c.Name, what, i.Framework)
	case i.isOverridden(c):
		return ""
	case len(c.unreadEnv) > 0 && !slices.ContainsFunc(c.settings, func(s podSetting) bool { return slices.Contains(final, s.name) }):
		return fmt.Sprintf("container %s has envFrom %s, which is missing or which you may not read; "+
			"ask for the RBAC permission to get it", c.Name, c.unreadEnv[0])
	case i.Framework == "" && other != "" && i.InPod:
		return other + " names another broker, which the worker may read too; replace it in copy_patch"
	case i.ownBroker() && !slices.ContainsFunc(c.settings, func(s podSetting) bool { return i.redirects(c, s) }):
		return "copy_patch replaces no variable, argument or file of container " + c.Name + " that names the live broker (Plimsoll does not read the image)"
	}
	return ""
}

// liveQueue says why the worker c may read a live queue of a shared broker; "" if there is no such reason.
func (i isolation) liveQueue(c containerSettings) string {
	if i.InPod {
		return ""
	}
	for _, name := range []string{i.Name, i.Group} {
		if name != "" && !slices.ContainsFunc(c.settings, func(s podSetting) bool {
			return s.value == name && (i.replaces(s) || slices.Contains(i.Framework.QueueFlags(), s.name))
		}) {
			return "copy_patch replaces no variable or argument of container " + c.Name + " by " + name
		}
	}
	flagged := slices.ContainsFunc(c.settings, func(s podSetting) bool { return slices.Contains(i.Framework.QueueFlags(), s.name) }) // wins over variables
	for _, s := range c.settings {
		about := s.volume == "" && (queueName.MatchString(s.name) && !(flagged && s.variable) || i.signs.Binds && bindingName.MatchString(s.name)) && s.value != "worker" // of celery -q worker
		if about && (!i.isNew(s) || !strings.Contains(s.value, scenarios.QueueMark) || strings.ContainsAny(s.value, ", ")) {
			return s.String() + " may still name the live queue; replace it in copy_patch"
		}
	}
	return ""
}

// DeleteFirst deletes the copy and waits for its Pods, while the Lease and the load's Pod stay. Close still follows.
func (k *Copy) DeleteFirst(ctx context.Context) (err error) {
	if k.made != "" {
		k.deleted, err = k.deleteCopy(ctx)
		k.deleted = k.deleted && err == nil
	}
	return err
}

// LiveBroker is for a file with a queue. The function that it returns names a peer of the copy if that is the live broker, and else is "".
// A peer without a port is one whose connection has ended.
func (k *Copy) LiveBroker() func(peer netip.AddrPort) string {
	return isolationOf(*k.file.Traffic.Queue, k.unpatched, k.told).liveBroker()
}

// liveBroker looks up no name. With a broker in its Pod, the copy has no business at a port of such a broker anywhere else. With a shared
// one, only an address counts that the live Pods have and the copy has not.
func (i isolation) liveBroker() func(netip.AddrPort) string {
	ports, hosts := slices.Clone(i.signs.Ports), map[bool][]string{}
	for live, p := range map[bool]podSettings{true: i.live, false: i.copied} {
		for _, c := range p.containers {
			for _, s := range c.settings {
				if value, is := i.signs.companion(c, s); is && live && value == i.signs.Ports[0] {
					ports = append(ports, s.value)
				}
				for _, a := range i.signs.addresses(c, s, true) {
					if hosts[live] = append(hosts[live], a.host); live && a.port != "" {
						ports = append(ports, a.port)
					}
				}
			}
		}
	}
	test, _ := i.HostPort()
	// An init container may only have waited for the broker.
	waits := slices.ContainsFunc(i.live.InitContainers, func(c core.Container) bool { return !kubernetes.IsSidecar(c) })
	return func(peer netip.AddrPort) string {
		ip, name := peer.Addr().String(), peer.String()
		var service core.Service
		if at := slices.IndexFunc(i.live.services, func(s core.Service) bool { return slices.Contains(s.Spec.ClusterIPs, ip) }); at >= 0 {
			service = i.live.services[at]
			name = cmp.Or(map[bool]string{true: ip}[peer.Port() == 0], name) + " (Service " + service.Name + ")"
		}
		isPeer := func(host string) bool { return host == ip || service.Name != "" && namesService(host, service) }
		atPort := slices.Contains(ports, strconv.Itoa(int(peer.Port()))) ||
			hasPort(service, ports) && len(service.Spec.Ports) == 1 && (peer.Port() > 0 || !waits)
		if !atPort || peer.Addr().IsLoopback() || !i.InPod && (!slices.ContainsFunc(hosts[true], isPeer) || slices.ContainsFunc(hosts[false], isPeer) || isPeer(test)) {
			return ""
		}
		return name
	}
}
