package prometheus

import (
	"context"
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/prometheus/common/model"
)

const (
	// HistoryTimeout is for one piece of a long range.
	HistoryTimeout = 2 * time.Minute
	// A piece stays far below the 11,000 points of a series and the 50 million samples that Prometheus allows a query.
	piecePoints = 3000
	pieceTime   = 48 * time.Hour
	// mostValues limits one answer to 128Mi.
	mostValues = 16 << 20
)

// Span is the instants From, From+Step, and so on, up to To.
type Span struct {
	From, To time.Time
	Step     time.Duration
}

// Last is the span of this length before to, on multiples of step.
func Last(length time.Duration, to time.Time, step time.Duration) Span {
	to = to.Truncate(step)
	return Span{From: to.Add(-length.Truncate(step)), To: to, Step: step}
}

// Instant is a span of one instant.
func Instant(at time.Time) Span { return Last(0, at, time.Second) }

// Len is the number of instants.
func (s Span) Len() int {
	if s.Step <= 0 || s.To.Before(s.From) {
		return 0
	}
	return int(s.To.Sub(s.From)/s.Step) + 1
}

// At is instant i.
func (s Span) At(i int) time.Time { return s.From.Add(time.Duration(i) * s.Step) }

// Series is one result of a query over a span. It holds only the instants from its first value to its last, since most Pods live
// for a small part of a history.
type Series struct {
	Labels map[string]string
	// Values begin at instant First of the span. NaN is "not known".
	First  int
	Values []float64
}

// At is the value at instant i of the span; NaN if it is not known.
func (s Series) At(i int) float64 {
	if i < s.First || i >= s.First+len(s.Values) {
		return math.NaN()
	}
	return s.Values[i-s.First]
}

// History evaluates a query over a span.
type History func(ctx context.Context, query string, span Span) ([]Series, error)

// History asks for a long span in pieces. It repeats a piece that may pass, and halves one that is too large.
func (c Config) History() History { return c.HistoryInPieces(pieceTime) }

// HistoryInPieces is for a caller that knows how many series its queries read.
func (c Config) HistoryInPieces(longest time.Duration) History {
	return func(ctx context.Context, query string, span Span) ([]Series, error) {
		client := c.Client(HistoryTimeout)
		tried := &attempts{through: client.Client.Transport}
		client.Client.Transport = tried
		joined := joining{span: span, index: map[model.Fingerprint]int{}}
		instants := max(1, min(piecePoints, int(longest/span.Step)))
		tried.most = instants
		for first := 0; first < span.Len(); {
			end := min(first+instants, span.Len())
			piece, err := client.QueryRange(ctx, query, span.At(first), span.At(end-1), span.Step)
			if err != nil {
				if instants, err = tried.after(ctx, err, end-first); err != nil {
					return nil, err
				}
				continue
			}
			instants = tried.afterSuccess()
			for _, s := range piece {
				if joined.add(s); joined.values > mostValues {
					cause := fmt.Errorf("it has more than %d values; ask for fewer series or a shorter time", mostValues)
					return nil, tooLarge{fmt.Errorf("the answer of Prometheus to %q: %w", query, cause)}
				}
			}
			first = end
		}
		return joined.all, nil
	}
}

// joining puts the pieces of each series together.
type joining struct {
	span   Span
	index  map[model.Fingerprint]int
	all    []Series
	values int
}

func (j *joining) add(piece *model.SampleStream) {
	key := piece.Metric.Fingerprint()
	at, known := j.index[key]
	for _, v := range piece.Values {
		// Some servers move the instants to multiples of the step.
		i := int(math.Round(float64(v.Timestamp.Time().Sub(j.span.From)) / float64(j.span.Step)))
		if x := float64(v.Value); i < 0 || i >= j.span.Len() || math.IsNaN(x) || math.IsInf(x, 0) {
			continue
		}
		if !known {
			labels := make(map[string]string, len(piece.Metric))
			for name, value := range piece.Metric {
				labels[string(name)] = string(value)
			}
			at, known, j.index[key] = len(j.all), true, len(j.all)
			j.all = append(j.all, Series{Labels: labels, First: i})
		}
		s := &j.all[at]
		for s.First+len(s.Values) <= i {
			s.Values = append(s.Values, math.NaN())
			j.values++
		}
		if i >= s.First {
			s.Values[i-s.First] = float64(v.Value)
		}
	}
}

// Is matches a label with exactly this text. PromQL's strings are Go's.
func Is(label, text string) string { return label + "=" + strconv.Quote(text) }

// Matches matches a label with a regular expression. Names in it go through regexp.QuoteMeta.
func Matches(label, pattern string) string { return label + "=~" + strconv.Quote(pattern) }

// Range writes a length of time for a range selector: "120s".
func Range(d time.Duration) string { return strconv.Itoa(max(1, int(d.Seconds()))) + "s" }
