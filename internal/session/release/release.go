// Package release reads the version of a workload that a team would deploy: plain manifests, a Kustomize overlay or a
// Helm chart, and the images that replace theirs. Only for a chart does it ask the cluster.
package release

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/kubernetes/manifest"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/trial"
)

// Config names a version that is not deployed. The zero value names none.
type Config struct {
	// Manifests are files, pipes, folders, overlays and charts. There may be none.
	Manifests []string
	// Values are the files of values for a chart, and HelmRelease is the name of its release.
	Values      []string
	HelmRelease string
	// SetFlags are further values for a chart. printedSet has the same without the secret ones, once they are known.
	SetFlags   render.SetFlags
	printedSet []trial.HelmValue
	// Images are written as CONTAINER=IMAGE.
	Images []string
	// With names what the test brings along: workloads and Jobs of the manifests, and manifests that only tests use.
	With    []string
	Purpose Purpose
}

// Purpose says what the version is read for, and so which of its images have to be ready to run.
type Purpose int

const (
	// ForTest accepts no placeholder.
	ForTest Purpose = iota
	// ForPipeline accepts a variable in --set-image, because the pipeline expands it.
	ForPipeline
	// ForScenarioFile accepts placeholders in the manifests, because nothing runs.
	ForScenarioFile
)

// Given reports whether c names anything.
func (c Config) Given() bool {
	return len(c.Manifests)+len(c.Images)+len(c.Values)+len(c.With) > 0 || c.HelmRelease != "" || c.SetFlags.Given()
}

// Paths returns the manifests as a later command can name them. One "-" stands for all pipes, whose names die with
// this command.
func (c Config) Paths() []string {
	var paths []string
	for _, path := range c.Manifests {
		if input.IsPipe(path) {
			path = input.Stdin
		}
		paths = lists.AppendNew(paths, path)
	}
	return paths
}

// Arguments returns what a printed command needs to name the same version. Each word follows a space.
func (c Config) Arguments() string {
	text := ""
	for _, path := range c.Paths() {
		text += " " + shell.Word(path)
	}
	return text + c.Options().String()
}

// Options returns the flags that name the same version. They have no secret value.
func (c Config) Options() shell.Options {
	flags := c.setOptions().With("values", c.Values...).With("release", c.HelmRelease)
	return flags.With("set-image", c.Images...).With("with", strings.Join(c.With, ","))
}

// Request says which workload of the manifests is meant.
type Request struct {
	// Object is like deploy/web. It may be empty if the manifests have one workload.
	Object string
	// Namespace is the namespace for which a chart is rendered.
	Namespace string
	// FollowsManifests is true if a namespace that the manifests name becomes the namespace of the test.
	FollowsManifests bool
	// Cluster is asked about a chart. If it is nil, a chart is rendered for Helm's built-in cluster.
	Cluster *Cluster
	// Piped has the content of the manifests that are pipes.
	Piped input.Piped
	// With has the values of workload.with, which come before those of the flag. Their paths start at Folder.
	With   []string
	Folder string
}

// Release is a version that has been read.
type Release struct {
	deployed.NextVersion
	// Object is like deploy/web, and Namespace is the one that the manifests name. Both may be empty without manifests.
	Object, Namespace string
	// Source is the file or folder that has the workload, or "-" for a pipe. It is empty without manifests.
	Source string
	// Chart says how a chart was rendered.
	Chart Chart
	// Warnings say what is odd in the manifests.
	Warnings []string
}

// Read returns the version that c names. An error is bad input, unless the cluster has failed.
func (c Config) Read(ctx context.Context, request Request) (Release, error) {
	r := Release{Object: request.Object}
	var err error
	if r.Images, err = c.parseImages(); err != nil {
		return r, fault.BadInput(err)
	}
	if err := c.checkHelmFlags(); err != nil {
		return r, fault.BadInput(err)
	}
	if len(c.Manifests) > 0 {
		err = r.readManifests(ctx, c, request)
	} else {
		err = r.readOnlyWith(ctx, c, request)
	}
	if err != nil {
		return r, classified(err)
	}
	r.ID = r.digest()
	return r, nil
}

// readOnlyWith adds what the test of a deployed workload brings along.
func (r *Release) readOnlyWith(ctx context.Context, c Config, request Request) error {
	with, err := readWith(ctx, c.With, nil, request)
	if err != nil {
		return err
	}
	return r.bring(with, nil, c.Purpose)
}

// readManifests adds the workload that the request names, and all other objects of the manifests.
func (r *Release) readManifests(ctx context.Context, c Config, request Request) error {
	var parts []contents
	var all manifest.Set
	for _, path := range c.Manifests {
		part, err := c.read(ctx, path, request)
		if err != nil {
			return err
		}
		parts = append(parts, part)
		all.Add(part.Set)
	}
	all.Objects = withoutRepeats(all.Objects)
	_, warnings, err := snapshot.Checked(all)
	if err = cmp.Or(checkUsable(all.Objects), err); err != nil {
		return err
	}
	with, err := readWith(ctx, c.With, all.Objects, request)
	if err != nil {
		return err
	}
	candidates := slices.DeleteFunc(slices.Clone(all.Objects), with.has)
	if len(parts) == 1 && len(wanted(candidates, parts[0].usual)) > 0 {
		request.Object = cmp.Or(request.Object, parts[0].usual)
	}
	if len(wanted(candidates, request.Object)) == 0 && len(wanted(all.Objects, request.Object)) > 0 {
		return errors.New("--with names the workload that is to be tested; name only what that workload needs")
	}
	chosen, err := choose(candidates, request.Object)
	if err != nil {
		return fmt.Errorf("%s: %w", c.name(), err)
	}
	r.Workload = chosen.DeepCopy()
	r.Object = nameOf(*r.Workload)
	r.Namespace = r.Workload.GetNamespace()
	r.Warnings = warnings
	r.Others = unstructuredOf(all.Objects)
	home, _ := lists.Find(parts, func(p contents) bool { return len(wanted(p.Objects, r.Object)) > 0 })
	r.Source = home.source
	r.Chart = home.chart
	r.ChartLine = home.chart.Description()
	if warning := home.chart.warning(*r.Workload); warning != "" {
		r.Warnings = append(r.Warnings, warning)
	}
	err = completeTemplate(r.Workload, r.Others)
	if err == nil && c.Purpose != ForScenarioFile {
		err = r.checkImages()
	}
	if err != nil {
		return fmt.Errorf("%s: %s: %w", chosen.File(), r.Object, err)
	}
	return r.bring(with, all.Objects, c.Purpose)
}

// digest returns six characters that change with the Pod templates, the images and the ConfigMaps. It leaves out the
// Secrets, because a chart may make new passwords each time that it is rendered.
func (r Release) digest() string {
	parts := []any{r.Images}
	if r.Workload != nil {
		pod, _, _ := unstructured.NestedFieldNoCopy(r.Workload.Object, "spec", "template", "spec")
		parts = append(parts, pod)
	}
	for _, t := range r.Brought() {
		parts = append(parts, t.Name, t.Pod().Spec)
	}
	for _, o := range slices.Concat(r.Others, r.ForTests) {
		if o.GetKind() == "ConfigMap" {
			parts = append(parts, o.Object)
		}
	}
	text, _ := json.Marshal(parts) // all of it was read from JSON
	return fmt.Sprintf("%.3x", sha256.Sum256(text))
}
