package deployed

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// This file finds what a test shares with the deployed version.

// Shared returns each thing outside the test that the settings of its Pods lead to, or may lead to.
func (h Hosts) Shared() []allow.Dependency {
	all := lists.Map(h.Named, func(host Host) allow.Dependency {
		return allow.Dependency{Name: host.Name, Aliases: host.Aliases, Where: host.Setting}
	})
	unread := lists.Map(h.Unread, func(source string) allow.Dependency {
		kind, name, _ := strings.Cut(source, " ")
		return unnamedDependency(kind, name, "any host in "+source+", which can't be read")
	})
	for _, d := range slices.Concat(h.Unnamed, unread) {
		if isListed := (allow.List{Hosts: allow.Names(all)}).Accepts(d); !isListed {
			all = append(all, d)
		}
	}
	return all
}

// notInName matches what the name of an accepted dependency can't have.
var notInName = regexp.MustCompile(`[^\w.-]+`)

// unnamedDependency returns a dependency that has no host name. It gets a name such as secret/db, by which the user
// accepts it.
func unnamedDependency(kind, name, where string) allow.Dependency {
	name = strings.Trim(notInName.ReplaceAllString(name, "-"), "-")
	return allow.Dependency{Name: strings.ToLower(kind) + "/" + cmp.Or(name, "argument"), Where: where}
}

// manifestSources returns the ConfigMaps and Secrets as the manifests have them, without asking the cluster.
func (r *Reader) manifestSources() SettingSources {
	get := func(secret bool, name string) (map[string]string, error) {
		o, found := r.next.FindSource(sourceKind(secret), name)
		if !found {
			return nil, errors.New("the manifests lack " + sourceName(secret, name))
		}
		return DataOf(o), nil
	}
	return SettingSources{get: get, namespace: r.original.Namespace}
}

// settingsOf returns the settings of the Pod of each workload or Job.
func (from SettingSources) settingsOf(all []Throwaway) []PodSettings {
	return lists.Map(all, func(t Throwaway) PodSettings { return from.Resolve(t.Pod().Spec) })
}

// withoutRedirected returns the hosts that do not lead to a Pod of the test. It adds the names of the other hosts to
// their redirects, because a setting may have a form that is not among the usual ones, such as another cluster domain.
func (d clusterDNS) withoutRedirected(hosts []namedHost, redirects []Redirect) []namedHost {
	return slices.DeleteFunc(slices.Clone(hosts), func(h namedHost) bool {
		at := redirectOf(redirects, d.localService(h.name))
		if at < 0 || h.bypassesHostsFile() {
			return false
		}
		if !slices.ContainsFunc(redirects, func(r Redirect) bool { return slices.Contains(r.Hostnames, h.name) }) {
			redirects[at].Hostnames = append(redirects[at].Hostnames, h.name)
		}
		return true
	})
}

// bypassesHostsFile reports whether a program would ask the cluster's DNS for the host, whatever its hosts file says.
// That is so for a name with a final dot, and for the SRV records of a URL such as mongodb+srv://db.
func (h namedHost) bypassesHostsFile() bool {
	name := regexp.QuoteMeta(h.name)
	return regexp.MustCompile(`(?i)\+srv://|(^|[^\w.-])` + name + `\.([^\w$]|$)`).MatchString(h.setting.value)
}

// linkedServices returns the Services that the settings refer to without an address, as by the variable
// DB_SERVICE_HOST, and that lead to no Pod of the test.
func (d clusterDNS) linkedServices(pods []PodSettings, redirects []Redirect) (all []allow.Dependency) {
	for _, s := range d.services {
		for _, p := range pods {
			setting, found := p.SettingForService(s.Name)
			if !found || redirectOf(redirects, s.Name) >= 0 {
				continue
			}
			all = append(all, allow.Dependency{Name: s.Name, Aliases: d.aliases(s.Name), Where: setting})
			if target := outsideHost(s.Spec.ExternalName); target != "" {
				where := "ExternalName of " + s.Name
				all = append(all, allow.Dependency{Name: target, Aliases: d.aliases(target), Where: where})
			}
		}
	}
	return all
}
