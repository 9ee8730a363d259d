package reports

import (
	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/autoscaling/replay"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/internal/sizing/capacity"
	"github.com/plimsoll/plimsoll/internal/sizing/envelope"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/internal/store/oldkeys"
	"github.com/plimsoll/plimsoll/trial"
)

// Public names for the types that the functions and fields of this package take from inside Plimsoll.
type (
	// Check is the result of "plimsoll check".
	Check = baseline.Check
	// Difference compares one figure of two runs.
	Difference = baseline.Difference
	// Capacity is the result of "plimsoll capacity".
	Capacity = capacity.Capacity
	// Envelope is the result of "plimsoll envelope".
	Envelope = envelope.Envelope
	// Replay is the result of "plimsoll replay".
	Replay = replay.Result
	// Findings are those of the rules on autoscalers, budgets and quotas.
	Findings = autoscaling.Report
	// Combination is a set of autoscalers that fits the trials.
	Combination = autoscaling.Combination
	// Coexistence is the verdict on a trial with the autoscalers.
	Coexistence = autoscaling.Coexistence
	// ObjectPatch changes or creates one Kubernetes object.
	ObjectPatch = autoscaling.Patch
	// Ranking is the result of "plimsoll scan".
	Ranking = ranking.Ranking
	// ScannedWorkload is one workload of a scan.
	ScannedWorkload = ranking.Workload
	// Proposal has the new values of one workload, and what they rest on.
	Proposal = trial.Proposal
	// RetiredKeys are values of an older report that have no field any more.
	RetiredKeys = oldkeys.Keys
)
