package copies

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// Dependency is a peer that the copy reaches by a host name, so that its hosts file can lead it elsewhere.
type Dependency struct {
	// Hostnames are all that may lead to the peer. The first is for messages.
	Hostnames []string
	Address   netip.Addr
	Ports     []uint16
}

// mostHosts limits the names that a sidecar looks up, and the dependencies that it relays.
const mostHosts = 32

// HostsToLookUp returns the host names in the settings of the copy, and then the accepted ones, which may be in its
// image. Only its Pod can tell where they lead.
func (k *Copy) HostsToLookUp(accepted []string) (names []string) {
	for _, name := range append(lists.Map(k.hosts.Named, func(h deployed.Host) string { return h.Name }), accepted...) {
		_, notAnAddress := netip.ParseAddr(name)
		if notAnAddress != nil && !strings.Contains(name, "/") && len(names) < mostHosts {
			names = lists.AppendNew(names, name)
		}
	}
	return names
}

// Dependencies sorts the peers of the copy into those that a relay can stand in for, and descriptions of the others. A
// peer without a port had a connection that has ended, and may have opened that connection itself. resolved has the
// addresses of HostsToLookUp.
func (k *Copy) Dependencies(ctx context.Context, peers []netip.AddrPort, resolved map[string][]netip.Addr,
) (relayed []Dependency, others []string, _ error) {
	d, err := k.ReadDirectory(ctx, resolved)
	if err != nil {
		return nil, nil, err
	}
	d.pod = k.Pod().Spec
	d.ownPorts = append(containerPorts(d.pod), uint16(k.File().Workload.Port))
	relayed, others = d.sort(slices.DeleteFunc(slices.Clone(peers), k.IsNoDependency))
	return relayed, others, nil
}

// IsNoDependency reports whether a peer is the copy itself, a DNS server, the listener of the fence, or the kubelet
// that probes the copy.
func (k *Copy) IsNoDependency(peer netip.AddrPort) bool {
	ip := peer.Addr().Unmap().String()
	isItself := slices.ContainsFunc(k.CurrentPods(), func(p *core.Pod) bool { return p.Status.PodIP == ip })
	isProbe := peer.Port() == 0 && k.IsItsNode(ip)
	isListener := k.fence != nil && k.fence.Listener == ip
	return isItself || isProbe || isListener || peer.Addr().IsLoopback() || peer.Port() == dnsPort
}

// containerPorts returns the ports that the containers of a Pod declare.
func containerPorts(pod core.PodSpec) (all []uint16) {
	for _, c := range kubernetes.LongRunning(pod) {
		for _, p := range c.Ports {
			all = append(all, uint16(p.ContainerPort))
		}
	}
	return all
}

// Directory knows by which names a Pod reaches an address.
type Directory struct {
	pod      core.PodSpec
	resolved map[string][]netip.Addr
	// services and pods are those of the Pod's namespace.
	services []core.Service
	pods     []core.Pod
	// listener is the address of the listener of the fence; it may be empty.
	listener string
	// ownPorts are those on which the Pod listens. A relay can't listen on them too.
	ownPorts []uint16
}

// sort is Copy.Dependencies for peers that are outside the Pod.
func (d Directory) sort(peers []netip.AddrPort) (relayed []Dependency, others []string) {
	portsOf := map[netip.Addr][]uint16{}
	for _, peer := range slices.DeleteFunc(slices.Clone(peers), d.isAgent) {
		portsOf[peer.Addr().Unmap()] = append(portsOf[peer.Addr().Unmap()], peer.Port())
	}
	var taken []string
	for _, address := range slices.SortedFunc(maps.Keys(portsOf), netip.Addr.Compare) {
		found := d.find(address, portsOf[address])
		isTaken := func(name string) bool { return slices.Contains(taken, name) }
		names := slices.DeleteFunc(slices.Clone(found.Hostnames), isTaken)
		clash, clashes := lists.Find(found.Ports, func(port uint16) bool { return slices.Contains(d.ownPorts, port) })
		switch {
		case len(found.Hostnames) == 0 && len(found.Ports) == 0: // it has called the Pod
		case len(found.Hostnames) == 0:
			others = append(others, netip.AddrPortFrom(address, found.Ports[0]).String()+" (by no known host name)")
		case len(names) == 0: // its names lead to the relay of another address
		case len(found.Ports) == 0:
			others = append(others, names[0]+" (on an unknown port)")
		case clashes:
			others = append(others, fmt.Sprintf("%s (on port %d, which the Pod has itself)", names[0], clash))
		case len(relayed) == mostHosts:
			others = append(others, names[0]+" (one too many)")
		default:
			found.Hostnames = names
			taken = append(taken, names...)
			relayed = append(relayed, d.withAllPorts(found))
		}
	}
	return relayed, others
}

