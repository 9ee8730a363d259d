package reference

import (
	"fmt"
	"go/constant"
	"strings"
)

const limitsHead = `
## Size limits

Plimsoll exits with code 2 if a file exceeds its limit. A gzipped file counts with its unpacked size.
Access logs and HAR files may have any size, and Plimsoll leaves out a request whose line, path or body is too large.
A trial of more than an hour [keeps coarser samples](internals/files.md#long-trials), so a long soak fits these limits.

|Input|Limit|
|---|--:|
`

const (
	inputFolder    = "internal/input"
	recordedFolder = "internal/input/recorded"
	yamlEditFolder = "internal/yamledit"
)

// limits has a row for each limit of a reader. The unit is empty for bytes.
var limits = []struct{ what, folder, name, unit string }{
	{"A scenario file, or settings.yaml", inputFolder, "MaxScenarioFile", ""},
	{"Nesting in a scenario file", "scenarios", "maxDepth", "levels"},
	{"A data file, or the body of an HTTP request", inputFolder, "MaxDataFile", ""},
	{"All data files and bodies, compressed, if Pods send the load", "internal/kubernetes/agent", "largestSecret", ""},
	{"All data files and bodies, with `load --on`", "loadgen/wire", "maxPlan", ""},
	{"All files that a LoadTest of the operator names", "internal/operator/policy", "maxUnpacked", ""},
	{"A Pod template, token, certificate, key, .proto file or comment", inputFolder, "MaxSmallFile", ""},
	{"A file with the value of a header or a variable", inputFolder, "MaxSmallFile", ""},
	{"A value of `--header-from`", "internal/session/subject", "longestHeader", ""},
	{"Input from a pipe, except logs and HAR files", inputFolder, "MaxPipe", ""},
	{"A file of manifests, or a YAML or JSON file that `apply --to` needs", inputFolder, "MaxManifests", ""},
	{"Nesting in a manifest or a Pod template", inputFolder, "MaxDepth", "levels"},
	{"A small manifest with its YAML aliases written out", "internal/kubernetes/manifest", "maxAliased", ""},
	{"Nesting in a file that `apply --to` needs", yamlEditFolder, "mostLevels", "levels"},
	{"A file that `apply --to` needs, with its YAML aliases written out", yamlEditFolder, "mostValues", "values"},
	{"`.plimsoll-confirmed` and `.plimsoll-folders`", "internal/apply/gitops", "largestConfirmed", ""},
	{"A Compose file, `.env`, `env_file` or seccomp profile", inputFolder, "MaxScenarioFile", ""},
	{"What one Compose run starts", "internal/workload/container/compose", "mostServices", "services"},
	{"A folder that is copied for a container", "internal/workload/container", "mostCopied", ""},
	{"A report.json, also as a baseline", inputFolder, "MaxReport", ""},
	{"A run log", inputFolder, "MaxRunLog", ""},
	{"A result line of your own load tool", inputFolder, "MaxRow", ""},
	{"A line of an access log", recordedFolder, "maxLine", ""},
	{"An entry of a HAR file", recordedFolder, "maxEntry", ""},
	{"The path of a recorded request", recordedFolder, "maxTarget", ""},
	{"The body of a recorded request", recordedFolder, "maxBody", ""},
	{"A file of curl commands", recordedFolder, "maxCommands", ""},
	{"An OpenAPI file, with the files that it refers to", recordedFolder, "maxOpenAPI", ""},
	{"Nesting in an OpenAPI file, and roughly in curl commands", recordedFolder, "maxNesting", "levels"},
	{"What YAML aliases add to an OpenAPI file", recordedFolder, "maxRepeated", "values"},
	{"A CSV file of past traffic", "internal/production/history", "maxCSV", ""},
	{"The history of `replay`, in rounds of `--sync-period`", "internal/autoscaling/replay", "mostTicks", "rounds"},
}

// limitsSection returns the table of the readers' limits.
func limitsSection(s *source) string {
	var b strings.Builder
	b.WriteString(limitsHead)
	for _, limit := range limits {
		amount, isWhole := constant.Int64Val(constant.ToInt(s.value(limit.folder, limit.name)))
		if !isWhole {
			s.t.Fatalf("%s of %s is no whole number", limit.name, limit.folder)
		}
		text := countText(amount) + " " + limit.unit
		if limit.unit == "" {
			text = sizeText(amount)
		}
		fmt.Fprintf(&b, "|%s|%s|\n", limit.what, text)
	}
	return b.String()
}

// sizeText returns a number of bytes in the largest unit that divides it, such as "4 MiB".
func sizeText(amount int64) string {
	units := []string{"bytes", "KiB", "MiB", "GiB", "TiB"}
	for len(units) > 1 && amount%1024 == 0 {
		amount /= 1024
		units = units[1:]
	}
	return countText(amount) + " " + units[0]
}

// countText returns a number with commas between its thousands, such as "5,000,000".
func countText(n int64) string {
	if n < 1000 {
		return fmt.Sprint(n)
	}
	return fmt.Sprintf("%s,%03d", countText(n/1000), n%1000)
}
