package kube

import (
	"cmp"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/queue/brokers"
)

// brokerSigns tell which settings lead to one kind of broker.
type brokerSigns struct {
	brokers.Server
	words, schemes, hostPort *regexp.Regexp
	// others are the words of other servers: a worker on RabbitMQ may keep its results in Redis.
	others *regexp.Regexp
	// services have one of its ports.
	services []core.Service
}

func signsOf(server brokers.Server, services []core.Service) brokerSigns {
	others := "mqtt|nats|sqs|postgres|mysql|mongo|database|(^|[^a-z])db|sentry"
	for _, other := range brokers.Servers() {
		if other.Scheme != server.Scheme {
			others += "|" + other.Words
		}
	}
	return brokerSigns{server, regexp.MustCompile("(?i)" + server.Words), regexp.MustCompile("(?i)" + server.Schemes),
		regexp.MustCompile(`[\w.-]+:(` + strings.Join(server.Ports, "|") + `)\b`), regexp.MustCompile("(?i)" + others),
		slices.DeleteFunc(slices.Clone(services), func(s core.Service) bool { return !hasPort(s, server.Ports) })}
}

func hasPort(s core.Service, ports []string) bool {
	return slices.ContainsFunc(s.Spec.Ports, func(p core.ServicePort) bool {
		return slices.Contains(ports, strconv.Itoa(int(p.Port))) || slices.Contains(ports, p.TargetPort.String())
	})
}

var (
	anyURL = regexp.MustCompile(`(?i)([a-z][\w+]*)://(?:[^\s"'/]*@)?([^\s"'/;?]*)(/[^\s"';?,]*)?`)
	// anyBroker is in the name of a setting that does not say which kind of broker it is about.
	anyBroker   = regexp.MustCompile(`(?i)broker|bootstrap|queue|celery|sidekiq|resque|(^|[^a-z])r?mq([^a-z]|$)`)
	addressName = regexp.MustCompile(`(?i)(ur[il]|dsn|host(name)?|addr(ess(es)?)?|server|endpoint|node|sentinel|broker|(^|[^a-z])ip)s?([._-]?(list|\d+))?$`)
	// brokerURLName has the broker, whatever the scheme is.
	brokerURLName = regexp.MustCompile(`(?i)broker([._-](read|write))?([._-]?ur[il])?$|^-b$`)
	// connectionName holds an address, or only a word as in QUEUE_CONNECTION=redis.
	connectionName = regexp.MustCompile(`(?i)(conn(ection)?([._-]?str(ing)?)?|provider|redis|amqp|rabbit(mq)?|kafka)$|^-b$`)
	// besideBroker is about another server, or no address.
	besideBroker = regexp.MustCompile(`(?i)registry|zookeeper|management|export|metric|flower|listen|bind|allowed|v(irtual.?)?host|(^|[^a-z])(ui|web)[^a-z]`)
	// storeName is a setting that may look like the broker's, and shows nothing about it.
	storeName = regexp.MustCompile(`(?i)cache|result|backend|session`)
	hostWord  = regexp.MustCompile(`(?i)(?:^|[\s,;"'\[]|\b(?:host|server)=)((?:\[[\w:]+\]|[\w$()][\w$().-]*)(?::[\w$()]+)?)(=?)`)
	isSwitch  = regexp.MustCompile(`(?i)^(true|false|yes|no|none|null)$`)
)

// brokerAddress may lack its port and its path.
type brokerAddress struct{ host, port, path string }

func (a brokerAddress) isLoopback() bool {
	return a.host == "localhost" || net.ParseIP(a.host).IsLoopback()
}

// addresses are those of such a broker in a setting of c. With vague, it takes those too that may be of any broker.
func (b brokerSigns) addresses(c containerSettings, s podSetting, vague bool) (all []brokerAddress) {
	add := func(hostPort, path string) {
		host, port, err := net.SplitHostPort(hostPort)
		if err != nil {
			host = strings.Trim(hostPort, "[]")
		}
		all = append(all, brokerAddress{host, port, path})
	}
	name := s.name
	if provider, _ := c.variable("REDIS_PROVIDER"); s.variable && provider.value == name { // Sidekiq reads the variable that it names
		name = "REDIS_URL"
	}
	vague = vague && (anyBroker.MatchString(name) || name == "-b") && !b.others.MatchString(name)
	for _, m := range anyURL.FindAllStringSubmatch(s.value, -1) {
		if b.schemes.MatchString(m[1]) || !strings.HasPrefix(m[1], "http") && (b.hostPort.MatchString(m[2]) || vague && brokerURLName.MatchString(name)) {
			for host := range strings.SplitSeq(m[2], ",") {
				add(host, m[3])
			}
		}
	}
	if strings.Contains(s.value, "://") {
		return all
	}
	named := !besideBroker.MatchString(name) &&
		(addressName.MatchString(name) || connectionName.MatchString(name) && (s.unread || name != "-b" && strings.ContainsAny(s.value, ":=.")))
	for _, m := range hostWord.FindAllStringSubmatch(s.value, -1) {
		host, _, hasPort := strings.Cut(m[1], ":")
		served := slices.ContainsFunc(b.services, func(service core.Service) bool { return namesService(host, service) })
		if m[2] == "" && !isSwitch.MatchString(m[1]) && strings.Trim(m[1], "0123456789") != "" && (named && (vague || served || b.words.MatchString(name+" "+host)) || hasPort && served) {
			add(m[1], "")
		}
	}
	for _, hostPort := range b.hostPort.FindAllString(s.value, -1) {
		add(hostPort, "")
	}
	return all
}

