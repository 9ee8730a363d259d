package main

import (
	"os"
	"strings"
	"testing"
)

func TestCheckAndTuneGiveALeakTheSameWords(t *testing.T) {
	model, err := os.ReadFile("testdata/simulated.yaml")
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	changes := strings.NewReplacer("seed: 7", "memory_leak_per_hit: 600", "for: 30s", "for: auto", "1h}", "30m}")
	saveFile(t, "scenarios.yaml", changes.Replace(string(model)))
	for command, code := range map[string]int{"check": 1, "tune": 3} {
		got := plimsoll(t, nil, command)
		if got.Code != code {
			t.Errorf("%s has exited with %d, want %d", command, got.Code, code)
		}
		words := strings.Join(strings.Fields(got.Out), " ")
		for _, want := range []string{"This version leaks 600 bytes with each request", "see the place"} {
			if !strings.Contains(words, want) {
				t.Errorf("%s does not say %q:\n%s", command, want, got.Out)
			}
		}
	}
}
