package cluster

import (
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
)

func TestPlace(t *testing.T) {
	for name, c := range map[string]struct {
		from, url    string
		live, inside bool
		want         place
	}{
		"from a laptop":             {want: inJob},
		"from a Pod":                {inside: true, want: hereToPods},
		"here, as asked":            {from: loadFromHere, want: hereToPods},
		"to the URL of the live":    {url: "http://web", live: true, want: hereToURL},
		"no URL leads to a copy":    {url: "http://web", want: inJob},
		"a Job, as asked, anywhere": {from: loadFromJob, url: "http://web", live: true, inside: true, want: inJob},
	} {
		if got := (Load{From: c.from}).place(scenarios.Traffic{URL: c.url}, c.live, c.inside); got != c.want {
			t.Errorf("%s: place %d, want %d", name, got, c.want)
		}
	}
}
