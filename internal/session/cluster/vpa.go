package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// vpaLook is how often to look for a recommendation; a recommender writes one a minute.
const vpaLook = 2 * time.Second

// CompareWithVPA compares a VPA's recommendation with what was tested. If there is no VPA, it makes one in Off mode and
// always deletes it. A VPA that recommends nothing in time is an error.
func (c Config) CompareWithVPA(ctx context.Context, object string, s autoscaling.Snapshot, m *autoscaling.Measured, wait time.Duration, say func(string)) ([]autoscaling.Comparison, error) {
	if len(s.VPAs) > 0 {
		say(fmt.Sprintf("%s already exists; no other is made", s.VPAs[0].Ref))
		return autoscaling.Compare(s, m), nil
	}
	client, err := kubernetes.New(c.kubectl())
	if err != nil {
		return nil, err
	}
	target, err := deployed.ParseTarget(client.Namespace, object)
	if err != nil {
		return nil, err
	}
	manifest, err := snapshot.Documents("a VPA", []byte(autoscaling.OffVPA(s.Workload.Ref, nil, nil).YAML))
	if err != nil {
		return nil, err
	}
	end, err := kube.MakeVPA(ctx, client, target, manifest[0], say)
	var compared []autoscaling.Comparison
	if err == nil {
		compared, err = awaitRecommendation(ctx, client, target, m, wait, say)
	}
	limit, cancel := context.WithTimeout(context.Background(), c.restoreTimeout())
	defer cancel()
	if ended := end(limit); ended != nil && !errors.Is(ended, kubernetes.ErrHeld) {
		err = errors.Join(err, fault.NotRestored(fmt.Errorf("could not confirm that the VPA is deleted: %w\n  run: plimsoll restore %s%s", ended, target, client.Context.Flags(target.Namespace))))
	}
	return compared, err
}

func awaitRecommendation(
	ctx context.Context, client *kubernetes.Client, t deployed.Target, m *autoscaling.Measured, wait time.Duration,
	say func(string),
) ([]autoscaling.Comparison, error) {
	say(fmt.Sprintf("made a VPA in Off mode for %s; waiting for its recommendation, %v at most", t, wait))
	over := time.After(wait)
	next := time.Tick(vpaLook)
	for {
		s, err := snapshot.Read(ctx, client, t.Namespace, t.String())
		if compared := autoscaling.Compare(s, m); err == nil && len(compared) > 0 {
			return compared, nil
		}
		select {
		case <-next:
		case <-over:
			return nil, fmt.Errorf("the VPA recommended nothing within %v: its recommender does not run, or has no metrics of the Pods yet; --vpa-wait waits longer", wait)
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}
