package scenarios

import (
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"
)

// defaultTimeout goes with GuessedSLOs.
const defaultTimeout = 5 * time.Second

// GuessedThrottling is the default SLO on throttling.
const GuessedThrottling = "throttled < 10%"

// GuessedSLOs are what "slos: auto" means to every command but tune.
func GuessedSLOs() []string { return []string{"p99 < 200ms", "errors < 0.1%", GuessedThrottling} }

// ForSearch is f without the SLOs that nobody gave. A search derives its own.
func (f File) ForSearch() File {
	if f.AutoSLOs {
		f.SLOs = []SLO{}
	}
	return f
}

// slosOrAuto reads the SLOs at the top of a file.
func slosOrAuto(f *File) value {
	given := list(&f.SLOs, 1, sloValue)
	both := given
	both.words = "auto, or " + given.words
	both.schema = func() schema { return schema{"anyOf": []schema{{"const": "auto"}, given.schema()}} }
	both.read = func(r *reader, n node) bool {
		f.AutoSLOs = n.Kind == yaml.ScalarNode && n.Value == "auto"
		return f.AutoSLOs || given.read(r, n)
	}
	return both
}

func (r *reader) finishAutoSLOs(d *draft) {
	if !d.AutoSLOs {
		return
	}
	for _, line := range GuessedSLOs() {
		slo, _ := ParseSLO(line) // they are constants
		d.SLOs = append(d.SLOs, slo)
	}
	if d.AutoTimeout = !r.given(&d.Traffic.Timeout); d.AutoTimeout {
		d.Traffic.Timeout = defaultTimeout
	}
}

// slosText has the key slos of a generated file, and the key traffic.timeout that goes with it.
func slosText(given []string) (slos, timeout string) {
	if len(given) == 0 {
		return `# You gave no SLO. So "plimsoll tune" takes the service with generous limits as the standard:
# the new values must not make it clearly slower, or make more requests fail. Its result names the SLOs.
# The other commands use these defaults: ` + strings.Join(GuessedSLOs(), ", ") + `.
# But "plimsoll check" of manifests or of a new image sets no limit on response times.
# To give your own, write a list such as ["p95 < 500ms", "errors < 0.1%"].
slos: auto`, "# With \"slos: auto\", tune derives it from the slowest reply; other commands take 5s.\n  # timeout: 5s"
	}
	slos = "slos:"
	for _, line := range given {
		slos += "\n  - " + strconv.Quote(line)
	}
	return slos, "timeout: 10s"
}
