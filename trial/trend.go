package trial

import (
	"cmp"
	"math"
	"slices"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// This file has the one estimator of growth. Whether a figure leaks, has settled or is about to fill its limit follows
// from its trend. docs/internals/leaks.md gives the reasons.

const (
	// trendBlocks is the number of blocks into which a course is divided. Each is long enough for a garbage collection.
	trendBlocks = 24
	// leastReadings give a slope.
	leastReadings = 4
)

// course is a figure over time or over hits, in ascending order.
type course struct{ at, values []float64 }

// trend is the growth of a course at its end, for each unit of its time or its hits.
type trend struct {
	slope float64
	// noise is the slope that the scatter of the readings may hide.
	noise float64
	// steady is true if the growth is clearly more than noise, and has kept its pace to the end.
	steady bool
	// hasJustStopped is true if the growth has stopped too recently for the slope to show that.
	hasJustStopped bool
}

// SteadyGrowth returns by how much evenly spaced values grow from one to the next at their end. It returns 0 unless
// that growth is steady. A rise by less than leastRise is noise.
func SteadyGrowth(values []float64, leastRise float64) float64 {
	c := course{values: values}
	for i := range values {
		c.at = append(c.at, float64(i))
	}
	if t, _ := c.trend(leastRise); t.steady {
		return t.slope
	}
	return 0
}

// trend returns the growth in the later half of the course, which leaves a warm-up out. It takes the whole course
// instead if that has the same growth within the noise, because a longer line is more exact. A rise by less than leastRise is noise. It
// returns false if there are too few readings.
func (c course) trend(leastRise float64) (_ trend, known bool) {
	floors := c.floors(trendBlocks)
	n := len(floors.at)
	if n <= leastReadings || floors.at[n-1] == floors.at[n-leastReadings] {
		return trend{}, false
	}
	middle, _ := slices.BinarySearch(floors.at, (c.at[0]+floors.at[n-1])/2)
	late := c.trendFrom(floors, max(min(middle, n-leastReadings), 1), leastRise)
	whole := floors.riseThroughout(leastRise)
	const wandering = 3 // readings that wander stay within a narrow band for a while; chosen by bench/tuner -growth
	if whole.steady && !late.hasJustStopped && math.Abs(whole.slope-late.slope) < wandering*late.noise {
		return whole, true
	}
	return late, true
}

// riseThroughout returns the line through all readings. It is steady if more of them rise than chance explains, in both
// halves: a cache that fills grows only in the first half, and a single step only in one.
func (c course) riseThroughout(leastRise float64) trend {
	const onePercentChance = 2.33
	n := len(c.at)
	z := mannKendall(c.values)
	if z <= onePercentChance || n < 2*leastReadings {
		return trend{}
	}
	first, second := c.fit(0, n/2, 0).slope, c.fit(n/2, n, 0).slope
	whole := c.fit(0, n, 0)
	whole.noise = max(min(whole.noise, whole.slope*onePercentChance/z), leastRise/c.span())
	whole.steady = whole.slope > whole.noise && min(first, second) > 0.3*max(first, second)
	return whole
}

// trendFrom returns the growth of the course's floors from that index on, or in the later half of these floors if the
// growth has stopped.
func (c course) trendFrom(floors course, from int, leastRise float64) trend {
	n := len(floors.at)
	middle := (from + n) / 2
	whole := floors.fit(from, n, leastRise)
	first := floors.fit(from, middle+1, leastRise)
	last := floors.fit(middle, n, leastRise)
	leastRise = max(leastRise, floors.scatter()) // a short stretch of readings that wander may look flat by chance
	if end := floors.fit(middle, n, leastRise); n-middle >= leastReadings && end.slope+end.noise < whole.slope/2 {
		return end
	}
	// A cache slows down as it fills, and the memory of a worker that is recycled has been as high before.
	keepsPace := last.slope+last.noise >= 0.7*(first.slope-first.noise) && first.slope+whole.noise >= whole.slope/2
	whole.hasJustStopped = c.hasJustStopped(first, leastRise)
	isHighest := floors.values[n-1] > slices.Max(floors.values[:from])
	whole.steady = whole.slope > 1.5*whole.noise && keepsPace && isHighest && !whole.hasJustStopped
	return whole
}

// scatter returns the usual height of the band of readings in a third of the course. A bend in one third, such as the
// end of a warm-up, does not raise it.
func (c course) scatter() float64 {
	return median(lists.Map(c.blocks(3), func(third course) float64 {
		return third.fit(0, len(third.at), 0).noise * third.span()
	}))
}

// hasJustStopped reports whether the last twelfth of the course has surely grown at less than half the pace of an
// earlier quarter. Within a twelfth, the same band of readings is three times as much noise.
func (c course) hasJustStopped(earlier trend, leastRise float64) bool {
	n := len(c.at)
	from, _ := slices.BinarySearch(c.at, c.at[n-1]-c.span()/12)
	if n-from < leastReadings {
		return false
	}
	end := course{c.at[from:], c.values[from:]}.floors(trendBlocks)
	last := end.fit(0, len(end.at), leastRise)
	return last.slope+max(last.noise, 3*earlier.noise) < (earlier.slope-earlier.noise)/2
}

// hasJumped reports whether the later half of the course has risen a quarter above the earlier half. A flat end then
// says little, because the figure may grow in steps.
func (c course) hasJumped(leastRise float64) bool {
	floors := c.floors(trendBlocks).values
	earlier, later := slices.Max(floors[:len(floors)/2]), slices.Max(floors[len(floors)/2:])
	return later-earlier > max(earlier/4, leastRise)
}

// fit returns the line through the readings from one index up to another. Its noise is the height of the band that
// holds these readings around the line, divided by their span.
func (c course) fit(from, to int, leastRise float64) trend {
	part := course{c.at[from:to], c.values[from:to]}
	t := trend{slope: theilSen(part.at, part.values)}
	var offsets []float64
	for i := range part.at {
		offsets = append(offsets, part.values[i]-t.slope*part.at[i])
	}
	const leastSpan = 1e-9
	t.noise = max(slices.Max(offsets)-slices.Min(offsets), leastRise) / max(part.span(), leastSpan)
	return t
}

// blocks divides the course into at most that many parts with equal numbers of readings.
func (c course) blocks(most int) (all []course) {
	n := min(len(c.at), most)
	for b := range n {
		from, to := b*len(c.at)/n, (b+1)*len(c.at)/n
		all = append(all, course{c.at[from:to], c.values[from:to]})
	}
	return all
}

// floors returns the lowest reading of each block, because garbage comes and goes.
func (c course) floors(blocks int) (floors course) {
	for _, block := range c.blocks(blocks) {
		lowest := slices.Index(block.values, slices.Min(block.values))
		floors.at = append(floors.at, block.at[lowest])
		floors.values = append(floors.values, block.values[lowest])
	}
	return floors
}

// medians returns the median of each block, for a figure such as a time, whose readings scatter to both sides.
func (c course) medians() course {
	blocks := c.blocks(min(trendBlocks, len(c.at)/2))
	return course{
		at:     lists.Map(blocks, func(b course) float64 { return median(b.at) }),
		values: lists.Map(blocks, func(b course) float64 { return median(b.values) }),
	}
}

// between returns the readings from one instant up to, but without, another.
func (c course) between(from, to float64) course {
	i, _ := slices.BinarySearch(c.at, from)
	j, _ := slices.BinarySearch(c.at, to)
	return course{c.at[i:j], c.values[i:j]}
}

// span returns the distance from the first reading to the last.
func (c course) span() float64 { return c.at[len(c.at)-1] - c.at[0] }

func median(x []float64) float64 {
	if len(x) == 0 {
		return 0
	}
	s := slices.Clone(x)
	slices.Sort(s)
	return (s[(len(s)-1)/2] + s[len(s)/2]) / 2
}

// theilSen is the median slope between all pairs of points; a quarter of outliers does not move it. 0 if no two t differ.
//
//	(0, 1), (1, 2), (2, 30), (3, 4): slopes 1, 14.5, 1, 28, 1, −26 → 1
//
// P. K. Sen, JASA 63 (1968), p. 1379, https://doi.org/10.1080/01621459.1968.10480934
func theilSen(t, y []float64) float64 {
	slopes := make([]float64, 0, len(t)*len(t)/2)
	for i := range t {
		for j := i + 1; j < len(t); j++ {
			if t[j] != t[i] {
				slopes = append(slopes, (y[j]-y[i])/(t[j]-t[i]))
			}
		}
	}
	return median(slopes)
}

// mannKendall is Z, the significance of a trend in y, which is in order of time:
//
//	Z = (S ∓ 1) / √(n(n−1)(2n+5)/18)     S: rising pairs less falling pairs     (1, 2, 3, 4): S = 6, Z = 1.70
//
// H. B. Mann, Econometrica 13 (1945), p. 245, https://doi.org/10.2307/1907187
func mannKendall(y []float64) float64 {
	s := 0
	for i := range y {
		for _, later := range y[i+1:] {
			s += cmp.Compare(later, y[i])
		}
	}
	n := float64(len(y))
	return float64(s-cmp.Compare(s, 0)) / math.Sqrt(n*(n-1)*(2*n+5)/18)
}
