package main

import "testing"

func TestCommitIn(t *testing.T) {
	for version, want := range map[string]string{
		"6b9b03f":                                  "6b9b03f",
		"6b9b03f-dirty":                            "6b9b03f",
		"v0.1.0-3-g6b9b03f":                        "6b9b03f",
		"v0.1.1-0.20261217120000-6b9b03f0a1b2":     "6b9b03f0a1b2",
		"v0.0.0-20261217120000-6b9b03f0a1b2+dirty": "6b9b03f0a1b2",
		"development":                              "",
		"v0.0.0-dryrun":                            "",
	} {
		if got := commitIn(version); got != want {
			t.Errorf("commitIn(%q) is %q, want %q", version, got, want)
		}
	}
}
