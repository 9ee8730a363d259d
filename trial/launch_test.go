package trial

import "testing"

func TestALaunchThatDependsOnAnUnknownMetricIsNotMeasured(t *testing.T) {
	for pods, want := range map[int]Judgement{2: Inconclusive, 5: Pass} {
		l := LaunchResult{Pods: 5, Judgement: Pass, HPA: &LaunchHPA{Pods: pods, Unknown: []string{"queue_length"}}}
		if got := l.Verdict(); got != want {
			t.Errorf("if CPU leads to %d of 5 Pods, the verdict is %s, want %s", pods, got, want)
		}
	}
}
