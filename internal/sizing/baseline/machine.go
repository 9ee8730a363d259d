package baseline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/trial"
)

// OtherMachine says why figures of one machine say nothing of another: processor or number of cores differ or are unknown.
// "" if they are the same. Kernel and memory may differ.
func OtherMachine(a, b trial.Machine) string {
	switch {
	case !SameKind(a, b):
		return fmt.Sprintf("%s, and %s", MachineText(a), MachineText(b))
	case a.CPU == "":
		return "the kind of its processor is not known"
	}
	return ""
}

// SameKind is true for two clusters if they share a type of node: nodes come and go, and each type has its own cores.
func SameKind(a, b trial.Machine) bool {
	nodes := a.Kernel == "" && b.Kernel == "" && a.CPU != ""
	return common(a.OS, b.OS) && common(a.Arch, b.Arch) && common(a.CPU, b.CPU) && (nodes || a.Cores == b.Cores)
}

// MachineText names what SameKind compares.
func MachineText(m trial.Machine) string {
	cpu := cmp.Or(m.CPU, "a processor that is not known")
	return fmt.Sprintf("%s, %d cores, %s", cpu, m.Cores, m.Arch)
}

// common is true if two lists, joined by commas, share a text, or both are empty.
func common(a, b string) bool {
	all := strings.Split(b, ", ")
	return slices.ContainsFunc(strings.Split(a, ", "), func(text string) bool { return slices.Contains(all, text) })
}
