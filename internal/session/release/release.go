// Package release reads the version of a workload that a team would deploy: plain manifests, a Kustomize overlay or a
// Helm chart, and the images that replace theirs. It asks no cluster.
package release

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// Config names a version that is not deployed. The zero value names none.
type Config struct {
	// Manifests is a file, a folder, an overlay, a chart, or "-" for standard input. It may be empty.
	Manifests string
	// Values are the files of values for a chart, and HelmRelease is the name of its release.
	Values      []string
	HelmRelease string
	// Images are written as CONTAINER=IMAGE.
	Images []string
}

// Given reports whether c names anything.
func (c Config) Given() bool {
	return c.Manifests != "" || len(c.Images) > 0 || len(c.Values) > 0 || c.HelmRelease != ""
}

// Arguments returns what a printed command needs to name the same version. Each word follows a space.
func (c Config) Arguments() string {
	text := ""
	if c.Manifests != "" {
		text = " " + shell.Word(c.Manifests)
	}
	for _, file := range c.Values {
		text += shell.Flag("--values", file)
	}
	text += shell.Flag("--release", c.HelmRelease)
	for _, image := range c.Images {
		text += shell.Flag("--set-image", image)
	}
	return text
}

// Request says which workload of the manifests is meant.
type Request struct {
	// Object is like deploy/web. It may be empty if the manifests have one workload.
	Object string
	// Namespace is the namespace for which a chart is rendered.
	Namespace string
	Stdin     io.Reader
}

// Release is a version that has been read.
type Release struct {
	deployed.NextVersion
	// Object is like deploy/web, and Namespace is the one that the manifests name. Both may be empty without manifests.
	Object, Namespace string
	// HelmRelease is the name under which a chart was rendered; it may be empty.
	HelmRelease string
	// Warnings say what is odd in the manifests.
	Warnings []string
}

// Read returns the version that c names. Each error is a mistake in the user's flags or files.
func (c Config) Read(ctx context.Context, request Request) (Release, error) {
	r := Release{Object: request.Object}
	var err error
	if r.Images, err = parseImages(c.Images); err != nil {
		return r, fault.BadInput(err)
	}
	if err := c.checkHelmFlags(); err != nil {
		return r, fault.BadInput(err)
	}
	if c.Manifests != "" {
		if err := r.readManifests(ctx, c, request); err != nil {
			return r, fault.BadInput(err)
		}
	}
	r.ID = r.digest()
	return r, nil
}

// readManifests adds the workload that the request names, and the objects of its namespace.
func (r *Release) readManifests(ctx context.Context, c Config, request Request) error {
	found, err := c.objects(ctx, request)
	if err != nil {
		return err
	}
	workload, err := choose(found.objects, request.Object)
	if err != nil {
		return fmt.Errorf("%s: %w", c.name(), err)
	}
	r.Object = nameOf(workload)
	r.Namespace = workload.GetNamespace()
	r.HelmRelease = found.helmRelease
	r.Warnings = found.warnings
	r.Others = slices.DeleteFunc(found.objects, func(o unstructured.Unstructured) bool {
		return r.Namespace != "" && cmp.Or(o.GetNamespace(), r.Namespace) != r.Namespace
	})
	if err := completeTemplate(&workload, r.Others); err != nil {
		return fmt.Errorf("%s: %s: %w", c.name(), r.Object, err)
	}
	r.Workload = &workload
	return nil
}

// parseImages returns the images by the names of their containers.
func parseImages(flags []string) (map[string]string, error) {
	images := map[string]string{}
	for _, flag := range flags {
		container, image, _ := strings.Cut(flag, "=")
		switch {
		case container == "" || image == "" || strings.HasSuffix(image, ":") || strings.ContainsAny(flag, " \t\n"):
			return nil, fmt.Errorf("--set-image: %q given; write it as CONTAINER=IMAGE, "+
				"like app=registry.example.com/web:1.4", flag)
		case images[container] != "":
			return nil, fmt.Errorf("--set-image: container %s is given twice; leave out one", container)
		}
		images[container] = image
	}
	return images, nil
}

// digest returns six characters that change with the Pod template, the images and the ConfigMaps. It leaves out the
// Secrets, because a chart may make new passwords each time that it is rendered.
func (r Release) digest() string {
	parts := []any{r.Images}
	if r.Workload != nil {
		pod, _, _ := unstructured.NestedFieldNoCopy(r.Workload.Object, "spec", "template", "spec")
		parts = append(parts, pod)
	}
	for _, o := range r.Others {
		if o.GetKind() == "ConfigMap" {
			parts = append(parts, o.Object)
		}
	}
	text, _ := json.Marshal(parts) // all of it was read from JSON
	return fmt.Sprintf("%.3x", sha256.Sum256(text))
}
