//go:build !linux

package connections

import (
	"errors"
	"net/netip"
)

// Opened returns an error: only Linux shows them.
func (*Sockets) Opened() ([]Connection, error) { return nil, errors.ErrUnsupported }

// Closed returns an error too.
func Closed() ([]netip.Addr, error) { return nil, errors.ErrUnsupported }

// Lingering returns an error too.
func (*Sockets) Lingering() ([]netip.AddrPort, error) { return nil, errors.ErrUnsupported }
