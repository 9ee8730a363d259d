// Package choices has the flags of tune that say how values are sized, such as --memory-limit and --raise-only. It puts
// them into the tuning that a goal keeps, and spells them out for printed commands. flags.go has their table.
package choices

import (
	"fmt"

	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Given has the values of the flags that the user has passed, by name. A bool is "true" or "false".
type Given map[string]string

// Validate returns an error for the first flag whose value is not allowed.
func (g Given) Validate() error {
	for _, f := range g.flags() {
		if err := f.set(new(scenarios.DefaultTuning()), g[f.Name]); err != nil {
			return fmt.Errorf("--%s: %q given; allowed: %w", f.Name, g[f.Name], err)
		}
	}
	return nil
}

// Over returns the tuning with the given flags in place of its own choices. The flags must be valid.
func (g Given) Over(t scenarios.Tuning) scenarios.Tuning {
	for _, f := range g.flags() {
		_ = f.set(&t, g[f.Name]) // Validate has reported any error
	}
	return t
}

// CheckResumable returns an error if a flag contradicts the tuning with which a search was begun, because the earlier
// trials were chosen for that tuning.
func (g Given) CheckResumable(begun scenarios.Tuning) error {
	asked := g.Over(scenarios.DefaultTuning())
	for _, f := range g.flags() {
		value := f.get(asked)
		if value != f.get(begun) && (f.mayChange == nil || !f.mayChange(begun, value)) {
			return fmt.Errorf("--resume continues a search as it was begun; leave out --%s, or --resume", f.Name)
		}
	}
	return nil
}

// Of returns the flags that give a new scenario file the choices of t. It returns none for the tuning of an early
// release, which had no such flags.
func Of(t scenarios.Tuning) Given {
	given := Given{}
	usual := scenarios.DefaultTuning()
	if hasNoPileUp(t) {
		t.PileUp = usual.PileUp
	}
	for _, f := range All() {
		if t.MemoryLimit != "" && f.get(t) != f.get(usual) {
			given[f.Name] = f.get(t)
		}
	}
	return given
}

// String returns the flags for a printed command, each after a space.
func (g Given) String() string {
	var flags shell.Options
	for _, f := range g.flags() {
		flags = append(flags, shell.Option{Name: f.Name, Value: g[f.Name], IsBare: g[f.Name] == "true"})
	}
	return flags.String()
}

// flags returns the rows of the flags that were given, in the order of the table.
func (g Given) flags() (given []Flag) {
	for _, f := range All() {
		if g[f.Name] != "" {
			given = append(given, f)
		}
	}
	return given
}
