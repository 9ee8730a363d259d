package deployed

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	images "github.com/distribution/reference"
	core "k8s.io/api/core/v1"
)

// LiveImage is the image that a container runs in the live Pods. The template's tag may name another image by now.
type LiveImage struct {
	// Container is as the template has it.
	Container core.Container
	// Pinned names the live image so that a moved tag changes nothing. It is empty if no such name is known.
	Pinned string
	// repository and digest are the parts of the imageID. An image that was loaded onto the node has no repository,
	// or one that containerd has made up. Both are empty if no Pod has reported an imageID.
	repository, digest string
	// isUntagged is true if the node has reported that no tag names the image any more.
	isUntagged bool
}

var (
	// imageID matches the imageID of a container's status. Docker puts a scheme in front.
	imageID = regexp.MustCompile(`^(?:[\w-]+://)?(?:(.+)@)?(sha\d+:[0-9a-f]+)$`)
	// importName matches the name under which "kind load" leaves an image. No registry has that name, and containerd
	// may fail to find it too.
	importName = regexp.MustCompile(`(^|/)import-\d{4}-\d\d-\d\d$`)
)

// liveImageOf returns the image that the container runs in these Pods. If they run different images, it takes that of
// the Pod that became Ready last. A Pod that was given another tag does not count.
func liveImageOf(c core.Container, pods []*core.Pod) LiveImage {
	image := LiveImage{Container: c}
	readyLast := func(a, b *core.Pod) int { return ReadySince(b).Compare(ReadySince(a)) }
	for _, pod := range slices.SortedStableFunc(slices.Values(pods), readyLast) {
		admitted, _ := FindContainer(pod.Spec, c.Name)
		status := ContainerStatus(pod, c.Name)
		id := imageID.FindStringSubmatch(status.ImageID)
		if id == nil || !isSameImage(c.Image, admitted.Image) {
			continue
		}
		image.repository, image.digest = id[1], id[2]
		image.isUntagged = imageID.MatchString(status.Image)
		switch repository := repositoryOf(image.repository); {
		case image.repository == "":
			image.Pinned = image.digest
		case repository == repositoryOf(c.Image), repository == repositoryOf(admitted.Image):
			image.Pinned = c.Image + "@" + image.digest // a webhook that rewrites the name will do so again
		case !importName.MatchString(repository):
			image.Pinned = image.repository + "@" + image.digest // the template's repository may lack this digest
		}
		break
	}
	return image
}

// isSameImage reports whether a Pod has the image that a template names. Admission may have given it another registry,
// or a digest.
func isSameImage(named, admitted string) bool {
	withoutDigest, _, _ := strings.Cut(admitted, "@")
	return path.Base(named) == path.Base(admitted) || path.Base(named) == path.Base(withoutDigest)
}

// repositoryOf returns the full name of an image's repository, such as docker.io/library/nginx for nginx:1.
func repositoryOf(image string) string {
	if named, err := images.ParseNormalizedNamed(image); err == nil {
		return named.Name()
	}
	return WithoutTag(image)
}

// isLoaded reports whether the live image was loaded onto the node, and so is in no registry.
func (i LiveImage) isLoaded() bool {
	return i.digest != "" && (i.repository == "" || importName.MatchString(i.repository))
}

// PullPolicy returns the imagePullPolicy with which a node finds the pinned image.
func (i LiveImage) PullPolicy() core.PullPolicy {
	if i.isLoaded() {
		return core.PullNever
	}
	return cmp.Or(i.Container.ImagePullPolicy, core.PullIfNotPresent)
}

// mayBeRebuilt reports whether it is usual for a tag like this one to name a new image after each build.
func (i LiveImage) mayBeRebuilt() bool { return i.isLoaded() || i.isAlwaysPulled() }

// isAlwaysPulled reports whether each new Pod asks the registry what the tag names.
func (i LiveImage) isAlwaysPulled() bool {
	c := i.Container
	isLatest := WithoutTag(c.Image) == strings.TrimSuffix(c.Image, ":latest")
	return c.ImagePullPolicy == core.PullAlways || (c.ImagePullPolicy == "" && isLatest)
}

// MayHaveMoved reports whether a new Pod may get other code than the live Pods run, although nothing is pinned and
// nobody has changed the node. Otherwise the Pod takes the node's image, which IsRunBy can check afterwards.
func (i LiveImage) MayHaveMoved() bool { return i.Pinned == "" && (i.isUntagged || i.isAlwaysPulled()) }

// IsRunBy reports whether the Pod may run this image. It returns false only if the Pod has reported another one.
func (i LiveImage) IsRunBy(pod *core.Pod) bool {
	id := imageID.FindStringSubmatch(ContainerStatus(pod, i.Container.Name).ImageID)
	// An ID without a repository is the digest of another part of the image.
	isComparable := id != nil && i.digest != "" && (id[1] == "") == (i.repository == "")
	return !isComparable || id[2] == i.digest
}
