package opener

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/scenarios"
)

func TestLocalWorkerWithASecondQueueIsRefused(t *testing.T) {
	var file scenarios.File
	file.Traffic.Queue = &scenarios.Queue{Name: "plimsoll", Framework: scenarios.Sidekiq}
	file.Workload.Containers = []scenarios.Container{{Command: strings.Fields("sidekiq -q plimsoll -q default")}}
	_, err := new(Opener).openLocal(t.Context(), file, Plan{})
	if err == nil || !strings.Contains(fault.Message(err), "--allow consumer") {
		t.Errorf("got %v", err)
	}
}
