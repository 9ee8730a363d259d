package runlog

import (
	"github.com/plimsoll/plimsoll/internal/input/packed"
	"github.com/plimsoll/plimsoll/internal/store/oldkeys"
	"github.com/plimsoll/plimsoll/scenarios"
)

// keepRetired reads what only a record of format 1 may hold. c has added the record already.
func (c *Contents) keepRetired(record []byte) error {
	var old struct {
		Header *oldkeys.Keys  `json:"header"`
		Trial  *oldkeys.Trial `json:"trial"`
		Result *struct {
			Result *oldkeys.Result `json:"result"`
		} `json:"result"`
	}
	if err := packed.Decode(record, &old); err != nil {
		return err
	}
	switch {
	case old.Header != nil:
		c.Retired.File, c.Retired.Goal = old.Header.File, old.Header.Goal
	case old.Trial != nil:
		c.Retired.Trials = append(c.Retired.Trials, *old.Trial)
	case old.Result != nil:
		c.Retired.Result = old.Result.Result
	}
	return nil
}

// upgrade moves the values of format 1 into today's fields.
func (c *Contents) upgrade() {
	r := oldkeys.Current{File: &c.Header.File, Goal: &c.Header.Goal, Trials: c.Trials[:len(c.Retired.Trials)]}
	if c.Result != nil {
		r.Result = c.Result.Result
	}
	c.Retired.Upgrade(r)
}

// giveHeadroom lets a search that was begun with a safety go on with today's tuner.
func (c *Contents) giveHeadroom() {
	if c.Retired.Goal.Tuning.Safety != nil {
		c.Header.File.Tuning.Headroom, c.Header.Goal.Tuning.Headroom = scenarios.DefaultHeadroom(), scenarios.DefaultHeadroom()
	}
}
