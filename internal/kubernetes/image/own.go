package image

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
)

const (
	module      = "github.com/plimsoll/plimsoll"
	mainPackage = module + "/cmd/plimsoll"
)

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

// PackOwn packs the builds of plimsoll at paths. It refuses one that can't run on a node.
func PackOwn(running Program, paths ...string) (Own, error) {
	var own Own
	for _, path := range paths {
		p, err := ReadProgram(path)
		switch {
		case err != nil:
			return Own{}, err
		case p.Build.Path != mainPackage:
			return Own{}, fmt.Errorf("%s is not plimsoll, but %s", path, p.Build.Path)
		case p.unfit() != "":
			return Own{}, fmt.Errorf("%s can't run on the nodes: %s; leave out --binary, and plimsoll gets the right program", path, p.unfit())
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

// WriteAs writes the first image as an archive for a container engine.
func (o Own) WriteAs(w io.Writer, reference string) error {
	tag, err := name.NewTag(reference)
	if err != nil {
		return err
	}
	return tarball.Write(tag, o.images[0], w)
}
