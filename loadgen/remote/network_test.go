package remote

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/support/tier"
)

// network links this machine to the network namespaces of hosts. Without the right to make them, hosts share its loopback.
type network struct {
	address    string // of this machine
	namespaces map[string]string
}

func newNetwork(t *testing.T, hosts ...string) network {
	t.Helper()
	n := network{namespaces: map[string]string{}}
	// 16 addresses of the range for benchmarks (RFC 2544), which no other process has.
	next := netip.AddrFrom4([4]byte{198, 18 + byte(os.Getpid()>>12&1), byte(os.Getpid() >> 4), byte(os.Getpid() << 4)})
	for _, host := range hosts {
		here := next.Next()
		there := here.Next()
		next = there.Next().Next()
		in, link := fmt.Sprintf("plimsoll-%d-%s", os.Getpid(), host), linkTo(host)
		if err := command("ip netns add " + in); err != nil {
			t.Logf("without network namespaces: %v", err)
			return network{address: "127.0.0.1"}
		}
		t.Cleanup(func() {
			// The link would end a moment after its namespace.
			if err := errors.Join(command("ip link del "+link), command("ip netns del "+in)); err != nil {
				t.Error(err)
			}
		})
		for _, line := range []string{
			"ip link add " + link + " type veth peer name eth0 netns " + in,
			"ip addr add " + here.String() + "/30 dev " + link, "ip link set " + link + " up",
			"ip -n " + in + " addr add " + there.String() + "/30 dev eth0", "ip -n " + in + " link set eth0 up",
			"ip -n " + in + " route add default via " + here.String(),
		} {
			if err := command(line); err != nil {
				t.Fatal(err)
			}
		}
		n.address, n.namespaces[host] = here.String(), in
	}
	return n
}

func linkTo(host string) string { return fmt.Sprintf("pl%d%s", os.Getpid(), host) }

// place puts the hosts into their namespaces.
func (n network) place(t *testing.T, h hosts) {
	t.Helper()
	for host, in := range n.namespaces {
		if err := os.WriteFile(filepath.Join(h.folder, host+".within"), []byte("nsenter --net=/run/netns/"+in), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// slowDown lets 5 Mbit/s through to a host.
func (n network) slowDown(t *testing.T, host string) {
	t.Helper()
	tier.Integration(t)
	if n.namespaces == nil {
		t.Skip("needs the right to make network namespaces")
	}
	if err := command("tc qdisc add dev " + linkTo(host) + " root tbf rate 5mbit burst 3000 latency 1s"); err != nil {
		t.Skip(err)
	}
	t.Cleanup(func() {
		if err := command("tc qdisc del dev " + linkTo(host) + " root"); err != nil {
			t.Error(err)
		}
	})
}

func command(line string) error {
	words := strings.Fields(line)
	out, err := exec.Command(words[0], words[1:]...).CombinedOutput()
	if err != nil {
		err = errors.Join(fmt.Errorf("%s: %w", line, err), errors.New(strings.TrimSpace(string(out))))
	}
	return err
}
