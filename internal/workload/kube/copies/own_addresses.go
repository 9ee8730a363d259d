package copies

import (
	"context"
	"net"
	"slices"
	"time"

	networking "k8s.io/api/networking/v1"

	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// mostLookups limits how many hosts are resolved, and lookupTime how long each lookup may take.
const (
	mostLookups = 5
	lookupTime  = 2 * time.Second
)

// OwnAddresses returns the IP addresses that lead to the live Pods, each with a name for messages: one of the given
// hosts, or a Service of the workload. Addresses that can't be read or resolved are missing.
func (k *Copy) OwnAddresses(ctx context.Context, hosts []string) map[string]string {
	all := map[string]string{}
	services, _ := k.ServicesSelecting(ctx, k.Template())
	for _, s := range services {
		for _, ip := range s.Spec.ClusterIPs {
			all[ip] = "its Service " + s.Name
		}
	}
	for _, host := range hosts[:min(len(hosts), mostLookups)] {
		for _, ip := range k.addressesOf(ctx, host) {
			all[ip] = host
		}
	}
	return all
}

// addressesOf returns the IP addresses that the copy's Pod probably gets for a host name. They come from the Pod's
// hostAliases, or else from the load balancers of matching Ingresses and from the local resolver.
func (k *Copy) addressesOf(ctx context.Context, host string) (all []string) {
	for _, alias := range k.Pod().Spec.HostAliases {
		if slices.Contains(alias.Hostnames, host) {
			return []string{alias.IP}
		}
	}
	ingresses := networking.SchemeGroupVersion.WithResource("ingresses")
	reader := deployed.NewReader(k.Client(), k.Original())
	for _, in := range deployed.ListObjects[networking.Ingress](ctx, reader, ingresses) {
		coversHost := func(r networking.IngressRule) bool { return deployed.CoversHost(r.Host, host) }
		if slices.ContainsFunc(in.Spec.Rules, coversHost) {
			for _, balancer := range in.Status.LoadBalancer.Ingress {
				all = append(all, balancer.IP)
			}
		}
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTime)
	defer cancel()
	resolved, _ := net.DefaultResolver.LookupHost(ctx, host) // this machine may not know the name
	return append(all, resolved...)
}

// IsItsNode reports whether ip is the address of the node that runs the copy's Pod. The kubelet's probes come from that
// address.
func (k *Copy) IsItsNode(ip string) bool {
	pods := k.CurrentPods()
	return len(pods) > 0 && pods[0].Status.HostIP == ip
}
