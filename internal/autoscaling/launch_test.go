package autoscaling

import (
	"testing"

	"github.com/plimsoll/plimsoll/trial"
)

func TestPodCapsNameWhatBoundsThePods(t *testing.T) {
	s := app()
	s.Quotas = []Quota{{
		Ref:   Ref{Kind: "ResourceQuota", Name: "team"},
		Items: []QuotaItem{{Name: "requests.cpu", Hard: 4000, Used: new(int64(1000))}},
	}}
	// Other workloads use 1000m of the quota, which leaves room for 7 Pods of 400m.
	caps, _ := podCaps(s, derived(400, 0, 256*mi, 256*mi), 12)
	if len(caps) != 1 || caps[0].Pods != 7 || caps[0].Needed != "5800m" {
		t.Errorf("got %+v", caps)
	}

	caps, _ = podCaps(app().hpa(trial.CPU, 70), derived(400, 0, 256*mi, 256*mi), 12)
	if len(caps) != 1 || caps[0].Pods != 10 || caps[0].Needed != "12" {
		t.Errorf("under an HPA with at most 10 Pods, got %+v", caps)
	}
}
