package container

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"

	"github.com/plimsoll/plimsoll/internal/fault"
)

// refuseConflicts guards what the user has allowed: their own project may be running on the same folders and networks. It only warns of
// a container that writes to what is about to be copied.
func (p *Project) refuseConflicts(ctx context.Context) error {
	running, err := p.api.ContainerList(ctx, client.ContainerListOptions{})
	if err != nil {
		return err
	}
	for _, c := range running.Items {
		found, err := p.api.ContainerInspect(ctx, c.ID, client.ContainerInspectOptions{})
		if gone(found, err) != nil {
			return err
		} else if err != nil {
			continue
		}
		for _, o := range p.Originals {
			if slices.ContainsFunc(found.Container.Mounts, func(m container.MountPoint) bool {
				return m.RW && (m.Name == o.Source || !o.IsVolume && strings.Contains(m.Source+"/", o.Source+"/"))
			}) {
				p.Say("warning: the running container " + strings.TrimPrefix(found.Container.Name, "/") + " can write to " + o.Name +
					" while it is copied. If it is a database, the copy may be damaged: stop it first, or use --empty")
			}
		}
		for _, s := range p.services {
			if why := p.conflict(s, found.Container); why != "" {
				return fault.BadInput(fmt.Errorf("the running container %s %s. Stop it for the test", strings.TrimPrefix(found.Container.Name, "/"), why))
			}
		}
	}
	return nil
}

// conflict is empty if a test of s can run beside the other container.
func (p *Project) conflict(s *service, other container.InspectResponse) string {
	for _, v := range s.Volumes {
		volume := p.source.Volumes[v.Source]
		same := func(m container.MountPoint) bool { // Docker Desktop puts a prefix before the host's paths
			return m.RW && (v.Type == "bind" && strings.HasSuffix(m.Source, v.Source) || bool(volume.External) && m.Name == volume.Name)
		}
		if !v.ReadOnly && slices.ContainsFunc(other.Mounts, same) {
			return fmt.Sprintf("writes to %s, as service %s would, and two databases would damage it", v.Source, s.Name)
		}
	}
	ours := slices.Concat(slices.Collect(maps.Values(p.aliases(s)))...)
	for _, n := range p.source.Networks {
		if joined := other.NetworkSettings.Networks[n.Name]; n.External && joined != nil {
			for _, name := range append(joined.Aliases, strings.TrimPrefix(other.Name, "/")) {
				if slices.Contains(ours, name) {
					return fmt.Sprintf("has the name %s in the external network %s, so it would get calls of the test", name, n.Name)
				}
			}
		}
	}
	return ""
}