// find returns the names of an address, and the ports that the Pod has used. If only the address of a Service was
// seen, it returns all ports of that Service.
func (d Directory) find(address netip.Addr, seen []uint16) Dependency {
	found := Dependency{Address: address, Ports: slices.DeleteFunc(seen, func(port uint16) bool { return port == 0 })}
	for _, alias := range d.pod.HostAliases {
		if alias.IP == address.String() {
			found.Hostnames = lists.AppendNew(found.Hostnames, alias.Hostnames...)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(d.resolved)) {
		if slices.Contains(d.resolved[name], address) {
			found.Hostnames = lists.AppendNew(found.Hostnames, name)
		}
	}
	if service, isService := d.serviceAt(address); isService {
		found.Hostnames = lists.AppendNew(found.Hostnames, d.hostnames(service.Namespace, service.Name)...)
		if len(found.Ports) == 0 {
			found.Ports = tcpPorts(service)
		}
	} else if len(found.Ports) > 0 {
		found.Hostnames = lists.AppendNew(found.Hostnames, d.headlessNames(address)...)
	}
	return found
}

// withAllPorts adds the other ports of a Service that the relay can have, because the Pod may use them now and then.
func (d Directory) withAllPorts(found Dependency) Dependency {
	service, _ := d.serviceAt(found.Address)
	for _, port := range tcpPorts(service) {
		if !slices.Contains(d.ownPorts, port) {
			found.Ports = lists.AppendNew(found.Ports, port)
		}
	}
	return found
}

func (d Directory) serviceAt(address netip.Addr) (core.Service, bool) {
	hasAddress := func(s core.Service) bool { return slices.Contains(s.Spec.ClusterIPs, address.String()) }
	return lists.Find(d.services, hasAddress)
}

func tcpPorts(s core.Service) (all []uint16) {
	for _, p := range s.Spec.Ports {
		if p.Protocol == "" || p.Protocol == core.ProtocolTCP {
			all = append(all, uint16(p.Port))
		}
	}
	return all
}

// headlessNames returns the names that headless Services give to the Pod with this address.
func (d Directory) headlessNames(address netip.Addr) (names []string) {
	pod, isPod := d.podAt(address)
	for _, s := range d.services {
		selectsIt := len(s.Spec.Selector) > 0 && labels.SelectorFromSet(s.Spec.Selector).Matches(labels.Set(pod.Labels))
		if !isPod || !selectsIt || s.Spec.ClusterIP != core.ClusterIPNone {
			continue
		}
		names = append(names, d.hostnames(s.Namespace, s.Name)...)
		if pod.Spec.Subdomain == s.Name && pod.Spec.Hostname != "" {
			names = append(names, d.hostnames(s.Namespace, pod.Spec.Hostname+"."+s.Name)...)
		}
	}
	return names
}

// hostnames returns the forms of a name in the cluster's DNS, except those that the Pod's hosts file leads elsewhere.
// A name that leads to a throwaway database must never lead to the shared one.
func (d Directory) hostnames(namespace, host string) []string {
	return slices.DeleteFunc(deployed.Hostnames(namespace, host), func(name string) bool {
		hasName := func(alias core.HostAlias) bool { return slices.Contains(alias.Hostnames, name) }
		return slices.ContainsFunc(d.pod.HostAliases, hasName)
	})
}
