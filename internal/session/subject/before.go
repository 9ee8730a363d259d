package subject

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/session/release"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// NoVersionBefore is the value of --before that has a release judged alone.
const NoVersionBefore = "none"

// The names of a version before, as a result has them.
const (
	DeployedVersion = "the deployed version"
	BaseVersion     = "the base version"
)

// Before is the version with which a check compares. The zero value is none, and then its Name is empty.
type Before struct {
	baseline.VersionBefore
	// Config and Subject open that version. Subject has the load and the SLOs of the tested version.
	Config  Config
	Subject Subject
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
		return b, fault.BadInput(fmt.Errorf("--before: %w; name the folder of the base version's checkout", err))
	}
	var text []byte
	if now.InCluster() {
		b = r.releaseBefore(ctx, checkout, images, path != "", now)
		text, _ = r.Piped.ReadBytes(file, r.Stdin, input.MaxScenarioFile) // without a text, all of the file has changed
	} else if b, text, err = r.serviceBefore(ctx, cmp.Or(file, path), now); err != nil {
		return b, err
	}
	if file != "" {
		b.ChangedKeys = changedKeys(text, now.Text)
	}
	if len(b.ChangedKeys) > 0 {
		// The other checkout may lack the recorded values, and this one may lack a file that the change has removed.
		was := r.scenarioFileOf(text, now.Path, file)
		is := r.scenarioFileOf(now.Text, now.Path)
		b.Terms = baseline.NewTerms(trial.NewGoal(was), trial.NewGoal(is))
		b.Weakened = baseline.Weakenings(was, is)
	}
	return b, nil
}

// scenarioFileOf returns the scenario file with this text, without any flags, as it reads at the first path that
// works. The result is empty if the text can't be read at any path.
func (r *Reader) scenarioFileOf(text []byte, paths ...string) scenarios.File {
	for _, path := range paths {
		file, err := Files{LookupEnv: r.LookupEnv, Warn: func(string) {}, Lenient: true}.Parse(path, text)
		if err != nil {
			continue
		}
		s := Subject{File: file}
		if r.Next != nil {
			s.DropGuessedLatency()
		}
		return s.File
	}
	return scenarios.File{}
}

// inCheckout returns where another checkout has the file at path, or "" if that checkout lacks it.
func inCheckout(checkout, path string) string {
	if here, err := os.Getwd(); err == nil && filepath.IsAbs(path) {
		path, _ = filepath.Rel(here, path) // both are absolute
	}
	there := filepath.Join(checkout, path)
	if !input.Exists(there) || checkout == "" {
		return ""
	}
	return there
}

// isSameFile reports whether both paths lead to one file or folder.
func isSameFile(a, b string) bool {
	first, _ := os.Stat(a) // SameFile is false for nil
	second, _ := os.Stat(b)
	return os.SameFile(first, second)
}

// serviceBefore returns the local or Docker service of the scenario file at path under the load of now, and the text of
// that file.
func (r *Reader) serviceBefore(ctx context.Context, path string, now Subject) (b Before, text []byte, err error) {
	files := r.Files()
	files.recordedDir = filepath.Dir(now.Path)
	file, text, err := files.Read(path)
	if err != nil {
		return b, nil, fmt.Errorf("--before: %w", err)
	}
	was, is := file.Workload, now.File.Workload
	if was.Kind != is.Kind {
		b.WhyAlone = fmt.Sprintf("%s has a workload of kind %s, and this file one of kind %s", path, was.Kind, is.Kind)
	} else if image := SharedImage(ctx, was, is); image != "" {
		b.WhyAlone = "both versions name the image " + image +
			". If the versions differ, their images need different names (docs/docker.md)"
	} else if isSameFile(path, now.Path) || (is.Kind == scenarios.Local && reflect.DeepEqual(was, is)) {
		b.WhyAlone = path + " leads to the tested version itself; name the file in another checkout"
	}
	if b.WhyAlone != "" {
		r.Tell.Notice("--before is not used: " + b.WhyAlone)
		b.Stage = baseline.Unusable
		return b, text, nil
	}
	r.Secrets = r.Secrets.With(file.Secrets())
	now.Path = path
	now.File.Workload = was
	now.File.Traffic.URL = file.Traffic.URL
	b = Before{Config: r.Config, Subject: now}
	b.VersionBefore = baseline.VersionBefore{Name: BaseVersion, Stage: baseline.Afterwards}
	return b, text, nil
}

// releaseBefore returns the version in the manifests of checkout, or else the deployed one. checkout may be empty.
// isNamed is true if the user has given --before, and so has to learn why the deployed version stands in.
func (r *Reader) releaseBefore(ctx context.Context, checkout string, images []string, isNamed bool, now Subject,
) Before {
	b := Before{Config: r.Config, Subject: now}
	b.VersionBefore = baseline.VersionBefore{Name: BaseVersion, Stage: baseline.Afterwards}
	given, err := r.releaseIn(checkout, images)
	if err == nil {
		b.Config.Release = given
		b.Config.File = cmp.Or(inCheckout(checkout, now.Path), now.Path) // for what it brings along
		if b.Config, err = b.Config.ReadRelease(ctx, func(string) {}); err == nil {
			return b
		}
		err = fmt.Errorf("its manifests can't be used: %w", err)
	}
	if isNamed || len(images) > 0 {
		b.WhyNotBranch = strings.Join(strings.Fields(err.Error()), " ")
		r.Tell.Notice("warning: the deployed version, if there is one, stands in for the base version: " +
			b.WhyNotBranch)
	}
	b.Name = DeployedVersion
	b.CannotRun = checkout != "" && slices.Contains(given.Manifests, "") // the change adds the service
	b.Config = r.Config
	b.Config.Cluster.Next = r.Next.AsDeployed()
	return b
}

// releaseIn returns the tested release as another checkout has it, with other images. The error says why that would not
// be the version of that checkout.
func (c Config) releaseIn(checkout string, images []string) (release.Config, error) {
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
	differs := func(path string) bool { return !isSameFile(path, there(path)) }
	isTested := !slices.ContainsFunc(slices.Concat(c.Release.Manifests, c.Release.Values), differs) &&
		slices.Equal(images, c.Release.Images)
	switch at := slices.Index(r.Manifests, ""); {
	case at >= 0:
		return r, fmt.Errorf("--before names no checkout that has %s", c.Release.Manifests[at])
	case len(images) == 0 && len(c.Release.Images) > 0:
		return r, errors.New("it was not built, or no --before-image names its image")
	case isTested, len(r.Manifests) > 0 && isSameFile(checkout, "."):
		return r, errors.New("--before leads to the tested version itself")
	}
	return r, nil
}
