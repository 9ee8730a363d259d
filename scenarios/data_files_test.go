package scenarios

import (
	"bytes"
	"compress/gzip"
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/encoding/unicode"
)

const trafficFile = `workload: {kind: external, name: shop}
traffic:
  url: http://shop.example
  %s
scenarios: [{name: s, kind: soak, rate: 8/s, for: 1s}]
slos: [errors < 1%%]
`

// readTraffic reads a scenario file with these keys of traffic, beside the files.
func readTraffic(keys string, files map[string]string) (traffic Traffic, warnings string, err error) {
	file, err := Read("s.yaml", fmt.Appendf(nil, trafficFile, keys), Environment{
		ReadFile: func(path string) ([]byte, error) { return []byte(files[filepath.Base(path)]), nil },
		Warn:     func(p Problem) { warnings += p.String() + "\n" },
	})
	return file.Traffic, warnings, err
}

func utf16(text string) string {
	saved, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(text)
	return saved
}

func gzipped(text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, _ = w.Write([]byte(text))
	_ = w.Close()
	return b.String()
}

// valuesOf the named columns, row by row.
func valuesOf(d *Data, names ...string) (rows [][]string) {
	columns := d.columnIndex()
	for _, row := range d.Rows {
		var values []string
		for _, name := range names {
			values = append(values, row[columns[name]])
		}
		rows = append(rows, values)
	}
	return rows
}

func TestDataAsSpreadsheetsSaveIt(t *testing.T) {
	want := [][]string{{"1", "Ann"}, {"2", "Zoë"}}
	for name, test := range map[string]struct{ text, warning string }{
		"clean.csv":         {"id,first_name\n1,Ann\n2,Zoë\n", ""},
		"semicolons.csv":    {"id;first_name;Price, net\n1;Ann;1,5\n2;Zoë;2,5", ""},
		"tabs.tsv":          {"id\tfirst_name\n1\tAnn\n2\tZoë\n", ""},
		"bars.CSV":          {"id|first_name\r\r\n1|Ann\r\r\n2|Zoë\r\r\n", ""},
		"excel.txt":         {utf16("id\tfirst_name\r\n1\tAnn\r\n2\tZoë\r\n"), ""},
		"packed.csv.gz":     {gzipped("\ufeffid,first_name\n1,Ann\n2,Zoë\n"), ""},
		"sep.csv":           {"sep=;\nid;first_name\n1;Ann\n2;Zoë\n", ""},
		"spaces.csv":        {"id , first_name\n1  , \"Ann\"\n2  , Zoë \n", ""},
		"commas-at-end.csv": {"id,first_name,\n1,Ann,,\n2,Zoë\n", ""},
		"empty-column.csv":  {",id,first_name\n0,1,Ann\n1,2,Zoë\n", ""},
		"names.csv":         {"ID,\"First\nName\",Größe (cm),2nd,Note,Note\n1,Ann,,,,\n2,Zoë,,,,\n", ""},
		"empty-rows.csv":    {"\nid,first_name\n1,Ann\n,\n\n2,Zoë\n,\n , \n", "empty-rows.csv:4: empty rows are left out: 3"},
		"title.csv":         {"Customers, \"all\";\nas of;March\n;\nid;first_name\n1;Ann\n2;Zoë\n", "title.csv:4: this line is taken for the header"},
		"joined.csv":        {"id,first_name\n1,Ann\n\ufeffid,first_name\n2,Zoë\n", "joined.csv:3: rows that repeat the header are left out: 1"},
		"powershell.jsonl":  {utf16("{\"Id\": 1, \"First Name\": \"Ann\"}\r\n{\"First Name\": \"Zoë\", \"Id\": 2}\r\n"), ""},
	} {
		traffic, warnings, err := readTraffic("hits: [{name: a, body: '{{.id}} {{.first_name}}', data: "+name+"}]", map[string]string{name: test.text})
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		if diff := cmp.Diff(want, valuesOf(traffic.Hits[0].Data, "id", "first_name")); diff != "" {
			t.Errorf("%s:\n%s", name, diff)
		}
		if !strings.HasPrefix(warnings, test.warning) || (warnings == "") != (test.warning == "") {
			t.Errorf("%s: warned %q, want %q", name, warnings, test.warning)
		}
	}
}

func TestDataOfOneColumn(t *testing.T) {
	for _, text := range []string{"path\n/a;b\n /c\td|e\n", "Paths\n\npath\n/a;b\n /c\td|e\n"} {
		traffic, _, err := readTraffic("hits: [{name: a, body: '{{.path}}', data: d.csv}]", map[string]string{"d.csv": text})
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff([][]string{{"/a;b"}, {" /c\td|e"}}, traffic.Hits[0].Data.Rows); diff != "" {
			t.Errorf("%q:\n%s", text, diff)
		}
	}
}

func TestDataOfTheLoginServesEveryHit(t *testing.T) {
	traffic, warnings, err := readTraffic("login: {body: 'u={{.user}}', data: d.csv, save: [{name: t, json: t}]}\n  hits: [{name: a, path: '/?c={{.company}}&t={{.t}}'}]",
		map[string]string{"d.csv": "User;Company\nann;R&D\n"})
	if err != nil || !cmp.Equal(traffic.Login.Names(), []string{"user", "company", "t"}) || !strings.Contains(warnings, "{{urlquery .company}}") {
		t.Errorf("%q, %q, %v", traffic.Login.Names(), warnings, err)
	}
}

