package loadgen

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// Generator runs its part of a plan as Run does, here or on another machine. It asks Plan.Begin when to begin.
type Generator func(context.Context, Plan) (Result, error)

// RunTogether runs one load by several generators. Each sends its part of the schedule, from a common instant on, which
// is ahead of the moment when all are ready. What they measure becomes one stream of seconds and one result: counts and
// histograms add up, and no percentile is an average.
//
// If one fails, is lost or ends early, the others end too, and the result is invalid and names it.
//
// One hit of each kind (Plan.Once) is for the first generator alone. A command runs in as many copies, each with its
// share of the rate.
func RunTogether(ctx context.Context, plan Plan, all []Generator, ahead time.Duration) (Result, error) {
	all = all[:max(min(len(all), mostParts(plan)), 1)]
	if len(all) == 1 || plan.Once {
		return all[0](ctx, plan)
	}
	running, end := context.WithCancel(ctx)
	defer end()
	j := newJoint(plan, len(all), ahead)
	var generators sync.WaitGroup
	for i, run := range all {
		generators.Go(func() {
			r, err := run(running, j.part(i))
			if whole := j.over(ctx, i, r, err); !whole {
				end()
			}
		})
	}
	generators.Wait()
	return j.result(), j.err
}

// mostParts have something to do each.
func mostParts(plan Plan) int {
	if plan.Traffic.Queue != nil { // each would empty the queue, and take the replies of the others
		return 1
	}
	if len(plan.Traffic.Command) > 0 {
		rate, _ := plan.Scenario.SteadyRate()
		return int(rate)
	}
	if plan.Closed {
		return plan.Connections
	}
	return math.MaxInt
}

// longestDelay of a row about a second after the end: a generator may have been stopped for a while.
const longestDelay = time.Minute

// joint is one load of several generators.
type joint struct {
	plan  Plan
	run   RunID
	ahead time.Duration
	// set is closed when began is known.
	set   chan struct{}
	began time.Time

	mu    sync.Mutex
	ready int
	sum   Result
	// By generator: places, nil in this process or if not known; notes; the hits of an open loop, if complete; when the
	// first hit of a copy of a command began.
	places    []*Remote
	notes     [][]string
	hits      map[int]int64
	firstHits []time.Time
	// times are some quantiles of the service time by generator; nil: not known.
	times [][]Quantile
	// culprit: a generator did not do its part, so that the others were told to end.
	culprit bool
	err     error

	// told is by generator how many seconds it has told of; all of them once it is over.
	told []int64
	// open seconds, from number first on, are not told of by all.
	first int64
	open  []*second
	// before is the last second that was passed on.
	before      *second
	maxInFlight int64
}

func newJoint(plan Plan, generators int, ahead time.Duration) *joint {
	return &joint{
		plan: plan, run: newRunID(), ahead: ahead, set: make(chan struct{}),
		places: make([]*Remote, generators), notes: make([][]string, generators), hits: map[int]int64{}, firstHits: make([]time.Time, generators),
		times: make([][]Quantile, generators),
		told:  make([]int64, generators), before: &second{},
	}
}

// part is the plan of generator i. Caps are shared too, but everybody has at least 1.
func (j *joint) part(i int) Plan {
	p, n := j.plan, len(j.told)
	p.Part, p.Of, p.Run = i, n, j.run
	p.Traffic.MaxInFlight = max(share(p.Traffic.MaxInFlight, i, n), 1)
	if p.Traffic.Connections > 0 {
		p.Traffic.Connections = max(share(p.Traffic.Connections, i, n), 1)
	}
	p.Connections = share(p.Connections, i, n)
	p.Begin, p.OnStart = j.begin, nil
	p.OnSecond = func(s Second) { j.add(i, s) }
	if j.isCommand() {
		p.OnStart = func(at time.Time) { j.copyBegan(i, at) }
	}
	return p
}

func (j *joint) isCommand() bool { return len(j.plan.Traffic.Command) > 0 }

// copyBegan takes the first hit of a copy of a command, which comes when its program has started.
func (j *joint) copyBegan(i int, at time.Time) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.firstHits[i] = at
	if j.plan.OnStart != nil && !slices.ContainsFunc(j.firstHits, time.Time.IsZero) {
		j.plan.OnStart(slices.MaxFunc(j.firstHits, time.Time.Compare))
	}
}

