package deployed

import (
	"context"
	"regexp"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// Host is a host that the settings of a copy name.
type Host struct {
	// Name is as the setting has it, in lower case. Setting is like "DB_HOST of container app".
	Name, Setting string
	// New is true if the deployed version does not use the host, or if no version is deployed.
	New bool
	// Service is the Service of the test's namespace to which the name would lead; it may be empty. Absent is true if
	// the namespace is known to lack that Service.
	Service string
	Absent  bool
	// Aliases are the other forms that the cluster's DNS has for the name.
	Aliases []string
	// InSecret is true if the setting takes its value, or a part of the value, from a Secret.
	InSecret bool
}

// withoutClusterDomain returns db.shop for db.shop.svc and db.shop.svc.cluster.local, and other names unchanged.
func withoutClusterDomain(host string) string {
	return strings.TrimSuffix(strings.TrimSuffix(host, ".svc.cluster.local"), ".svc")
}

// Hosts holds what is known about the hosts that a copy may reach.
type Hosts struct {
	// Named are the hosts that lead out of the test, and Redirects are the Services that lead to its own Pods.
	Named     []Host
	Redirects []Redirect
	// Unnamed are the dependencies that have no host in the settings: the other Services that a setting refers to, and
	// the queues, buckets, vaults and identities of a cloud.
	Unnamed []allow.Dependency
	// Unread are the ConfigMaps and Secrets that were not read, and that may name more hosts.
	Unread []string
}

// Hosts returns the hosts that the settings of a copy's Pod name, and those of the Pods that the test brings along.
// unpatched is the copy's Pod without workload.copy_patch.
func (r *Reader) Hosts(ctx context.Context, sources SettingSources, pod, unpatched core.PodSpec) Hosts {
	brought := sources.settingsOf(r.next.Brought())
	pods := append([]PodSettings{sources.Resolve(pod)}, brought...)
	dns := clusterDNS{Reader: r, services: slices.Concat(sources.services, r.next.Services())}
	hosts := Hosts{Redirects: r.Redirects(sources.services)}
	hosts.Unnamed = append(dns.linkedServices(pods, hosts.Redirects), r.cloudDependencies(ctx, pods)...)
	named := dns.withoutRedirected(namedHostsOf(pods), hosts.Redirects)
	inUse := r.hostKeys(named)
	if r.next.HasManifests() {
		inUse = r.hostKeys(r.deployedHosts(ctx))
	} else if !equality.Semantic.DeepEqual(pod, unpatched) {
		inUse = r.hostKeys(namedHostsOf(append(brought, sources.Resolve(unpatched))))
	}
	listed := map[string]bool{}
	for _, h := range named {
		key := r.hostKey(h.name)
		if listed[key] {
			continue
		}
		listed[key] = true
		host := Host{Name: h.name, Setting: h.where(), New: !inUse[key], Service: dns.localService(h.name)}
		host.Absent = host.Service != "" && sources.servicesKnown && !hasService(sources.services, host.Service)
		host.Aliases, host.InSecret = r.aliases(h.name), h.setting.secret
		hosts.Named = append(hosts.Named, host)
		if target := externalName(sources.services, host.Service); target != "" && !listed[r.hostKey(target)] {
			listed[r.hostKey(target)] = true
			hosts.Named = append(hosts.Named,
				Host{Name: target, Setting: "ExternalName of " + h.name, New: host.New, Aliases: r.aliases(target)})
		}
	}
	for _, p := range pods {
		for _, c := range p.containers {
			hosts.Unread = lists.AppendNew(hosts.Unread, c.unread...)
		}
	}
	return hosts
}

// externalName returns the host for which the Service with this name is an alias, or "" if it is no alias.
func externalName(services []core.Service, name string) string {
	service, _ := lists.Find(services, func(s core.Service) bool { return s.Name == name })
	return outsideHost(service.Spec.ExternalName)
}

// namedHostsOf returns the hosts that the settings of these Pods name.
func namedHostsOf(pods []PodSettings) []namedHost {
	return slices.Concat(lists.Map(pods, PodSettings.namedHosts)...)
}

// deployedHosts returns the hosts that the deployed version names, with the ConfigMaps and Secrets of the namespace.
func (r *Reader) deployedHosts(ctx context.Context) []namedHost {
	template, err := r.running.Template()
	if r.undeployed || err != nil {
		return nil
	}
	return NewReader(r.cluster, r.original).SettingSources(ctx, true).Resolve(template.Spec).namedHosts()
}

// hostKey returns the same text for all names by which a Pod of the test's namespace reaches one Service.
func (r *Reader) hostKey(host string) string {
	short := withoutClusterDomain(host)
	if service, isLocal := strings.CutSuffix(short, "."+r.original.Namespace); isLocal {
		if short != host || !strings.Contains(service, ".") { // db.example.shop may be a public name
			return service
		}
	}
	return short
}

// aliases returns all names that have the same hostKey as the host.
func (r *Reader) aliases(host string) []string {
	key := r.hostKey(host)
	forms := append(Hostnames(r.original.Namespace, key), key+".svc", key+".svc.cluster.local")
	return slices.DeleteFunc(forms, func(name string) bool { return r.hostKey(name) != key })
}

// hostKeys returns the set of the keys of these hosts.
func (r *Reader) hostKeys(hosts []namedHost) map[string]bool {
	keys := map[string]bool{}
	for _, h := range hosts {
		keys[r.hostKey(h.name)] = true
	}
	return keys
}

// namedHost is a host, with a setting that names the host.
type namedHost struct {
	name    string
	setting podSetting
}

// where returns the place of the setting, for messages.
func (h namedHost) where() string {
	if h.setting.container == "" {
		return h.setting.name + " of the Pod"
	}
	return h.setting.String()
}

// namedHosts returns the hosts in the variables, the arguments and the mounted files of all containers, and in the
// fields of the Pod that lead to a host. A host is there once for each setting that names it.
func (p PodSettings) namedHosts() (all []namedHost) {
	for _, c := range p.containers {
		add := func(name string, s podSetting) {
			text := c.expand(s.value, anyReference)
			s.secret = s.secret || text.secret
			for _, host := range HostsIn(name, text.value, s.secret) {
				all = append(all, namedHost{host, s})
			}
		}
		for _, s := range c.settings {
			if s.variable {
				add(s.name, s)
			}
		}
		flag := ""
		for _, argument := range slices.Concat(c.Command, c.Args) {
			add(flag, podSetting{container: c.Name, value: argument}) // without a name, as -pWORD is a password
			flag = ""
			if strings.HasPrefix(argument, "-") && !strings.ContainsAny(argument, "= ") {
				flag = argument
			}
		}
		isScript := func(argument string) bool { return strings.Contains(argument, "\n") }
		words := slices.DeleteFunc(slices.Concat(c.Command, c.Args), isScript)
		add("", podSetting{container: c.Name, value: strings.Join(words, " ")}) // for --replicaof HOST PORT
		for _, s := range slices.Concat(c.files, c.otherCommands()) {
			add(s.name, s)
		}
	}
	addField := func(field string, values ...string) {
		for _, host := range HostsIn("host", strings.Join(values, "\n"), false) {
			all = append(all, namedHost{host, podSetting{name: field}})
		}
	}
	for _, alias := range p.HostAliases {
		addField("hostAliases", alias.IP)
	}
	if p.DNSConfig != nil { // a short name may then lead into one of these domains
		addField("dnsConfig", p.DNSConfig.Searches...)
	}
	for _, v := range p.Volumes {
		if v.NFS != nil {
			addField("volume "+v.Name, v.NFS.Server)
		}
	}
	return all
}

// ServicesNamed returns the Services of the manifests that the settings of the Pod name as a host.
func (r *Reader) ServicesNamed(p PodSettings) []core.Service {
	dns := clusterDNS{Reader: r, services: r.next.Services()}
	named := lists.Map(p.namedHosts(), func(h namedHost) string { return dns.localService(h.name) })
	return slices.DeleteFunc(r.next.Services(), func(s core.Service) bool { return !slices.Contains(named, s.Name) })
}

// hasService reports whether one of the Services has this name.
func hasService(services []core.Service, name string) bool {
	return slices.ContainsFunc(services, func(s core.Service) bool { return s.Name == name })
}

// clusterDNS tells where a host name leads from a Pod in the test's namespace.
type clusterDNS struct {
	*Reader
	// services are those of the namespace and of the manifests.
	services []core.Service
}

var (
	// fullClusterName matches [[POD.]SERVICE.]NAMESPACE.svc[.DOMAIN], and the like for the address of a Pod.
	fullClusterName = regexp.MustCompile(`^(?:(?:[^.]+\.)?([^.]+)\.)?([^.]+)\.(svc|pod)(\..+)?$`)
	// statefulPod matches the name of a Pod of a StatefulSet.
	statefulPod = regexp.MustCompile(`-\d+$`)
)

// localService returns the name of the Service in the test's namespace to which the host would lead, or "" if the host
// leads elsewhere.
func (d clusterDNS) localService(host string) string {
	namespace := d.original.Namespace
	if m := fullClusterName.FindStringSubmatch(host); m != nil {
		if m[2] == namespace && m[3] == "svc" {
			return m[1]
		}
		return ""
	}
	labels := strings.Split(host, ".")
	switch {
	case strings.Contains(host, ":"): // IPv6, or an instance of Cloud SQL
		return ""
	case len(labels) == 1, len(labels) == 2 && labels[1] == namespace:
		return labels[0]
	case len(labels) == 2 && statefulPod.MatchString(labels[0]) && hasService(d.services, labels[1]):
		return labels[1]
	case len(labels) == 3 && labels[2] == namespace && hasService(d.services, labels[1]):
		return labels[1]
	}
	return ""
}

// ownName matches the variables and flags with which a program tells its monitoring what the program itself is called.
var ownName = regexp.MustCompile(`^((OTEL|DD|ELASTIC_APM|JAEGER|APP)_)?SERVICE(_NAME)?$|` +
	`^--((otel|jaeger|grpc)-)?service-name$`)

// SettingForService returns the place of a setting that refers to a Service without looking like an address: the name
// of the Service under a name such as HOST_OF_DB or DB_SERVICE, or the variable that the kubelet sets for the Service.
func (p PodSettings) SettingForService(service string) (description string, found bool) {
	variable := strings.ToUpper(strings.ReplaceAll(service, "-", "_")) + "_SERVICE_HOST"
	reference := regexp.MustCompile(`\$[({]?` + regexp.QuoteMeta(variable) + `\b`)
	aboutHost := regexp.MustCompile(`(?i)host|addr|server|endpoint|(service|svc)([._-]?name)?$`)
	for _, c := range p.containers {
		for _, s := range slices.Concat(c.settings, c.files) {
			isNamed := s.value == service && aboutHost.MatchString(s.name) && !ownName.MatchString(s.name)
			if isNamed || reference.MatchString(s.value) {
				return s.String(), true
			}
		}
	}
	return p.settingForServer(service)
}
