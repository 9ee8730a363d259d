package main

import (
	"fmt"
	"io"
	"time"
)

// bounds of the histogram, in seconds.
var bounds = [...]float64{0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10}

// times are the response times of all hits.
type times struct {
	// within counts the hits of each bucket, the last the slower ones.
	within [len(bounds) + 1]int
	sum    time.Duration
}

func (t *times) add(d time.Duration) {
	i := 0
	for i < len(bounds) && d.Seconds() > bounds[i] {
		i++
	}
	t.within[i]++
	t.sum += d
}

func (t *times) count() (total int) {
	for _, n := range t.within {
		total += n
	}
	return total
}

// write writes them as Prometheus reads them. Each of the labels ends with a comma.
func (t *times) write(w io.Writer, name, labels string) {
	total := 0
	for i, n := range t.within {
		total += n
		bound := "+Inf"
		if i < len(bounds) {
			bound = fmt.Sprint(bounds[i])
		}
		fmt.Fprintf(w, "%s_bucket{%sle=%q} %d\n", name, labels, bound, total)
	}
	if labels != "" {
		labels = "{" + labels + "}"
	}
	fmt.Fprintf(w, "%s_sum%s %g\n%s_count%s %d\n", name, labels, t.sum.Seconds(), name, labels, total)
}
