package scenarios

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/trial/metric"
)

// schemaFile returns a JSON Schema (draft-07) for editors. Only Read checks values against each other, and data files.
func schemaFile() []byte {
	s := objectSchema(fileFields(newDraft()))
	s["$schema"] = "http://json-schema.org/draft-07/schema#"
	s["title"] = "Plimsoll scenario file"
	s["required"], s["anyOf"] = []string{"workload"}, []schema{{"required": loadKeys()}, {"required": []string{"job"}}}
	var out bytes.Buffer
	in := json.NewEncoder(&out)
	in.SetEscapeHTML(false)
	in.SetIndent("", " ")
	if err := in.Encode(s); err != nil {
		panic(err) // maps, lists and plain values always encode
	}
	return out.Bytes()
}

// referencePage returns docs/scenario-file.md. To write the page, run go test ./scenarios -run Reference -update.
func referencePage() []byte {
	var b strings.Builder
	b.WriteString(referenceHead)
	for _, m := range metric.All {
		compare := "`<` `<=`"
		if m.AtLeast {
			compare = "`>` `>=`"
		}
		fmt.Fprintf(&b, "| `%s` | %s | %s |\n", m.Key, m.Doc, compare)
	}
	writeParts(&b, []part{{"The file", fileFields(newDraft())}}, &[]pageTable{})
	var d sourceDraft
	writeParts(&b, []part{{"A source", sourceFields(&d, forBody)}}, &[]pageTable{})
	b.WriteString(referenceTail)
	return []byte(b.String())
}

// pageWords shortens the words of a value. Error messages need their examples; the page has them once, under "How values are written".
var pageWords = strings.NewReplacer(
	", such as 200ms, 30s or 5m", "",
	", such as 250m, 0.5 or 2", "",
	", such as 96Mi or 1Gi", "",
	" such as 200/s or 90/min", "",
	`a list, each entry a line such as "p99 < 200ms" or "errors < 0.1%", or a query with its bound`,
	"list of [SLOs](#how-values-are-written) or [queries](#an-slo-on-a-prometheus-query)",
	"a list, each entry a mapping with a kind", "list",
	"a list, each entry a mapping", "list",
	"a list, each entry text", "list",
	"a list, each entry one of", "list of",
	"a list, each entry a whole number from", "list of",
	"a mapping with a kind", "mapping",
	"a mapping from a variable's name (letters, digits and _) to its value", "mapping of [sources](#a-source)",
	"a mapping from a header's name to its value", "mapping of [sources](#a-source)",
	"a mapping", "mapping",
	"a name of small letters, digits and -, at most 63", "`[a-z0-9-]{1,63}`",
	"a name of letters, digits, -, _ and ., at most 63", "`[A-Za-z0-9._-]{1,63}`",
	"a name of letters, digits, hyphens, underscores, dots and colons", "`[A-Za-z0-9._:-]+`",
	"the name of a .csv, .tsv, .txt, .jsonl or .ndjson file", "file",
	"a file name", "file",
	"a URL such as http://shop.example:8080", "URL",
	"a price such as 17 or 2.5", "number",
	"a rate", "rate",
	"true or false", "boolean",
	"one of ", "",
	"an amount of CPU from ", "",
	"an amount of memory from ", "",
	"a duration from ", "",
	"a percentage from ", "",
	"a whole number from ", "",
	"a whole number", "integer",
	"1000000000000000", "10¹⁵",
	sourceWords, "[source](#a-source)",
)

// pageTitles shortens the titles that error messages use.
var pageTitles = strings.NewReplacer("an entry of scenarios", "scenario", "an entry of ", "")

// inlined mappings get no table, because the row of their key says all.
var inlined = map[string]string{
	"resources of a container": "`requests` and `limits`, as in a Pod",
	"bounds of a container":    "as [tuning.bounds](#tuningbounds)",
}

// pageTable is a section of the page, with the rows that were printed in it.
type pageTable struct {
	title string
	rows  []string
}

