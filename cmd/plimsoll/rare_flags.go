package main

import (
	"slices"

	"github.com/spf13/cobra"
)

// rareFlags are those that hardly anybody needs, by command. Only docs/flags.md lists them.
func rareFlags() map[string][]string {
	history := []string{"prometheus-allow-partial", "request-histogram"}
	trials := append([]string{"agents", "guard", "kubelet-insecure-tls", "listen", "restore-timeout"}, history...)
	return map[string][]string{
		"plimsoll": {"no-color"},
		"check":    append([]string{"hosts-label", "labels", "target-branch"}, trials...),
		"tune":     append([]string{"coexistence-hold", "coexistence-ramp", "start", "vpa-round"}, trials...),
		"capacity": trials,
		"envelope": append([]string{"rate"}, trials...),
		"verify":   history,
		"scan":     {"prometheus-allow-partial"},
		"watch":    {"prometheus-allow-partial"},
		"init":     history,
		"compat":   {"vpa-wait"},
		"replay":   append([]string{"decimal", "metric-delay", "sync-period"}, history...),
		"load":     {"hdr-log"},
	}
}

// idleFlags do nothing for their command, or are refused with a reason. The command takes them only because it
// shares its flags with tune.
func idleFlags() map[string][]string {
	return map[string][]string{"check": {"exec"}, "capacity": {"exec"}, "envelope": {"live"}}
}

// hideFlags takes them out of the help and the completion. They keep working.
func hideFlags(root *cobra.Command) {
	for _, c := range append([]*cobra.Command{root}, root.Commands()...) {
		for _, name := range slices.Concat(rareFlags()[c.Name()], idleFlags()[c.Name()]) {
			c.Flag(name).Hidden = true
		}
	}
}
