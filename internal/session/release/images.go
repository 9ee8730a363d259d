package release

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/distribution/reference"
	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// expression matches an expression of GitHub Actions, which may hold spaces.
var expression = regexp.MustCompile(`\$\{\{.*?\}\}`)

// parseImages returns the images of --set-image by the names of their containers.
func (c Config) parseImages() (map[string]string, error) {
	images := map[string]string{}
	for _, flag := range c.Images {
		container, image, _ := strings.Cut(flag, "=")
		hasSpace := strings.ContainsAny(expression.ReplaceAllString(image, ""), " \t\n")
		isVariable := c.Purpose == ForPipeline && strings.Contains(image, "$") && !hasSpace
		switch {
		case strings.Contains(image, ",") && strings.Contains(image, "="):
			return nil, fmt.Errorf("--set-image: %q given; repeat the flag for each container", flag)
		case len(validation.IsDNS1123Label(container)) > 0 || (!isImage(image) && !isVariable):
			return nil, fmt.Errorf("--set-image: %q given; write it as CONTAINER=IMAGE, "+
				"like app=registry.example.com/web:1.4", flag)
		case images[container] != "":
			return nil, fmt.Errorf("--set-image: container %s is given twice; leave out one", container)
		}
		images[container] = image
	}
	return images, nil
}

// isImage reports whether a container runtime would accept the text as the name of an image.
func isImage(text string) bool {
	_, err := reference.ParseNormalizedNamed(text)
	return err == nil
}

// placeholderWord matches a registry, a name or a tag that is valid, but that a pipeline is meant to replace.
var placeholderWord = regexp.MustCompile(`^(__\w+__|([A-Z]+[_-])*(IMAGE|REGISTRY|TAG|VERSION|SHA)([_-][A-Z]+)*|` +
	`(?i:([a-z]+[_-])*(placeholder|change[_-]?me|replace[_-]?me|(to|will)[_-]?be[_-]?replaced)))$`)

// isPlaceholder reports whether the image of a manifest still has to be filled in.
func isPlaceholder(image string) bool {
	parts := strings.FieldsFunc(image, func(r rune) bool { return r == '/' || r == ':' })
	return !isImage(image) || slices.ContainsFunc(parts, placeholderWord.MatchString)
}

// checkImages returns an error if the workload has an image that is a placeholder, and that --set-image does not
// replace. The API server accepts any text as an image, so the mistake would show only when the copy fails to start.
func (r Release) checkImages() error {
	template, err := kubernetes.PodTemplate(*r.Workload)
	if err != nil {
		return err
	}
	containers := slices.Concat(template.Spec.Containers, template.Spec.InitContainers)
	for name := range r.Images {
		if !slices.ContainsFunc(containers, func(c core.Container) bool { return c.Name == name }) {
			return fmt.Errorf("--set-image: there is no container %q; it has %s", name,
				strings.Join(lists.Map(containers, func(c core.Container) string { return c.Name }), ", "))
		}
	}
	for _, c := range containers {
		isReplaced := slices.ContainsFunc(containers, func(other core.Container) bool {
			return other.Image == c.Image && r.Images[other.Name] != "" // containers with one image change together
		})
		if isPlaceholder(c.Image) && !isReplaced {
			return fmt.Errorf("the image %q of container %s is a placeholder, or no valid name; "+
				"add --set-image %s=IMAGE, or fill it in as your pipeline does", c.Image, c.Name, c.Name)
		}
	}
	return nil
}
