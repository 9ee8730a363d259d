package subject

import (
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/scenarios"
)

// GivenFlags returns the flags that give a test a token or data, each after a space. They hold no secret.
func (c Config) GivenFlags() (flags string) {
	for _, h := range c.Headers {
		flags += shell.Flag("--header-from", h.flag)
	}
	if c.CloneVolumes {
		flags += " --clone-volumes"
	}
	return flags
}

// TuneCommand returns the command that searches after a check of s. The command names the same workload, and repeats
// the flags that its scenario file does not hold.
func (c Config) TuneCommand(s Subject, namespace string) string {
	return c.commandLine("tune", s, namespace)
}

// commandLine returns a command with this name for the workload of s, with the flags that the file of s does not hold.
func (c Config) commandLine(name string, s Subject, namespace string) string {
	command := "plimsoll " + name + c.Release.Arguments()
	if c.Selector != "" {
		command += " -l " + shell.Word(c.Selector) + " --entry"
	}
	switch {
	case c.Docker.Given():
		command += " " + c.Docker.arguments()
	case s.File.Workload.Kind == scenarios.Kubernetes:
		command = strings.TrimSpace(command+" "+c.Object) + c.Cluster.Flags(namespace)
	}
	command += shell.Flag("--allow", strings.Join(c.Cluster.Allow, ","))
	command += shell.Flag("--keep", strings.Join(c.Keep, ","))
	command += c.Prometheus.Flags() + shell.Flag("--file", c.File)
	command += c.GivenFlags()
	if s.Unsaved && s.Launch != nil { // the new file has production's peak
		command += shell.Flag("--rate", c.Rate)
	}
	if !s.Unsaved {
		for _, path := range c.Paths {
			command += shell.Flag("--path", path)
		}
		command += shell.Flag("--rate", c.Rate)
		if c.MaxDuration > 0 {
			command += shell.Flag("--max-duration", c.MaxDuration.String())
		}
		for _, slo := range c.SLOs {
			command += shell.Flag("--slo", slo)
		}
	}
	return command
}
