package cluster

import (
	"context"
	"errors"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
	"github.com/plimsoll/plimsoll/scenarios"
)

// checkWithIsRead refuses a scenario file with the key workload.with, unless the run brings something along. A run
// that passed over the key would use the shared database.
func (r Request) checkWithIsRead(file scenarios.File) error {
	if len(file.Workload.With) > 0 && len(r.Next.Brought()) == 0 {
		return fault.BadInput(errors.New("workload.with needs a test of one workload in a copy; " +
			"name that workload and its scenario file, and leave out --live and -l"))
	}
	return nil
}

// WorkloadsToBring returns the workloads of the manifests whose absence has led to err, such as sts/db. It returns nil
// for any other error.
func WorkloadsToBring(err error) []string {
	missing, _ := errors.AsType[copies.MissingServicesError](err)
	return missing.Workloads
}

// checkThrowaways returns an error if the fence has kept the copy from starting, or if a throwaway Pod has not lasted
// through the trial.
func (t *copyTrials) checkThrowaways(ctx context.Context) error {
	if ctx.Err() != nil {
		return nil
	}
	if err := t.copy.GateFailure(); err != nil {
		return t.boundary.explainFence(err)
	}
	return t.copy.CheckThrowaways(ctx)
}
