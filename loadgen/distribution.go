package loadgen

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"math/bits"
	"sync"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/plimsoll/plimsoll/internal/input/packed"
)

// Distribution is a distribution of times. Some hits may be right-censored: they took at least a known time. The zero
// value holds no hit.
//
// A quantile lies between L, with every censored hit at its least time, and U, with every one at infinity. If L = U (in
// one bucket) it is exact; otherwise it prints as "≥ L".
//
// Worked values: 98 hits of 1 ms and 2 that timed out at 30 s give p50 = p98 = 1 ms, p99 ≥ 30 s. 98 hits of 1 ms and 2
// abandoned after 0.5 ms give p97 = 1 ms but p1 ≥ 0.5 ms and p99 ≥ 1 ms.
type Distribution struct {
	// known leaves out censored hits; all has them at their least time.
	known, all histogram
	// least time of a censored hit; 0: none is censored. A bucket would show a bound of 30 s as 29.99 s.
	least time.Duration
	// decoded gives the fields above, which are empty then. The results of 1,000 generators come at once, and would take 2 GiB.
	decoded func() Distribution
}

func (d Distribution) opened() Distribution {
	if d.decoded != nil {
		return d.decoded()
	}
	return d
}

// Quantile is one point of a distribution.
type Quantile struct {
	// Q is 0–1: 0.99 is p99.
	Q float64 `json:"q"`
	// Time is the upper end of its bucket: at most 0.1% too long, 0.8% for a stage or a kind of hit. If AtLeast is true
	// it is the lower end.
	Time time.Duration `json:"time_ns"`
	// AtLeast is true if the quantile depends on censored hits: print "≥".
	AtLeast bool `json:"at_least,omitempty"`
}

func newDistribution(digits int) Distribution {
	return Distribution{known: newHistogram(digits), all: newHistogram(digits)}
}

func (d *Distribution) addKnown(h histogram) {
	d.known.merge(h)
	d.all.merge(h)
}

// addCensored adds hits that took at least as long as h says, and at least floor.
func (d *Distribution) addCensored(h histogram, floor time.Duration) {
	if least, ok := h.least(); ok {
		d.noteLeast(max(least, floor))
	}
	d.all.mergeAbove(h, floor)
}

func (d *Distribution) noteLeast(t time.Duration) {
	if d.least == 0 || t < d.least {
		d.least = t
	}
}

// Merge adds the hits of other, which must have the same precision.
func (d *Distribution) Merge(other Distribution) error {
	*d, other = d.opened(), other.opened()
	if other.all.counts == nil {
		return nil
	}
	digits := other.all.counts.SignificantFigures()
	if d.all.counts != nil && d.all.counts.SignificantFigures() != digits {
		return fmt.Errorf("distributions of %d and %d digits cannot be merged", d.all.counts.SignificantFigures(), digits)
	}
	sum := newDistribution(int(digits))
	for _, part := range []Distribution{*d, other} {
		if part.all.counts != nil {
			sum.known.merge(part.known)
			sum.all.merge(part.all)
		}
		if part.least > 0 {
			sum.noteLeast(part.least)
		}
	}
	*d = sum
	return nil
}

// Count is the number of hits, censored ones and those over an hour included.
func (d Distribution) Count() int64 {
	d = d.opened()
	return d.all.total()
}

// Censored is the number of right-censored hits, not counting those over an hour.
func (d Distribution) Censored() int64 {
	d = d.opened()
	return d.all.total() - d.known.total()
}

// overflow is the number of hits over an hour, the longest time that is recorded.
func (d Distribution) overflow() int64 { return d.opened().all.overflow }

