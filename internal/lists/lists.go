// Package lists has what the package slices lacks.
package lists

import "slices"

// AppendNew appends those of more that all does not hold yet.
func AppendNew[T comparable](all []T, more ...T) []T {
	for _, x := range more {
		if !slices.Contains(all, x) {
			all = append(all, x)
		}
	}
	return all
}
