package image

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// Repository holds the images of releases, tagged with their versions.
const Repository = "ghcr.io/plimsoll/plimsoll"

// Released is true for the version of a tag. Only these have a published image.
func Released(version string) bool {
	return regexp.MustCompile(`^v\d+\.\d+\.\d+(-(alpha|beta|rc)\.\d+)?$`).MatchString(version)
}

// tagOf replaces what a tag may not hold, such as the + of a changed module's version.
func tagOf(version string) string {
	return regexp.MustCompile(`[^\w.-]`).ReplaceAllString(version, "-")
}

// Choice is the image for the Pods that a run makes.
type Choice struct {
	Name string
	// Missing is set if no such image exists. It matters only to a run that makes Pods.
	Missing error
}

// Choose returns the image that the user has given, else the one that Remember was told for this version, else that of the release.
func Choose(given, version string) Choice {
	if given != "" {
		return Choice{Name: given}
	}
	if path, err := notePath(version); err == nil {
		if text, err := os.ReadFile(path); err == nil && len(strings.Fields(string(text))) == 1 {
			return Choice{Name: strings.TrimSpace(string(text))}
		}
	}
	c := Choice{Name: Repository + ":" + tagOf(version)}
	if !Released(version) {
		c.Missing = fmt.Errorf("plimsoll %s is not a release, so no registry has the image for the Pods that this run makes\n%s", version, howToMake)
	}
	return c
}

const howToMake = `  Make the image once, and later runs use it:
    plimsoll image --push REGISTRY/NAME    to a registry that the cluster pulls from
    plimsoll image -o plimsoll.tar         to a file that you load into the nodes
  Or name one that you have: --image REGISTRY/NAME:TAG`

// Advice says what to do if the cluster can't pull or run the image with this name.
func Advice(name string) string {
	if strings.HasPrefix(name, archiveName) {
		return "  This image is from an archive. Load it into the nodes first: kind load image-archive FILE\n" +
			"  For another cluster: plimsoll image --push REGISTRY/NAME, or --image REGISTRY/NAME:TAG"
	}
	return howToMake + "\n  --pod-template FILE names the secret of a private registry, or the nodes that the image is for:\n" +
		"    spec: {nodeSelector: {kubernetes.io/arch: amd64}}"
}

// Remember makes Choose return name for this version, and returns the file that holds it.
func Remember(name, version string) (path string, err error) {
	if path, err = notePath(version); err == nil {
		err = os.MkdirAll(filepath.Dir(path), 0o755)
	}
	if err == nil {
		err = os.WriteFile(path, []byte(name+"\n"), 0o644)
	}
	return path, err
}

// notePath has a file for each version, because a run refuses the image of another.
func notePath(version string) (string, error) {
	folder, err := os.UserConfigDir()
	return filepath.Join(folder, "plimsoll", "images", tagOf(version)), err
}
