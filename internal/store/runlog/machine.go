package runlog

import (
	"bytes"
	"os"
	"runtime"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// ThisMachine leaves empty what it can't read.
func ThisMachine() trial.Machine {
	m := trial.Machine{OS: runtime.GOOS, Arch: runtime.GOARCH, Cores: runtime.NumCPU()}
	if b, err := os.ReadFile("/proc/sys/kernel/osrelease"); err == nil {
		m.Kernel = strings.TrimSpace(string(b))
	}
	if text, err := os.ReadFile("/proc/cpuinfo"); err == nil {
		m.CPU = cpuModel(text)
	}
	if text, err := os.ReadFile("/proc/meminfo"); err == nil {
		if kib, err := strconv.ParseInt(strings.TrimSuffix(procField(text, "MemTotal"), " kB"), 10, 64); err == nil {
			m.Memory = scenarios.Bytes(kib) * scenarios.KiB
		}
	}
	switch {
	case exists("/sys/fs/cgroup/cgroup.controllers"):
		m.Cgroup = 2
	case exists("/sys/fs/cgroup/memory"):
		m.Cgroup = 1
	}
	return m
}

// cpuModel is the name of the first processor; arm64 has only numbers (arch/arm64/kernel/cpuinfo.c, c_show).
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

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
