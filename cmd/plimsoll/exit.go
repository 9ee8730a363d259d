package main

import (
	"errors"
	"strings"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/trial"
)

// exitCode does not depend on the output format.
type exitCode int

const (
	exitOK          exitCode = 0 // derived and verified, SLOs met, nothing found
	exitMissed      exitCode = 1 // SLO missed, infeasible, regression
	exitUsage       exitCode = 2 // bad usage or a bad file
	exitNotMeasured exitCode = 3 // inconclusive, not confirmed, generator too slow, interrupted
	exitNotRestored exitCode = 4 // restore not confirmed; overrides all others
)

// Error lets a command end with the code of another program, which has said why. It prints nothing.
func (exitCode) Error() string { return "" }

// verdict ends a command whose output has said why it did not pass. As an error it prints nothing.
type verdict trial.Judgement

func (verdict) Error() string { return "" }

// judged is nil for a pass.
func judged(j trial.Judgement) error {
	if j == trial.Pass {
		return nil
	}
	return verdict(j)
}

// usage marks err as the user's mistake.
func usage(err error) error { return fault.BadInput(err) }

// codeOf is the one place where an exit code is chosen.
func codeOf(err error) exitCode {
	if code, isGiven := errors.AsType[exitCode](err); isGiven {
		return code
	}
	v, isJudged := errors.AsType[verdict](err)
	switch kind := fault.KindOf(err); {
	case err == nil:
		return exitOK
	case kind == fault.Restore:
		return exitNotRestored
	case v == verdict(trial.Fail):
		return exitMissed
	case kind == fault.Input && !isJudged:
		return exitUsage
	}
	return exitNotMeasured
}

// textOf leaves out the empty lines of verdicts.
func textOf(err error) string {
	if err == nil {
		return ""
	}
	return strings.TrimSpace(fault.Message(err))
}
