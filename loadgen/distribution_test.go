package loadgen

import (
	"bytes"
	"encoding/json"
	"errors"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// sample is one hit of the slow and obvious reference: a time, and whether it took at least as long.
type sample struct {
	time     time.Duration
	censored bool
}

func distributionOf(digits int, samples ...sample) Distribution {
	d, known, censored := newDistribution(digits), newHistogram(digits), newHistogram(digits)
	for _, s := range samples {
		if s.censored {
			censored.record(s.time)
		} else {
			known.record(s.time)
		}
	}
	d.addKnown(known)
	d.addCensored(censored, 0)
	return d
}

// quantileOf sorts: with censored hits at their least time, and with them at infinity.
func quantileOf(q float64, samples []sample) (least, most time.Duration) {
	var low, high []time.Duration
	for _, s := range samples {
		low = append(low, s.time)
		if s.censored {
			high = append(high, math.MaxInt64)
		} else {
			high = append(high, s.time)
		}
	}
	slices.Sort(low)
	slices.Sort(high)
	rank := max(int(math.Ceil(q*float64(len(low))-1e-6)), 1)
	return low[rank-1], high[rank-1]
}

func many(n int, s sample) []sample { return slices.Repeat([]sample{s}, n) }

func TestQuantileWorkedValues(t *testing.T) {
	timeouts := append(many(98, sample{time.Millisecond, false}), many(2, sample{30 * time.Second, true})...)
	unfinished := append(many(98, sample{time.Millisecond, false}), many(2, sample{500 * time.Microsecond, true})...)
	for _, tt := range []struct {
		name    string
		samples []sample
		q       float64
		want    time.Duration
		atLeast bool
	}{
		{"timeouts p50", timeouts, 0.5, time.Millisecond, false},
		{"timeouts p98", timeouts, 0.98, time.Millisecond, false},
		{"timeouts p99", timeouts, 0.99, 30 * time.Second, true},
		{"unfinished p1", unfinished, 0.01, 500 * time.Microsecond, true},
		{"unfinished p97", unfinished, 0.97, time.Millisecond, false},
		{"unfinished p99", unfinished, 0.99, time.Millisecond, true},
		{"all censored", many(3, sample{time.Second, true}), 0.5, time.Second, true},
		{"one request, p0", many(1, sample{time.Second, false}), 0, time.Second, false},
	} {
		got, ok := distributionOf(fineDigits, tt.samples...).Quantile(tt.q)
		if !ok || math.Abs(float64(got.Time-tt.want)) > float64(tt.want)/1000 || got.AtLeast != tt.atLeast {
			t.Errorf("%s: %v at least %v, want %v %v", tt.name, got.Time, got.AtLeast, tt.want, tt.atLeast)
		}
		if tt.atLeast && got.Time > tt.want {
			t.Errorf("%s: claims at least %v, more than the %v that is known", tt.name, got.Time, tt.want)
		}
	}
	if q, ok := (Distribution{}).Quantile(0.5); ok {
		t.Errorf("no request has median %v", q)
	}
}

func TestQuantilesAgreeWithSortedSamples(t *testing.T) {
	for seed := range uint64(60) {
		r := rand.New(rand.NewPCG(seed, 2))
		var samples []sample
		censoredShare := r.Float64() * r.Float64()
		for range 1 + r.IntN(2000) {
			samples = append(samples, sample{time.Duration(math.Exp(r.Float64()*18) * 1000), r.Float64() < censoredShare})
		}
		d := distributionOf(fineDigits, samples...)
		for range 50 {
			q := r.Float64()
			least, most := quantileOf(q, samples)
			got, ok := d.Quantile(q)
			if !ok || math.Abs(float64(got.Time-least)) > max(float64(least)/1000, 512) {
				t.Fatalf("seed %d: q %v is %v, want %v", seed, q, got.Time, least)
			}
			alike := d.all.counts.ValuesAreEquivalent(int64(least), int64(most))
			if got.AtLeast == alike {
				t.Fatalf("seed %d: q %v lies between %v and %v, at least is %v", seed, q, least, most, got.AtLeast)
			}
		}
	}
}

func TestDistributionsMerge(t *testing.T) {
	a := distributionOf(fineDigits, append(many(50, sample{time.Millisecond, false}), many(1, sample{time.Second, true})...)...)
	b := distributionOf(fineDigits, many(49, sample{3 * time.Millisecond, false})...)
	whole := distributionOf(fineDigits, slices.Concat(many(50, sample{time.Millisecond, false}), many(1, sample{time.Second, true}),
		many(49, sample{3 * time.Millisecond, false}))...)
	var sum Distribution
	for _, d := range []Distribution{a, {}, knownDistribution(b.known)} {
		if err := sum.Merge(d); err != nil {
			t.Fatal(err)
		}
	}
	if got, want := sum.Quantiles(usualQuantiles()...), whole.Quantiles(usualQuantiles()...); !slices.Equal(got, want) {
		t.Errorf("merged %v, want %v", got, want)
	}
	if a.Count() != 51 {
		t.Errorf("merging changed what was merged: %d requests", a.Count())
	}
	if err := sum.Merge(distributionOf(coarseDigits, sample{1, false})); err == nil {
		t.Error("distributions of different precision were merged")
	}
}

func TestDistributionJSONComesBackWhole(t *testing.T) {
	overflow := newHistogram(fineDigits)
	overflow.record(2 * time.Hour)
	for _, d := range []Distribution{
		{},
		distributionOf(fineDigits, many(5, sample{time.Millisecond, false})...),
		distributionOf(coarseDigits, sample{time.Millisecond, false}, sample{time.Second, true}),
		distributionOf(fineDigits, sample{time.Second, true}),
		knownDistribution(overflow),
	} {
		text, err := json.Marshal(d)
		if err != nil {
			t.Fatal(err)
		}
		var back Distribution
		if err := json.Unmarshal(text, &back); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if back.Count() != d.Count() || back.Censored() != d.Censored() || back.overflow() != d.overflow() ||
			!slices.Equal(back.Quantiles(usualQuantiles()...), d.Quantiles(usualQuantiles()...)) {
			t.Errorf("%s came back as %+v, want %+v", text, back.Quantiles(1), d.Quantiles(1))
		}
	}
	other := histogram{counts: hdrhistogram.New(1, 1000, 3)}
	other.record(5)
	for _, text := range []string{
		`{"hits":1,"all_ns_hdr_v2":"nonsense"}`, `{"hits":"many"}`, `{"hits":1,"all_ns_hdr_v2":"` + encode(other) + `"}`,
	} {
		var d Distribution
		if err := json.Unmarshal([]byte(text), &d); err == nil {
			t.Errorf("%s was read as %+v", text, d)
		}
	}
}

func TestHistogramFloorIsTheLeastTimeOfTheBucket(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for _, digits := range []int{fineDigits, coarseDigits} {
		h := newHistogram(digits)
		for range 100_000 {
			at := time.Duration(r.Int64N(int64(longest)) >> r.IntN(40))
			floor := h.floor(at)
			if !h.counts.ValuesAreEquivalent(int64(at), int64(floor)) {
				t.Fatalf("%d digits: floor(%d) = %d is in another bucket", digits, at, floor)
			}
			if floor > 0 && h.counts.ValuesAreEquivalent(int64(floor-1), int64(at)) {
				t.Fatalf("%d digits: floor(%d) = %d, but %d is in the same bucket", digits, at, floor, floor-1)
			}
		}
	}
}

func TestHistogramCountsOverflowAndNeverClampsIt(t *testing.T) {
	h := newHistogram(fineDigits)
	for _, at := range []time.Duration{-time.Second, 0, longest, longest + 1, 24 * time.Hour} {
		h.record(at)
	}
	if h.overflow != 2 || h.total() != 5 {
		t.Errorf("overflow %d of %d, want 2 of 5", h.overflow, h.total())
	}
	if last, ok := h.atRank(3); !ok || last < longest || last > longest+longest/1000 {
		t.Errorf("rank 3 is %v, %v, want 1 h", last, ok)
	}
	if _, ok := h.atRank(4); ok {
		t.Error("rank 4 lies in the overflow, and is known")
	}
	d := knownDistribution(h)
	if q, _ := d.Quantile(1); q.Time != longest || !q.AtLeast {
		t.Errorf("maximum %+v, want at least 1 h", q)
	}
	if d.overflow() != 2 || d.Count() != 5 || d.Censored() != 0 {
		t.Errorf("overflow %d, count %d, censored %d", d.overflow(), d.Count(), d.Censored())
	}
}

func TestHistogramRecordAllocatesNothing(t *testing.T) {
	h := newHistogram(fineDigits)
	at := time.Microsecond
	if n := testing.AllocsPerRun(1000, func() { h.record(at); at = at*2 + 1; at &= 1<<45 - 1 }); n != 0 {
		t.Errorf("%v allocations a time", n)
	}
}

func TestHDRLogIsReadBackByTheLibrary(t *testing.T) {
	plan := planOf(constant(10, 10*time.Second))
	r := newRecorder(plan)
	for k := range 100 {
		h := answered(time.Duration(k)*100*time.Millisecond, time.Duration(k+1)*time.Millisecond)
		if k == 99 {
			h.outcome = outcomeTimeout
		}
		r.offer(h)
	}
	result := summarize(plan, []*recorder{r}, runStats{started: time.Unix(1_700_000_000, 250e6), ended: 10 * time.Second, complete: true})
	var out bytes.Buffer
	if err := WriteHDRLog(&out, result); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(out.String(), "#[response: 1 requests took at least as long as counted]") {
		t.Errorf("nothing says that a request is censored:\n%s", out.String())
	}
	read := map[string]*hdrhistogram.Histogram{}
	for log := hdrhistogram.NewHistogramLogReader(&out); ; {
		h, err := log.NextIntervalHistogram()
		if err != nil {
			t.Fatal(err)
		}
		if h == nil {
			break
		}
		read[h.Tag()] = h
		if h.StartTimeMs() != 1_700_000_000_250 || h.EndTimeMs() != 1_700_000_010_250 {
			t.Errorf("%s lasts from %d to %d", h.Tag(), h.StartTimeMs(), h.EndTimeMs())
		}
	}
	for tag, want := range map[string]Distribution{
		"response": result.Response, "service": result.Service, "wait": result.Wait, "lag": result.Lag,
		"outcome_ok": result.ByOutcome[OK], "outcome_timeout": result.ByOutcome[Timeout],
	} {
		if read[tag] == nil || !read[tag].Equals(want.all.counts) {
			t.Errorf("%s did not come back", tag)
		}
		delete(read, tag)
	}
	if len(read) > 0 {
		t.Errorf("more came back: %v", read)
	}
}

func TestHDRLogTellsWhenItCannotWrite(t *testing.T) {
	full := errors.New("disk full")
	if err := WriteHDRLog(failingWriter{full}, Result{}); !errors.Is(err, full) {
		t.Errorf("error %v, want %v", err, full)
	}
}

type failingWriter struct{ err error }

func (w failingWriter) Write([]byte) (int, error) { return 0, w.err }
