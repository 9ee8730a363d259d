package kubernetes

import (
	"fmt"
	"os"
	"strings"

	"github.com/prometheus/procfs"

	"github.com/plimsoll/plimsoll/internal/process/proc"
)

// processIdentity is boot, PID namespace and start time.
func processIdentity(pid int) (identity string, ok bool) {
	boot, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil {
		return "", false
	}
	namespace, err := os.Readlink("/proc/self/ns/pid")
	if err != nil {
		return "", false
	}
	stat, err := proc.Read(proc.Folder(pid), procfs.Proc.Stat)
	if err != nil || stat.State == "Z" {
		return "", false
	}
	return fmt.Sprintf("%s %s %d", strings.TrimSpace(string(boot)), namespace, stat.Starttime), true
}

// machine is what processes of one machine and PID namespace share.
func machine(identity string) string {
	bootAndNamespace, _, _ := strings.CutLast(identity, " ")
	return bootAndNamespace
}
