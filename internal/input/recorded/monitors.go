package recorded

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// Probe is a request that a Pod's spec has somebody send again and again: a probe or a scrape.
type Probe struct {
	// Path is empty if it is not known, as for a script.
	Path string
	// Period is 0 if it is not known.
	Period time.Duration
	// Agent is a User-Agent that the probe sets.
	Agent string
	// ByCommand is true if a command in the container sends it, and not the kubelet.
	ByCommand bool
}

// monitorAgents are parts of the User-Agents of probes, health checks and scrapes, in lower case.
var monitorAgents = []string{
	"kube-probe", "healthcheck", "health check", "health-check", "health probe", "googlehc", "envoy/hc",
	"load balancer agent", "traffic manager", "traffic-manager", "internal dummy connection",
	"prometheus", "promscrape", "vmagent", "alloy/", "grafanaagent", "datadog", "opentelemetry collector", "otelcol",
	"telegraf", "metricbeat", "elastic-heartbeat", "zabbix", "check_http", "exporter/",
	"uptimerobot", "uptime-kuma", "uptimechecks", "pingdom", "statuscake", "site24x7", "newrelicpinger", "gatus/",
}

func isMonitorAgent(agent string) bool {
	agent = strings.ToLower(agent)
	return slices.ContainsFunc(monitorAgents, func(part string) bool { return strings.Contains(agent, part) })
}

// isMonitorsPath is true for the paths that by convention only monitors ask for.
func isMonitorsPath(path string) bool {
	switch strings.TrimSuffix(path, "/") {
	case "/metrics", "/-/metrics", "/q/metrics", "/stats/prometheus", "/stub_status", "/nginx_status", "/server-status":
		return true
	}
	return strings.HasPrefix(path, "/actuator/") || isHealthCheck(path)
}

// isHealthCheck reports whether the path is that of a health check, whoever asks for the path.
func isHealthCheck(path string) bool {
	path = strings.TrimSuffix(path, "/")
	last := path[strings.LastIndexByte(path, '/')+1:]
	return isOneOf(last, "healthz", "livez", "readyz", "healthcheck", "health-check", "health_check", "_health") ||
		healthPath.MatchString(path)
}

// belowAPI is the start of a path such as /api/v1/HERE.
const belowAPI = `^(/(api|v\d+|-|_|q|actuator|internal|management))*/`

var (
	healthPath = regexp.MustCompile(belowAPI +
		`(healthy?|ready|readiness|liveness)(/(live|liveness|ready|readiness|started|startup|check|status|db))?$`)
	// likelyProbe is a path that users ask for in some services, so only their requests can give the path a share.
	likelyProbe = regexp.MustCompile(belowAPI + `(ping|status|up|live|alive|heartbeat|startup|metrics)/?$`)
)

// markMonitor marks a health check or a scrape in a source that does not tell who asks for it, as a log does.
func (t *Traffic) markMonitor(c *call) {
	path, _, _ := strings.Cut(c.target, "?")
	isMonitor := isMonitorsPath(path) || (t.described && likelyProbe.MatchString(path))
	if isMonitor && !c.writes() && c.leftOut == "" {
		c.leftOut = monitoring
		c.unsent = true
	}
}

// soundsLikeProbe is true for a path that was made for its probe, and is no page of users.
func soundsLikeProbe(path string) bool {
	for name := range strings.FieldsFuncSeq(strings.ToLower(path), func(r rune) bool { return !isAlphanumeric(r) }) {
		if strings.Contains(name, "health") || isOneOf(name, "ready", "readiness", "live", "liveness", "alive", "ping",
			"status", "up", "heartbeat", "probe", "startup", "metrics") {
			return true
		}
	}
	return false
}

func samePath(a, b string) bool { return strings.TrimSuffix(a, "/") == strings.TrimSuffix(b, "/") }

func isProbed(probes []Probe, path string) bool {
	return slices.ContainsFunc(probes, func(p Probe) bool { return p.Path != "" && samePath(p.Path, path) })
}

// Monitoring is true for the path of a scrape, or of one of these probes, where nothing tells who asked for it.
// Users ask for "/" too.
func Monitoring(path string, probes []string) bool {
	ofProbe := slices.ContainsFunc(probes, func(probe string) bool { return samePath(probe, path) })
	return isMonitorsPath(path) || path != "/" && ofProbe
}

// findMonitors marks the requests that one line shows to be a monitor's. A write is none: Prometheus also pushes.
func findMonitors(all []*mention, probes []Probe) {
	agents := map[string]bool{}
	for _, m := range all {
		if m.role != byUser || m.writes() {
			continue
		}
		is, known := agents[m.agent]
		if !known {
			is = isMonitorAgent(m.agent)
			agents[m.agent] = is
		}
		path := m.path()
		sent := func(p Probe) bool {
			if !samePath(p.Path, path) {
				return false
			}
			hasItsAgent := p.Agent != "" && p.Agent == m.agent
			return hasItsAgent || !m.byBrowser() && soundsLikeProbe(path)
		}
		byPath := isHealthCheck(path) || (!m.byBrowser() && isMonitorsPath(path))
		if is || byPath || slices.ContainsFunc(probes, sent) {
			m.role = byMonitor
		}
	}
}