// Quantile returns the least time that a share q (0–1) of all hits did not exceed (nearest rank); false: no hit.
func (d Distribution) Quantile(q float64) (Quantile, bool) {
	d = d.opened()
	n := d.Count()
	if n == 0 {
		return Quantile{Q: q}, false
	}
	// 0.07 · 100 is 7.000000000000001 in floating point, and still means the 7th of 100.
	rank := max(int64(math.Ceil(q*float64(n)-1e-6)), 1)
	least, ok := d.all.atRank(rank)
	if !ok {
		return Quantile{Q: q, Time: longest, AtLeast: true}, true
	}
	most, ok := d.known.atRank(rank)
	if !ok || most != least {
		return Quantile{Q: q, Time: max(d.all.floor(least), min(d.least, least)), AtLeast: true}, true
	}
	return Quantile{Q: q, Time: least}, true
}

// Quantiles returns the times at qs, in that order; nil: no hit.
func (d Distribution) Quantiles(qs ...float64) []Quantile {
	var all []Quantile
	for _, q := range qs {
		if at, ok := d.Quantile(q); ok {
			all = append(all, at)
		}
	}
	return all
}

// HDR returns an HdrHistogram in nanoseconds (V2 compressed, base64), with censored hits at their least time and none
// over an hour. Empty: no hit.
func (d Distribution) HDR() string {
	if d.Count() == 0 {
		return ""
	}
	return encode(d.opened().all)
}

// The library's errors are for other versions and failing writers.
func encode(h histogram) string {
	text, err := h.counts.Encode(hdrhistogram.V2CompressedEncodingCookieBase)
	if err != nil {
		panic(err)
	}
	return string(text)
}

type distributionJSON struct {
	Count     int64         `json:"hits"`
	Censored  int64         `json:"censored_hits"`
	Overflow  int64         `json:"over_1h_hits"`
	Quantiles []Quantile    `json:"quantiles,omitempty"`
	Least     time.Duration `json:"censored_from_ns,omitempty"`
	// All and Known are HdrHistograms in nanoseconds (V2 compressed, base64). Known leaves out censored hits, and is
	// absent if there are none.
	All   string `json:"all_ns_hdr_v2,omitempty"`
	Known string `json:"known_ns_hdr_v2,omitempty"`
	// Hits over an hour that are not censored.
	KnownOverflow int64 `json:"known_over_1h_hits,omitempty"`
}

func (d Distribution) toJSON() distributionJSON {
	d = d.opened()
	out := distributionJSON{
		Count: d.Count(), Censored: d.Censored(), Overflow: d.overflow(),
		All: d.HDR(), KnownOverflow: d.known.overflow, Least: d.least,
	}
	if d.Censored() > 0 {
		out.Known = encode(d.known)
	}
	return out
}

func (in distributionJSON) distribution() (Distribution, error) {
	if in.Count == 0 {
		return Distribution{}, nil
	}
	all, err := decode(in.All)
	if err != nil {
		return Distribution{}, fmt.Errorf("decode all_ns_hdr_v2: %w", err)
	}
	if in.Censored == 0 {
		return Distribution{known: histogram{all, in.KnownOverflow}, all: histogram{all, in.Overflow}, least: in.Least}, nil
	}
	known, err := decode(in.Known)
	if err != nil {
		return Distribution{}, fmt.Errorf("decode known_ns_hdr_v2: %w", err)
	}
	return Distribution{known: histogram{known, in.KnownOverflow}, all: histogram{all, in.Overflow}, least: in.Least}, nil
}

// MarshalJSON writes the counts, the usual quantiles and the histograms.
func (d Distribution) MarshalJSON() ([]byte, error) {
	out := d.toJSON()
	out.Quantiles = d.Quantiles(usualQuantiles()...)
	return json.Marshal(out)
}

// UnmarshalJSON reads what MarshalJSON wrote.
func (d *Distribution) UnmarshalJSON(text []byte) (err error) {
	var in distributionJSON
	if err := json.Unmarshal(text, &in); err != nil {
		return err
	}
	*d, err = in.distribution()
	return err
}

// MarshalBinary writes the counts and the histograms.
func (d Distribution) MarshalBinary() ([]byte, error) { return packed.Encode(d.toJSON()) }

