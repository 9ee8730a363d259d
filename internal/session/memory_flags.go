package session

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// CheckMemoryFlags refuses a bad MemoryLimit or Stall.
func (c Config) CheckMemoryFlags() error {
	if !slices.Contains([]scenarios.MemoryLimit{"", scenarios.KeepLimit, scenarios.LowestLimit}, c.MemoryLimit) {
		text := fmt.Sprintf("--memory-limit: %q given; allowed: keep, lowest", c.MemoryLimit)
		if first := c.MemoryLimit[0]; '0' <= first && first <= '9' {
			text += ". It takes no amount: tuning.bounds.memory in the scenario file bounds the limit"
		}
		return fault.BadInput(errors.New(text))
	}
	if c.Stall != nil && (*c.Stall < 0 || *c.Stall > scenarios.LongestStall) {
		return fault.BadInput(fmt.Errorf("--stall: %v given; allowed: 0s to 1h", *c.Stall))
	}
	return nil
}

// MemoryFlags are MemoryLimit, Stall and PileUp for a printed command, each after a space.
func (c Config) MemoryFlags() string {
	flags := shell.Flag("--memory-limit", string(c.MemoryLimit))
	if c.Stall != nil {
		flags += fmt.Sprintf(" --stall %v", *c.Stall)
	}
	if c.PileUp != nil {
		flags += fmt.Sprintf(" --pile-up=%t", *c.PileUp)
	}
	return flags
}

// WithMemoryFlags is the file as a search takes it.
func (c Config) WithMemoryFlags(file scenarios.File) scenarios.File {
	c.overrideMemory([]*scenarios.Tuning{&file.Tuning})
	return file
}

// overrideMemory puts MemoryLimit, Stall and PileUp over the tuning of each workload.
func (c Config) overrideMemory(all []*scenarios.Tuning) {
	for _, t := range all {
		t.MemoryLimit = cmp.Or(c.MemoryLimit, t.MemoryLimit)
		t.PileUp.Stall = *cmp.Or(c.Stall, &t.PileUp.Stall)
		switch {
		case c.PileUp == nil:
		case *c.PileUp:
			t.PileUp.Requests = cmp.Or(t.PileUp.Requests, scenarios.DefaultPileUp().Requests)
		default:
			t.PileUp.Requests = 0
		}
	}
}

// resumeMemory gives the subject the choices with which its search began, so that the plan shows what will be sent.
// A flag may repeat them or switch the pile-up off. It may not change what the earlier trials were for.
func (c Config) resumeMemory(s *subject, begun trial.Goal) error {
	const other = "--resume continues a search as it was begun; leave out %s, or --resume"
	switch was := begun.Tuning; {
	case c.MemoryLimit != "" && c.MemoryLimit != cmp.Or(was.MemoryLimit, scenarios.LowestLimit):
		return fault.BadInput(fmt.Errorf(other, "--memory-limit"))
	case was.MemoryLimit == "" && c.Stall != nil && *c.Stall > 0: // an earlier version began it
		return fault.BadInput(fmt.Errorf(other, "--stall"))
	case was.PileUp == scenarios.PileUp{}: // no requests wait, as in a Job, and the other flags do nothing
	case c.Stall != nil && *c.Stall != was.PileUp.Stall:
		return fault.BadInput(fmt.Errorf(other, "--stall"))
	case c.PileUp != nil && *c.PileUp && was.PileUp.Requests == 0:
		return fault.BadInput(fmt.Errorf(other, "--pile-up"))
	}
	now, then := s.tunings(), tuningsOf(&begun)
	if begun.Tuning.MemoryLimit == "" || len(now) != len(then) { // if it has to start over, the file decides
		return nil
	}
	for i, t := range now {
		t.MemoryLimit, t.PileUp = then[i].MemoryLimit, then[i].PileUp
	}
	c.stopPileUp(now)
	return nil
}

// stopPileUp obeys --pile-up=false in a search that has begun.
func (c Config) stopPileUp(all []*scenarios.Tuning) {
	if c.PileUp != nil && !*c.PileUp {
		Config{PileUp: c.PileUp}.overrideMemory(all)
	}
}

// tunings are that of the file, and then that of each workload of an application.
func (s *subject) tunings() []*scenarios.Tuning {
	all := []*scenarios.Tuning{&s.file.Tuning}
	if a := s.application; a != nil {
		for i := range a.files {
			all = append(all, &a.files[i].Tuning)
		}
	}
	return all
}

// tuningsOf has the order of subject.tunings.
func tuningsOf(g *trial.Goal) []*scenarios.Tuning {
	all := []*scenarios.Tuning{&g.Tuning}
	if a := g.Application; a != nil {
		for i := range a.Workloads {
			all = append(all, &a.Workloads[i].Goal.Tuning)
		}
	}
	return all
}
