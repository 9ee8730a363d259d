//go:build unix

package main

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// sample is a file of size n, and the command that reads it. The file is also its standard input.
type sample struct {
	name, file, args string
	n                int
	write            func(w *bufio.Writer, n int)
	// hit is that of the scenario file s.yaml beside it.
	hit string
	// says is a part of the refusal.
	says string
}

func (s sample) fileName() string { return cmp.Or(s.file, "f.yaml") }

const scenarioFile = `workload: {kind: external, name: shop}
scenarios: [{name: s, kind: soak, rate: 1/s, for: 1s}]
slos: [errors < 1%]
traffic:
  url: http://127.0.0.1:1
  hits:
`

func (s sample) save(dir string, n int) error {
	f, err := os.Create(filepath.Join(dir, s.fileName()))
	if err != nil {
		return err
	}
	w := bufio.NewWriter(f)
	s.write(w, n)
	return errors.Join(w.Flush(), f.Close(), os.WriteFile(filepath.Join(dir, "s.yaml"), []byte(scenarioFile+"  - {name: a, "+s.hit+"}\n"), 0o600))
}

// repeat writes first, n times each with its number in the place of #, and last.
func repeat(first, each, last string) func(*bufio.Writer, int) {
	return func(w *bufio.Writer, n int) {
		fmt.Fprint(w, first)
		for i := range n {
			fmt.Fprint(w, strings.ReplaceAll(each, "#", fmt.Sprint(i)))
		}
		fmt.Fprint(w, last)
	}
}

func both(a, b func(*bufio.Writer, int)) func(*bufio.Writer, int) {
	return func(w *bufio.Writer, n int) { a(w, n); b(w, n) }
}

const (
	deployment = `{"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web#"}, "spec": {"selector": {"matchLabels": {"app": "web#", "team": "shop"}},
 "template": {"metadata": {"labels": {"app": "web#", "team": "shop"}}, "spec": {"containers": [{"name": "app", "resources": {"requests": {"cpu": "100m"}}}]}}}}
`
	budgetAndHPA = `---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web#}
spec: {maxUnavailable: 1, selector: {matchLabels: {app: web#, team: shop}}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web#}
spec: {scaleTargetRef: {kind: Deployment, name: web#}, minReplicas: 2, maxReplicas: 6}
---
`
)

func growing() []sample {
	const validate = "validate s.yaml"
	return []sample{
		{name: "Deployments, each with a budget and an HPA", n: 200, args: "compat f.yaml", write: repeat("", deployment+budgetAndHPA, "")},
		{name: "Deployments as JSON in a row", n: 1000, args: "compat f.yaml", write: repeat("", deployment, "")},
		{name: "columns of a table", n: 60_000, file: "d.csv", args: validate, hit: "path: '/{{.id}}', data: d.csv", write: both(repeat("id", ",c#", "\n"), repeat("1", ",#", "\n"))},
		{name: "rows of a table", n: 100_000, file: "d.csv", args: validate, hit: "path: '/?q={{.name}}', data: d.csv", write: repeat("id;name\n", "#;name#\n", "")},
		{name: "keys of a JSON line", n: 60_000, file: "d.jsonl", args: validate, hit: "path: '/{{.id}}', data: d.jsonl", write: repeat(`{"id": 1`, `, "c#": #`, "}\n")},
		{name: "JSON lines", n: 30_000, file: "d.jsonl", args: validate, hit: "path: '/{{.id}}', data: d.jsonl", write: repeat("", `{"id": #, "name": "name#"}`+"\n", "")},
		{name: "templates in a body", n: 10_000, file: "b.json", args: validate, hit: "body: {file: b.json}", write: repeat("[", `{"n#": "{{.uuid}}"},`, "0]")},
		{name: "hits of a scenario file", n: 2000, args: "validate f.yaml", write: repeat(scenarioFile, "  - {name: hit#, path: /a/#}\n", "")},
	}
}

// mebibytes of spaces.
func mebibytes(w *bufio.Writer, n int) { repeat("", strings.Repeat(" ", 1<<20), "")(w, n) }

// packedMebibytes joins gzip streams, which is one gzip stream.
func packedMebibytes(w *bufio.Writer, n int) {
	var one bytes.Buffer
	packer := gzip.NewWriter(&one)
	fmt.Fprint(packer, strings.Repeat(" ", 1<<20))
	_ = packer.Close() // to memory
	for range n {
		fmt.Fprint(w, one.String())
	}
}

func aliases(w *bufio.Writer, n int) {
	fmt.Fprintln(w, "apiVersion: v1\nkind: ConfigMap\na0: &a0 text")
	for i := range n {
		fmt.Fprintf(w, "a%d: &a%[1]d [%s]\n", i+1, strings.Repeat(fmt.Sprintf("*a%d, ", i), 10))
	}
}

func tooLarge() []sample {
	const large, deep = "larger than the limit", "depth"
	data := "path: '/{{.id}}', data: d.csv"
	return []sample{
		{name: "scenario file of 400 MiB", n: 400, args: "validate f.yaml", write: mebibytes, says: large},
		{name: "scenario file, nested a million times", n: 1_000_000, args: "validate f.yaml", write: repeat("", "[", ""), says: deep},
		{name: "data file of 400 MiB", n: 400, file: "d.csv", args: "validate s.yaml", hit: data, write: mebibytes, says: large},
		{name: "data file, gzip of 10 GiB", n: 10 << 10, file: "d.csv", args: "validate s.yaml", hit: data, write: packedMebibytes, says: large},
		{name: "body of 400 MiB from a pipe", n: 400, args: "load -d @- http://127.0.0.1:1", write: mebibytes, says: large},
		{name: "manifests of 400 MiB", n: 400, args: "compat f.yaml", write: mebibytes, says: large},
		{name: "manifests of 400 MiB from a pipe", n: 400, args: "compat -f -", write: mebibytes, says: large},
		{name: "manifests, gzip of 10 GiB", n: 10 << 10, args: "compat f.yaml", write: packedMebibytes, says: large},
		{name: "manifest, nested ten million times", n: 10_000_000, args: "compat f.yaml", write: repeat("a: ", "[", ""), says: "nested deeper"},
		{name: "manifest whose aliases give 10^30 values", n: 30, args: "compat f.yaml", write: aliases, says: large},
		{name: "report.json of 400 MiB", n: 400, file: "report.json", args: "compare report.json report.json", write: mebibytes, says: large},
		{name: "report.json, nested ten million times", n: 10_000_000, file: "report.json", args: "compare report.json report.json", write: repeat("", "[", ""), says: deep},
		{name: "run log of 400 MiB", n: 400, file: "run.plimsoll", args: "report run.plimsoll", write: mebibytes, says: large},
	}
}
