package loadgen

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// weighedKind is a kind of hit that a pile-up may send.
type weighedKind struct {
	kind   int
	weight float64
	// took is nil if the kind was not timed, or not answered as expected.
	took *time.Duration
	// isFile is true if its path names a style sheet, a script, an image or a font.
	isFile bool
}

// drawnHit is a kind with one of its data rows.
type drawnHit struct{ kind, row int }

// readingKinds returns the heaviest first.
func readingKinds(t *traffic, hits []scenarios.Hit) []weighedKind {
	var reading []weighedKind
	for i := range t.kinds {
		if !t.kinds[i].writes() {
			reading = append(reading, weighedKind{kind: i, weight: hits[i].Weight, isFile: namesFile(hits[i].Path)})
		}
	}
	slices.SortStableFunc(reading, func(a, b weighedKind) int { return cmp.Compare(b.weight, a.weight) })
	return reading
}

// timeKinds sends each kind once, as far as the time goes. It leaves out the kinds that lead to another host.
func (p *pileUpRun) timeKinds(ctx context.Context, kinds []weighedKind) []weighedKind {
	var timed []weighedKind
	end := p.now() + p.pace.timing
	for i, k := range kinds {
		if ctx.Err() != nil || p.now() >= end {
			return append(timed, kinds[i:]...)
		}
		a, took := p.sendAlone(ctx, drawnHit{kind: k.kind})
		if a.Expected {
			k.took = &took
		}
		if a.RedirectsTo == "" {
			timed = append(timed, k)
		}
	}
	return timed
}

// A kind is quick if the typical one takes over quickRatio times as long.
const quickRatio = 10

// withoutStaticFiles leaves out the files that are answered quickly, because they don't wait for a database. Any other
// request stays: a quick query waits for a stalled database as long as a slow one.
func withoutStaticFiles(kinds []weighedKind) []weighedKind {
	typical := typicalTime(kinds)
	return slices.DeleteFunc(kinds, func(k weighedKind) bool {
		return k.isFile && k.took != nil && *k.took*quickRatio < typical
	})
}

// namesFile reports whether a path, which may have a query, ends like that of a static file.
func namesFile(target string) bool {
	name, _, _ := strings.Cut(target, "?")
	switch strings.ToLower(path.Ext(name)) {
	case ".css", ".js", ".mjs", ".map", ".png", ".jpg", ".jpeg", ".gif", ".svg", ".webp", ".avif", ".ico",
		".woff", ".woff2", ".ttf":
		return true
	}
	return false
}

// typicalTime is the median, weighted by the time that the service spends on each kind. It is 0 if none was timed.
func typicalTime(kinds []weighedKind) time.Duration {
	timed := slices.DeleteFunc(slices.Clone(kinds), func(k weighedKind) bool { return k.took == nil })
	slices.SortFunc(timed, func(a, b weighedKind) int { return cmp.Compare(*a.took, *b.took) })
	var all, below float64
	for _, k := range timed {
		all += k.weight * k.took.Seconds()
	}
	for _, k := range timed {
		if below += k.weight * k.took.Seconds(); below >= all/2 {
			return *k.took
		}
	}
	return 0
}

func shareOf(kinds []weighedKind, hits []scenarios.Hit) float64 {
	var all float64
	for _, hit := range hits {
		all += hit.Weight
	}
	return min(weightOf(kinds)/all, 1) // the sums have their terms in another order
}

func weightOf(kinds []weighedKind) (sum float64) {
	for _, k := range kinds {
		sum += k.weight
	}
	return sum
}

// drawSmoothly draws n hits by nginx's smooth weighted round-robin, so that every prefix is close to the mix.
// rows counts the data rows of each kind.
func drawSmoothly(kinds []weighedKind, n int, rows []int) []drawnHit {
	credit, drawn, all := make([]float64, len(kinds)), make([]int, len(kinds)), weightOf(kinds)
	hits := make([]drawnHit, n)
	for i := range hits {
		for j, k := range kinds {
			credit[j] += k.weight
		}
		next := slices.Index(credit, slices.Max(credit))
		kind := kinds[next].kind
		hits[i] = drawnHit{kind, drawn[next] % max(rows[kind], 1)}
		credit[next] -= all
		drawn[next]++
	}
	return hits
}
