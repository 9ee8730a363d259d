package container

import (
	"archive/tar"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/mount"
	"github.com/moby/moby/api/types/network"
	"github.com/moby/moby/client"
	oci "github.com/opencontainers/image-spec/specs-go/v1"

	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/internal/workload/container/compose"
	"github.com/plimsoll/plimsoll/scenarios"
)

// limits are those that a kubelet sets: a quota for each 100 ms, and no swap.
func limits(r scenarios.Resources) container.Resources {
	return container.Resources{CPUPeriod: 100_000, CPUQuota: 100 * int64(r.CPULimit), Memory: int64(r.MemoryLimit), MemorySwap: int64(r.MemoryLimit)}
}

func (p *Project) named(part string) string  { return "plimsoll-" + p.run + "-" + part }
func (p *Project) ownImage() string          { return runImage + ":" + p.run }
func (p *Project) labels() map[string]string { return map[string]string{runLabel: p.run} }

// create makes a container of this run. networks has its names in each network that it joins.
func (p *Project) create(ctx context.Context, name string, config *container.Config, host *container.HostConfig, networks map[string][]string) (string, error) {
	labels := p.labels()
	maps.Copy(labels, config.Labels)
	// An image that Compose has built carries the label of the user's project, by which "docker compose down" would find this container.
	labels["com.docker.compose.project"], config.Labels = "plimsoll-"+p.run, labels
	host.LogConfig = container.LogConfig{Type: "json-file", Config: map[string]string{"max-size": "100m"}} // the default may send them away
	if p.info.CgroupVersion == "2" {
		host.CgroupnsMode = container.CgroupnsModePrivate
	}
	options := client.ContainerCreateOptions{Name: p.named(name), Config: config, HostConfig: host}
	for _, s := range p.services { // an engine that holds an image for several platforms would take its own
		if name == "service-"+s.Name && s.Platform != "" {
			options.Platform = &oci.Platform{OS: s.image.Os, Architecture: s.image.Architecture, Variant: s.image.Variant}
		}
	}
	names := slices.Sorted(maps.Keys(networks))
	if host.NetworkMode = container.NetworkMode(names[0]); networks[names[0]] != nil {
		options.NetworkingConfig = &network.NetworkingConfig{EndpointsConfig: map[string]*network.EndpointSettings{names[0]: {Aliases: networks[names[0]]}}}
	}
	made, err := p.api.ContainerCreate(context.WithoutCancel(ctx), options) // else it might appear after the clean-up
	for _, n := range names[1:] {                                           // older engines take only one at first
		if err == nil {
			_, err = p.api.NetworkConnect(ctx, n, client.NetworkConnectOptions{Container: made.ID, EndpointConfig: &network.EndpointSettings{Aliases: networks[n]}})
		}
	}
	return made.ID, err
}