// begin waits until all generators are ready.
func (j *joint) begin(ctx context.Context) (time.Time, error) {
	j.mu.Lock()
	if j.ready++; j.ready == len(j.told) {
		j.began = time.Now().Add(j.ahead)
		if j.plan.OnStart != nil && !j.isCommand() {
			j.plan.OnStart(j.began)
		}
		close(j.set)
	}
	j.mu.Unlock()
	select {
	case <-j.set:
		return j.began, nil
	case <-ctx.Done():
		return time.Time{}, ctx.Err()
	}
}

// add takes a second of generator i, and passes on those that all have told of.
func (j *joint) add(i int, s Second) {
	j.mu.Lock()
	defer j.mu.Unlock()
	number := int64((s.At - 1) / time.Second)
	if number < j.told[i] || s.At > j.plan.Scenario.Duration()+j.plan.Grace+longestDelay {
		j.blame(i, fmt.Sprintf("its figures for second %d came twice or too late", number))
		return
	}
	for ; j.told[i] < number; j.told[i]++ { // it was too busy for a row of its own
		sum := j.at(j.told[i])
		sum.inFlight, sum.peak = sum.inFlight+s.InFlight, sum.peak+s.Peak
	}
	if err := j.at(number).addRow(s); err != nil {
		j.blame(i, err.Error())
	}
	j.told[i]++
	j.passOn()
}

func (j *joint) at(number int64) *second {
	for j.first+int64(len(j.open)) <= number {
		j.open = append(j.open, &second{number: j.first + int64(len(j.open)), response: newHistogram(coarseDigits)})
	}
	return j.open[number-j.first]
}

// passOn leaves out seconds in which a generator was missing.
func (j *joint) passOn() {
	for len(j.open) > 0 && !j.culprit && slices.Min(j.told) > j.first {
		s := j.open[0]
		j.open = slices.Delete(j.open, 0, 1)
		j.first++
		s.follow(j.before)
		s.lengthen(j.before)
		j.maxInFlight = max(j.maxInFlight, s.peak)
		if j.plan.OnSecond != nil {
			j.plan.OnSecond(s.public(j.plan.Scenario.Warmup))
		}
		j.before = s
	}
}

// over takes the result of generator i. It returns false if the load is not whole any more.
func (j *joint) over(ctx context.Context, i int, r Result, err error) (whole bool) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.places[i], j.notes[i] = r.Remote, r.Notes
	whole = err == nil && r.Complete && len(r.Answers) == 0 && !j.gaveUp(i)
	switch stopped := ctx.Err() != nil; {
	case j.culprit && !stopped: // what became of this one is a consequence
		r.Invalid, err = nil, nil
	case !whole && !stopped:
		j.culprit = true
		if len(r.Answers) > 0 { // the service did not let it begin, which is no fault of a generator
			j.sum.Answers, j.sum.Invalid, r.Invalid = r.Answers, r.Invalid, nil
			break
		}
		if err == nil && len(r.Invalid) == 0 {
			r.Invalid = []string{"it ended early"}
		}
	}
	j.told[i] = math.MaxInt64
	j.passOn()
	if err != nil && j.err == nil {
		j.err = fmt.Errorf("%s: %w", j.name(i), err)
	}
	for _, why := range r.Invalid {
		j.blame(i, why)
	}
	if r.TooLittle != "" && j.sum.TooLittle == "" {
		j.sum.TooLittle = j.name(i) + ": " + r.TooLittle
	}
	if whole && !r.ClosedLoop {
		j.hits[i] = r.Hits
	}
	if r.Window > 0 {
		if r.Service.Count() >= fewHits {
			j.times[i] = r.Service.Quantiles(comparedQuantiles()...)
		}
		if err := j.sum.merge(r); err != nil {
			j.blame(i, err.Error())
		}
	}
	return whole
}

// gaveUp is true if copy i of a command ended before its time.
func (j *joint) gaveUp(i int) bool {
	began := j.firstHits[i]
	return j.isCommand() && !j.plan.Uncounted && (began.IsZero() || time.Since(began) < j.plan.Scenario.Duration()-commandMayLack)
}

