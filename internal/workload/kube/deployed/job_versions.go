package deployed

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// Each version has to run its own migration. With the new schema, the version before would share a harm that the
// migration does, and the harm would pass as a risk of both versions.

// useOwnImages gives the workloads and Jobs that the test brings along the images of the tested version.
func (r *Reader) useOwnImages(ctx context.Context) {
	successors := r.successors()
	r.next.Throwaways = lists.Map(r.next.Throwaways, func(t Throwaway) Throwaway {
		return t.withImages(func(image string) string { return successors[image] })
	})
	r.next.Jobs = lists.Map(r.next.Jobs, func(job Throwaway) Throwaway {
		var source string
		if r.next.newer != nil {
			job, source = r.deployedJob(ctx, job)
		}
		job = job.withImages(func(image string) string { return successorOfJob(image, successors) })
		job.Origin = source + r.describeImages(job)
		return job
	})
}

// successors returns the images of the tested version, by the images that the manifests have in their place.
func (r *Reader) successors() map[string]string {
	successors := map[string]string{}
	for container, image := range r.next.Images {
		successors[r.replaced[container]] = image
	}
	newer := r.next.newer
	if newer == nil {
		return successors
	}
	var written map[string]string
	if newer.Workload != nil {
		written = imagesOf(objects.Of(newer.Workload.Object))
	}
	for container, image := range imagesOf(r.running) {
		if from := cmp.Or(written[container], image); from != image || newer.Images[container] != "" {
			successors[from] = image
		}
	}
	return successors
}

// successorOfJob returns the image that a Job gets in place of this one, or "" if it keeps the image. As in Kustomize,
// the repository decides. A tag that extends the workload's, such as 1.4-migrate, names another build, and stays.
func successorOfJob(image string, successors map[string]string) string {
	if successor, found := successors[image]; found {
		return successor
	}
	for _, old := range slices.Sorted(maps.Keys(successors)) {
		if WithoutTag(old) == WithoutTag(image) && !strings.HasPrefix(image, old+"-") {
			return successors[old]
		}
	}
	return ""
}

// WithoutTag returns the name of an image without its tag and its digest.
func WithoutTag(image string) string {
	name, _, _ := strings.Cut(image, "@")
	if repository, tag, found := strings.CutLast(name, ":"); found && !strings.Contains(tag, "/") {
		return repository
	}
	return name
}

// deployedJob returns the namespace's Job of the same name, or else the given one, and where it is from. A Job of the
// manifests for tests stays as it is.
func (r *Reader) deployedJob(ctx context.Context, job Throwaway) (_ Throwaway, source string) {
	if _, isForTests := (&NextVersion{Others: r.next.ForTests}).Find(Job.Name, job.GetName()); isForTests {
		return job, ""
	}
	if _, isOfRelease := r.next.Find(Job.Name, job.GetName()); !isOfRelease {
		return job, ""
	}
	byName := meta.ListOptions{FieldSelector: "metadata.name=" + job.GetName()}
	found, err := objects.StoreOf(r.cluster, Job.Resource, r.original.Namespace).List(ctx, byName)
	if err != nil || len(found.Items) == 0 {
		return job, "of the new manifests, because the namespace shows no such Job, "
	}
	job.Object = objects.Of(found.Items[0].Object)
	return job, "of the namespace, "
}

// describeImages says whether the Job runs an image of the tested version, and why not if it does not.
func (r *Reader) describeImages(job Throwaway) string {
	images := slices.Compact(slices.Sorted(maps.Values(imagesOf(job.Object))))
	own := slices.Collect(maps.Values(imagesOf(r.Initial)))
	if image, found := lists.Find(images, func(image string) bool { return slices.Contains(own, image) }); found {
		return "with the image of its version, " + image
	}
	return "with its own image " + strings.Join(images, " and ") + ", which is no image of the workload"
}

// imagesOf returns the images of the containers of a workload or a Job, by their names.
func imagesOf(o objects.Object) map[string]string {
	images := map[string]string{}
	for _, c := range objects.ContainersAt(o.Object, "spec", "template", "spec") {
		images[objects.Of(c).Text("name")] = objects.Of(c).Text("image")
	}
	return images
}

// withImages returns a copy of t in which each image has become its successor, unless that is "".
func (t Throwaway) withImages(successorOf func(image string) string) Throwaway {
	t.Object = objects.Of(t.DeepCopy().Object)
	for _, c := range objects.ContainersAt(t.Object.Object, "spec", "template", "spec") {
		if image := successorOf(objects.Of(c).Text("image")); image != "" {
			c["image"] = image
		}
	}
	return t
}
