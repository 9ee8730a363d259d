package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/scenarios"
)

const (
	ownFlags     = "Flags"
	clusterFlags = "Flags for a workload in a cluster"
	besideFlags  = "Flags for the last trial in a cluster, with the workload's HPA, VPA or KEDA active"
)

// listUnder puts these flags under a heading of the help.
func listUnder(heading string, f *pflag.FlagSet, names ...string) {
	for _, name := range names {
		_ = f.SetAnnotation(name, "heading", []string{heading}) // the tests show the help of each command
	}
}

func headingOf(f *pflag.Flag) string { return cmp.Or(cmp.Or(f.Annotations["heading"]...), ownFlags) }

// helpWidth is the width if the output is no terminal.
const helpWidth = 120

// kubectlFlags are on all commands that use a cluster; only "plimsoll options" explains them.
func kubectlFlags() *pflag.FlagSet {
	all := pflag.NewFlagSet("", pflag.ContinueOnError)
	kubernetes.Flags().AddFlags(all)
	sameHelp(all)
	return all
}

// printUsage writes what --help shows below the description: the commands, or the examples and flags of one.
func (a *app) printUsage(c *cobra.Command) error {
	var b strings.Builder
	if c.HasParent() {
		section(&b, "Examples", c.Example)
		section(&b, "Usage", "  "+c.UseLine())
		a.writeFlags(&b, c)
	} else {
		writeCommands(&b, c)
	}
	_, err := io.WriteString(c.OutOrStderr(), b.String())
	return err
}

// section writes nothing without text.
func section(b *strings.Builder, title, text string) {
	if text = strings.TrimRight(text, "\n"); text != "" {
		fmt.Fprintf(b, "%s:\n%s\n\n", title, text)
	}
}

func writeCommands(b *strings.Builder, root *cobra.Command) {
	for _, group := range root.Groups() {
		fmt.Fprintf(b, "%s:\n", group.Title)
		for _, c := range root.Commands() {
			if c.GroupID == group.ID {
				fmt.Fprintf(b, "  %-*s  %s\n", root.Commands()[0].NamePadding(), c.Name(), c.Short)
			}
		}
		fmt.Fprintln(b)
	}
	section(b, "Examples", root.Example)
	fmt.Fprintf(b, `Exit codes:
  0  the limits passed
  1  an SLO is missed, no limits can meet it, or worse than the baseline
  2  bad usage or a bad file
  3  the result could not be measured or confirmed
  4  changes may be left behind; run the printed command

"%[1]s COMMAND --help" explains a command.
"%[1]s options" lists the flags that all commands take.
`, root.CommandPath())
}

// helpAll is a flag, and the annotation that lists the flags shown without it.
const helpAll = "help-all"

// shortenHelp lets --help show only these flags of c.
func shortenHelp(c *cobra.Command, flags ...string) {
	c.Annotations = map[string]string{helpAll: strings.Join(flags, " ")}
	c.Flags().BoolFunc(helpAll, "show the help with more flags; docs/flags.md also has those that hardly anybody needs",
		func(value string) error { return c.Flags().Set("help", value) })
}

// writeFlags leaves out the flags that "plimsoll options" explains.
func (a *app) writeFlags(b *strings.Builder, c *cobra.Command) {
	width := cmp.Or(newTerminal(a.Out, a.settings, a.lookupEnv).width, helpWidth)
	kubectl, usual := kubectlFlags(), strings.Fields(c.Annotations[helpAll])
	all := len(usual) == 0 || c.Flags().Changed(helpAll)
	for _, heading := range []string{ownFlags, clusterFlags, besideFlags} {
		flags := pflag.NewFlagSet("", pflag.ContinueOnError)
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if headingOf(f) == heading && kubectl.Lookup(f.Name) == nil && (all || slices.Contains(usual, f.Name)) {
				flags.AddFlag(f)
			}
		})
		section(b, heading, flagUsages(flags, width))
	}
	also := "--report-dir, --quiet and others"
	if c.Flags().Lookup("kubeconfig") != nil {
		also = "-n, --context and the other flags of kubectl"
	}
	fmt.Fprintf(b, "It also takes %s: see \"%s options\".\n", also, c.Root().CommandPath())
	if !all {
		fmt.Fprintf(b, "These are the usual flags. \"%s --%s\" lists more.\n", c.CommandPath(), helpAll)
	}
}

// flagUsages returns the help of the flags. It leaves out the "[=true|false]" that pflag writes after each boolean
// flag, which would narrow the column of the explanations.
func flagUsages(flags *pflag.FlagSet, width int) string {
	plain := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.VisitAll(func(f *pflag.Flag) {
		shown := *f
		if f.Value.Type() == "bool" {
			shown.Value = struct{ pflag.Value }{f.Value} // hides the method IsBoolFlag
		}
		plain.AddFlag(&shown)
	})
	return plain.FlagUsagesWrapped(width)
}

// optionsCommand explains the flags that the help of commands leaves out.
func (a *app) optionsCommand() *cobra.Command {
	return &cobra.Command{
		Use:    "options",
		Short:  "List the flags that all commands take",
		Hidden: true,
		Args:   cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			_, err := fmt.Fprintf(a.Out, "Flags of all commands:\n%s\nFlags of kubectl, for commands that talk to a cluster:\n%s",
				flagUsages(c.Root().PersistentFlags(), helpWidth), flagUsages(kubectlFlags(), helpWidth))
			return err
		},
	}
}

func unknownCommand(c *cobra.Command, given string) error {
	var names []string
	for _, sub := range c.Commands() {
		if !sub.Hidden {
			names = append(names, sub.Name())
		}
	}
	return usage(fmt.Errorf("there is no command %q%s; see %q", given, meant("", given, names), c.CommandPath()+" --help"))
}

func flagError(c *cobra.Command, err error) error {
	hint := ""
	if unknown, is := errors.AsType[*pflag.NotExistError](err); is && unknown.GetSpecifiedShortnames() == "" {
		var names []string
		c.Flags().VisitAll(func(f *pflag.Flag) {
			if !f.Hidden {
				names = append(names, f.Name)
			}
		})
		hint = meant("--", unknown.GetSpecifiedName(), names)
	}
	return usage(fmt.Errorf("%w%s; see %q", err, hint, c.CommandPath()+" --help"))
}

// meant suggests the nearest name; "" if none is near.
func meant(prefix, given string, names []string) string {
	if name, ok := scenarios.Nearest(given, names); ok {
		return fmt.Sprintf(" (did you mean %q?)", prefix+name)
	}
	return ""
}