func (t pageTable) has(f field) bool { return slices.Contains(t.rows, f.pageRow()) }

func (t pageTable) link() string {
	short, _, _ := strings.Cut(t.title, ":")
	anchor := strings.NewReplacer(" ", "-", "`", "", ":", "", ";", "", ",", "", ".", "", "'", "").Replace(strings.ToLower(t.title))
	return "[" + short + "](#" + anchor + ")"
}

// closestTable has the most of these fields, whose keys are returned too. A single key is not worth a link.
func closestTable(tables []pageTable, fields []field) (closest pageTable, keys []string) {
	for _, t := range tables {
		var shared []string
		for _, f := range fields {
			switch {
			case !t.has(f):
			case f.required:
				shared = append(shared, "`"+f.key+"` (required)")
			default:
				shared = append(shared, "`"+f.key+"`")
			}
		}
		if len(shared) > max(1, len(keys)) {
			closest, keys = t, shared
		}
	}
	return closest, keys
}

// writeTable links to the keys that an earlier table describes, and prints the others.
func writeTable(b *strings.Builder, p part, earlier []pageTable) pageTable {
	fmt.Fprintf(b, "\n## %s\n", p.title)
	closest, keys := closestTable(earlier, p.fields)
	if last := len(keys) - 1; last > 0 {
		fmt.Fprintf(b, "\nFor the keys %s and %s, see\n%s.\n", strings.Join(keys[:last], ", "), keys[last], closest.link())
	}
	t := pageTable{title: p.title}
	for _, f := range p.fields {
		if !closest.has(f) {
			t.rows = append(t.rows, f.pageRow())
		}
	}
	if len(t.rows) > 0 {
		b.WriteString("\n| key | value | default | meaning |\n|---|---|---|---|\n" + strings.Join(t.rows, ""))
	}
	return t
}

func writeParts(b *strings.Builder, parts []part, done *[]pageTable) {
	// Most readers look for the kind kubernetes, so it comes first and gets the complete tables.
	if at := slices.IndexFunc(parts, func(p part) bool { return strings.Contains(p.title, "`kubernetes`") }); at > 0 {
		parts = slices.Concat(parts[at:at+1], parts[:at], parts[at+1:])
	}
	for _, p := range parts {
		if p.title = pageTitles.Replace(p.title); inlined[p.title] != "" || slices.ContainsFunc(*done, func(t pageTable) bool { return t.title == p.title }) {
			continue
		}
		*done = append(*done, writeTable(b, p, *done))
		for _, f := range p.fields {
			if f.value.parts == nil {
				continue
			}
			inner := f.value.parts()
			if f.key == "containers" { // their keys differ by the kind of workload
				workload, _, _ := strings.Cut(p.title, ":")
				inner[0].title = "containers of a " + workload
			}
			writeParts(b, inner, done)
		}
	}
}

func (f field) pageRow() string {
	words := pageWords.Replace(f.value.words)
	if f.value.parts != nil {
		for _, p := range f.value.parts() {
			words = cmp.Or(inlined[p.title], words)
		}
	}
	return fmt.Sprintf("| `%s` | %s | %s | %s |\n", f.key, cell(words), cell(f.standing()), cell(f.doc))
}

func (f field) standing() string {
	if f.required {
		return "**required**"
	}
	if f.value.preset == nil || f.value.preset() == "" {
		return ""
	}
	return "`" + f.value.preset() + "`"
}

func cell(text string) string { return strings.ReplaceAll(text, "|", `\|`) }

