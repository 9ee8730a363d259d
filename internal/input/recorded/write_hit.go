package recorded

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/csv"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

// hit writes one entry of traffic.hits. The entry may be committed, so it has only the route and the names of headers.
// Every recorded value becomes a column of a data file, even if all rows have the same value.
type hit struct {
	kind *kind
	name string
	rows []row
	file *Written
	said remarks

	columns []string
	values  [][]string // by column, then by row
}

// text returns the entry, and adds its data file, whose name begins with prefix, to h.file.
func (h *hit) text(percent float64, prefix string) string {
	var b strings.Builder
	line := func(key, value string) {
		if value != "" {
			fmt.Fprintf(&b, "      %s: %s\n", key, value)
		}
	}
	if !slices.ContainsFunc(h.rows, h.rows[0].differsFrom) {
		h.rows = h.rows[:1]
	}
	fmt.Fprintf(&b, "    - name: %s\n", scenarios.NameText(h.name))
	line("weight", short(max(0.01, percent)))
	line("method", scenarios.NameText(h.kind.method))
	line("path", strconv.Quote(h.path()))
	inPath := len(h.columns)
	line("body", h.body())
	if headers := h.headers(); headers != "" {
		b.WriteString("      headers:" + headers + "\n")
	}
	stem := scenarios.RecordedFolder + "/" + prefix + "-" + h.name
	switch {
	case len(h.columns) > inPath: // CSV does not keep the line ends of a body
		line("data", h.addFile(stem+".jsonl", h.jsonLines()))
	case inPath > 0:
		line("data", h.addFile(stem+".csv", h.csv()))
	}
	line("expect", h.kind.expected())
	return b.String()
}

var noName = regexp.MustCompile(`[^a-z0-9]+`)

// slug joins the words of text, and cuts the result to a length that fits into names.
func slug(text, joint string) string {
	plain := strings.Trim(noName.ReplaceAllLiteralString(strings.ToLower(text), joint), joint)
	return strings.Trim(plain[:min(len(plain), 50)], joint)
}

func (k *kind) hitName(taken map[string]bool) string {
	words := cmp.Or(k.shape, "others")
	if k.method != http.MethodGet {
		words = k.method + " " + words
	}
	plain := cmp.Or(slug(cmp.Or(k.name, words), "-"), "root")
	name := plain
	for n := 2; taken[name]; n++ {
		name = plain + "-" + strconv.Itoa(n)
	}
	taken[name] = true
	return name
}

// column adds a column with the value of each row, and returns the action that fills the value in.
func (h *hit) column(name string, value func(row) string) string {
	return "{{." + h.addColumn(name, value) + "}}"
}

// addColumn adds a column with the value of each row, and returns its name, which no other column has.
func (h *hit) addColumn(name string, value func(row) string) string {
	for slices.Contains(h.columns, name) {
		name += "_" + strconv.Itoa(len(h.columns)+1)
	}
	h.columns, h.values = append(h.columns, name), append(h.values, lists.Map(h.rows, value))
	return name
}

// body returns the value of the key body, or "" if no row has a body.
func (h *hit) body() string {
	encoded := func(r row) string { return base64.StdEncoding.EncodeToString([]byte(r.body)) }
	switch {
	case h.kind.secretBody:
		return "{env: " + h.variable("BODY_"+h.name) + ", secret: true}"
	case slices.ContainsFunc(h.rows, func(r row) bool { return !utf8.ValidString(r.body) }):
		return `"{{base64decode .` + h.addColumn("body", encoded) + `}}"`
	case slices.ContainsFunc(h.rows, func(r row) bool { return r.body != "" }):
		return strconv.Quote(h.column("body", func(r row) string { return r.body }))
	}
	return ""
}

// headerValue returns the YAML for the value of a header. Only a media type or a host that all rows share is written
// out. A media type names nobody, and the load generator takes no host from a data file.
func (h *hit) headerValue(one header) string {
	value := func(r row) string { return cmp.Or(findHeader(r.headers, one.name), &one).value }
	isShared := !slices.ContainsFunc(h.rows, func(r row) bool { return value(r) != one.value })
	switch {
	case one.secret:
		return "{env: " + h.variable(one.name) + "}"
	case isShared && isOneOf(one.name, "accept", "content-type", "host"):
		return strconv.Quote(scenarios.Literal(one.value))
	}
	return strconv.Quote(h.column("header_"+slug(one.name, "_"), value))
}

func (h *hit) headers() string {
	all := h.usualHeaders()
	var b strings.Builder
	for _, one := range all {
		fmt.Fprintf(&b, "\n        %s: %s", strconv.Quote(one.name), h.headerValue(one))
	}
	for _, r := range h.rows {
		var changed []remarkOn
		for _, one := range slices.Concat(all, r.headers) {
			if findHeader(all, one.name) == nil || findHeader(r.headers, one.name) == nil {
				changed = append(changed, remarkOn{headersChanged, strings.ToLower(one.name)})
			}
		}
		h.said.add(changed, max(1, h.kind.calls/int64(len(h.rows)))) // each row stands for as many calls
	}
	return b.String()
}

// usualHeaders are those that half of the rows have, and those without which some would fail: secrets, and the type of the body.
func (h *hit) usualHeaders() (all []header) {
	rows := map[string]int{}
	for _, r := range h.rows {
		for _, one := range r.headers {
			rows[strings.ToLower(one.name)]++
			if known := findHeader(all, one.name); known != nil {
				known.secret = known.secret || one.secret
			} else if len(all) < 200 {
				all = append(all, one)
			}
		}
	}
	return slices.DeleteFunc(all, func(one header) bool {
		name := strings.ToLower(one.name)
		return 2*rows[name] < len(h.rows) && !one.secret && name != "content-type"
	})
}

func (h *hit) variable(name string) string {
	name = scenarios.VariableFor(name)
	h.file.Variables = append(h.file.Variables, name)
	return name
}

func (h *hit) addFile(name string, content []byte) string {
	h.file.Files[name] = content
	return strconv.Quote(name)
}

// numberRows adds a column if a row has no value at all, as such rows are skipped.
func (h *hit) numberRows() {
	for i := range h.rows {
		if !slices.ContainsFunc(h.values, func(column []string) bool { return strings.TrimSpace(column[i]) != "" }) {
			h.addColumn("call", func(r row) string { return strconv.FormatInt(r.order, 10) })
			return
		}
	}
}

func (h *hit) csv() []byte {
	h.numberRows()
	records := [][]string{h.columns}
	for i := range h.rows {
		record := lists.Map(h.values, func(column []string) string { return column[i] })
		records = append(records, record)
	}
	var b bytes.Buffer
	_ = csv.NewWriter(&b).WriteAll(records) // to memory
	return b.Bytes()
}

func (h *hit) jsonLines() []byte {
	h.numberRows()
	var b bytes.Buffer
	for i := range h.rows {
		object := map[string]string{}
		for j, name := range h.columns {
			object[name] = h.values[j][i]
		}
		b.WriteString(jsonText(object) + "\n")
	}
	return b.Bytes()
}

// expected lists the status codes if a redirect is among them; 2xx and 304 are ok without a list.
func (k *kind) expected() string {
	codes := slices.Compact(slices.Sorted(slices.Values(append([]int{http.StatusOK}, k.statuses...))))
	if !slices.ContainsFunc(codes, func(c int) bool { return c >= 300 && c != http.StatusNotModified }) {
		return ""
	}
	return "{status: " + strings.ReplaceAll(fmt.Sprint(codes), " ", ", ") + "}"
}
