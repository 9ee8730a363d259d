package loadgen

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"
)

// A volley has VolleyRounds rounds. Each sends VolleyAtOnce hits of one kind at the same time, and then those of the next.
const VolleyRounds, VolleyAtOnce = 7, 3

// No hit begins after longestVolley, and none lasts beyond volleyDeadline: a load Pod that is silent for a minute counts as lost.
const longestVolley, volleyDeadline = 30 * time.Second, 50 * time.Second

// runVolley counts the hits of each kind as OK or as UnexpectedStatus, whatever else became of them.
func runVolley(ctx context.Context, plan Plan, r Result) (Result, error) {
	t, err := newTraffic(plan.Traffic)
	if err != nil {
		return Result{}, err
	}
	s, failed, err := t.begin(ctx, plan)
	if r.Answers = failed; err != nil || failed != nil {
		return r, err
	}
	defer s.close()
	for _, kind := range t.kinds {
		r.Kinds = append(r.Kinds, KindResult{Name: kind.name, Outcomes: map[Outcome]int64{}})
	}
	hits, cancel := context.WithDeadline(ctx, r.Started.Add(volleyDeadline))
	defer cancel()
	firsts := firstSteps(t.kinds)
	turns := VolleyRounds * len(firsts)
	for turn := 0; turn < turns && time.Since(r.Started) < longestVolley && ctx.Err() == nil; turn++ {
		i, round := firsts[turn%len(firsts)], turn/len(firsts)
		var answers [VolleyAtOnce][]Answer
		var errs [VolleyAtOnce]error
		var sending sync.WaitGroup
		for n := range answers {
			drawn := drawnOnce{
				first: i, row: (round*VolleyAtOnce + n) % cmp.Or(t.rows[i], 1), number: int64(turn*VolleyAtOnce + n),
				pauseUntil: r.Started.Add(longestVolley),
			}
			sending.Go(func() { answers[n], errs[n] = s.sendOnce(hits, plan, t, drawn) })
		}
		if sending.Wait(); errors.Join(errs[:]...) != nil {
			return Result{}, errors.Join(errs[:]...)
		}
		for _, ofVisit := range answers {
			for step, a := range ofVisit {
				r.Kinds[i+step].Outcomes[map[bool]Outcome{true: OK, false: UnexpectedStatus}[a.Expected]]++
			}
		}
	}
	r.Answers = s.sendAll(ctx, t, t.teardown)
	return r, nil
}
