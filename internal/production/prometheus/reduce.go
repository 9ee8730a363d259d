package prometheus

import (
	"math"
	"slices"
)

// End is the instant after its last value.
func (s Series) End() int { return s.First + len(s.Values) }

// Sum adds series for each instant of their span. It is NaN where none has a value.
func Sum(all []Series, span Span) []float64 {
	return reduce(all, 0, span.Len(), func(a, b float64) float64 { return a + b })
}

// Max is like Sum.
func Max(all []Series, span Span) []float64 { return reduce(all, 0, span.Len(), math.Max) }

// Min is like Sum.
func Min(all []Series, span Span) []float64 { return reduce(all, 0, span.Len(), math.Min) }

// Mean is like Sum.
func Mean(all []Series, span Span) []float64 {
	mean := Sum(all, span)
	for i, n := range Count(all, span) {
		mean[i] /= n
	}
	return mean
}

// Count is how many series have a value at each instant.
func Count(all []Series, span Span) []float64 {
	count := make([]float64, span.Len())
	for _, s := range all {
		for i, value := range s.Values {
			if !math.IsNaN(value) {
				count[s.First+i]++
			}
		}
	}
	return count
}

// Highest joins one or more series. It has the labels of the first.
func Highest(all ...Series) Series {
	first, end := all[0].First, 0
	for _, s := range all {
		first, end = min(first, s.First), max(end, s.End())
	}
	return Series{Labels: all[0].Labels, First: first, Values: reduce(all, first, end, math.Max)}
}

func reduce(all []Series, first, end int, join func(a, b float64) float64) []float64 {
	joined := slices.Repeat([]float64{math.NaN()}, end-first)
	for _, s := range all {
		for i, value := range s.Values {
			if at := &joined[s.First+i-first]; math.IsNaN(*at) {
				*at = value
			} else if !math.IsNaN(value) {
				*at = join(*at, value)
			}
		}
	}
	return joined
}