// createService leaves out the service's ports, restart policy and labels, by which a proxy of the user would send it requests.
func (p *Project) createService(ctx context.Context, s *service) (string, error) {
	resources, program := s.resources, p.program(s)
	if set, measured := p.settings.Of(s.measuredAs); measured {
		resources = set.Resources
	}
	if more := p.heaps.Options(s.measuredAs, program, resources.MemoryLimit); more != "" {
		program.Env[runtimes.FillVariable] = strings.TrimSpace(program.Env[runtimes.FillVariable] + " " + more)
	}
	config := &container.Config{Image: s.image.ID, Entrypoint: program.Command[:1], Cmd: program.Command[1:], Env: types.Mapping(program.Env).Values(),
		User: s.User, WorkingDir: s.WorkingDir, Hostname: s.Hostname, Domainname: s.DomainName, Tty: s.Tty, OpenStdin: s.StdinOpen,
		Healthcheck: &container.HealthConfig{Test: []string{"NONE"}}} // awaitReady runs it, without waiting for its interval
	for name, value := range s.Environment {
		if value == nil { // else the engine adds the value of the image
			config.Env = append(config.Env, name)
		}
	}
	host := &container.HostConfig{Resources: limits(resources), IpcMode: container.IpcMode(s.Ipc), CapAdd: s.CapAdd, CapDrop: s.CapDrop, Privileged: s.Privileged,
		DNSOptions: s.DNSOpts, DNSSearch: s.DNSSearch, ExtraHosts: s.ExtraHosts.AsList(":"), GroupAdd: s.GroupAdd, Init: s.Init,
		ReadonlyRootfs: s.ReadOnly, SecurityOpt: s.SecurityOpt, ShmSize: int64(s.ShmSize), Sysctls: s.Sysctls, Tmpfs: map[string]string{}}
	host.Mounts, host.Binds = p.mounts(s)
	host.CpusetCpus = s.CPUSet
	if file := s.CustomLabels[compose.SeccompFile]; file != "" && p.podman { // Docker takes the text of a profile, and Podman its path
		host.SecurityOpt = append(withoutSeccompProfile(s.SecurityOpt), "seccomp="+file)
	}
	if pids := cmp.Or(s.PidsLimit, cmp.Or(cmp.Or(s.Deploy, &types.DeployConfig{}).Resources.Limits, &types.Resource{}).Pids); pids != 0 {
		host.PidsLimit = &pids
	}
	for _, from := range s.VolumesFrom {
		host.VolumesFrom = append(host.VolumesFrom, p.named("service-"+from))
	}
	for _, text := range s.DNS {
		address, err := netip.ParseAddr(text)
		if err != nil {
			return "", fmt.Errorf("dns: %w", err)
		}
		host.DNS = append(host.DNS, address)
	}
	for _, text := range s.Tmpfs {
		path, options, _ := strings.Cut(text, ":")
		host.Tmpfs[path] = options
	}
	for name, u := range s.Ulimits {
		host.Ulimits = append(host.Ulimits, &container.Ulimit{Name: name, Soft: int64(cmp.Or(u.Single, u.Soft)), Hard: int64(cmp.Or(u.Single, u.Hard))})
	}
	id, err := p.create(ctx, "service-"+s.Name, config, host, p.aliases(s))
	if err != nil {
		return id, err
	}
	return id, p.copyFiles(ctx, id, s)
}

func withoutSeccompProfile(options []string) []string {
	return slices.DeleteFunc(slices.Clone(options), func(option string) bool { return strings.HasPrefix(option, "seccomp={") })
}

// aliases are by network. In an external network a service has none, or the user's containers would call it.
func (p *Project) aliases(s *service) map[string][]string {
	if s.NetworkMode == "host" {
		return map[string][]string{"host": nil}
	}
	names, all := compose.Names(p.source, s.ServiceConfig), map[string][]string{}
	for _, other := range p.services {
		for _, link := range other.Links {
			if alias, is := strings.CutPrefix(link, s.Name+":"); is {
				names = append(names, alias)
			}
		}
	}
	for key, joined := range s.Networks {
		all[p.named(key)] = slices.Concat(names, cmp.Or(joined, &types.ServiceNetworkConfig{}).Aliases)
		if n := p.source.Networks[key]; n.External {
			all[n.Name] = nil
		}
	}
	return all
}

