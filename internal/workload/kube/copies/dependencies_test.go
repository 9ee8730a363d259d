package copies

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/lists"
)

func TestWhichPeersARelayStandsInFor(t *testing.T) {
	service := func(name, address string, port int32) core.Service {
		spec := core.ServiceSpec{ClusterIP: address, ClusterIPs: []string{address}}
		spec.Ports = []core.ServicePort{{Port: port}}
		spec.Selector = map[string]string{"app": name}
		return core.Service{ObjectMeta: meta.ObjectMeta{Name: name, Namespace: "shop"}, Spec: spec}
	}
	member := core.Pod{Spec: core.PodSpec{Hostname: "kv-0", Subdomain: "kv"}}
	member.Labels = map[string]string{"app": "kv"}
	member.Status = core.PodStatus{Phase: core.PodRunning, PodIP: "10.1.0.7"}
	d := Directory{
		pod: core.PodSpec{HostAliases: []core.HostAlias{{IP: "10.0.0.9", Hostnames: []string{"shadowed"}}}},
		resolved: map[string][]netip.Addr{
			"db.example.test": {netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("192.0.2.2")},
		},
		services: []core.Service{
			service("db", "10.0.0.1", 5432), service("api", "10.0.0.2", 8080), service("shadowed", "10.0.0.3", 6379),
			service("kv", core.ClusterIPNone, 2379),
		},
		pods: []core.Pod{member}, ownPorts: []uint16{8080},
	}
	for peers, want := range map[string]string{
		"10.0.0.1:5432 10.0.0.1:0":      "[db 10.0.0.1 [5432]] []",
		"10.0.0.1:0":                    "[db 10.0.0.1 [5432]] []",
		"10.0.0.2:8080":                 "[] [api (on port 8080, which the Pod has itself)]",
		"10.0.0.9:6379 10.0.0.3:6379":   "[shadowed.shop 10.0.0.3 [6379] shadowed 10.0.0.9 [6379]] []",
		"10.1.0.7:2379":                 "[kv 10.1.0.7 [2379]] []",
		"192.0.2.1:5432 192.0.2.2:5432": "[db.example.test 192.0.2.1 [5432]] []",
		"192.0.2.1:0":                   "[] [db.example.test (on an unknown port)]",
		"192.0.2.9:443":                 "[] [192.0.2.9:443 (by no known host name)]",
		"10.1.0.7:0 10.1.0.8:0":         "[] []",
	} {
		relayed, others := d.sort(lists.Map(strings.Fields(peers), netip.MustParseAddrPort))
		describe := func(r Dependency) string { return fmt.Sprint(r.Hostnames[0], " ", r.Address, " ", r.Ports) }
		if got := fmt.Sprint(lists.Map(relayed, describe), others); got != want {
			t.Errorf("%s: %s, want %s", peers, got, want)
		}
	}
}