// findPeriodic marks the probes and scrapes that look like a user's request, by their senders and their periods.
func findPeriodic(all []*mention, probes []Probe) {
	findSteadySenders(all, probes, func(m *mention) bool { return m.path() == "/" || isProbed(probes, m.path()) })
	toProbed := func(m *mention) bool { return m.received() && isProbed(probes, m.path()) }
	for _, lines := range groupsOf(all, toProbed, trimmedPath) {
		ofPath := lists.Filter(probes, func(p Probe) bool { return p.Path != "" && samePath(p.Path, lines[0].path()) })
		takeProbesDue(lines, ofPath, all[len(all)-1].at)
	}
	findFollowedRedirects(all)
}

func trimmedPath(m *mention) string { return strings.TrimSuffix(m.path(), "/") }

// mayBeMonitor is true for a request that counts as a user's so far, but is no write and comes from no browser.
func mayBeMonitor(m *mention) bool { return m.role == byUser && !m.writes() && !m.byBrowser() }

// usualPeriod is the shortest period that is expected of a monitor that the Pod's spec does not name.
const usualPeriod = 5 * time.Second

// findSteadySenders marks those that ask like a clock: for probed paths and nothing else, or from within the Pod.
func findSteadySenders(all []*mention, probes []Probe, probed func(*mention) bool) {
	asksForMore := map[string]bool{}
	usersComeDirectly := false
	for _, m := range all {
		if m.role == byUser && !probed(m) {
			asksForMore[m.client] = true
			usersComeDirectly = usersComeDirectly || m.voice.from == elsewhere
		}
	}
	isLocal := func(m *mention) bool { return m.voice.from == samePod && m.client == m.sender }
	wanted := func(m *mention) bool {
		return mayBeMonitor(m) && (isLocal(m) || probed(m) && !asksForMore[m.client])
	}
	for _, lines := range groupsOf(all, wanted, func(m *mention) [2]string { return [2]string{m.client, m.target} }) {
		period := periodOf(lines)
		byScript := slices.ContainsFunc(probes, func(p Probe) bool {
			return p.ByCommand && (p.Period-period).Abs() <= period/10
		})
		// Behind a proxy in the Pod, users come from within it too.
		isLikely := period >= usualPeriod*9/10 && (probed(lines[0]) || usersComeDirectly)
		if isLikely || period > 0 && (byScript || isProbed(probes, lines[0].path())) {
			setRole(lines, byMonitor)
		}
	}
}

// periodOf is 0 unless the requests come like a clock. Up to three probes may share a path, each at its own instant.
func periodOf(lines []*mention) time.Duration {
	for step := 1; step <= 3 && len(lines) >= 5*step; step++ {
		var gaps []time.Duration
		for i := step; i < len(lines); i++ {
			gaps = append(gaps, lines[i].at.Sub(lines[i-step].at))
		}
		slices.Sort(gaps)
		low, period, high := gaps[len(gaps)/10], gaps[len(gaps)/2], gaps[len(gaps)*9/10]
		if period >= 2*time.Second*time.Duration(step) && high-low <= period/10 {
			return period
		}
	}
	return 0
}

// takeProbesDue marks as many of the requests to one path as its probes have sent, where those look like the users'.
// It does not matter which: they are the same request.
func takeProbesDue(lines []*mention, probes []Probe, end time.Time) {
	// A log that shows User-Agents has shown the kubelet's requests, or leaves them out.
	showsAgents := slices.ContainsFunc(lines, func(m *mention) bool { return m.agent != "" })
	shown := slices.ContainsFunc(lines, func(m *mention) bool { return strings.HasPrefix(m.agent, "kube-probe") })
	perSecond, open := 0.0, slices.DeleteFunc(slices.Clone(lines), func(m *mention) bool { return !mayBeMonitor(m) })
	for _, p := range probes {
		switch {
		case p.Period == 0 && !shown && p.Path != "/":
			setRole(open, byMonitor)
			return
		case p.Period > 0 && (p.ByCommand || !showsAgents):
			perSecond += 1 / p.Period.Seconds()
		}
	}
	if perSecond == 0 || len(open) == 0 {
		return
	}
	due := perSecond * end.Sub(lines[0].at).Seconds()
	isProbe := func(m *mention) bool { return m.role == byMonitor && !isMonitorAgent(m.agent) }
	found := float64(lists.Count(lines, isProbe))
	if areFound, notLogged := found > due/2, float64(len(open)) < due/2; areFound || notLogged {
		return
	}
	// Credit grows at the probes' rate, and each request that is marked spends one. It may last for two periods, as
	// probes come late at times.
	most := 2 * float64(len(probes))
	credit, last := most, open[0].at
	for _, m := range open {
		credit, last = min(most, credit+perSecond*m.at.Sub(last).Seconds()), m.at
		if credit >= 1 {
			m.role = byMonitor
			credit--
		}
	}
}

// findFollowedRedirects marks what a probe asks for next, if it is sent on.
func findFollowedRedirects(all []*mention) {
	for i, probe := range all {
		if probe.role != byMonitor || probe.status/100 != 3 || probe.status == 304 || probe.agent != "" {
			continue
		}
		for _, m := range all[i+1 : min(len(all), i+nearLines)] {
			if mayBeMonitor(m) && m.client == probe.client && m.at.Sub(probe.at) <= nearTime {
				m.role = byMonitor
				break
			}
		}
	}
}
