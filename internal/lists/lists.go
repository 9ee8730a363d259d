// Package lists has what the package slices lacks.
package lists

import (
	"math"
	"slices"

	"golang.org/x/sync/errgroup"
)

// AppendNew appends those of more that all does not hold yet.
func AppendNew[T comparable](all []T, more ...T) []T {
	for _, x := range more {
		if !slices.Contains(all, x) {
			all = append(all, x)
		}
	}
	return all
}

// Map returns what convert makes of each entry; nil if there is none.
func Map[From, To any](all []From, convert func(From) To) (converted []To) {
	for _, x := range all {
		converted = append(converted, convert(x))
	}
	return converted
}

// Filter returns the entries that match; nil if there is none.
func Filter[T any](all []T, matches func(T) bool) (found []T) {
	for _, x := range all {
		if matches(x) {
			found = append(found, x)
		}
	}
	return found
}

// Sum adds up the amounts of all entries.
func Sum[T any, N ~int | ~int32 | ~int64 | ~float64](all []T, amount func(T) N) (sum N) {
	for _, x := range all {
		sum += amount(x)
	}
	return sum
}

// Find returns the first entry that matches, or the zero value.
func Find[T any](all []T, matches func(T) bool) (first T, found bool) {
	if at := slices.IndexFunc(all, matches); at >= 0 {
		return all[at], true
	}
	return first, false
}

// Count returns how many entries match.
func Count[T any](all []T, matches func(T) bool) (n int) {
	for _, x := range all {
		if matches(x) {
			n++
		}
	}
	return n
}

// Known returns how many of the values are not NaN.
func Known(values []float64) int { return len(values) - Count(values, math.IsNaN) }

// Each calls do for every entry in a goroutine of its own, and returns the errors in the order of the entries. At most
// atOnce calls run at the same time.
func Each[T any](all []T, atOnce int, do func(i int, entry T) error) []error {
	errs := make([]error, len(all))
	var calls errgroup.Group
	calls.SetLimit(atOnce)
	for i, entry := range all {
		calls.Go(func() error {
			errs[i] = do(i, entry)
			return nil
		})
	}
	_ = calls.Wait() // the errors are in errs
	return errs
}

// Mean is NaN for an empty list.
func Mean(all []float64) float64 {
	return Sum(all, func(v float64) float64 { return v }) / float64(len(all))
}
