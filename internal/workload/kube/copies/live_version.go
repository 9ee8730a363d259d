package copies

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// Differs says in a few words why the copy is not what the live Pods run, such as "it is not deployed". It returns ""
// for a copy of the deployed version. Plimsoll's own changes, such as limits and sidecars, do not count.
func (k *Copy) Differs() string { return printable.Line(k.live.Differs) }

// compareWithLive finds out whether the copy differs from the live Pods, and which images it takes from them. Call it
// once the copy has its settings.
func (k *Copy) compareWithLive(ctx context.Context) {
	k.live = k.ReadLiveVersion(ctx)
	k.live.Images = slices.DeleteFunc(k.live.Images, func(image deployed.LiveImage) bool {
		c, _ := deployed.FindContainer(k.Pod().Spec, image.Container.Name)
		return c.Image != image.Container.Image // workload.copy_patch has removed or replaced it
	})
	k.dropRefusedPins(ctx)
	k.live.Differs = cmp.Or(k.live.Differs, k.ownChange(ctx))
}

// ownChange says what the test changes besides the workload's Pod template, or returns "" if it changes nothing.
func (k *Copy) ownChange(ctx context.Context) string {
	if k.File().Workload.CopyPatch.Reveal() != "" {
		return "workload.copy_patch changes it"
	}
	if brought := k.Next().Brought(); len(brought) > 0 {
		return "the test brings " + strings.Join(deployed.ThrowawayNames(brought), ", ") + " along"
	}
	for i, original := range k.temporaryNames {
		kind, name, _ := strings.Cut(original, " ")
		live, err := k.sourceStore(kind).Read(ctx, name)
		if err != nil || !maps.Equal(deployed.DataOf(live), deployed.DataOf(k.temporary[i])) {
			return "the manifests change " + original
		}
	}
	for _, image := range k.live.Images {
		if image.MayHaveMoved() {
			return "the tag " + image.Container.Image + " may name another image than the live Pods run"
		}
	}
	return ""
}

// dropRefusedPins gives up each pin that does not keep the template's name of the image, if a policy refuses it or a
// webhook rewrites it. They would take the ID of a loaded image for a name in another registry.
func (k *Copy) dropRefusedPins(ctx context.Context) {
	isRenamed := func(i deployed.LiveImage) bool {
		return i.Pinned != "" && !strings.HasPrefix(i.Pinned, i.Container.Image+"@")
	}
	pinned := objects.NewEdit(k.manifest.Object)
	if !slices.ContainsFunc(k.live.Images, isRenamed) || k.writePins(pinned) != nil {
		return
	}
	_, made, err := k.DryRunPod(ctx, objects.Of(pinned.Object))
	for i, image := range k.live.Images {
		isKept := !kubernetes.RefusedByPolicy(err)
		if err == nil {
			admitted, _ := deployed.FindContainer(made.Spec, image.Container.Name)
			isKept = admitted.Image == image.Pinned
		}
		if isRenamed(image) && !isKept {
			k.live.Images[i].Pinned = ""
		}
	}
}

// writePins makes the Pod template run the images of the live Pods. The copy's own manifest keeps the tags, so that
// plans and messages name each image as the user does.
func (k *Copy) writePins(e *objects.Edit) (err error) {
	for _, image := range k.live.Images {
		if image.Pinned == "" {
			continue
		}
		name := image.Container.Name
		list := kube.ContainerListOf(k.Pod().Spec, name)
		at := func(field string) objects.Path {
			return objects.Path{"spec", "template", "spec", list, "[" + name + "]", field}
		}
		err = errors.Join(err,
			e.Put(at("image"), image.Pinned, 0), e.Put(at("imagePullPolicy"), string(image.PullPolicy()), 0))
	}
	return err
}

// checkImages returns an error if a Pod of a copy of the deployed version runs other code than the live Pods, which
// can happen only to an image that is not pinned.
func (k *Copy) checkImages(pods []*core.Pod) error {
	for _, image := range k.live.Images {
		runsAnother := func(p *core.Pod) bool { return !image.IsRunBy(p) }
		if c := image.Container; k.live.Differs == "" && image.Pinned == "" && slices.ContainsFunc(pods, runsAnother) {
			return fmt.Errorf("the test was stopped, because the tag %s names another image than the Pods of %s run. "+
				"Restart those Pods, or test the new image with --set-image %s=%[1]s", c.Image, k.Original(), c.Name)
		}
	}
	return nil
}
