package proc

import (
	"errors"
	"io/fs"
	"maps"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/prometheus/procfs"
)

func TestReadFindsAProcessByItsFolder(t *testing.T) {
	for _, dir := range []string{Self, Folder(os.Getpid())} {
		if stat, err := Read(dir, procfs.Proc.Stat); err != nil || stat.PPID != os.Getppid() {
			t.Errorf("%s has the parent %d, want %d: %v", dir, stat.PPID, os.Getppid(), err)
		}
	}
	if _, err := Read(Folder(0), procfs.Proc.Stat); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a process that does not exist gives %v", err)
	}
}

func TestAListenerIsAmongTheSocketsOfItsProcess(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	inodes, err := SocketInodes(Self)
	if err != nil {
		t.Fatal(err)
	}
	sockets, err := TCP(Self)
	isListener := func(inode uint32) bool {
		return sockets[inode].State == Listening && sockets[inode].Local.String() == listener.Addr().String()
	}
	if err != nil || !slices.ContainsFunc(inodes, isListener) {
		t.Errorf("no socket of %v listens at %s: %v", inodes, listener.Addr(), err)
	}
}

func TestTCPWithAndWithoutIPv6(t *testing.T) {
	dir := t.TempDir()
	write := func(name, lines string) {
		path := filepath.Join(dir, "net", name)
		err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte("sl\n"+lines), 0o600))
		if err != nil {
			t.Fatal(err)
		}
	}
	at := netip.MustParseAddrPort
	write("tcp", "0: 0100007F:1F90 00000000:0000 0A 0:0 0:0 0 0 0 7\n"+
		"1: 0100007F:1F90 0100007F:0050 06 0:0 0:0 0 0 0 0\n") // TIME_WAIT, without an inode
	want := map[uint32]Socket{7: {at("127.0.0.1:8080"), at("0.0.0.0:0"), Listening}}
	if got, err := TCP(dir); err != nil || !maps.Equal(got, want) {
		t.Errorf("without IPv6: %v, %v", got, err)
	}
	write("tcp6", "0: 00000000000000000000000001000000:0050 0000000000000000FFFF00000100007F:0051 01 0:0 0:0 0 0 0 8\n")
	want[8] = Socket{at("[::1]:80"), at("127.0.0.1:81"), Established}
	if got, err := TCP(dir); err != nil || !maps.Equal(got, want) {
		t.Errorf("with IPv6: %v, %v", got, err)
	}
}
