package kube

import (
	"flag"
	"os"
	"testing"

	"github.com/plimsoll/plimsoll/test/kube"
)

// Flags of `make e2e-long`.
var (
	strangerKills = flag.Int("kills", 3, "how often the commands of the tutorial are killed")
	seed          = flag.Int64("seed", 0, "of the instants at which runs are killed; 0: one by the clock")
)

var shared kube.Shared

func TestMain(m *testing.M) {
	flag.BoolVar(&shared.VM, "vm", false, "add the node with systemd and cgroup v2 to the cluster that is started: make e2e-v2")
	flag.Parse()
	code := m.Run()
	shared.Close()
	os.Exit(code)
}
