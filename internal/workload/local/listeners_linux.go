package local

import (
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/plimsoll/plimsoll/internal/process/proc"
)

// elsewhere says why limits can't be tested: the service runs outside the replica's cgroups, or listens on another port. It is empty if
// neither is so, or if that is not known.
func (r *replica) elsewhere() string {
	own, err := r.sockets()
	if err != nil || len(own) == 0 { // a service has some, if this user may see them
		return ""
	}
	all, err := proc.TCP(proc.Self)
	if err != nil {
		return ""
	}
	address := netip.MustParseAddrPort(r.address)
	outside := false
	var others []string
	for inode, s := range all {
		here := s.Local.Port() == address.Port() && (s.Local.Addr().IsUnspecified() || s.Local.Addr() == address.Addr())
		switch {
		case s.State != proc.Listening:
		case here && own[inode]:
			return ""
		case here:
			outside = true
		case own[inode]:
			others = append(others, s.Local.String())
		}
	}
	slices.Sort(others)
	if outside {
		return fmt.Sprintf("what answers at %s runs outside the limits: start the service itself, not with docker, podman, sudo or su", r.address)
	}
	if now, _ := r.state.now(); now.startup > 0 { // it has listened here: what did may have been killed
		return ""
	}
	if len(others) == 0 || len(r.containers) > 1 { // a container beside it listens where it likes
		return ""
	}
	return fmt.Sprintf("it did not become Ready: it listens on %s, and not on %s. Use ${PORT} in its command or env, or set workload.port", strings.Join(others, ", "), r.address)
}

// sockets of all processes of the replica, by inode.
func (r *replica) sockets() (map[uint32]bool, error) {
	all := map[uint32]bool{}
	for _, c := range r.containers {
		for _, pid := range c.group.processes() {
			inodes, err := proc.SocketInodes(proc.Folder(pid))
			hasEnded := errors.Is(err, fs.ErrNotExist) || errors.Is(err, unix.ESRCH)
			if err != nil && !hasEnded {
				return nil, err
			}
			for _, inode := range inodes {
				all[inode] = true
			}
		}
	}
	return all, nil
}