// UnmarshalBinary reads what MarshalBinary wrote.
func (d *Distribution) UnmarshalBinary(b []byte) error {
	var in distributionJSON
	if err := packed.Decode(b, &in); err != nil {
		return err
	}
	if _, err := in.distribution(); err != nil {
		return err
	}
	*d = Distribution{decoded: sync.OnceValue(func() Distribution {
		whole, _ := in.distribution() // the error is known by now
		return whole
	})}
	return nil
}

// decode refuses another range or precision: merging would lose counts.
func decode(text string) (*hdrhistogram.Histogram, error) {
	h, err := hdrhistogram.Decode([]byte(text))
	if err != nil {
		return nil, err
	}
	digits := h.SignificantFigures()
	if h.LowestTrackableValue() != int64(shortest) || h.HighestTrackableValue() != int64(longest) ||
		digits != fineDigits && digits != coarseDigits {
		return nil, fmt.Errorf("it holds %d to %d with %d digits; wanted %d to %d with %d or %d", h.LowestTrackableValue(),
			h.HighestTrackableValue(), digits, shortest, longest, coarseDigits, fineDigits)
	}
	return h, nil
}

func usualQuantiles() []float64 { return []float64{0.5, 0.75, 0.9, 0.95, 0.99, 0.999, 0.9999, 1} }

// Histograms hold times from 1 µs, in steps of 0.512 µs at the low end, to 1 h.
const (
	shortest = time.Microsecond
	longest  = time.Hour
)

// Digits of precision. A fine histogram takes up to 197 KB, a coarse one 28 KB.
const (
	fineDigits   = 3 // error at most 0.1%
	coarseDigits = 2 // error at most 0.8%: for stages, kinds and seconds, of which there are many
)

// histogram counts times over an hour only in overflow.
type histogram struct {
	counts   *hdrhistogram.Histogram
	overflow int64
}

func newHistogram(digits int) histogram {
	return histogram{counts: hdrhistogram.New(int64(shortest), int64(longest), digits)}
}

func (h *histogram) record(t time.Duration) { h.recordTimes(t, 1) }

// recordTimes counts a negative t as 0. The library's error is for times out of range, and would allocate.
func (h *histogram) recordTimes(t time.Duration, n int64) {
	if t > longest {
		h.overflow += n
		return
	}
	_ = h.counts.RecordValues(int64(max(t, 0)), n)
}

func (h *histogram) total() int64 {
	if h.counts == nil {
		return 0
	}
	return h.counts.TotalCount() + h.overflow
}

// merge requires the same digits in both.
func (h *histogram) merge(other histogram) {
	h.counts.Merge(other.counts)
	h.overflow += other.overflow
}

func (h *histogram) mergeAbove(other histogram, floor time.Duration) {
	for _, bar := range other.counts.Distribution() {
		if bar.Count > 0 {
			h.recordTimes(max(time.Duration(bar.From), floor), bar.Count)
		}
	}
	h.overflow += other.overflow
}

// least returns the lower end of the first bucket with a count.
func (h *histogram) least() (time.Duration, bool) {
	if h.counts.TotalCount() == 0 {
		return longest, h.overflow > 0
	}
	return h.floor(time.Duration(h.counts.Min())), true
}

func (h *histogram) reset() {
	h.counts.Reset()
	h.overflow = 0
}

// atRank returns the upper end of the bucket of the rank-th smallest time, from 1; false: it is in the overflow.
func (h *histogram) atRank(rank int64) (time.Duration, bool) {
	n := h.counts.TotalCount()
	if rank > n {
		return 0, false
	}
	// The library takes the rank as floor(percentile/100 · n + ½).
	return time.Duration(h.counts.ValueAtPercentile(100 * float64(rank) / float64(n))), true
}

// floor returns the lower end of t's bucket.
func (h *histogram) floor(t time.Duration) time.Duration {
	// A bucket spans 2^shift ns, at least 512. Each doubling has 2·10^digits of them, rounded up to a power of two.
	buckets := 2 * uint64(math.Pow10(int(h.counts.SignificantFigures())))
	shift := max(bits.Len64(uint64(t))-bits.Len64(buckets-1), 9)
	return t >> shift << shift
}

