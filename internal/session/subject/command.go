package subject

import (
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/session/release"
)

// CommandLine is what the user has typed, after it was parsed. The saved test, the next command and the line for
// --resume are all made from it.
type CommandLine struct {
	Command   string
	Arguments []string
	Flags     shell.Options
}

// unrepeatable matches a value that may hold a password or a token, reads a pipe, or would be taken for a flag.
var unrepeatable = regexp.MustCompile(`://.*[@?]|^-|/dev/(stdin|fd/\d+)$`)

// Again returns the command line to which --resume can be added, or "" if that line may not be printed.
func (l CommandLine) Again() string {
	flags := l.Flags.Without("resume", "from", "start") // the last two say how a search begins
	words := slices.Clone(l.Arguments)
	for _, o := range flags.Without("header-from") { // the source of a header only looks like a secret
		words = append(words, o.Value)
	}
	isUnfit := func(word string) bool { return unrepeatable.MatchString(word) || redact.New(nil).Text(word) != word }
	hasSecret := len(flags.Without("token", "prometheus-header", "set", "set-string")) < len(flags)
	if hasSecret || slices.ContainsFunc(words, isUnfit) {
		return ""
	}
	return l.with(flags)
}

// Bind returns the command line of apply with --bind. It leaves out what may be secret.
func (l CommandLine) Bind() string {
	flags := l.Flags.Without("bind", "dry-run", "token", "password", "server")
	for i, o := range flags {
		if key, _, _ := strings.Cut(o.Value, "="); o.Name == "set" || o.Name == "set-string" {
			flags[i].Value = key + "=VALUE"
		}
	}
	return l.with(flags) + " --bind"
}

// Only returns the typed flags that have one of these names, with a variable in place of each secret.
func (l CommandLine) Only(names ...string) shell.Options {
	isOther := func(o shell.Option) bool { return !slices.Contains(names, o.Name) }
	return lists.Map(slices.DeleteFunc(slices.Clone(l.Flags), isOther), withoutSecret)
}

// PrometheusFlags are the names of the flags that say how to read a Prometheus.
var PrometheusFlags = strings.Fields("prometheus-url prometheus-header prometheus-selector prometheus-allow-partial " +
	"prometheus-token-file prometheus-user-file")

// with returns the command and its arguments for a shell, followed by these flags.
func (l CommandLine) with(flags shell.Options) string {
	words := append([]string{"plimsoll", l.Command}, lists.Map(l.Arguments, shell.Word)...)
	return strings.Join(words, " ") + flags.String()
}

// withoutSecret returns a flag with a variable in place of its value, if that value may be secret.
func withoutSecret(o shell.Option) shell.Option {
	switch {
	case o.Name == "prometheus-header":
		name := nameOfHeader(o.Value)
		return shell.Option{Name: o.Name, Value: name + ": ", Variable: release.VariableName("prometheus " + name)}
	case o.Name == "token", o.Name == "prometheus-url" && o.Value != withoutUser(o.Value):
		return shell.Option{Name: o.Name, Variable: release.VariableName(o.Name)}
	}
	return o
}

// GivenFlags returns the flags that give this workload's test a token or data. They hold no secret.
func (c Config) GivenFlags() shell.Options {
	flags := shell.Flag("header-from", lists.Map(c.Headers, func(h HeaderSource) string { return h.flag })...)
	if c.CloneVolumes {
		flags = append(flags, shell.Option{Name: "clone-volumes", IsBare: true})
	}
	return flags
}

// TuneCommand returns the command that searches after a check of s. The command names the same workload, and repeats
// the flags that its scenario file does not hold.
func (c Config) TuneCommand(s Subject, namespace string) string {
	c.Typed.Flags = c.Typed.Flags.Without("baseline", "before", "before-image", "diff", "fail-on", "max-time",
		"allow-other-machine", "target-branch", "labels", "hosts-label", "output")
	return c.commandLine("tune", s, namespace)
}

// commandLine returns a command with this name for the workload of s. It repeats every typed flag, except for the
// user's consent to this run, and the flags that a new scenario file holds.
func (c Config) commandLine(name string, s Subject, namespace string) string {
	flags := c.Typed.Flags.Without("yes", "live", "setup", "learn", "dry-run", "resume")
	if s.Unsaved {
		flags = flags.Without("path", "slo", "max-duration")
	}
	if s.Unsaved && s.Launch == nil { // the new file of a launch has production's peak
		flags = flags.Without("rate")
	}
	flags = lists.Map(flags, withoutSecret)
	flags = flags.Without("allow").With("allow", strings.Join(c.Cluster.Allow, ",")) // with the user's answers
	if c.Docker.Given() {
		return CommandLine{Command: name, Arguments: c.Typed.Arguments}.with(flags)
	}
	command := "plimsoll " + name + c.Release.Arguments()
	if c.Selector != "" {
		command += shell.Flag("l", c.Selector).String() + " --entry"
	}
	if s.InCluster() {
		command = strings.TrimSpace(command+" "+c.Object) + c.Cluster.ContextFlags(namespace)
	}
	// The run has resolved these flags, for example to one workload of a folder.
	flags = flags.Without("values", "set", "set-string", "release", "set-image", "with", "entry", "selector",
		"namespace", "context", "kubeconfig", "file", "header-from", "clone-volumes")
	return command + append(flags.With("file", c.File), c.GivenFlags()...).String()
}
