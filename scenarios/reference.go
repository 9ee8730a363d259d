package scenarios

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/trial/metric"
)

type schema map[string]any

func objectSchema(fields []field) schema {
	properties, required := schema{}, []string{}
	for _, f := range fields {
		property := f.value.schema()
		property["description"] = f.doc
		if f.value.preset != nil && f.value.preset() != "" {
			property["description"] = f.doc + " Default: " + f.value.preset() + "."
		}
		properties[f.key] = property
		if f.required {
			required = append(required, f.key)
		}
	}
	s := schema{"type": "object", "additionalProperties": false, "properties": properties}
	if len(required) > 0 {
		s["required"] = required
	}
	return s
}

func variantSchema(v variant) schema {
	s := objectSchema(v.fields)
	s["description"] = v.doc
	s["properties"].(schema)["kind"] = schema{"const": v.kind, "description": v.doc}
	return s
}

func sourceSchema(use sourceUse) schema {
	var d sourceDraft
	return schema{"anyOf": []schema{anyText().schema, objectSchema(sourceFields(&d, use))}}
}

// Schema is a JSON Schema (draft-07) for editors. Only Read checks values against each other, and data files.
func Schema() []byte {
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

// Reference writes docs/scenario-file.md: go test ./scenarios -run Reference -update.
func Reference() []byte {
	var b strings.Builder
	b.WriteString(referenceHead)
	for _, m := range metric.All {
		compare := "`<` `<=`"
		if m.AtLeast {
			compare = "`>` `>=`"
		}
		fmt.Fprintf(&b, "| `%s` | %s | %s |\n", m.Key, m.Doc, compare)
	}
	writeParts(&b, []part{{"The file", fileFields(newDraft())}}, &[]string{})
	var d sourceDraft
	writeParts(&b, []part{{"A source", sourceFields(&d, forBody)}}, &[]string{})
	b.WriteString(referenceTail)
	return []byte(b.String())
}

func writeParts(b *strings.Builder, parts []part, done *[]string) {
	for _, p := range parts {
		if slices.Contains(*done, p.title) {
			continue
		}
		*done = append(*done, p.title)
		fmt.Fprintf(b, "\n## %s\n\n| key | value | default | meaning |\n|---|---|---|---|\n", p.title)
		for _, f := range p.fields {
			fmt.Fprintf(b, "| `%s` | %s | %s | %s |\n", f.key, cell(f.value.words), cell(f.standing()), cell(f.doc))
		}
		for _, f := range p.fields {
			if f.value.parts != nil {
				writeParts(b, f.value.parts(), done)
			}
		}
	}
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

It says what is tested, what is sent to it, how much, what must hold, and what Plimsoll may change. ` + "`plimsoll init`" + ` writes one for your
workload, ` + "`plimsoll validate FILE`" + ` finds its mistakes, and [scenarios.yaml](../scenarios.yaml) is an example.

## The 12 keys that people use first

| key | says | for example |
|---|---|---|
| ` + "`workload.kind`" + ` | where it runs: ` + "`local`" + ` (a program on this machine) or ` + "`kubernetes`" + ` | ` + "`local`" + ` |
| ` + "`workload.containers`" + ` | the containers, with the ` + "`command`" + ` that starts each | ` + "`[{name: app, command: [java, -jar, app.jar]}]`" + ` |
| ` + "`workload.object`" + ` | in a cluster, in place of a command: what to test | ` + "`deploy/web`" + ` |
| ` + "`workload.readiness`" + ` | when a replica may get traffic | ` + "`{http: /healthz}`" + ` |
| ` + "`traffic.hits`" + ` | what is sent: ` + "`path`" + `, ` + "`method`" + `, ` + "`body`" + ` | ` + "`[{name: orders, path: /orders}]`" + ` |
| ` + "`weight`" + ` of a request | how often it is sent, compared with the others | ` + "`3`" + ` |
| ` + "`headers`" + ` of a request | what the service requires; secrets come from the environment | ` + "`{Authorization: {env: TOKEN}}`" + ` |
| ` + "`traffic.login`" + ` | a log-in that gives each user a fresh token | [an example](load.md#log-ins-and-values-that-do-not-collide) |
| ` + "`scenarios`" + ` | how much is sent, and for how long: a short load for most trials, a long one to confirm | ` + "`[{name: long, kind: soak, rate: 50/s, for: 5m}]`" + ` |
| ` + "`slos`" + ` | what must hold | ` + "`[p99 < 200ms, errors < 0.1%]`" + ` |
| ` + "`tuning.bounds`" + ` | the smallest and largest limits to try | ` + "`{memory: {min: 64Mi, max: 2Gi}}`" + ` |
| ` + "`tuning.budget`" + ` | when to stop | ` + "`{time: 30m}`" + ` |

Editors complete and check the file by its [schema](../scenarios/schema.json) if its first line is
` + "`# yaml-language-server: $schema=PATH/scenarios/schema.json`" + `, with the path of your clone of Plimsoll.

The file is read strictly: an unknown key, a missing unit or a contradiction is an error with its line, and all of them are reported at once.
It is one YAML document without anchors, aliases, merge keys and tags; [Files](files.md) has its encodings and limits.
Amounts of CPU and memory are written as in Kubernetes, and rounded up to 1m and to a byte.

## How values are written

| value | written | not |
|---|---|---|
| CPU | ` + "`250m`, `0.5`, `2`" + ` | ` + "`0.5 cores`; finer than `1m`" + ` |
| memory | ` + "`64Ki`, `96Mi`, `1Gi`, `512M`" + ` (1Mi is 1024² bytes, 1M is 1000²) | ` + "`96MB`" + ` |
| duration | ` + "`200ms`, `30s`, `5m`, `1h30m`" + ` | ` + "`30`" + ` |
| rate | ` + "`200/s`, `90/min`, `200`" + ` (per second, over all replicas) | ` + "`200rps`" + ` |
| SLO | ` + "`p99 < 200ms`, `p99.9 <= 1s`, `errors < 0.1%`, `throttled < 5%`, `throughput >= 99%`, `oom_kills <= 1`, `restarts <= 0`, `memory < 90%`, `cpu < 80%`" + ` | ` + "`p99 < 200`, `errors < 0.001`" + ` |
| source | text, or ` + "`{env: NAME}`, `{file: PATH}`, `{value: TEXT}`, each with `secret: true`" + ` | |

| SLO on | is | compared by |
|---|---|---|
| ` + "`p50`, `p99`, `p99.9`, …" + ` | that percentile of the response time: completion − planned start | ` + "`<` `<=`" + ` |
`

const referenceTail = `
A value from ` + "`env`" + ` or with ` + "`secret: true`" + `, and every header or variable whose name says that it is one (Authorization, Cookie,
…token…, …secret…, …password…, …credential…, …api-key…), is kept out of every output, the run log included.

## Templates

Path, header values and body of a request are templates:

| template | is |
|---|---|
| ` + "`{{.column}}`" + ` | that column of the row that the request takes from its data |
| ` + "`{{.token}}`" + ` | a value that ` + "`traffic.login`" + ` saved, or a column of its data |
| ` + "`{{.hit}}`" + ` | the number of the request, from 0 in each trial |
| ` + "`{{.run}}`" + ` | 8 letters and digits, different in each trial |
| ` + "`{{.uuid}}`" + ` | a UUID, different in each request |
| ` + "`{{.now}}`" + ` | the time, such as 2026-03-01T12:00:00.000Z |
| ` + "`{{random 1 100}}`" + ` | a whole number from 1 to 100 |
| ` + "`{{choice S|M|L}}`" + ` | one of these texts |
| ` + "`{{\"{{\"}}`" + ` | two braces |

What a service creates often outlives a trial, so names that must be unique need ` + "`{{.run}}` or `{{.uuid}}`" + `. Random numbers and choices
are the same in each trial, so that all trials are equal.

A value is pasted in as it is; only in a path are its spaces and control characters escaped. If values may hold other characters that
mean something there, put a function before the name. ` + "`plimsoll validate`" + ` warns of a column that needs one.

| template | escapes for | ` + "`R&D \"2\"`" + ` becomes |
|---|---|---|
| ` + "`/files/{{urlpath .name}}` | one segment of a path | `R%26D%20%222%22`" + ` |
| ` + "`/search?q={{urlquery .name}}` | a query | `R%26D+%222%22`" + ` |
| ` + "`name={{form .name}}` | a form | `R%26D+%222%22`" + ` |
| ` + "`{\"name\": \"{{json .name}}\"}` | a JSON string; you write the quotes | `R&D \\\"2\\\"`" + ` |
| ` + "`{{raw .name}}` | nothing, without a warning: the values are escaped already | `R&D \"2\"`" + ` |

` + "`{{.name | json}}` is the same as `{{json .name}}`. In a body, `{{base64decode .name}}`" + ` sends the bytes of a column in base64.
` + "`body: {file: NAME, raw: true}`" + ` is no template: the file is sent byte for byte.

Rows of [data](files.md#data-files) are taken in order, and over again. A column that is not in the data is an error when the file is read.
`
