package trial

import (
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

func jobRun(j Judgement, took, overhead time.Duration) Trial {
	return Trial{Step: Step{Purpose: Begin}, Verdict: Verdict{Judgement: j},
		Observation: Observation{Complete: true, Window: took, Job: &JobRun{Overhead: overhead}}}
}

func TestUnmeasuredRunMayHaveDoneTheWork(t *testing.T) {
	for took, idle := range map[time.Duration]bool{time.Second: true, 50 * time.Second: false} {
		if why := IdleRun([]Trial{jobRun(Inconclusive, time.Minute, 0), jobRun(Pass, took, 0)}); (why != "") != idle {
			t.Errorf("a minute, then %v: %q", took, why)
		}
	}
}

func TestInitContainersCountAgainstTheDeadline(t *testing.T) {
	g := Goal{Job: &scenarios.Job{Deadline: 10 * time.Minute}}
	if got := g.JobWithin([]Trial{jobRun(Pass, 6*time.Minute, 3*time.Minute)}); got != 7*time.Minute {
		t.Errorf("a run may take %v", got)
	}
}