func TestDataThatIsRefused(t *testing.T) {
	for text, want := range map[string]string{
		"ann@example.com,planted-1\nbob@example.com,planted-2\n": "none of its first 20 lines has that name; is the header line missing?",
		"name;idd\nAnn;1\n":                    `{{.id}} is not a column of d.csv; did you mean "idd"?`,
		"id,ID,id\n1,2,3\n":                    "d.csv:1: columns 1 and 3 have the same name",
		"Title\nid;name\n1;a;b\n":              `d.csv:3: 3 values; the header names 2 columns; put a value that holds ';' in quotes`,
		"id,name\n1,24\" screen\n":             `d.csv:2: not CSV: bare " in non-quoted-field; put a value`,
		"id,name\n1,Zoë\n2,Zo\xeb\n":           "d.csv: line 3 is not UTF-8 text; save the file as UTF-8",
		"id,name\n1,Zo\xeb\n":                  "d.csv: line 2 is not UTF-8",
		"id,name\r1,Ann\r":                     "d.csv: line 1 is ended by CR alone",
		"PK\x03\x04\x14\x00 saved as workbook": "d.csv: line 1 is not text",
	} {
		_, _, err := readTraffic("hits: [{name: a, path: '/{{.id}}', data: d.csv}]", map[string]string{"d.csv": text})
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "planted") {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}

// Any table comes back as it was written, whatever its separator, line end, title and encoding are.
func TestTablesComeBack(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	parts := []string{"a", "é", " ", ",", ";", "\t", "|", `"`, "\n", "1,5", "id"}
	for range 300 {
		names := []string{"id", "name", "city"}[:1+random.IntN(3)]
		want := make([][]string, 1+random.IntN(4))
		for i := range want {
			for range names {
				want[i] = append(want[i], parts[random.IntN(len(parts))]+"x"+parts[random.IntN(len(parts))])
			}
		}
		var b strings.Builder
		w := csv.NewWriter(&b)
		if w.UseCRLF = random.IntN(2) == 0; len(names) > 1 {
			w.Comma = []rune(",;\t|")[random.IntN(4)]
		}
		if err := w.WriteAll(append([][]string{{"Export, 2026; all"}, {}, names}[2*random.IntN(2):], want...)); err != nil {
			t.Fatal(err)
		}
		saved := []string{b.String(), utf16(b.String()), gzipped(b.String())}[random.IntN(3)]
		traffic, _, err := readTraffic("hits: [{name: a, body: 'x {{."+strings.Join(names, "}}{{.")+"}}', data: d.csv}]", map[string]string{"d.csv": saved})
		if err != nil {
			t.Fatalf("%q: %v", b.String(), err)
		}
		if diff := cmp.Diff(want, traffic.Hits[0].Data.Rows); diff != "" {
			t.Fatalf("%q:\n%s", b.String(), diff)
		}
	}
}

func TestScenarioFileAsItIsSaved(t *testing.T) {
	clean := fmt.Sprintf(trafficFile, "hits:\n    - name: a\n      body: |\n        one\n        two")
	windows := strings.ReplaceAll(clean, "\n", "\r\n")
	for _, saved := range []string{"\ufeff" + windows, utf16(windows), gzipped(clean)} {
		if file, err := Read("s.yaml", []byte(saved), Environment{}); err != nil || file.Traffic.Hits[0].Body.Reveal() != "one\ntwo\n" {
			t.Errorf("%.20q: %v", saved, err)
		}
	}
}

func TestSourcesAsTheyAreSaved(t *testing.T) {
	traffic, _, err := readTraffic(`hits:
    - {name: a, headers: {A: {file: token}}, body: {file: b.json}}
    - {name: b, body: {file: b.json, raw: true}}
    - {name: c, body: {file: b.txt}}`,
		map[string]string{"token": utf16("abc\r\n"), "b.json": "\ufeff{\"n\": {{.hit}}}", "b.txt": "\ufeffa\r\nb"})
	if err != nil {
		t.Fatal(err)
	}
	h := traffic.Hits
	got := []string{h[0].Headers[0].Value.Reveal(), h[0].Body.Reveal(), h[1].Body.Reveal(), h[2].Body.Reveal()}
	if diff := cmp.Diff([]string{"abc", `{"n": {{.hit}}}`, "\ufeff" + `{"n": {{"{{"}}.hit}}}`, "\ufeffa\r\nb"}, got); diff != "" {
		t.Error(diff)
	}
}

func TestRowsOfUnitsAndTotalsAreNamed(t *testing.T) {
	for text, want := range map[string]string{
		"id,price\n,$\n1,2.5\n2,3\n":           "d.csv:2: this row is unlike the others",
		"id,price\na,2.5\nb,3\nTotal,5.5\n":    "d.csv:4: this row is unlike the others",
		"id,a,price\n1,x,2\n2,y,3\nSumme,,5\n": "d.csv:4: this row is unlike the others",
		"id,price\n1,\n2,3\n3,\n":              "",
	} {
		traffic, got, err := readTraffic("hits: [{name: a, path: '/{{.id}}', data: d.csv}]", map[string]string{"d.csv": text})
		if err != nil || len(traffic.Hits[0].Data.Rows) != 3 || !strings.HasPrefix(got, want) || (got == "") != (want == "") {
			t.Errorf("%q: %q, %v", text, got, err)
		}
	}
}
