// Package remoteload follows a load that runs on another machine, whether its messages come over ssh or from the log of a Pod.
package remoteload

import (
	"errors"
	"time"

	"github.com/plimsoll/plimsoll/internal/remoteload/clock"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/loadgen/wire"
)

// Receiver puts the messages of one load together.
type Receiver struct {
	Plan  loadgen.Plan
	Clock clock.Clock // of the other machine

	Began  time.Time       // of the schedule, by that clock; zero: not yet
	Result *loadgen.Result // nil: not complete
	Failed error           // the agent's own
	parts  []wire.Part
}

// Take calls the plan's OnStart, OnSecond and OnReply. done is true after the last message.
func (r *Receiver) Take(m wire.Message) (done bool, err error) {
	switch {
	case m.Failed != nil:
		r.Failed = errors.New(m.Failed.Text)
		return true, nil
	case m.Began != nil:
		agreed := r.Plan.Begin != nil && r.Began.IsZero() // a part of a shared load first tells that it knows when to begin
		r.Began = *m.Began
		if !agreed && r.Plan.OnStart != nil {
			r.Plan.OnStart(r.Here(r.Began))
		}
	case m.Second != nil && r.Plan.OnSecond != nil:
		r.Plan.OnSecond(*m.Second)
	case m.Quote != nil && r.Plan.OnReply != nil:
		r.Plan.OnReply(*m.Quote)
	case m.Part != nil:
		r.parts = append(r.parts, *m.Part)
	case m.End != nil:
		result, err := wire.Join(r.parts, *m.End)
		r.Result = &result
		return true, err
	}
	return false, nil
}

// Here converts from the other machine's clock to this one's.
func (r *Receiver) Here(at time.Time) time.Time {
	offset, _, _ := r.Clock.Offset()
	return at.Add(-offset)
}

// From says where the load ran, and how that clock differs.
func (r *Receiver) From(place string) *loadgen.Remote {
	from := &loadgen.Remote{Place: place}
	if offset, within, known := r.Clock.Offset(); known {
		from.ClockOffset, from.ClockWithin = &offset, &within
	}
	return from
}