const referenceHead = `# The scenario file

A scenario file describes the workload, its traffic, its SLOs, and the limits that Plimsoll may try. ` + "`plimsoll init`" + ` writes the file for your
workload, ` + "`plimsoll validate FILE`" + ` finds its mistakes, and [scenarios.yaml](../scenarios.yaml) is an example.

To get completion from the [schema](../scenarios/schema.json) in your editor, begin the file with
` + "`# yaml-language-server: $schema=PATH/scenarios/schema.json`" + `, with the path of your clone of Plimsoll.

The file must be a single YAML document without anchors, aliases, merge keys or tags.
CPU is rounded up to whole millicores, and memory to whole bytes.

## How values are written

| value | valid | invalid |
|---|---|---|
| CPU | ` + "`250m`, `0.5`, `2`" + ` | ` + "`0.5 cores`" + ` |
| memory | ` + "`64Ki`, `96Mi`, `1Gi`, `512M`" + ` (1Mi is 1024² bytes, 1M is 1000²) | ` + "`96MB`" + ` |
| duration | ` + "`200ms`, `30s`, `5m`, `1h30m`" + ` | ` + "`30`" + ` |
| rate | ` + "`200/s`, `90/min`, `200`" + ` (per second, over all replicas) | ` + "`200rps`" + ` |
| SLO | ` + "`p99 < 200ms`, `errors < 0.1%`, `throughput >= 99%`, `restarts <= 1`, `checkout p95 < 1s`" + ` | ` + "`p99 < 200`, `errors < 0.001`" + ` |
| [source](#a-source) | text, ` + "`{env: NAME}`, `{file: PATH}`" + ` | |

| SLO metric | meaning | operators |
|---|---|---|
| ` + "`p50`, `p99`, `p99.9`, …" + ` | a percentile of the response time, counted from each request's scheduled start | ` + "`<` `<=`" + ` |
`

const referenceTail = `
Output also [hides](../SECURITY.md#secrets) headers and variables named like Authorization or DB_PASSWORD.

## Templates

Plimsoll replaces these placeholders in a request's path, header values and body:

| template | is |
|---|---|
| ` + "`{{.column}}`" + ` | a column of the request's data file |
| ` + "`{{.token}}`" + ` | a value that ` + "`traffic.login`" + ` saved, or a column of the log-in's data file |
| ` + "`{{.hit}}`" + ` | the number of the request, from 0 in each trial |
| ` + "`{{.run}}`" + ` | 8 letters and digits, different in each trial |
| ` + "`{{.uuid}}`" + ` | a UUID, different in each request |
| ` + "`{{.now}}`" + ` | the time, such as 2026-03-01T12:00:00.000Z |
| ` + "`{{random 1 100}}`" + ` | a whole number from 1 to 100 |
| ` + "`{{choice S\\|M\\|L}}`" + ` | S, M or L, chosen at random |
| ` + "`{{\"{{\"}}`" + ` | two literal opening braces |

If your requests create database records, later trials may collide with them, so build unique names from ` + "`{{.run}}` or `{{.uuid}}`" + `. Random numbers and choices
are the same in each trial, so that trials can be compared.

Values are inserted unchanged, except that spaces and control characters are escaped in a path. To escape other special characters,
put one of the functions below before the column's name. ` + "`plimsoll validate`" + ` warns if a column of a data file needs escaping.

| template | escapes for | ` + "`R&D \"2\"`" + ` becomes |
|---|---|---|
| ` + "`/files/{{urlpath .name}}` | one segment of a path | `R%26D%20%222%22`" + ` |
| ` + "`/search?q={{urlquery .name}}` | a query | `R%26D+%222%22`" + ` |
| ` + "`name={{form .name}}` | a form | `R%26D+%222%22`" + ` |
| ` + "`{\"name\": \"{{json .name}}\"}` | a JSON string; you write the quotes | `R&D \\\"2\\\"`" + ` |
| ` + "`{{raw .name}}` | nothing; marks a value as already escaped, so that Plimsoll does not warn | `R&D \"2\"`" + ` |

` + "`{{.name | json}}` is the same as `{{json .name}}`. To send binary data in a body, store it as base64 and write `{{base64decode .name}}`" + `.

Requests use the rows of a [data file](load.md#data-files) in order, and then start over.
`
