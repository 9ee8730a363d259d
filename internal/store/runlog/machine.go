package runlog

import (
	"bytes"
	"os"
	"runtime"
	"strings"

	"github.com/prometheus/procfs"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// ThisMachine leaves empty what it can't read.
func ThisMachine() trial.Machine {
	m := trial.Machine{OS: runtime.GOOS, Arch: runtime.GOARCH, Cores: runtime.NumCPU()}
	if mount, err := procfs.NewDefaultFS(); err == nil {
		release, _ := mount.SysctlStrings("kernel.osrelease")
		m.Kernel = strings.Join(release, " ")
		if memory, err := mount.Meminfo(); err == nil && memory.MemTotalBytes != nil {
			m.Memory = scenarios.Bytes(*memory.MemTotalBytes)
		}
	}
	if text, err := os.ReadFile("/proc/cpuinfo"); err == nil {
		m.CPU = cpuModel(text)
	}
	switch {
	case input.Exists("/sys/fs/cgroup/cgroup.controllers"):
		m.Cgroup = 2
	case input.Exists("/sys/fs/cgroup/memory"):
		m.Cgroup = 1
	}
	return m
}

// cpuModel is the name of the first processor; arm64 has only numbers (arch/arm64/kernel/cpuinfo.c, c_show),
// which procfs does not read.
func cpuModel(text []byte) string {
	if name := procField(text, "model name"); name != "" {
		return name
	}
	implementer, part := procField(text, "CPU implementer"), procField(text, "CPU part")
	if implementer == "" || part == "" {
		return ""
	}
	return "ARM implementer " + implementer + " part " + part
}

// procField returns the value of the first "name : value" line.
func procField(text []byte, name string) string {
	for line := range bytes.Lines(text) {
		key, value, ok := strings.Cut(string(line), ":")
		if ok && strings.TrimSpace(key) == name {
			return strings.TrimSpace(value)
		}
	}
	return ""
}