// namesService is true if host leads a Pod of its namespace to that Service.
func namesService(host string, s core.Service) bool {
	return strings.HasPrefix(s.Name+"."+s.Namespace+".svc.", host+".") || strings.HasPrefix(host, s.Name+"."+s.Namespace+".svc.") ||
		slices.Contains(s.Spec.ClusterIPs, host)
}

// leads is true if a setting of c has the address of such a broker outside the Pod.
func (b brokerSigns) leads(c containerSettings, s podSetting, vague bool) bool {
	return slices.ContainsFunc(b.addresses(c, s, vague), func(a brokerAddress) bool {
		return !a.isLoopback() || cmp.Or(a.port, b.Ports[0]) != b.Ports[0] // another port may be that of a proxy
	})
}

var (
	companionName = regexp.MustCompile(`(?i)^(.*?)[._-]*(?:(port)|(db|database|db.?(?:index|num|number))|(user(?:.?name)?|login|pass(?:word|wd)?|pwd|auth)|` +
		`(v(?:irtual.?)?host)|((?:use.?)?(?:ssl|tls)(?:.?enabled?)?)|(security.?protocol))$`)
	plainHosts = regexp.MustCompile(`^[\w.-]+(:\d+)?(, ?[\w.-]+(:\d+)?)*$`)
	urlName    = regexp.MustCompile(`(?i)ur[il]$|^-b$|^--broker$`)
)

// companion returns what a port, a database or a password that goes with the broker's address is at the test broker.
func (b brokerSigns) companion(c containerSettings, s podSetting) (value string, is bool) {
	m := companionName.FindStringSubmatch(s.name)
	if m == nil || s.volume != "" || m[2] != "" && !s.unread && strings.Trim(s.value, "0123456789") != "" { // as in TRANSPORT
		return "", false
	}
	named := b.words.MatchString(m[1]) && !besideBroker.MatchString(m[1]+"_") && !strings.Contains(strings.ToLower(m[1]), "topic") && !queueName.MatchString(m[1])
	if !named && (strings.Trim(m[1], "-") == "" || !slices.ContainsFunc(c.settings, func(host podSetting) bool { // as JOBS_PORT goes with JOBS_HOST
		rest, same := strings.CutPrefix(host.name, m[1])
		return same && addressName.FindString(rest) == strings.TrimLeft(rest, "._-") && b.leads(c, host, true)
	})) {
		return "", false
	}
	at := slices.IndexFunc(m[2:], func(part string) bool { return part != "" })
	return []string{b.Ports[0], "0", b.Login, "/", "false", "PLAINTEXT"}[at], true
}

// forTest returns the value that a setting needs for a broker in the Pod, in the form of the live one. It is unfilled if that form is not known.
func (b brokerSigns) forTest(c containerSettings, s podSetting) (value string, changes bool) {
	if !b.leads(c, s, true) {
		return b.companion(c, s)
	}
	const host = "127.0.0.1"
	provider, _ := c.variable("REDIS_PROVIDER")
	isURL := anyURL.FindStringIndex(s.value) != nil && anyURL.FindStringIndex(s.value)[0] == 0 && !strings.Contains(strings.TrimSpace(s.value), " ")
	switch hosts := plainHosts.MatchString(strings.TrimSpace(s.value)); {
	case strings.Contains(strings.ToLower(s.name), "sentinel"): // the test broker has none
		return "", true
	case b.TakesURL && (isURL || s.unread && (urlName.MatchString(s.name) || s.name == provider.value)), strings.HasPrefix(s.value, b.Scheme+"://") && isURL:
		return b.Scheme + "://" + host + ":" + b.Ports[0], true
	case isURL, hosts && strings.Contains(s.value, ":"):
		return host + ":" + b.Ports[0], true
	case hosts && !(brokerURLName.MatchString(s.name) && b.words.FindString(s.value) == s.value): // BROKER=redis may name its kind
		return host, true
	}
	return unfilled, true
}

// unfilled stands in a scenario file for what only the user knows.
const unfilled = "CHANGE_ME"
