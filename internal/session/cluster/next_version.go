package cluster

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/trial"
)

// headline begins the plan of a copy. The risk of a migration comes first, because nothing can undo a migration.
func (b *planLines) headline(t deployed.Target, plan kube.Plan) {
	b.migration(plan)
	v := plan.Version
	text := "%s in namespace %s is not changed: plimsoll tests a copy of it\n"
	if v != nil && v.IsNew && v.Deployed {
		text = "%s in namespace %s is not changed: plimsoll tests a copy with the new version\n"
	} else if v != nil && !v.Deployed {
		text = "%s is not deployed in namespace %s: plimsoll tests a temporary copy there\n"
	}
	fmt.Fprintf(&b.short, text, t, t.Namespace)
}

// version adds what the copy gets from the manifests and from --set-image. It adds nothing for nil.
func (b *planLines) version(v *kube.VersionPlan) {
	if v == nil {
		return
	}
	if len(v.Temporary) > 0 {
		b.line("", "and copies of %s; nothing else is applied", printable.Line(strings.Join(v.Temporary, ", ")))
	}
	b.lines("brings", v.Brings)
	b.lines("secrets", v.Secrets)
	if len(v.Images) > 0 {
		b.line("images", "%s", printable.Line(strings.Join(v.Images, ", ")))
	}
	if v.Chart != "" {
		b.line("chart", "%s", printable.Line(v.Chart))
	}
	if v.AbsentAccount != "" {
		b.line("account", "the namespace has no ServiceAccount %s yet, so the copy runs as the default account",
			printable.Line(v.AbsentAccount))
	}
}

// readSnapshot returns what acts on the workload, or what will act on it once the manifests are deployed.
func (i inspection) readSnapshot(ctx context.Context) (autoscaling.Snapshot, error) {
	if i.Next != nil {
		s, err := snapshot.ReadAsDeployed(ctx, i.client, i.workload.Tested(), i.workload.Next().Others)
		s.NextVersion = true
		return s, err
	}
	t := i.workload.Original()
	return snapshot.Read(ctx, i.client, t.Namespace, t.String())
}

// versionOf returns what the cluster shows of the tested version, and what the test has brought along.
func versionOf(w *kube.Kube) trial.Release {
	version := trial.Release{Deployed: w.IsDeployed(), Replaced: w.ReplacedImages()}
	if next := w.Next(); next != nil {
		version.Throwaway = deployed.ThrowawayNames(next.Throwaways)
		version.Jobs = deployed.ThrowawayNames(next.Jobs)
	}
	return version
}

// checkOwnImage refuses an --image that is one of the application's images, and warns of any other that is not named
// after Plimsoll. The run would fail only when the container runtime finds no plimsoll in that image.
func (s *copied) checkOwnImage() error {
	if s.Image == "" || strings.Contains(strings.ToLower(s.Image), "plimsoll") {
		return nil
	}
	const text = "--image names Plimsoll's own image, which sends the load. " +
		"To test another image of the application, use --set-image %s=%s"
	pod := s.workload.Pod().Spec
	for _, c := range slices.Concat(pod.Containers, pod.InitContainers) {
		if path.Base(deployed.WithoutTag(c.Image)) == path.Base(deployed.WithoutTag(s.Image)) {
			return fault.BadInput(fmt.Errorf(text, c.Name, s.Image))
		}
	}
	s.Tell.Notice("warning: " + fmt.Sprintf(text, "CONTAINER", s.Image))
	return nil
}
