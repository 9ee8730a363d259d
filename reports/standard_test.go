package reports

import (
	"strings"
	"testing"
)

func TestCheckSaysThatItsSLOsAreDefaults(t *testing.T) {
	for _, auto := range []bool{true, false} {
		r := firstRun(t, 512<<20)
		r.File.AutoSLOs = auto
		text := string(render(t, textOnly, r))
		for _, sentence := range []string{"these are defaults: p99 < 200ms", "would fit this service: --slo 'p50 < "} {
			if strings.Contains(text, sentence) != auto {
				t.Errorf("with slos: auto = %t, %q:\n%s", auto, sentence, text)
			}
		}
	}
}
