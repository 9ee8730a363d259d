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

	"github.com/plimsoll/plimsoll/test/support/golden"
)

// The page is written from the commands themselves: "make golden" rewrites it.
func TestReferenceOfFlags(t *testing.T) {
	root := (&app{}).rootCommand()
	commands := slices.DeleteFunc(slices.Clone(root.Commands()), func(c *cobra.Command) bool { return c.Hidden })
	rows := flagRows(commands)
	var b strings.Builder
	b.WriteString(referenceHead)
	for _, c := range commands {
		fmt.Fprintf(&b, "\n### %s\n`plimsoll %s`\n%s", c.Name(), c.Use, flagTable(rows[c.Name()]))
		delete(rows, c.Name())
	}
	b.WriteString("\n## Shared flags\n" + sharedFlags(rows))
	b.WriteString("\nCommands that use a cluster also take the flags of kubectl, which `plimsoll options` explains:\n")
	kubectlFlags().VisitAll(func(f *pflag.Flag) { fmt.Fprintf(&b, "`%s`\n", spelled(f)) })
	b.WriteString(settingsHead)
	markRare(root)
	root.PersistentFlags().VisitAll(func(f *pflag.Flag) {
		key := "none"
		if slices.Contains(settingsKeys(), f.Name) {
			key = "`" + f.Name + "`"
		}
		fmt.Fprintf(&b, "%s`%s`|%s|\n", flagRow(f), variableOf(f.Name), key)
	})
	b.WriteString(referenceEnd)
	golden.Check(t, "../../docs/flags.md", b.String())
}

const (
	referenceHead = "# Commands, flags and settings\n\n" +
		"<!-- Written by cmd/plimsoll/reference_test.go. Change the help texts, and run: make golden -->\n\n" +
		"`plimsoll COMMAND --help` adds examples and exit codes. See also [what each command is for](commands.md).\n" +
		"\n## Commands\n" +
		"Flags that several commands take, such as `--path` and `--live`, are under [Shared flags](#shared-flags).\n" +
		"The help leaves out the flags that are marked as rare.\n" +
		"Where a table shows `-o FORMAT` in capitals, you can repeat the flag, and save to a file with `-o FORMAT=FILE`.\n"
	settingsHead = "\n## Settings and environment variables\n" +
		"Every command takes these flags. A flag overrides its variable, and the variable overrides the key in settings.yaml.\n" +
		"On Linux, that file is `~/.config/plimsoll/settings.yaml`.\n\n|Flag|Meaning|Variable|Key|\n|---|---|---|---|\n"
	referenceEnd = "\n`NO_COLOR` also turns colours off. `PLIMSOLL_RELEASES` names a mirror for downloading Plimsoll's releases.\n" +
		"[Pull requests](git.md#pull-requests) use `GITHUB_TOKEN`, `GH_TOKEN`, `GITLAB_TOKEN`, `GITHUB_API_URL` and `CI_API_V4_URL`.\n" +
		"`DOCKER_HOST`, `DOCKER_CONTEXT`, `DOCKER_CONFIG`, `DOCKER_TLS_VERIFY` and `DOCKER_CERT_PATH` work as for `docker`.\n"
)

func flagTable(rows []string) string {
	if len(rows) == 0 {
		return ""
	}
	return "\n|Flag|Meaning|\n|---|---|\n" + strings.Join(rows, "\n") + "\n"
}

// sharedFlags has a table for each set of commands that share more than two flags, and one for the remaining flags.
func sharedFlags(rows map[string][]string) string {
	var b strings.Builder
	var others []string
	for _, names := range slices.Sorted(maps.Keys(rows)) {
		if len(rows[names]) > 2 {
			b.WriteString("\n### Flags of " + names + "\n" + flagTable(rows[names]))
			continue
		}
		for _, row := range rows[names] {
			others = append(others, row+names+"|\n")
		}
	}
	slices.Sort(others)
	return b.String() + "\n### Other shared flags\n\n|Flag|Meaning|Commands|\n|---|---|---|\n" + strings.Join(others, "")
}

// flagRows are grouped by the commands that take the flag. A flag with two meanings has two rows.
func flagRows(commands []*cobra.Command) map[string][]string {
	kubectl, takers := kubectlFlags(), map[string][]string{}
	for _, c := range commands {
		markRare(c)
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if (!f.Hidden || isRare(f)) && kubectl.Lookup(f.Name) == nil {
				takers[flagRow(f)] = append(takers[flagRow(f)], c.Name())
			}
		})
	}
	rows := map[string][]string{}
	for _, row := range slices.Sorted(maps.Keys(takers)) {
		names := strings.Join(takers[row], ", ")
		rows[names] = append(rows[names], row)
	}
	return rows
}

func spelled(f *pflag.Flag) string {
	return strings.TrimSuffix("--"+f.Name+", -"+f.Shorthand, ", -")
}

func flagRow(f *pflag.Flag) string {
	value, text := pflag.UnquoteUsage(f)
	if !slices.Contains([]string{"0", "0s", "false", "[]"}, cmp.Or(f.DefValue, "0")) {
		text += " (default: " + f.DefValue + ")"
	}
	text = map[string]string{
		clusterFlags: "Kubernetes: ", besideFlags: "[autoscaler trial](compat.md#a-trial-with-the-autoscalers): ",
	}[headingOf(f)] + text
	if isRare(f) {
		text = "Rare: " + text
	}
	markdown := strings.NewReplacer(
		"FORMAT to print, or FORMAT=FILE to save; can be repeated. Formats: ", "", "can be repeated", "repeatable",
		"without a file: ", "without --file: ", "restricted features", "[restricted features](operator.md#permissions)",
		"|", `\|`, "<", "&lt;", "*", `\*`, `\`, `\\`)
	return fmt.Sprintf("|`%s`|%s|", strings.TrimSpace(spelled(f)+" "+value), markdown.Replace(text))
}

// markRare notes on each rare flag of c that it is rare.
func markRare(c *cobra.Command) {
	for _, name := range rareFlags()[c.Name()] {
		marks := map[string][]string{"rare": nil}
		maps.Copy(marks, c.Flag(name).Annotations)
		c.Flag(name).Annotations = marks
	}
}

func isRare(f *pflag.Flag) bool {
	_, marked := f.Annotations["rare"]
	return marked
}
