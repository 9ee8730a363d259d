package reference

import (
	"fmt"
	"go/constant"
	"strings"
)

const formatsHead = `
## Formats

Plimsoll writes the versions below, and opens every file that an earlier release wrote. An older release may refuse a
newer file. A format gets a new version when a key changes its name, type, unit or meaning, and the run log also gets
one for a new type of record.

Any release may add keys and values, so a script has to ignore those that it does not know. Wording and tables may
change too, so a script should read the JSON. A script that follows the manual of the last release keeps working,
unless [the changelog](../CHANGELOG.md) has an upgrade step for it. The Go packages and the hidden command "agent" may
change at any time.

|Stored data|Version|
|---|---|
`

const formatsEnd = "\n`--resume` continues only the runs of the same build, " +
	"which it knows by the SHA-256 of the program.\n" +
	"\nThis data has no version:\n\n" +
	"- the annotations `plimsoll.dev/skip` and `plimsoll.dev/min-requests`\n" +
	"- the JSON of `load`, `preflight` and `compare`, the CSV of `scan` and of fleets, and the file of `--hdr-log`\n" +
	"- `plimsoll/settings.yaml` and `plimsoll/images/VERSION` in your configuration directory\n" +
	"- `plimsoll/linux` in your cache directory\n" +
	"- the labels and annotations `plimsoll.dev/…` on the temporary objects of a test\n" +
	"- the label `plimsoll.dev/engine-run` and the image `localhost/plimsoll-run`, " +
	"by which `restore` finds leftovers in Docker or Podman\n" +
	"- the argument and the annotations of the operator's Jobs\n" +
	"- the hidden marker in comments on pull requests\n"

// formats has a row for each stored format with a version. The key is empty if the constant includes it.
var formats = []struct{ what, key, folder, name string }{
	{"Scenario files, also those in `plimsoll-learned/`", "version: ", "scenarios", "newDraft.Version"},
	{"Run logs: run.plimsoll and before.plimsoll", "format_version: ", "internal/store/runlog", "formatVersion"},
	{"report.json, also as baseline.json on the branch `plimsoll-baseline`, and gzipped in the operator's ConfigMaps",
		"schema_version: ", "reports", "schemaVersion"},
	{"replay.json", "schema_version: ", "reports", "replayVersion"},
	{"The JSON of `compat`", "schema_version: ", "reports", "findingsVersion"},
	{"The JSON of `verify`", "schema_version: ", "internal/production", "schemaVersion"},
	{"fleet.json", "fleet_format: ", "reports", "fleetFormat"},
	{"scan.json, and the JSON of `scan`", "scan_format: ", "reports", "scanFormat"},
	{"The rules behind a scan.json; `apply` warns of older ones", "rules_version: ",
		"internal/sizing/ranking", "CurrentRules"},
	{"The annotation `plimsoll.dev/record`, which `restore` reads", "version: ",
		"internal/workload/kube", "recordVersion"},
	{"The annotation `plimsoll.dev/confirmed`", "format: ", "internal/owners", "confirmedFormat"},
	{"`.plimsoll-confirmed`, which may also lack that line", "", "internal/apply/gitops", "confirmedFormat"},
	{"`.plimsoll-folders`", "version: ", "internal/apply/gitops", "bindingsVersion"},
	{"The trailers `Plimsoll-Place`, `Plimsoll-Tree`, `Plimsoll-Patch`, `Plimsoll-Workload` and `Plimsoll-Value` " +
		"in the commits of `apply`", "", "internal/apply/gitops", "rootsTrailer"},
	{"LoadTest and LoadTestRun", "", "internal/operator/api", "Version.Version"},
}

// formatsSection returns the table of the stored formats and their versions.
func formatsSection(s *source) string {
	var b strings.Builder
	b.WriteString(formatsHead)
	for _, format := range formats {
		version := fmt.Sprint(constant.Val(s.value(format.folder, format.name)))
		fmt.Fprintf(&b, "|%s|`%s%s`|\n", format.what, format.key, strings.TrimSpace(version))
	}
	return b.String() + formatsEnd
}
