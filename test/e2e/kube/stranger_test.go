package kube

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// The first commands of the docs need only the role edit, and do no harm whatever happens to them. See ../stranger.sh.
// With -vm the service runs on the node with systemd and cgroup v2: make e2e-v2 ONLY=TestStranger.
func TestStranger(t *testing.T) {
	tier.E2E(t)
	t.Parallel() // nothing is measured
	c := shared.Start(t)
	c.Plimsoll(t, built.Program(t, "cmd/plimsoll"))
	program := ownProgram(t)
	work := t.TempDir()
	t.Cleanup(func() {
		_ = c.Clients.CoreV1().Namespaces().Delete(context.Background(), "shop", metav1.DeleteOptions{})
	})
	do := func(step string) {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), "../stranger.sh", step)
		cmd.Env = append(c.Environment(), "WORK="+work, "XDG_CONFIG_HOME="+work, "PLIMSOLL_BIN="+program, "WEB="+kube.PlimsollImage, fmt.Sprint("KILLS=", *strangerKills))
		if shared.VM {
			cmd.Env = append(cmd.Env, "NODE="+c.VM)
		}
		out, err := cmd.CombinedOutput()
		t.Logf("%s:\n%s", step, out)
		if err != nil {
			t.Fatalf("%s: %v", step, err)
		}
	}
	do("prepare")
	do("image")
	do("missing") // nobody has loaded it yet
	c.LoadArchive(t, filepath.Join(work, "plimsoll.tar"))
	do("kills")
	if tier.RunsProofs() {
		do("whole")
	}
}

// ownProgram is plimsoll with some bytes appended, so that its image has a name that no other test has loaded.
func ownProgram(t *testing.T) string {
	t.Helper()
	program, err := os.ReadFile(built.Program(t, "cmd/plimsoll"))
	path := filepath.Join(t.TempDir(), "plimsoll")
	if err == nil {
		err = os.WriteFile(path, append(program, path...), 0o755)
	}
	if err != nil {
		t.Fatal(err)
	}
	return path
}
