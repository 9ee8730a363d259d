package main

import (
	"fmt"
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