func (j *joint) blame(i int, why string) {
	j.sum.Invalid = append(j.sum.Invalid, j.name(i)+": "+why)
	j.sum.Blamed = lists.AppendNew(j.sum.Blamed, i)
}

func (j *joint) name(i int) string {
	name := fmt.Sprintf("load generator %d of %d", i+1, len(j.told))
	if place := j.places[i]; place != nil {
		name += " (" + place.Place + ")"
	}
	return name
}

func (j *joint) result() Result {
	j.compareHits()
	j.compareFirstHits()
	j.compareTimes()
	r := j.sum
	r.Started, r.Remote, r.Notes = j.began, severalPlaces(j.places), j.allNotes()
	if j.isCommand() {
		r.Started = slices.MaxFunc(j.firstHits, time.Time.Compare)
	} else {
		r.MaxInFlight = j.maxInFlight // at once, where the sum adds up peaks of different seconds
	}
	if r.Started.IsZero() {
		r.Started = time.Now()
	}
	r.Complete = r.Complete && !j.culprit
	return r
}

// compareHits blames generators that sent another schedule: the shares of one differ by a hit at most.
func (j *joint) compareHits() {
	if len(j.hits) == 0 {
		return
	}
	all := slices.Sorted(maps.Values(j.hits))
	usual := all[len(all)/2]
	for i := range j.told {
		if n, known := j.hits[i]; known && max(n-usual, usual-n) > 1 {
			j.blame(i, fmt.Sprintf("it planned %s requests, and others %s", formatCount(n), formatCount(usual)))
		}
	}
}

// compareFirstHits blames copies of a command that began much later than others. Each sends for commandTail more than planned.
func (j *joint) compareFirstHits() {
	if slices.ContainsFunc(j.firstHits, time.Time.IsZero) {
		return
	}
	first := slices.MinFunc(j.firstHits, time.Time.Compare)
	for i, at := range j.firstHits {
		if late := at.Sub(first); late > commandTail {
			j.blame(i, "its first request came "+units.Time(late)+" after that of another")
		}
	}
}

// compareTimes blames generators that the same service seems to answer later than others: they measure a slow link too.
// All quantiles have to differ, as one alone may fall on either side of a gap between fast and slow hits.
func (j *joint) compareTimes() {
	if j.culprit || j.plan.TightestSLO == 0 {
		return
	}
	usual := make([]time.Duration, len(comparedQuantiles()))
	for q := range usual {
		var all []time.Duration
		for _, times := range j.times {
			if times != nil {
				all = append(all, times[q].Time)
			}
		}
		if slices.Sort(all); len(all) > 0 {
			usual[q] = all[(len(all)-1)/2]
		}
	}
	for i, times := range j.times {
		later := time.Duration(math.MaxInt64)
		for q, t := range times {
			later = min(later, t.Time-usual[q])
		}
		if times != nil && later > maxLag(j.plan.TightestSLO) {
			j.blame(i, "replies reach it "+units.Time(later)+" later than the others: its network is probably slow")
		}
	}
}

func comparedQuantiles() []float64 { return []float64{0.1, 0.25, 0.5} }

// fewHits are too few to compare their times.
const fewHits = 50

// allNotes says whose a note is, unless all have it.
func (j *joint) allNotes() []string {
	var all []string
	for i, notes := range j.notes {
		for _, note := range notes {
			if slices.ContainsFunc(j.notes, func(others []string) bool { return !slices.Contains(others, note) }) {
				note = j.name(i) + ": " + note
			}
			all = lists.AppendNew(all, note)
		}
	}
	return all
}

// severalPlaces names all; the clock is that which was furthest off.
func severalPlaces(all []*Remote) *Remote {
	var sum *Remote
	for _, r := range all {
		switch {
		case r == nil:
		case sum == nil:
			sum = new(*r)
		default:
			sum.Place += ", " + r.Place
			if r.ClockOffset != nil && (sum.ClockOffset == nil || r.ClockOffset.Abs() > sum.ClockOffset.Abs()) {
				sum.ClockOffset, sum.ClockWithin = r.ClockOffset, r.ClockWithin
			}
		}
	}
	return sum
}
