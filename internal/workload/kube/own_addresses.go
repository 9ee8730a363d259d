package kube

import (
	"context"
	"net"
	"slices"
	"time"

	core "k8s.io/api/core/v1"
	networking "k8s.io/api/networking/v1"

	"github.com/plimsoll/plimsoll/internal/lists"
)

const mostLookups, lookupTime = 5, 2 * time.Second

// PublicHosts are those of the Ingresses and routes that lead to the live Pods.
func (k *Copy) PublicHosts(ctx context.Context) (hosts []string) {
	services, _ := k.servicesOf(ctx, k.Template()) // then none is known
	names := lists.Map(services, func(s core.Service) string { return s.Name })
	for _, a := range slices.Concat(k.ingressesTo(ctx, names), k.httpRoutesTo(ctx, names), k.routesTo(ctx, names)) {
		if namesOneHost(a) {
			hosts = lists.AppendNew(hosts, a.Host)
		}
	}
	return hosts
}

// OwnAddresses are the IPs that lead to the live Pods, each with its name: one of the hosts, or a Service.
// What can't be read or resolved is missing.
func (k *Copy) OwnAddresses(ctx context.Context, hosts []string) map[string]string {
	all := map[string]string{}
	services, _ := k.servicesOf(ctx, k.Template())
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

// addressesOf a host name are those that the copy's Pod probably gets for it.
func (k *Copy) addressesOf(ctx context.Context, host string) (all []string) {
	for _, alias := range k.Pod().Spec.HostAliases {
		if slices.Contains(alias.Hostnames, host) {
			return []string{alias.IP}
		}
	}
	ingresses := networking.SchemeGroupVersion.WithResource("ingresses")
	for _, in := range objectsOf[networking.Ingress](ctx, &deployed{cluster: k.client, original: k.original}, ingresses) {
		if slices.ContainsFunc(in.Spec.Rules, func(r networking.IngressRule) bool { return coversHost(r.Host, host) }) {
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

// IsItsNode is true of the address from which the probes of the copy come.
func (k *Copy) IsItsNode(ip string) bool {
	pods := k.current()
	return len(pods) > 0 && pods[0].Status.HostIP == ip
}
