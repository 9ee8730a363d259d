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
	b.WriteString("\n## Shared flags\n\n|Flag|Meaning|Commands|\n|---|---|---|\n" + shared)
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
		"`plimsoll COMMAND --help` adds examples and exit codes. \"The file\" is the [scenario file](scenario-file.md).\n" +
		"[Upgrading](upgrade.md) lists the deprecated flags.\n\n## Commands\n" +
		"Each table has the flags of that command alone. [Shared flags](#shared-flags) has the others, such as `--path` and `--live`.\n"
	settingsHead = "\n## Settings and environment variables\n" +
		"Every command takes these flags. A flag overrides its variable, and the variable overrides the key in settings.yaml.\n" +
		"On Linux, that file is `~/.config/plimsoll/settings.yaml`.\n\n|Flag|Meaning|Variable|Key|\n|---|---|---|---|\n"
	referenceEnd = "\n`NO_COLOR` also turns colours off. The [pipelines](ci.md) of `init --ci` set `PLIMSOLL_VERSION`, `PLIMSOLL_FROM` and\n" +
		"`PLIMSOLL_RELEASES` for their install step. The program reads only `PLIMSOLL_RELEASES`: a mirror from which it downloads its\n" +
		"Linux release. `DOCKER_HOST` and `DOCKER_CONTEXT` choose the [container engine](docker.md#the-engine).\n"
)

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
		if names := takers[row]; len(names) == 1 {
			own[names[0]] += row + "\n"
		} else {
			shared += row + strings.Join(names, ", ") + "|\n"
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
	markdown := strings.NewReplacer("kubernetes: ", "in a cluster: ", "autoscalers: ", "in the trial with autoscalers: ",
		"|", `\|`, "<", "&lt;", "*", `\*`, `\`, `\\`)
	return fmt.Sprintf("|`%s`|%s|", strings.TrimSpace(spelled(f)+" "+value), markdown.Replace(text))
}
