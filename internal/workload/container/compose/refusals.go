package compose

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/fault"
)

// Risk is a way in which a service reaches past the test's own project.
type Risk struct {
	// Word of --allow that accepts it; empty if the text only names a way in which the test differs from Compose.
	Word, Text string
}

// Check returns the risks that the user has allowed, and the differences. The error lists the others, and what a test can't reproduce.
func Check(p *types.Project, allowed []string) (accepted []Risk, err error) {
	if err := allow.InContainers.Validate(allowed); err != nil {
		return nil, err
	}
	words, refused := slices.Clone(allowed), ""
	for _, name := range p.ServiceNames() {
		keys, lacks := unsupported(p, p.Services[name], allowed)
		if len(lacks) > 0 {
			accepted = append(accepted, Risk{Text: "service " + name + " runs without " + strings.Join(lacks, ", ")})
		}
		if len(keys) > 0 {
			err = errors.Join(err, fmt.Errorf("service %s has %s, which a test can't reproduce: leave it out with --without %[1]s, "+
				"or remove that with !reset in a further Compose file, and add that with -f", name, strings.Join(keys, ", ")))
		}
		for _, r := range risks(p, p.Services[name], allowed) {
			if slices.Contains(allowed, r.Word) {
				accepted = append(accepted, r)
			} else {
				words, refused = append(words, r.Word), refused+"\n  "+r.Text
			}
		}
	}
	if refused != "" {
		err = errors.Join(err, fmt.Errorf("the test could change your own data or containers:%s\nLeave such a service out with --without NAME. To test it anyway, add --allow %s",
			refused, strings.Join(slices.Compact(slices.Sorted(slices.Values(words))), ",")))
	}
	return accepted, fault.BadInput(err)
}

// harmless capabilities reach nothing outside of their container.
const harmless = "AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID IPC_LOCK KILL NET_ADMIN NET_BIND_SERVICE NET_RAW SETFCAP SETGID SETPCAP SETUID " +
	"SYS_CHROOT SYS_NICE SYS_PTRACE SYS_RESOURCE"

// risks lacks those that Isolate avoids unless they are allowed.
func risks(p *types.Project, s types.ServiceConfig, allowed []string) (all []Risk) {
	add := func(applies bool, word, format string, args ...any) {
		if applies {
			all = append(all, Risk{word, "service " + s.Name + " " + fmt.Sprintf(format, args...)})
		}
	}
	add(s.Privileged, allow.Privileged, "is privileged")
	add(s.Ipc == "host", allow.Privileged, "shares memory with the host (ipc: host)")
	for _, c := range s.CapAdd {
		add(!slices.Contains(strings.Fields(harmless), strings.TrimPrefix(strings.ToUpper(c), "CAP_")), allow.Privileged, "has the capability %s", c)
	}
	add(s.NetworkMode == "host", allow.Networks, "uses the host's network")
	for _, name := range slices.Sorted(maps.Keys(s.Networks)) {
		add(bool(p.Networks[name].External) && slices.Contains(allowed, allow.Networks), allow.Networks, "joins the external network %s", p.Networks[name].Name)
	}
	shares := slices.Contains(allowed, allow.Volumes)
	for _, v := range s.Volumes {
		switch volume := p.Volumes[v.Source]; {
		case v.Type == types.VolumeTypeBind && holdsSocket(v.Source):
			add(true, allow.Privileged, "mounts %s, and can write to a socket even with :ro", v.Source)
		case v.Type == types.VolumeTypeBind:
			add(!v.ReadOnly && (shares || ofKernel.MatchString(v.Source)), allow.Volumes, "can write to %s itself, and not to a copy", v.Source)
		default:
			add(bool(volume.External) && shares, allow.Volumes, "uses the external volume %s itself, and not a copy", volume.Name)
		}
	}
	return all
}

