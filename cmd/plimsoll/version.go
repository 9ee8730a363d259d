package main

import (
	"fmt"
	"regexp"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/kubernetes/image"
)

func (a *app) versionCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version",
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			_, err := fmt.Fprintln(a.Out, versionLine())
			return err
		},
	}
}

func versionLine() string {
	name := version()
	if !image.Released(name) {
		name += " (not a release)"
	}
	return fmt.Sprintf("plimsoll %s, %s, %s/%s", name, runtime.Version(), runtime.GOOS, runtime.GOARCH)
}

// buildVersion is set by the linker (-X main.buildVersion=…); empty in an ordinary go build.
var buildVersion string

// version is the linker's, else the module's, else "development".
func version() string {
	if buildVersion != "" {
		return buildVersion
	}
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Version != "" && info.Main.Version != "(devel)" {
		return info.Main.Version
	}
	return "development"
}

// stampedCommit is the commit that Go has noted in this program; empty if it has noted none.
func stampedCommit() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			if s.Key == "vcs.revision" {
				return s.Value
			}
		}
	}
	return ""
}

// commitIn is the commit at the end of a version that "git describe" or "go install" has made; empty if there is none.
func commitIn(version string) string {
	found := regexp.MustCompile(`(?:^|-g?)([0-9a-f]{7,})(?:[-+]dirty)?$`).FindStringSubmatch(version)
	if found == nil {
		return ""
	}
	return found[1]
}
