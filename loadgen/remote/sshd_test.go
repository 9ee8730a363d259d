//go:build linux

package remote

import (
	"errors"
	"fmt"
	"net"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// The real ssh and sshd, over loopback: two hosts share a load.
func TestRealSSH(t *testing.T) {
	folder := startSSHD(t)
	own, err := os.Executable()
	if err == nil {
		err = os.WriteFile(filepath.Join(folder, "plimsoll"), fmt.Appendf(nil, "#!/bin/sh\nPLIMSOLL_TEST_FAULT= exec %s\n", own), 0o755)
	}
	if err != nil {
		t.Fatal(err)
	}
	got := &arrivals{at: map[int]time.Time{}}
	server := httptest.NewServer(got)
	defer server.Close()
	hosts := []loadgen.Generator{Host{Name: "first", Version: "v1"}.Run, Host{Name: "second", Version: "v1"}.Run}
	r, err := loadgen.RunTogether(t.Context(), planFor(server.URL), hosts, BeginAhead)
	if err != nil {
		t.Fatal(err)
	}
	if !r.Complete || r.Hits != 5*rate || int64(len(got.at)) != r.Outcomes[loadgen.OK] || r.Remote.Place != "first, second" {
		t.Errorf("%d requests, of which the server got %d, from %s: %v, complete %v, invalid %q", r.Hits, len(got.at), r.Remote.Place, r.Outcomes, r.Complete, r.Invalid)
	}
}

// startSSHD returns a folder that comes first in the PATH of every session. ssh reaches it by any name.
func startSSHD(t *testing.T) string {
	t.Helper()
	tier.Integration(t)
	sshd := "/usr/sbin/sshd"
	if _, err := os.Stat(sshd); err != nil || os.Getuid() != 0 {
		t.Skip("needs root and sshd (Debian: openssh-server)")
	}
	folder := t.TempDir()
	file := func(name string) string { return filepath.Join(folder, name) }
	for _, key := range []string{"host", "user"} {
		if out, err := exec.Command("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", file(key)).CombinedOutput(); err != nil {
			t.Fatalf("ssh-keygen: %v: %s", err, out)
		}
	}
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	_, port, _ := net.SplitHostPort(free.Addr().String())
	ssh, err := exec.LookPath("ssh")
	err = errors.Join(err, free.Close(), os.MkdirAll("/run/sshd", 0o755), // sshd wants it
		os.WriteFile(file("sshd_config"), fmt.Appendf(nil, `ListenAddress 127.0.0.1:%s
HostKey %s
AuthorizedKeysFile %s.pub
StrictModes no
PidFile none
SetEnv PATH=%s:/usr/bin:/bin
`, port, file("host"), file("user"), folder), 0o600),
		os.WriteFile(file("ssh_config"), fmt.Appendf(nil, `HostName 127.0.0.1
Port %s
User root
IdentityFile %s
IdentitiesOnly yes
UserKnownHostsFile %s
StrictHostKeyChecking accept-new
LogLevel ERROR
`, port, file("user"), file("known")), 0o600),
		os.WriteFile(file("ssh"), fmt.Appendf(nil, "#!/bin/sh\nexec %s -F %s \"$@\"\n", ssh, file("ssh_config")), 0o755))
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", folder+":"+os.Getenv("PATH"))
	server := exec.Command(sshd, "-D", "-e", "-f", file("sshd_config"))
	server.Stderr = t.Output()
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Process.Kill(); _ = server.Wait() })
	for t.Context().Err() == nil {
		if c, err := net.Dial("tcp", "127.0.0.1:"+port); err == nil {
			_ = c.Close()
			return folder
		}
		time.Sleep(20 * time.Millisecond)
	}
	t.Fatal("sshd does not listen")
	return ""
}
