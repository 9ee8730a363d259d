package recorded

import (
	"net"
	"slices"
	"strings"
)

// addresses counts the host names by which users have called a live workload.
type addresses struct {
	hosts map[string]int
	// all are the calls, and secure those that had come over HTTPS.
	all, secure int
}

// mostAddresses are told apart. A service with more has no usual one.
const mostAddresses = 100

func (a *addresses) add(c *call) {
	a.all++
	if c.secure {
		a.secure++
	}
	if a.hosts == nil {
		a.hosts = map[string]int{}
	}
	if _, known := a.hosts[c.host]; known || len(a.hosts) < mostAddresses {
		a.hosts[strings.Clone(c.host)]++
	}
}

// PublicAddress is the host name that most requests in the logs have, unless it is one of the cluster.
// The scheme is https or, if the logs don't say that, empty.
func (l *Live) PublicAddress() (host, scheme string) {
	for name, calls := range l.addresses.hosts {
		labels := strings.Split(name, ".")
		inCluster := len(labels) == 1 || slices.Contains(labels, "svc") || strings.HasSuffix(name, ".local") ||
			strings.HasSuffix(name, ".internal") || net.ParseIP(name) != nil
		if 2*calls > l.addresses.all && !inCluster {
			host = name
		}
	}
	if host != "" && 2*l.addresses.secure > l.addresses.all {
		scheme = "https"
	}
	return host, scheme
}
