package compose

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/plimsoll/plimsoll/internal/fault"
)

// The words of --allow.
const (
	allowVolumes    = "volumes"
	allowNetworks   = "networks"
	allowPrivileged = "privileged"
)

// Risk is a way in which a service reaches past the test's own project.
type Risk struct {
	// Word of --allow that accepts it.
	Word, Text string
}

// Check returns the risks that the user has allowed. The error lists the others, and what a test can't reproduce.
func Check(p *types.Project, allowed []string) (accepted []Risk, err error) {
	for _, word := range allowed {
		if !slices.Contains([]string{allowVolumes, allowNetworks, allowPrivileged}, word) {
			return nil, fault.BadInput(fmt.Errorf("--allow: %q given; allowed for containers: volumes, networks, privileged", word))
		}
	}
	words, refused := slices.Clone(allowed), ""
	for _, name := range p.ServiceNames() {
		if keys := unsupported(p, p.Services[name]); len(keys) > 0 {
			err = errors.Join(err, fmt.Errorf("service %s has %s, which a test can't reproduce: remove that in a copy of the Compose file, "+
				"or give the service a profile", name, strings.Join(keys, ", ")))
		}
		for _, r := range risks(p, p.Services[name]) {
			if slices.Contains(allowed, r.Word) {
				accepted = append(accepted, r)
			} else {
				words, refused = append(words, r.Word), refused+"\n  "+r.Text
			}
		}
	}
	if refused != "" {
		err = errors.Join(err, fmt.Errorf("the test could change your own data or containers:%s\nTo test it anyway, add --allow %s",
			refused, strings.Join(slices.Compact(slices.Sorted(slices.Values(words))), ",")))
	}
	return accepted, fault.BadInput(err)
}

// harmless capabilities reach nothing outside of their container.
const harmless = "AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID IPC_LOCK KILL NET_ADMIN NET_BIND_SERVICE NET_RAW SETFCAP SETGID SETPCAP SETUID " +
	"SYS_CHROOT SYS_NICE SYS_PTRACE SYS_RESOURCE"

func risks(p *types.Project, s types.ServiceConfig) (all []Risk) {
	add := func(applies bool, word, format string, args ...any) {
		if applies {
			all = append(all, Risk{word, "service " + s.Name + " " + fmt.Sprintf(format, args...)})
		}
	}
	add(s.Privileged, allowPrivileged, "is privileged")
	for _, c := range s.CapAdd {
		add(!slices.Contains(strings.Fields(harmless), strings.TrimPrefix(strings.ToUpper(c), "CAP_")), allowPrivileged, "has the capability %s", c)
	}
	add(s.NetworkMode == "host", allowNetworks, "uses the host's network")
	for _, name := range slices.Sorted(maps.Keys(s.Networks)) {
		add(bool(p.Networks[name].External), allowNetworks, "joins the external network %s", p.Networks[name].Name)
	}
	for _, v := range s.Volumes {
		switch volume := p.Volumes[v.Source]; {
		case v.Type == types.VolumeTypeBind && holdsSocket(v.Source):
			add(true, allowPrivileged, "mounts %s, and can write to a socket even with :ro", v.Source)
		case v.Type == types.VolumeTypeBind:
			add(!v.ReadOnly, allowVolumes, "can write to %s (:ro after the mount prevents that)", v.Source)
		default:
			add(bool(volume.External), allowVolumes, "uses the external volume %s", volume.Name)
		}
	}
	return all
}

// holdsSocket goes by the name, because the path may be one of the engine's virtual machine.
func holdsSocket(source string) bool {
	source = path.Clean(source)
	return strings.HasSuffix(source, ".sock") || source == "/" || source == "/var" || strings.HasPrefix(strings.TrimPrefix(source, "/var")+"/", "/run/")
}

// A key of a service is followed, or left out on purpose. Any other is refused, so that no test runs another service than the user's.
const (
	followed = "build cap_add cap_drop command configs container_name cpus depends_on deploy dns dns_opt dns_search domainname entrypoint env_file " +
		"environment expose extends extra_hosts group_add healthcheck hostname image init links mem_limit mem_reservation network_mode networks " +
		"pids_limit platform privileged profiles read_only secrets security_opt shm_size stdin_open sysctls tmpfs tty ulimits user volumes working_dir"
	leftOut = "annotations attach cpu_shares develop label_file labels logging mem_swappiness memswap_limit oom_kill_disable oom_score_adj ports " +
		"pre_stop pull_policy pull_refresh_after restart scale stop_grace_period stop_signal"
)

func unsupported(p *types.Project, s types.ServiceConfig) (keys []string) {
	add := func(applies bool, key string) {
		if applies {
			keys = append(keys, key)
		}
	}
	var given map[string]any
	text, err := json.Marshal(s)
	add(err != nil || json.Unmarshal(text, &given) != nil, "a value that can't be read")
	for key, value := range given {
		add(value != nil && !slices.Contains(strings.Fields(followed+" "+leftOut), key), key)
	}
	add(s.NetworkMode != "" && s.NetworkMode != "host", "network_mode: "+s.NetworkMode)
	add(s.Deploy != nil && s.Deploy.Resources.Reservations != nil && len(s.Deploy.Resources.Reservations.Devices) > 0, "devices")
	for _, n := range s.Networks {
		add(n != nil && n.Ipv4Address+n.Ipv6Address != "", "a fixed IP address")
	}
	for _, v := range s.Volumes {
		add(!slices.Contains([]string{types.VolumeTypeBind, types.VolumeTypeVolume, types.VolumeTypeTmpfs}, v.Type), "a mount of type "+v.Type)
		add(v.Volume != nil && v.Volume.Subpath != "", "a subpath of a volume")
	}
	for _, f := range Files(p, s) {
		add(bool(f.External), "an external secret or config")
	}
	return slices.Compact(slices.Sorted(slices.Values(keys)))
}
