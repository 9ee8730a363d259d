package recorded

import (
	"bufio"
	"cmp"
	"errors"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Live reads the logs of one container in the live Pods of a workload. Each line begins with the time that the kubelet gave it.
type Live struct {
	traffic *Traffic
	// probes are paths, and own the names of its Services.
	probes, own []string
	// Since is when the shortest of the logs begins.
	Since time.Time
	first time.Time
}

// NewLive leaves out calls to these paths of probes, and those to other hosts than these Services.
func NewLive(probes, services []string) *Live {
	t, _ := newTraffic(Options{}) // which has nothing to be wrong
	l := &Live{traffic: t, probes: probes, own: services}
	t.takes = l.takes
	return l
}

// Read takes the log of one Pod. A log without calls is no error.
func (l *Live) Read(from io.Reader) error {
	l.first = time.Time{}
	err := newLog(l.traffic).readLines(bufio.NewReaderSize(from, maxLine+1))
	if l.first.After(l.Since) {
		l.Since = l.first
	}
	if errors.As(err, &noCallError{}) {
		return nil
	}
	return err
}

// Calls counts what was read.
func (l *Live) Calls() int64 { return l.traffic.calls }

// Doubts are sentences for the user about what may have been misread.
func (l *Live) Doubts() []string { return nil }

// monitors are the User-Agents of probes, scrapes and Plimsoll itself.
var monitors = regexp.MustCompile(`kube-probe/|Prometheus/\d|vm_promscrape|vmagent|Alloy/|Datadog Agent/|ELB-HealthChecker/|GoogleHC/|Blackbox.Exporter/|"plimsoll"`)

// Clients log whole URLs. So do ASP.NET and chi, which are servers. Python's urllib3 logs the host before the request.
var serverWithURL, clientWithHost = regexp.MustCompile(`Request finished|HTTP/[\d.]+" from `), regexp.MustCompile(`https?://[^/\s"]+ "[A-Z]+ /`)

// takes is true for a call that a client made to the workload.
func (l *Live) takes(c *call, line string) bool {
	_, stamp := cutPrefix(line)
	if at, err := time.Parse(time.RFC3339Nano, stamp); err == nil { // the line's own time may lack its zone
		c.at, l.first = at, cmp.Or(l.first, at)
	}
	path, _, _ := strings.Cut(c.target, "?")
	toOwn := slices.ContainsFunc(l.own, func(name string) bool { return sameService(name, withoutPort(hostName(c.host))) })
	switch {
	case monitors.MatchString(line), Monitoring(path, l.probes):
		return false
	case c.host != inbound && (strings.Contains(line, "outbound|") || strings.Contains(line, "PassthroughCluster")):
		return false
	case c.origin != "" && !toOwn && !serverWithURL.MatchString(line), clientWithHost.MatchString(line):
		return false
	case LooksLikeAction(c.target):
		c.leftOut = action
	case c.method == http.MethodOptions:
		c.leftOut = notGET
	}
	c.host = ""
	return true
}

// Monitoring is true for the path of a scrape, or of one of these probes. Users ask for "/" too.
func Monitoring(path string, probes []string) bool {
	return path == "/metrics" || path == "/stats/prometheus" || strings.HasPrefix(path, "/actuator/") || path != "/" && slices.Contains(probes, path)
}
