// Package places reads where the memory, the descriptors, the threads and the connections of a process are, with one
// file for each runtime. It keeps only names of code, folders and peers, so no data of users leaves a container.
package places

import (
	"cmp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/trial"
)

const (
	// mostPlaces of each kind are reported, and longestName limits each name, in bytes.
	mostPlaces, longestName = 40, 200
	// leastAmount keeps out a place that has grown by only a few, because a name that is so rare may be of one user.
	leastAmount = 4
)

// Amounts says how much each place holds. The Amount of the keys is 0.
type Amounts map[trial.LeakPlace]float64

// add adds an amount to the place with this name and group.
func (a Amounts) add(name, group string, amount float64) {
	cut := func(text string) string { return strings.ToValidUTF8(text[:min(len(text), longestName)], "") }
	a[trial.LeakPlace{Name: cut(name), Group: cut(group)}] += amount
}

// Sum returns what all places hold together.
func (a Amounts) Sum() (sum float64) {
	for _, amount := range a {
		sum += amount
	}
	return sum
}

// largestBeyond returns the places that hold the most beyond what they held in first. It never returns nil.
func (a Amounts) largestBeyond(first Amounts) []trial.LeakPlace {
	all := []trial.LeakPlace{}
	for place, amount := range a {
		if place.Amount = amount - first[place]; place.Amount >= leastAmount {
			all = append(all, place)
		}
	}
	slices.SortFunc(all, func(a, b trial.LeakPlace) int {
		return cmp.Or(cmp.Compare(b.Amount, a.Amount), cmp.Compare(a.Name, b.Name))
	})
	return all[:min(len(all), mostPlaces)]
}

// Growth remembers the first reading of each kind. The zero value is ready.
type Growth struct{ first map[trial.LeakKind]Amounts }

// Largest returns the places that have grown most since their first reading. A kind whose amounts are nil is left out.
func (g *Growth) Largest(now map[trial.LeakKind]Amounts) map[trial.LeakKind][]trial.LeakPlace {
	if g.first == nil {
		g.first = map[trial.LeakKind]Amounts{}
	}
	all := map[trial.LeakKind][]trial.LeakPlace{}
	for kind, amounts := range now {
		if g.first[kind] == nil {
			g.first[kind] = amounts
		}
		if amounts != nil {
			all[kind] = amounts.largestBeyond(g.first[kind])
		}
	}
	return all
}
