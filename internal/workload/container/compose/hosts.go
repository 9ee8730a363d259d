package compose

import (
	"cmp"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// setting is a variable, a command or a file of a service.
type setting struct {
	// name is that of a variable or of a file, and where is for messages.
	name, where, text string
	secret            bool
}

// hosts returns the hosts that the setting names.
func (s setting) hosts() []string { return deployed.HostsIn(s.name, s.text, s.secret) }

// dataFile matches the mounted files whose addresses are content, and lead the service nowhere.
var dataFile = regexp.MustCompile(`\.(sql|csv|html?|md)$`)

// settingsOf returns the settings of a service. Its variables include those from env_file and from .env.
func settingsOf(p *types.Project, s types.ServiceConfig) []setting {
	words := slices.Concat(s.Entrypoint, s.Command)
	// One word may be a whole address, or a flag whose host is the next word.
	all := []setting{{where: "the command", text: strings.Join(words, "\n") + "\n" + strings.Join(words, " ")}}
	for _, server := range s.DNS {
		all = append(all, setting{name: "server", where: "dns", text: server})
	}
	variables := s.Environment.ToMapping()
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		all = append(all, setting{name: name, where: name, text: variables[name]})
	}
	for _, v := range s.Volumes {
		inside, _ := filepath.Glob(filepath.Join(v.Source, "*.conf*")) // a folder with an odd name has none
		for _, path := range append(inside, v.Source, filepath.Join(v.Source, ".env")) {
			if v.Type == types.VolumeTypeBind && !dataFile.MatchString(path) {
				all = append(all, setting{name: filepath.Base(path), where: filepath.Base(path), text: textOf(path)})
			}
		}
	}
	files := Files(p, s)
	for _, target := range slices.Sorted(maps.Keys(files)) {
		text := cmp.Or(files[target].Content, textOf(files[target].File))
		isSecret := strings.HasPrefix(target, "/run/secrets/")
		all = append(all, setting{name: filepath.Base(target), where: target, text: text, secret: isSecret})
	}
	return all
}

// textOf returns the text of a file, or "" if it is no regular file or too large for settings.
func textOf(path string) string {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || ofKernel.MatchString(path) {
		return ""
	}
	text, _ := input.ReadText(path, nil, input.MaxScenarioFile)
	return string(text)
}

// noHost matches variables such as POSTGRES_USER, whose value often is the name of a service by chance.
var noHost = regexp.MustCompile(`(?i)(USER|PASS|PASSWORD|_DB|DATABASE|(USER|DB|DATABASE|APP)_?NAME)$`)

// namesHost reports whether a setting of a service of p has one of these names as a host, or as its whole value.
func namesHost(p *types.Project, names []string) bool {
	var found []string
	for _, service := range p.Services {
		for _, s := range settingsOf(p, service) {
			found = append(found, s.hosts()...)
			if !noHost.MatchString(s.name) {
				found = append(found, strings.ToLower(s.text))
			}
		}
		for _, addresses := range service.ExtraHosts {
			found = append(found, addresses...)
		}
	}
	return slices.ContainsFunc(names, func(name string) bool { return slices.Contains(found, strings.ToLower(name)) })
}

// Shared returns what the services of p may reach outside their project: the hosts that their settings name, and the
// networks of the user that they join. allowed are the words of --allow. Call it before Isolate replaces the mounts.
func Shared(p *types.Project, allowed []string) (all []allow.Dependency) {
	own := ownNames(p)
	for _, name := range p.ServiceNames() {
		service := p.Services[name]
		add := func(host, where string) {
			if !slices.Contains(allow.Names(all), host) {
				all = append(all, allow.Dependency{Name: host, Where: where + " of service " + name})
			}
		}
		for _, s := range settingsOf(p, service) {
			for _, host := range s.hosts() {
				if !own[host] && service.ExtraHosts[host] == nil {
					add(host, s.where)
				}
			}
		}
		for _, host := range slices.Sorted(maps.Keys(service.ExtraHosts)) {
			for _, address := range service.ExtraHosts[host] {
				ip, err := netip.ParseAddr(address)
				if err != nil { // host-gateway leads to the engine's machine
					add(strings.ToLower(host), "extra_hosts")
				} else if !ip.IsLoopback() && !ip.IsUnspecified() {
					add(ip.String(), host+" in extra_hosts")
				}
			}
		}
		if service.NetworkMode == "host" {
			add("network/host", "network_mode")
		}
		for _, key := range slices.Sorted(maps.Keys(service.Networks)) {
			if bool(p.Networks[key].External) && slices.Contains(allowed, allow.Networks) {
				add("network/"+p.Networks[key].Name, "an external network")
			}
		}
	}
	return all
}

// ownNames returns the set of the names, in lower case, by which the services of a Compose file reach each other. That
// includes the services that the test does not start.
func ownNames(p *types.Project) map[string]bool {
	own := map[string]bool{}
	for _, s := range p.AllServices() {
		names := append(Names(p, s), s.Hostname+"."+s.DomainName)
		for _, link := range s.Links {
			if _, alias, hasAlias := strings.Cut(link, ":"); hasAlias {
				names = append(names, alias)
			}
		}
		for _, network := range s.Networks {
			if network != nil {
				names = append(names, network.Aliases...)
			}
		}
		for _, name := range names {
			own[strings.ToLower(name)] = true
		}
	}
	return own
}

// Fence takes the route to the outside from each network of p. It adds one network with that route, which only the
// container of the load joins, because a log-in may be at another host.
func Fence(p *types.Project) {
	for key, network := range p.Networks {
		network.Internal = true
		p.Networks[key] = network
	}
	p.Networks["plimsoll-load"] = types.NetworkConfig{}
}
