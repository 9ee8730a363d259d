package ci

import (
	"cmp"
	"fmt"
	"strings"
)

// Repository is the Git address of Plimsoll.
const Repository = "https://github.com/plimsoll/plimsoll"

// Install says where a stage gets Plimsoll from.
type Install struct {
	// From is a Git address, or the URL or the path in the user's repository of a .tar.gz that holds the program. Empty: a published release.
	From string
	// Version is the tag of the release, or the commit or tag to build. Empty: the default branch of From.
	Version string
}

// compiles reports whether a stage builds Plimsoll from its source.
func (i Install) compiles() bool {
	path, _, _ := strings.Cut(i.From, "?")
	return i.From != "" && !strings.HasSuffix(path, ".tar.gz")
}

// steps are the script that leaves the program in .plimsoll/, its variables as lines of YAML, and an image that can run it.
func (i Install) steps() (script, variables, image string) {
	image = "buildpack-deps:bookworm # or any other that builds your service and has git and curl"
	switch {
	case i.From == "":
		variables = fmt.Sprintf("PLIMSOLL_VERSION: %s\nPLIMSOLL_RELEASES: %s/releases/download",
			i.Version, Repository)
		return part("install_release.sh"), variables, image
	case i.compiles():
		return part("install_git.sh"),
			fmt.Sprintf("PLIMSOLL_FROM: %q # a Git address\nPLIMSOLL_VERSION: %q # the commit, tag or branch to build",
				i.From, cmp.Or(i.Version, "HEAD")),
			"golang:1.27-bookworm # or any other that builds your service and has git and Go"
	}
	variables = fmt.Sprintf("PLIMSOLL_FROM: %q # a .tar.gz that holds plimsoll", i.From)
	return part("install_package.sh"), variables, image
}