// narrowest is the width in ns of the first buckets. All others begin at a multiple of it.
const narrowest = 512

// pack writes the counts in a few hundred bytes: varints of the overflow, and for each bucket of its distance from the
// one before and its count. Hundreds of generators may send one each second, which HdrHistogram's own format is too slow for.
func (h *histogram) pack() []byte {
	packed, last := binary.AppendUvarint(nil, uint64(h.overflow)), int64(0)
	for _, bar := range h.counts.Distribution() {
		if bar.Count > 0 {
			packed = binary.AppendUvarint(packed, uint64(bar.From/narrowest-last))
			packed = binary.AppendUvarint(packed, uint64(bar.Count))
			last = bar.From / narrowest
		}
	}
	return packed
}

// unpack adds what pack wrote for a histogram of the same digits, or nothing.
func (h *histogram) unpack(packed []byte) error {
	if len(packed) == 0 {
		return nil
	}
	var cut bool
	next := func() int64 {
		n, size := binary.Uvarint(packed)
		if size <= 0 || n > math.MaxInt64 {
			cut, packed = true, nil
			return 0
		}
		packed = packed[size:]
		return int64(n)
	}
	h.overflow += next()
	for at := int64(0); len(packed) > 0; {
		at += next()
		if n := next(); !cut && h.counts.RecordValues(at*narrowest, n) != nil {
			cut = true
		}
	}
	if cut {
		return errors.New("its response times of a second can't be read")
	}
	return nil
}

// WriteHDRLog writes an HdrHistogram log (format 1.3, V2 compressed, nanoseconds). Each distribution is one interval,
// the whole window, with a tag: response (censored hits at their least time), service, wait, lag, and outcome_NAME as
// measured. Hits over an hour are left out, and counted in a comment. The error is w's.
func WriteHDRLog(w io.Writer, r Result) error {
	begin := r.Started.Add(r.Warmup).UnixMilli()
	log := hdrhistogram.NewHistogramLogWriter(w)
	base := begin - begin%1000 // the format has whole seconds
	log.SetBaseTime(base)
	write := func(tag string, d Distribution) func() error {
		return func() error { return writeInterval(log, tag, begin, begin+r.Window.Milliseconds(), d) }
	}
	steps := []func() error{
		func() error { return log.OutputComment("[Plimsoll load run, times in nanoseconds]") },
		log.OutputLogFormatVersion,
		func() error { return log.OutputBaseTime(base) },
		func() error { return log.OutputStartTime(begin) },
		log.OutputLegend,
		write("response", r.Response), write("service", r.Service), write("wait", r.Wait), write("lag", r.Lag),
	}
	for i := range outcomeCount {
		steps = append(steps, write("outcome_"+string(i.outcome()), r.ByOutcome[i.outcome()]))
	}
	for _, step := range steps {
		if err := step(); err != nil {
			return fmt.Errorf("write HdrHistogram log: %w", err)
		}
	}
	return nil
}

func writeInterval(log *hdrhistogram.HistogramLogWriter, tag string, begin, end int64, d Distribution) error {
	if d.Count() == 0 {
		return nil
	}
	if n := d.overflow(); n > 0 {
		if err := log.OutputComment(fmt.Sprintf("[%s: %d requests over 1 h are left out]", tag, n)); err != nil {
			return err
		}
	}
	if n := d.Censored(); n > 0 {
		if err := log.OutputComment(fmt.Sprintf("[%s: %d requests took at least as long as counted]", tag, n)); err != nil {
			return err
		}
	}
	h := d.opened().all.counts.Clone()
	h.SetTag(tag)
	h.SetStartTimeMs(begin)
	h.SetEndTimeMs(end)
	return log.OutputIntervalHistogram(h)
}
