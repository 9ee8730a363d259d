package main

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// The page is written from the commands themselves: "make golden" rewrites it.
func TestReferenceOfFlags(t *testing.T) {
	root := (&app{}).rootCommand()
	commands := slices.DeleteFunc(slices.Clone(root.Commands()), func(c *cobra.Command) bool { return c.Hidden })
	own, shared := flagRows(commands)
	var b strings.Builder
	b.WriteString(referenceHead)
	for _, c := range commands {
		fmt.Fprintf(&b, "\n### %s\n`plimsoll %s`: %s.\n", c.Name(), c.Use, c.Short)
		if rows := own[c.Name()]; rows != "" {
			b.WriteString("\n|Flag|Meaning|\n|---|---|\n" + rows)
		}
	}
	b.WriteString("\n## Shared flags\n\n### Flags of " + measuringCommands + "\n\n|Flag|Meaning|\n|---|---|\n" + own[measuringCommands])
	b.WriteString("\n### Other shared flags\n\n|Flag|Meaning|Commands|\n|---|---|---|\n" + shared)
	b.WriteString("\nCommands that use a cluster also take the flags of kubectl, which `plimsoll options` explains:\n")
	kubectlFlags().VisitAll(func(f *pflag.Flag) { fmt.Fprintf(&b, "`%s`\n", spelled(f)) })
	b.WriteString(settingsHead)
	root.PersistentFlags().VisitAll(func(f *pflag.Flag) {
		key := "none"
		if slices.Contains(settingsKeys(), f.Name) {
			key = "`" + f.Name + "`"
		}
		fmt.Fprintf(&b, "%s`%s`|%s|\n", flagRow(f), variableOf(f.Name), key)
	})
	b.WriteString(referenceEnd)
	golden(t, "../../../docs/flags.md", b.String())
}

const (
	referenceHead = "# Commands, flags and settings\n\n" +
		"<!-- Written by cmd/plimsoll/reference_test.go. Change the help texts, and run: make golden -->\n\n" +
		"`plimsoll COMMAND --help` adds examples and exit codes. The [scenario file](scenario-file.md) has its own reference.\n" +
		"[Upgrading](upgrade.md) lists the deprecated flags.\n\n## Commands\n" +
		"Flags that several commands take, such as `--path` and `--live`, are under [Shared flags](#shared-flags).\n" +
		"Where a table shows `-o FORMAT` in capitals, you can repeat the flag, and save to a file with `-o FORMAT=FILE`.\n"
	settingsHead = "\n## Settings and environment variables\n" +
		"Every command takes these flags. A flag overrides its variable, and the variable overrides the key in settings.yaml.\n" +
		"On Linux, that file is `~/.config/plimsoll/settings.yaml`.\n\n|Flag|Meaning|Variable|Key|\n|---|---|---|---|\n"
	referenceEnd = "\n`NO_COLOR` also turns colours off. The [pipelines](ci.md) of `init --ci` set `PLIMSOLL_VERSION`, `PLIMSOLL_FROM` and\n" +
		"`PLIMSOLL_RELEASES` for their install step. Of these three, Plimsoll itself reads only `PLIMSOLL_RELEASES`, the address of a mirror\n" +
		"for downloading its Linux release. `DOCKER_HOST` and `DOCKER_CONTEXT` choose the [container engine](docker.md#the-engine).\n"
)

// measuringCommands share so many flags that they get a table of their own.
const measuringCommands = "check, tune, capacity, envelope"

// flagRows are those of each command alone, and those that commands share. A flag with two meanings has two rows.
func flagRows(commands []*cobra.Command) (own map[string]string, shared string) {
	kubectl, takers := kubectlFlags(), map[string][]string{}
	for _, c := range commands {
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if !f.Hidden && kubectl.Lookup(f.Name) == nil {
				takers[flagRow(f)] = append(takers[flagRow(f)], c.Name())
			}
		})
	}
	own = map[string]string{}
	for _, row := range slices.Sorted(maps.Keys(takers)) {
		if names := strings.Join(takers[row], ", "); len(takers[row]) == 1 || names == measuringCommands {
			own[names] += row + "\n"
		} else {
			shared += row + names + "|\n"
		}
	}
	return own, shared
}

func spelled(f *pflag.Flag) string {
	return strings.TrimSuffix("--"+f.Name+", -"+f.Shorthand, ", -")
}

func flagRow(f *pflag.Flag) string {
	value, text := pflag.UnquoteUsage(f)
	if !slices.Contains([]string{"0", "0s", "false", "[]"}, cmp.Or(f.DefValue, "0")) {
		text += " (default: " + f.DefValue + ")"
	}
	markdown := strings.NewReplacer("kubernetes: ", "in a cluster: ", "autoscalers: ", "in the [autoscaler trial](compat.md#a-trial-with-the-autoscalers) of --live: ",
		"FORMAT to print, or FORMAT=FILE to save; can be repeated. Formats: ", "formats to [print or save](#commands): ",
		"without a file: ", "without a scenario file: ", "restricted features", "[restricted features](operator.md#rights)",
		"|", `\|`, "<", "&lt;", "*", `\*`, `\`, `\\`)
	return fmt.Sprintf("|`%s`|%s|", strings.TrimSpace(spelled(f)+" "+value), markdown.Replace(text))
}
