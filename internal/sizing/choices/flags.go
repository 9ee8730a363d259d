package choices

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// Flag is a flag of tune that changes one choice in the tuning of a scenario file.
type Flag struct {
	// Name has no dashes. Type is "string", "duration" or "bool". Default and Usage are for the help.
	Name, Type, Default, Usage string
	// get returns the choice of a tuning, written as the flag takes it.
	get func(scenarios.Tuning) string
	// set puts a value of the flag into a tuning. Its error says which values are allowed.
	set func(*scenarios.Tuning, string) error
	// mayChange reports whether a resumed search accepts a value that it was not begun with. It may be nil.
	mayChange func(begun scenarios.Tuning, value string) bool
}

const fromFile = " (default: from the scenario file"

// All returns the table of these flags. A new row is registered, checked, resumed and printed without further code.
func All() []Flag {
	return []Flag{{
		Name: "memory-limit", Type: "string",
		Usage: "`keep` a memory limit that is above its request, or lowest: take the lowest safe one" +
			fromFile + ", or keep)",
		get: func(t scenarios.Tuning) string { return string(cmp.Or(t.MemoryLimit, scenarios.LowestLimit)) },
		set: setMemoryLimit,
	}, {
		Name: "stall", Type: "duration",
		Usage: "how long the copy's dependencies hang to test its memory limit; 0s leaves no room for a stall" +
			fromFile + ", or 30s)",
		get:       func(t scenarios.Tuning) string { return t.PileUp.Stall.String() },
		set:       setStall,
		mayChange: func(t scenarios.Tuning, _ string) bool { return hasNoPileUp(t) },
	}, {
		Name: "pile-up", Type: "bool", Default: "true",
		Usage: "let requests pile up in the copy, to test its memory limit; " +
			"false makes no stall, and leaves a wide margin for one",
		get:       func(t scenarios.Tuning) string { return strconv.FormatBool(t.PileUp.Requests > 0) },
		set:       setPileUp,
		mayChange: func(t scenarios.Tuning, value string) bool { return hasNoPileUp(t) || value == "false" },
	}, {
		Name: "raise-only", Type: "bool", Default: "false",
		Usage: "lower no request and no limit; only raise those that are too low",
		get:   func(t scenarios.Tuning) string { return strconv.FormatBool(t.RaiseOnly) },
		set:   setRaiseOnly,
	}, {
		Name: "cpu-request", Type: "string",
		Usage: "`way` to size a CPU request: warm takes the usage after the warm-up, and full-node tests the " +
			"request, for a node without spare CPU" + fromFile + "; full-node for a launch)",
		get: func(t scenarios.Tuning) string { return string(cmp.Or(t.CPURequest, scenarios.FullNode)) },
		set: setCPURequest,
	}}
}

// hasNoPileUp reports whether no requests can wait in the workload, as in a Job.
func hasNoPileUp(t scenarios.Tuning) bool { return t.PileUp == scenarios.PileUp{} }

// setMemoryLimit puts the value of --memory-limit into t.
func setMemoryLimit(t *scenarios.Tuning, value string) error {
	t.MemoryLimit = scenarios.MemoryLimit(value)
	switch {
	case t.MemoryLimit == scenarios.KeepLimit, t.MemoryLimit == scenarios.LowestLimit:
		return nil
	case '0' <= value[0] && value[0] <= '9':
		return errors.New("keep, lowest. It takes no amount: " +
			"tuning.bounds.memory in the scenario file bounds the limit")
	}
	return errors.New("keep, lowest")
}

// setStall puts the value of --stall into t.
func setStall(t *scenarios.Tuning, value string) error {
	stall, err := time.ParseDuration(value)
	if err != nil || stall < 0 || stall > scenarios.LongestStall {
		return errors.New("0s to 1h")
	}
	if !hasNoPileUp(*t) {
		t.PileUp.Stall = stall
	}
	return nil
}

// setPileUp puts the value of --pile-up into t. A number of requests that the file has chosen stays.
func setPileUp(t *scenarios.Tuning, value string) error {
	if value == "false" {
		t.PileUp.Requests = 0
	} else if !hasNoPileUp(*t) {
		t.PileUp.Requests = cmp.Or(t.PileUp.Requests, scenarios.DefaultPileUp().Requests)
	}
	return nil
}

// setRaiseOnly puts the value of --raise-only into t.
func setRaiseOnly(t *scenarios.Tuning, value string) error {
	t.RaiseOnly = value == "true"
	return nil
}

// setCPURequest puts the value of --cpu-request into t.
func setCPURequest(t *scenarios.Tuning, value string) error {
	t.CPURequest = scenarios.CPURequest(value)
	if !slices.Contains([]scenarios.CPURequest{scenarios.WarmUsage, scenarios.FullNode}, t.CPURequest) {
		return errors.New("warm, full-node")
	}
	return nil
}
