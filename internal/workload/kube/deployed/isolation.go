package deployed

import (
	"cmp"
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

// Isolation compares the settings of a worker's live Pod with the settings of its copy, to tell whether the copy stays
// away from the live queue.
type Isolation struct {
	scenarios.Queue
	signs        brokerSigns
	live, copied PodSettings
}

// NewIsolation returns the comparison of the live and the copied settings, for the test queue q.
func NewIsolation(q scenarios.Queue, live, copied PodSettings) Isolation {
	return Isolation{q, newBrokerSigns(brokers.Of(q.Broker).Server, live.Services), live, copied}
}

// Check returns an error if the copy would take real messages. Otherwise it returns a doubt if the copy's settings do
// not prove that the copy takes none, or "" if they do prove it.
func (i Isolation) Check() (doubt string, err error) {
	all := i.copied.longRunning()
	kept := slices.DeleteFunc(slices.Clone(all), i.isAdded)
	workers := slices.DeleteFunc(i.live.workers(), func(c containerSettings) bool {
		return i.copied.container(c.Name).Name == ""
	})
	isChanged := func(c containerSettings) bool {
		return !equality.Semantic.DeepEqual(i.live.container(c.Name).EnvFrom, c.EnvFrom) ||
			slices.ContainsFunc(c.settings, i.isNew)
	}
	switch {
	case equality.Semantic.DeepEqual(i.live.Volumes, i.copied.Volumes) && !slices.ContainsFunc(kept, isChanged):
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
		doubt = cmp.Or(doubt, i.remainingLiveAddress(c))
	}
	for _, c := range kept {
		isWorker := slices.ContainsFunc(workers, func(w containerSettings) bool { return w.Name == c.Name })
		if isWorker || len(workers) == 0 {
			doubt = cmp.Or(doubt, i.whyNotRedirected(c), i.remainingLiveQueue(c))
		}
	}
	if !i.InPod && i.Framework == "" && !i.signs.Stores { // there it has a database of its own
		doubt = cmp.Or(doubt, "it shares the broker, and Plimsoll can't see whether its code also reads "+
			"or binds to a live queue, topic or exchange")
	}
	return doubt, nil
}

// isAdded reports whether only the copy has the container c.
func (i Isolation) isAdded(c containerSettings) bool { return i.live.container(c.Name).Name == "" }

// isNew reports whether the live container lacks the copy's setting s, or has another value for it.
func (i Isolation) isNew(s podSetting) bool {
	return !slices.ContainsFunc(i.live.container(s.container).settings, func(old podSetting) bool {
		return old.name == s.name && old.value == s.value
	})
}

// replaces reports whether the copy's setting s gives a new value to a setting that the live container has. The
// variables that the kubelet sets for the broker's Services count as such settings. A setting that is only added proves
// nothing, because its name may be misspelt.
func (i Isolation) replaces(s podSetting) bool {
	hasName := func(old podSetting) bool { return old.name == s.name }
	return i.isNew(s) && (slices.ContainsFunc(i.live.container(s.container).settings, hasName) ||
		slices.ContainsFunc(i.signs.services, func(service core.Service) bool {
			return s.name == strings.ToUpper(strings.ReplaceAll(service.Name, "-", "_"))+"_SERVICE_HOST"
		}))
}

// namesTestBroker reports whether the setting s holds at least one broker address, and all of its addresses lead to the
// test broker. At a shared Redis, an address must also name the test's database.
func (i Isolation) namesTestBroker(c containerSettings, s podSetting) bool {
	all := i.signs.addresses(c, s, true)
	test, _ := url.Parse(i.URL) // the file's reader has checked it
	return len(all) > 0 && !slices.ContainsFunc(all, func(a brokerAddress) bool {
		if i.InPod {
			return !a.isLoopback() || (!i.isNew(s) && i.signs.leadsToBroker(c, s, true))
		}
		return a.host != test.Hostname() || a.path != test.Path || !i.isNew(s)
	})
}

// redirects reports whether the copy's setting s replaces the address of the live broker by the address of the test
// broker. A bare loopback host counts too, if the live value of the setting shows that it is about the broker.
func (i Isolation) redirects(c containerSettings, s podSetting) bool {
	was := i.live.container(c.Name)
	if !i.replaces(s) || storeName.MatchString(s.name) {
		return false
	}
	wasBroker := func(old podSetting) bool { return old.name == s.name && i.signs.leadsToBroker(was, old, true) }
	return i.namesTestBroker(c, s) ||
		(i.InPod && brokerAddress{host: s.value}.isLoopback() && slices.ContainsFunc(was.settings, wasBroker))
}

// isOverridden reports whether container c has the variable that makes its framework use the broker inside the Pod,
// whatever the other settings say.
func (i Isolation) isOverridden(c containerSettings) bool {
	overrides := brokers.FrameworkOf(i.Framework).Overrides
	options, _ := c.variable("RUBYOPT")
	lacksHook := i.Framework == scenarios.Sidekiq && !strings.Contains(options.value, brokers.SidekiqHook)
	if !i.InPod || len(overrides) == 0 || lacksHook {
		return false
	}
	v, _ := c.variable(overrides[0])
	return i.namesTestBroker(c, v)
}

// needsOwnBroker reports whether the copy must not use the address of the live broker. That is so if the test broker
// runs inside the Pod, and with Redis, where Sidekiq and Celery move the retries of a whole database.
func (i Isolation) needsOwnBroker() bool { return i.InPod || i.signs.Stores }

// remainingLiveAddress returns a message that names a setting of container c which may still lead to the live broker,
// or "" if there is no such setting.
func (i Isolation) remainingLiveAddress(c containerSettings) string {
	for _, s := range c.settings {
		namesOtherBroker := i.needsOwnBroker() && len(i.signs.addresses(c, s, true)) > 0 && !i.namesTestBroker(c, s)
		if namesOtherBroker && (s.volume == "" || (i.InPod && !i.isOverridden(c))) {
			return s.String() + " may still name the live broker; replace it in copy_patch"
		}
	}
	return ""
}

// whyNotRedirected returns why the worker container c may still reach the live broker through settings that Plimsoll
// can't see, such as an unread Secret or the image. It returns "" if there is no such reason.
func (i Isolation) whyNotRedirected(c containerSettings) string {
	framework := brokers.FrameworkOf(i.Framework)
	final := i.Framework.QueueFlags()
	if i.InPod {
		final = map[bool][]string{true: {framework.Variable, "-b", "--broker"}}[i.Framework == scenarios.Celery]
	}
	other, _ := c.findBroker(i.live.Services, false)
	switch what, runs := c.detectConsumer(); {
	case i.Framework != "" && runs != "" && runs != i.Framework:
		return fmt.Sprintf("container %s runs %s, and traffic.queue.framework is %s", c.Name, what, i.Framework)
	case i.isOverridden(c):
		return ""
	case len(c.unreadEnv) > 0 &&
		!slices.ContainsFunc(c.settings, func(s podSetting) bool { return slices.Contains(final, s.name) }):
		return fmt.Sprintf("container %s has envFrom %s, which is missing or which you may not read; "+
			"ask for the RBAC permission to get it", c.Name, c.unreadEnv[0])
	case i.Framework == "" && other != "" && i.InPod:
		return other + " names another broker, which the worker may read too; replace it in copy_patch"
	case i.needsOwnBroker() && !slices.ContainsFunc(c.settings, func(s podSetting) bool { return i.redirects(c, s) }):
		return "copy_patch replaces no variable, argument or file of container " + c.Name +
			" that names the live broker (Plimsoll does not read the image)"
	}
	return ""
}

// remainingLiveQueue returns why the worker container c may still read a live queue on a shared broker, or "" if there
// is no such reason.
func (i Isolation) remainingLiveQueue(c containerSettings) string {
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
	// A flag wins over variables.
	flagged := slices.ContainsFunc(c.settings, func(s podSetting) bool {
		return slices.Contains(i.Framework.QueueFlags(), s.name)
	})
	for _, s := range c.settings {
		namesQueue := queueName.MatchString(s.name) && !(flagged && s.variable)
		namesBinding := i.signs.Binds && bindingName.MatchString(s.name)
		about := s.volume == "" && (namesQueue || namesBinding) && s.value != "worker" // of celery -q worker
		isTestQueue := i.isNew(s) && strings.Contains(s.value, scenarios.QueueMark) &&
			!strings.ContainsAny(s.value, ", ")
		if about && !isTestQueue {
			return s.String() + " may still name the live queue; replace it in copy_patch"
		}
	}
	return ""
}

// LiveBroker returns a function that tells whether a peer of the copy is the live broker: it returns a name for the
// peer if so, and else "". No DNS name is looked up. If the test broker runs inside the Pod, every outside peer at a
// port of such a broker counts. With a shared broker, only an address counts that the live settings have and the copy's
// settings lack.
func (i Isolation) LiveBroker() func(netip.AddrPort) string {
	ports := slices.Clone(i.signs.Ports)
	hosts := map[bool][]string{}
	for live, p := range map[bool]PodSettings{true: i.live, false: i.copied} {
		for _, c := range p.containers {
			for _, s := range c.settings {
				if value, is := i.signs.companionValue(c, s); is && live && value == i.signs.Ports[0] {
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
		ip := peer.Addr().String()
		name := peer.String()
		var service core.Service
		hasIP := func(s core.Service) bool { return slices.Contains(s.Spec.ClusterIPs, ip) }
		if at := slices.IndexFunc(i.live.Services, hasIP); at >= 0 {
			service = i.live.Services[at]
			name = cmp.Or(map[bool]string{true: ip}[peer.Port() == 0], name) + " (Service " + service.Name + ")"
		}
		isPeer := func(host string) bool { return host == ip || (service.Name != "" && namesService(host, service)) }
		atPort := slices.Contains(ports, strconv.Itoa(int(peer.Port()))) ||
			(hasPort(service, ports) && len(service.Spec.Ports) == 1 && (peer.Port() > 0 || !waits))
		isOnlyLive := slices.ContainsFunc(hosts[true], isPeer) && !slices.ContainsFunc(hosts[false], isPeer) &&
			!isPeer(test)
		if !atPort || peer.Addr().IsLoopback() || (!i.InPod && !isOnlyLive) {
			return ""
		}
		return name
	}
}
