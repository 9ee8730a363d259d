package copies

import (
	"testing"
	"time"

	batch "k8s.io/api/batch/v1"
)

func TestDeadlineOfOnePod(t *testing.T) {
	spec := batch.JobSpec{ActiveDeadlineSeconds: new(int64(60)), Parallelism: new(int32(4))}
	if got := deadlineOf(spec, 1); got != 4*time.Minute {
		t.Errorf("the one Pod that does the work of four has %v", got)
	}
	spec.Completions = new(int32(8))
	if got := deadlineOf(spec, 8); got != 30*time.Second {
		t.Errorf("a Pod of the first of two turns has %v", got)
	}
}