// holdsSocket goes by the name, because the path may be one of the engine's virtual machine.
func holdsSocket(source string) bool {
	source = path.Clean(source)
	return strings.HasSuffix(source, ".sock") || source == "/" || source == "/var" || strings.HasPrefix(strings.TrimPrefix(source, "/var")+"/", "/run/")
}

// ofKernel are paths that hold no files to copy.
var ofKernel = regexp.MustCompile(`^/(dev|proc|sys)(/|$)`)

// A key of a service is followed, or left out on purpose, and then named if that may change a result. Any other is refused, so that no
// test runs another service than the user's.
const (
	followed = "build cap_add cap_drop command configs container_name cpu_period cpu_quota cpus cpuset depends_on deploy dns dns_opt dns_search domainname entrypoint env_file " +
		"environment expose extends extra_hosts group_add healthcheck hostname image init ipc links mem_limit mem_reservation network_mode networks " +
		"pids_limit platform privileged profiles read_only secrets security_opt shm_size stdin_open sysctls tmpfs tty ulimits user volumes volumes_from working_dir"
	leftOut = "annotations attach cpu_count cpu_percent develop label_file labels logging ports pre_stop pull_policy pull_refresh_after restart scale " +
		"stop_grace_period stop_signal"
	named = "cpu_shares external_links mac_address mem_swappiness memswap_limit oom_kill_disable oom_score_adj"
)

// unsupported returns what a test refuses, and what it runs without.
func unsupported(p *types.Project, s types.ServiceConfig, allowed []string) (keys, lacks []string) {
	into := func(list *[]string) func(bool, string) {
		return func(applies bool, text string) {
			if applies {
				*list = append(*list, text)
			}
		}
	}
	add, lack := into(&keys), into(&lacks)
	var given map[string]any
	text, err := json.Marshal(s)
	add(err != nil || json.Unmarshal(text, &given) != nil, "a value that can't be read")
	for key, value := range given {
		add(value != nil && !slices.Contains(strings.Fields(followed+" "+leftOut+" "+named), key), key)
		lack(slices.Contains(strings.Fields(named), key), key)
	}
	lack(s.GetScale() > 1, "its other replicas")
	add(strings.Contains(s.Ipc, ":"), "ipc: "+s.Ipc)
	add(slices.Contains(s.SecurityOpt, "systempaths=unconfined"), "systempaths in security_opt")
	for _, from := range s.VolumesFrom {
		add(!s.DependsOn[strings.Split(from, ":")[0]].Required, "volumes_from: "+from)
	}
	add(s.NetworkMode != "" && s.NetworkMode != "host", "network_mode: "+s.NetworkMode)
	add(s.Deploy != nil && s.Deploy.Resources.Reservations != nil && len(s.Deploy.Resources.Reservations.Devices) > 0, "devices")
	for key, n := range s.Networks {
		fixed := n != nil && n.Ipv4Address+n.Ipv6Address != ""
		add(fixed && namesHost(p, strings.Fields(n.Ipv4Address+" "+n.Ipv6Address)), "a fixed IP address that a setting names")
		lack(fixed, "its fixed IP address")
		lack(bool(p.Networks[key].External) && !slices.Contains(allowed, allow.Networks), "the external network "+p.Networks[key].Name+" (--allow networks joins it)")
	}
	for _, v := range s.Volumes {
		add(!slices.Contains([]string{types.VolumeTypeBind, types.VolumeTypeVolume, types.VolumeTypeTmpfs}, v.Type), "a mount of type "+v.Type)
		add(v.Volume != nil && v.Volume.Subpath != "", "a subpath of a volume")
		lack(sourceOf(p, v) == "" && len(p.Volumes[v.Source].DriverOpts) > 0, "the driver_opts of volume "+v.Source)
	}
	for _, f := range Files(p, s) {
		add(bool(f.External), "an external secret or config")
	}
	return slices.Compact(slices.Sorted(slices.Values(keys))), slices.Compact(slices.Sorted(slices.Values(lacks)))
}
