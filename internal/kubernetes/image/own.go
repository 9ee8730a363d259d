package image

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/plimsoll/plimsoll/internal/display/shell"
)

// mainPackage is plimsoll's.
const mainPackage = "github.com/plimsoll/plimsoll/cmd/plimsoll"

// archiveName begins the name of the image in an archive. No registry has it.
const archiveName = "localhost/plimsoll:"

// Own is the image of plimsoll, packed for one or more architectures.
type Own struct {
	images []v1.Image
	// Architectures in the order of the programs.
	Architectures []string
	// Other is the version of a program that was built from another source than the running one; empty if none was. Runs refuse
	// such an image.
	Other string
}

// Running returns this program.
func Running(version string) (Program, error) {
	path, err := os.Executable()
	if err != nil {
		return Program{}, fmt.Errorf("find the running program: %w", err)
	}
	p, err := ReadProgram(path)
	p.Version = version
	return p, err
}

// PackOwn packs the builds of plimsoll at paths, or the running one if there are none. It refuses one that can't run on a node, and
// gives the commands that build the right one.
func PackOwn(running Program, paths ...string) (Own, error) {
	if len(paths) == 0 {
		paths = []string{running.Path}
	}
	var own Own
	for _, path := range paths {
		p, err := ReadProgram(path)
		switch {
		case err != nil:
			return Own{}, err
		case p.Build.Path != mainPackage:
			return Own{}, fmt.Errorf("%s is not plimsoll, but %s", path, p.Build.Path)
		case p.unfit() != "":
			return Own{}, fmt.Errorf("%s can't run on the nodes: %s.\n%s", path, p.unfit(), howToBuild(running, checkout()))
		case slices.Contains(own.Architectures, p.Arch):
			return Own{}, fmt.Errorf("%s is the second program for %s; give one for each architecture", path, p.Arch)
		case p.Build.Main.Version != running.Build.Main.Version:
			own.Other = p.Build.Main.Version
		}
		image, err := Pack(p, "plimsoll")
		if err != nil {
			return Own{}, err
		}
		own.images, own.Architectures = append(own.images, image), append(own.Architectures, p.Arch)
	}
	return own, nil
}

// howToBuild gives the command that builds the source of the running program for the nodes. source is its folder; empty: not known.
func howToBuild(running Program, source string) string {
	const then = "  Then run this command again"
	cross := "CGO_ENABLED=0 GOOS=linux GOARCH=" + running.Arch
	where, flags := " in the checkout", ""
	if source != "" {
		where, flags = "", shell.Flag("-C", source)
	}
	if running.Version != running.Build.Main.Version { // the linker has set it, and a run refuses an image of another
		flags += " -ldflags '-X main.buildVersion=" + running.Version + "'"
	}
	module, downloaded := mainPackage+"@"+running.Build.Main.Version, running.Build.Main.Sum != ""
	switch {
	case downloaded && running.OS == "linux":
		return fmt.Sprintf("  Install a static one:\n    CGO_ENABLED=0 go install %s\n%s, without --binary.", module, then)
	case downloaded:
		return fmt.Sprintf("  Build one for Linux, with the GOARCH of your nodes:\n    %s go install %s\n%s with --binary \"$(go env GOPATH)/bin/linux_%s/plimsoll\"",
			cross, module, then, running.Arch)
	}
	return fmt.Sprintf("  Build a static one%s, with the GOARCH of your nodes:\n    %s go build%s -o \"$HOME/plimsoll-linux\" ./cmd/plimsoll\n%s with --binary \"$HOME/plimsoll-linux\"",
		where, cross, flags, then)
}

// checkout is the folder that this program was built in; empty if it is gone, or the build left its paths out.
func checkout() string {
	_, file, _, _ := runtime.Caller(0)
	return checkoutOf(file)
}

// checkoutOf takes the path that this file had in the build.
func checkoutOf(file string) string {
	folder := filepath.Join(file, "..", "..", "..", "..")
	if _, err := os.Stat(filepath.Join(folder, "go.mod")); err != nil || !filepath.IsAbs(folder) {
		return ""
	}
	return folder
}

// ParseTarget reads REGISTRY/NAME or REGISTRY/NAME:TAG; the tag is the version unless one is given. It asks for the registry, so that
// nothing goes to Docker Hub by mistake.
func ParseTarget(target, version string) (name.Tag, error) {
	tag, err := name.NewTag(target, name.WithDefaultRegistry(""), name.WithDefaultTag(tagOf(version)))
	if err != nil || tag.RegistryStr() == "" || strings.Contains(target, "://") {
		return name.Tag{}, fmt.Errorf("%q given; allowed: REGISTRY/NAME or REGISTRY/NAME:TAG in lower case, such as registry.example.com/tools/plimsoll", target)
	}
	return tag, nil
}

// Push returns the name to run. It has the digest, since a node keeps what it once pulled under a tag.
func (o Own) Push(ctx context.Context, tag name.Tag) (string, error) {
	digest, err := Push(ctx, tag, o.images...)
	return tag.Name() + "@" + digest, err
}

// Write writes an archive, and returns the name to run. The tag tells builds of one version apart, so that a node with an older
// archive does not run that.
func (o Own) Write(path, version string) (string, error) {
	if len(o.images) != 1 {
		return "", errors.New("an archive holds one architecture; give one program, or push to a registry")
	}
	digest, err := o.images[0].ConfigName()
	if err != nil {
		return "", err
	}
	reference := archiveName + tagOf(version) + "-" + digest.Hex[:12]
	tag, err := name.NewTag(reference)
	if err != nil {
		return "", err
	}
	return reference, WriteArchive(path, tag, o.images[0])
}
