package subject

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/session/release"
)

// NoVersionBefore is the value of --before that has a release judged alone.
const NoVersionBefore = "none"

// The names of a version before, as a result has them.
const (
	DeployedVersion = "the deployed version"
	TargetBranch    = "the target branch"
	versionBefore   = "the version before"
)

// Before is the version with which a check compares. The zero value is none.
type Before struct {
	// Name says which version it is, such as DeployedVersion. It is empty if there is none.
	Name string
	// Config and Subject open that version. Subject has the load and the SLOs of the tested version.
	Config  Config
	Subject Subject
	// ChangedKeys are the keys in which the scenario file differs from the file of that version.
	ChangedKeys []string
}

// ReadBefore returns the version before the one in now. path is the scenario file of that version, or the folder of
// its checkout, and images are those that it runs. Without a path, a release is compared with the deployed version.
func (r *Reader) ReadBefore(ctx context.Context, path string, images []string, now Subject) (b Before, err error) {
	isRelease := r.Next != nil && (r.Next.Workload != nil || len(r.Next.Images) > 0)
	switch {
	case len(images) > 0 && (!isRelease || path == NoVersionBefore):
		return b, fault.BadInput(fmt.Errorf("--before-image needs manifests or --set-image, and no --before %s",
			NoVersionBefore))
	case path == NoVersionBefore, path == "" && !isRelease:
		return b, nil
	case now.File.Job != nil:
		r.Tell.Notice("--before is not used: a Job is judged by its duration alone")
		return b, nil
	case now.InCluster() && !isRelease:
		r.Tell.Notice("--before is not used: name the new version with its manifests, or with --set-image")
		return b, nil
	}
	file := path
	var checkout string
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		checkout = path
		file = inCheckout(checkout, now.Path)
	} else if err != nil && path != "" && now.InCluster() {
		return b, fault.BadInput(fmt.Errorf("--before: %w; name the folder of the target branch's checkout", err))
	}
	if now.InCluster() {
		b = r.releaseBefore(ctx, checkout, images, now)
	} else if b, err = r.serviceBefore(ctx, cmp.Or(file, path), now); err != nil {
		return b, err
	}
	b.ChangedKeys = changedKeys(file, now.Text)
	return b, nil
}

// inCheckout returns where another checkout has the file at path, or "" if that checkout lacks it.
func inCheckout(checkout, path string) string {
	if here, err := os.Getwd(); err == nil && filepath.IsAbs(path) {
		path, _ = filepath.Rel(here, path) // both are absolute
	}
	there := filepath.Join(checkout, path)
	if _, err := os.Stat(there); err != nil || checkout == "" {
		return ""
	}
	return there
}

// serviceBefore returns the local or Docker service of the scenario file at path, under the load of now.
func (r *Reader) serviceBefore(ctx context.Context, path string, now Subject) (Before, error) {
	file, _, err := r.Files().Read(path)
	if err != nil {
		return Before{}, fmt.Errorf("--before: %w", err)
	}
	if file.Workload.Kind != now.File.Workload.Kind {
		r.Tell.Notice(fmt.Sprintf("--before is not used: %s has a workload of kind %s, and this file one of kind %s",
			path, file.Workload.Kind, now.File.Workload.Kind))
		return Before{}, nil
	}
	if image := SharedImage(ctx, file.Workload, now.File.Workload); image != "" {
		r.Tell.Notice("--before is not used: both versions name the image " + image +
			". If the versions differ, their images need different names (docs/docker.md)")
		return Before{}, nil
	}
	r.Secrets = r.Secrets.With(file.Secrets())
	now.Path = path
	now.File.Workload = file.Workload
	now.File.Traffic.URL = file.Traffic.URL
	return Before{Name: versionBefore, Config: r.Config, Subject: now}, nil
}

// releaseBefore returns the version in the manifests of checkout, or else the deployed one. checkout may be empty.
func (r *Reader) releaseBefore(ctx context.Context, checkout string, images []string, now Subject) Before {
	b := Before{Name: TargetBranch, Config: r.Config, Subject: now}
	if given, isWhole := r.releaseIn(checkout, images); isWhole {
		b.Config.Release = given
		b.Config.File = cmp.Or(inCheckout(checkout, now.Path), now.Path) // for what it brings along
		read, err := b.Config.ReadRelease(ctx, func(string) {})
		if err == nil {
			b.Config = read
			return b
		}
		r.Tell.Notice("warning: the deployed version stands in for the target branch, whose manifests can't be " +
			"used: " + err.Error())
	}
	b.Name = DeployedVersion
	b.Config.Cluster.Next = r.Next.AsDeployed()
	return b
}

// releaseIn returns the tested release as another checkout has it, with other images. isWhole is false if that checkout
// lacks a part of the manifests, or if the tested release has images that nothing replaces.
func (c Config) releaseIn(checkout string, images []string) (_ release.Config, isWhole bool) {
	there := func(path string) string { return inCheckout(checkout, path) }
	r := c.Release
	r.Images = images
	r.Manifests = lists.Map(r.Manifests, there)
	r.Values = slices.DeleteFunc(lists.Map(r.Values, there), func(path string) bool { return path == "" })
	r.With = lists.Map(r.With, func(value string) string {
		if info, err := os.Stat(value); err != nil || (info.IsDir() && filepath.Base(value) == value) {
			return value // it names a workload
		}
		return cmp.Or(there(value), value)
	})
	lacksImages := len(images) == 0 && len(c.Release.Images) > 0
	return r, !lacksImages && !slices.Contains(r.Manifests, "")
}