// mounts returns the folders of the host as binds, for which the engine makes a missing folder.
func (p *Project) mounts(s *service) (all []mount.Mount, binds []string) {
	for _, v := range s.Volumes {
		if v.Type == types.VolumeTypeBind && v.Bind != nil {
			bind := v.Source + ":" + v.Target + map[bool]string{true: ":ro", false: ":rw"}[v.ReadOnly]
			if v.Bind.SELinux != "" { // a private label, Z, would lock out the user's own container
				bind += ",z"
			}
			binds = append(binds, bind)
			continue
		}
		m := mount.Mount{Type: mount.Type(v.Type), Source: v.Source, Target: v.Target, ReadOnly: v.ReadOnly}
		if volume, named := p.source.Volumes[v.Source]; named && m.Type == mount.TypeVolume {
			if m.Source = p.named(v.Source); volume.External {
				m.Source = volume.Name
			}
		}
		if v.Volume != nil && m.Type == mount.TypeVolume {
			m.VolumeOptions = &mount.VolumeOptions{NoCopy: v.Volume.NoCopy, Subpath: v.Volume.Subpath}
			if o := p.Originals[v.Source]; o != nil && o.IsFile {
				m.VolumeOptions.Subpath = "file"
			}
			if part := m.VolumeOptions.Subpath; part != "" && p.api.ClientVersion() < "1.45" { // older engines mount only whole volumes, or their own paths
				m = mount.Mount{Type: mount.TypeBind, Source: p.volumeAt[v.Source] + "/" + part, Target: v.Target, ReadOnly: v.ReadOnly}
			}
		}
		if v.Tmpfs != nil {
			m.TmpfsOptions = &mount.TmpfsOptions{SizeBytes: int64(v.Tmpfs.Size), Mode: fs.FileMode(v.Tmpfs.Mode)}
		}
		all = append(all, m)
	}
	for target, f := range compose.Files(p.source, s.ServiceConfig) {
		if f.File != "" {
			all = append(all, mount.Mount{Type: mount.TypeBind, Source: f.File, Target: target, ReadOnly: true})
		}
	}
	return all, binds
}

// copyFiles writes the secrets and configs whose content is in the Compose file or in a variable.
func (p *Project) copyFiles(ctx context.Context, id string, s *service) (err error) {
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	for target, f := range compose.Files(p.source, s.ServiceConfig) {
		if f.File == "" && err == nil {
			if err = w.WriteHeader(&tar.Header{Name: target[1:], Mode: 0o555, Size: int64(len(f.Content))}); err == nil {
				_, err = w.Write([]byte(f.Content))
			}
		}
	}
	if err != nil || archive.Len() == 0 {
		return err
	}
	closed := w.Close()
	_, err = p.api.CopyToContainer(ctx, id, client.CopyToContainerOptions{DestinationPath: "/", Content: &archive})
	return errors.Join(closed, err)
}

// createNetworks keeps of each network only whether it has a way out: a subnet of the user's would collide with their own. An external
// network gets a twin too, in which the services find each other.
func (p *Project) createNetworks(ctx context.Context) (err error) {
	for key, n := range p.source.Networks {
		if err == nil {
			_, err = p.api.NetworkCreate(context.WithoutCancel(ctx), p.named(key), client.NetworkCreateOptions{Driver: "bridge", Internal: n.Internal, Labels: p.labels()})
		}
	}
	return err
}

// renewVolumes makes them empty and local, because the options of a driver may lead to the user's data. It fills the copies again.
func (p *Project) renewVolumes(ctx context.Context) (err error) {
	for key, v := range p.source.Volumes {
		if v.External {
			_, err = p.api.VolumeInspect(ctx, v.Name, client.VolumeInspectOptions{}) // a mount would make it
		} else if err = gone(p.api.VolumeRemove(ctx, p.named(key), client.VolumeRemoveOptions{})); err == nil {
			var made client.VolumeCreateResult
			made, err = p.api.VolumeCreate(context.WithoutCancel(ctx), client.VolumeCreateOptions{Name: p.named(key), Labels: p.labels()})
			p.volumeAt[key] = made.Volume.Mountpoint
		}
		if err == nil && p.Originals[key] != nil {
			err = p.copy(ctx, []mount.Mount{p.data(ctx, "saved-"+key, "")}, "/data", key, nil, func(*tar.Header) error { return nil })
		}
		if err != nil {
			return fmt.Errorf("volume %s: %w", key, err)
		}
	}
	return nil
}
