package release

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/input"
)

// readWithImage reads the workload web, whose container and init container both have the image.
func readWithImage(t *testing.T, c Config, image string) error {
	t.Helper()
	text := web + "      initContainers: [{name: migrate, image: \"web:1\"}]\n"
	c.Manifests = []string{input.Stdin}
	piped := input.Piped{input.Stdin: []byte(strings.ReplaceAll(text, "web:1", image))}
	_, err := c.Read(t.Context(), Request{Piped: piped})
	return err
}

func TestPlaceholderImageStopsATest(t *testing.T) {
	for _, image := range []string{
		"${REGISTRY}/web:${TAG}", "$IMAGE", "r.example.com/web:", ":3", "<image>", "web:{{ tag }}", "IMAGE_NAME",
		"web:TAG", "web:IMAGE_TAG", "web:__version__", "web:CHANGE_ME", "REGISTRY/web:1", "placeholder", "ko://a/web",
	} {
		if err := readWithImage(t, Config{}, image); err == nil || !strings.Contains(err.Error(), "--set-image app=") {
			t.Errorf("%s: got %v, want the advice to replace the image", image, err)
		}
		for _, c := range []Config{{Images: []string{"app=web:2"}}, {Purpose: ForScenarioFile}} {
			if err := readWithImage(t, c, image); err != nil {
				t.Errorf("%s with %+v: %v", image, c, err)
			}
		}
	}
}

func TestRealImagesPass(t *testing.T) {
	for _, image := range []string{
		"web", "web:latest", "registry:2", "localhost:5000/shop/image:1.0-SNAPSHOT", "web:RELEASE.2024-01-01T00-00-00Z",
		"web:sha-4f2a", "[::1]:5000/web", "web:1@sha256:" + strings.Repeat("ab", 32),
	} {
		if err := readWithImage(t, Config{}, image); err != nil {
			t.Errorf("%s: %v", image, err)
		}
	}
}

func TestBadSetImage(t *testing.T) {
	for flag, want := range map[string]string{
		"app=a:3,side=b:1": "repeat the flag",
		"app=:3":           "CONTAINER=IMAGE",
		"app=a=b":          "CONTAINER=IMAGE",
		"app=web:$TAG":     "CONTAINER=IMAGE",
		"=web:2":           "CONTAINER=IMAGE",
		"ap=web:2":         `there is no container "ap"; it has app, migrate`,
	} {
		err := readWithImage(t, Config{Images: []string{flag}}, "web:1")
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", flag, err, want)
		}
	}
	for _, flag := range []string{"app=$CI_REGISTRY_IMAGE", "app=ghcr.io/${{ github.repository }}"} {
		if err := readWithImage(t, Config{Images: []string{flag}, Purpose: ForPipeline}, "web:1"); err != nil {
			t.Errorf("a variable in a pipeline: %v", err)
		}
	}
}
