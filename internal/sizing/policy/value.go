package policy

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/plimsoll/plimsoll/trial"
)

// Value is a request or a limit, in millicores or bytes; 0 is "not set". Its floors descend, so the first one won.
type Value struct {
	Amount int64
	Floors []trial.Floor
}

// cutToBounds ends the sentence of a floor that is above the largest limit.
const cutToBounds = "; cut to the most that is allowed"

// Why is the sentence of the floor that won.
func (v Value) Why() string { return v.Floors[0].Why }

// floors collects the floors of one value.
type floors struct {
	sizing
	all []trial.Floor
}

// add rounds the amount up, and ignores one that is not known.
func (l *floors) add(source trial.FloorSource, amount float64, why string, args ...any) {
	if amount > 0 {
		l.exactly(source, l.roundUp(amount), why, args...)
	}
}

func (l *floors) exactly(source trial.FloorSource, amount int64, why string, args ...any) {
	l.all = append(l.all, trial.Floor{Source: source, Amount: amount, Why: fmt.Sprintf(why, args...)})
}

// atLeast adds a floor that is worth naming only if it wins.
func (l *floors) atLeast(least int64) {
	if least > l.top() {
		l.exactly(trial.FromBounds, least, "the least that is allowed")
	}
}

// addMinimum adds the least request that the owners allow. A limit needs room for it.
func (l *floors) addMinimum() {
	for _, m := range l.goal.Minimums {
		if m.Limit == l.Limit {
			l.exactly(trial.FromOwners, m.Amount, "%s", m.Why)
		}
	}
}

func (l *floors) top() (most int64) {
	for _, floor := range l.all {
		most = max(most, height(floor))
	}
	return most
}

// unlimited is the height of a limit that is not set.
const unlimited = math.MaxInt64

func height(f trial.Floor) int64 { return cmp.Or(f.Amount, unlimited) }

// largest is cut to most, unless that is 0. Of equal floors the earlier one wins.
func (l *floors) largest(most int64, cut string) Value {
	slices.SortStableFunc(l.all, func(a, b trial.Floor) int { return cmp.Compare(height(b), height(a)) })
	v := Value{l.all[0].Amount, l.all}
	if most > 0 && v.Amount > most {
		v.Amount, v.Floors[0].Why = most, v.Why()+cut
	}
	return v
}

func (s sizing) roundUp(x float64) int64 { return s.goal.Steps.RoundUp(s.Resource, x) }

func (s sizing) text(amount float64) string { return AmountText(s.Resource, amount) }

// AmountText is in whole millicores or Mi.
func AmountText(r trial.Resource, amount float64) string {
	unit := float64(r.RoundUp(1))
	return r.Text(int64(max(math.Round(amount/unit), 1) * unit))
}

func inTrial(f Figure) string { return fmt.Sprintf("in trial %d", f.Trial) }
