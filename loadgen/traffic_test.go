package loadgen

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
)

func secret(name, value string) scenarios.Variable {
	return scenarios.Variable{Name: name, Value: scenarios.NewSecret(value)}
}

// render returns hit k as HTTP/1.1.
func (t *traffic) render(kind, row int, k int64, dst []byte) []byte {
	if static := t.kinds[kind].static; static != nil {
		return append(dst, static...)
	}
	return t.kinds[kind].append(dst, t.valuesOf(&hitState{kind: kind, row: row, number: k}))
}

func mustTraffic(t testing.TB, traffic scenarios.Traffic) *traffic {
	t.Helper()
	made, err := newTraffic(traffic)
	if err != nil {
		t.Fatal(err)
	}
	return made
}

func TestTrafficRendersWhatAServerReads(t *testing.T) {
	users := &scenarios.Data{File: "users.csv", Columns: []string{"id"}, Rows: [][]string{{"ada"}, {"bob"}}}
	for _, tt := range []struct {
		name, url                  string
		hit                        scenarios.Hit
		k                          int64
		row                        int
		method, target, host, body string
		static                     bool
	}{
		{"plain", "http://h:80", scenarios.Hit{Path: "/a?b=c"}, 0, 0, "GET", "/a?b=c", "h:80", "", true},
		{"base path", "http://h/v1/", scenarios.Hit{Path: "/a"}, 0, 0, "GET", "/v1/a", "h", "", true},
		{"url alone", "http://h/x?y=1", scenarios.Hit{}, 0, 0, "GET", "/x?y=1", "h", "", true},
		{"nothing", "http://h", scenarios.Hit{}, 0, 0, "GET", "/", "h", "", true},
		{"post", "http://h", scenarios.Hit{Method: "POST", Path: "/a", Body: scenarios.NewSecret("12345")}, 0, 0, "POST", "/a", "h", "12345", true},
		{"empty post", "http://h", scenarios.Hit{Method: "POST", Path: "/a"}, 0, 0, "POST", "/a", "h", "", true},
		{"templates", "http://h", scenarios.Hit{Method: "PUT", Path: "/u/{{.id}}", Body: scenarios.NewSecret("n={{.hit}} {{.id}}"), Data: users},
			1234, 1, "PUT", "/u/bob", "h", "n=1234 bob", false},
		{"host", "http://h", scenarios.Hit{Path: "/", Headers: []scenarios.Variable{secret("host", "virtual.example")}}, 0, 0,
			"GET", "/", "virtual.example", "", true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			tt.hit.Weight = 1
			made := mustTraffic(t, scenarios.Traffic{URL: tt.url, Hits: []scenarios.Hit{tt.hit}})
			bytesSent := made.render(0, tt.row, tt.k, nil)
			rd := bufio.NewReader(bytes.NewReader(bytesSent))
			got, err := http.ReadRequest(rd)
			if err != nil {
				t.Fatalf("%q: %v", bytesSent, err)
			}
			body, err := io.ReadAll(got.Body)
			if err != nil || rd.Buffered() > 0 {
				t.Fatalf("body of %q: %v, %d bytes left", bytesSent, err, rd.Buffered())
			}
			if got.Method != tt.method || got.RequestURI != tt.target || got.Host != tt.host || string(body) != tt.body {
				t.Errorf("%s %s %s %q, want %s %s %s %q", got.Method, got.RequestURI, got.Host, body, tt.method, tt.target, tt.host, tt.body)
			}
			if got.UserAgent() != "plimsoll" {
				t.Errorf("User-Agent %q", got.UserAgent())
			}
			if static := made.kinds[0].static; (static != nil) != tt.static {
				t.Errorf("static is %q", static)
			}
		})
	}
}

func TestTrafficRefusesWhatWouldBreakTheFraming(t *testing.T) {
	rows := func(value string) *scenarios.Data {
		return &scenarios.Data{File: "d.csv", Columns: []string{"v"}, Rows: [][]string{{"fine"}, {value}}}
	}
	for _, tt := range []struct {
		name, want string
		url        string
		hit        scenarios.Hit
	}{
		{"no host", "has no host", "/path", scenarios.Hit{Weight: 1}},
		{"no weight", "weight 0 must be above 0", "http://h", scenarios.Hit{}},
		{"method", "is not an HTTP method", "http://h", scenarios.Hit{Weight: 1, Method: "GET /x"}},
		{"path", "white space", "http://h", scenarios.Hit{Weight: 1, Path: "/a b"}},
		{"header name", "is not a header name", "http://h", scenarios.Hit{Weight: 1, Headers: []scenarios.Variable{secret("a b", "")}}},
		{"header value", "line break", "http://h", scenarios.Hit{Weight: 1, Headers: []scenarios.Variable{secret("A", "token\r\nB: c")}}},
		{"header row", "row 2 of d.csv", "http://h",
			scenarios.Hit{Weight: 1, Data: rows("x\ny"), Headers: []scenarios.Variable{secret("A", "{{.v}}")}}},
		{"length", "set by Plimsoll", "http://h", scenarios.Hit{Weight: 1, Headers: []scenarios.Variable{secret("Content-Length", "3")}}},
		{"status", "between 0 and 999", "http://h", scenarios.Hit{Weight: 1, Status: []int{2000}}},
		{"template", "not known", "http://h", scenarios.Hit{Weight: 1, Path: "/{{.v}}"}},
		{"no rows", "has no rows", "http://h", scenarios.Hit{Weight: 1, Data: &scenarios.Data{File: "d.csv"}}},
		{"two queries", "has a query", "http://h?a=b", scenarios.Hit{Weight: 1, Path: "/x"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			_, err := newTraffic(scenarios.Traffic{URL: tt.url, Hits: []scenarios.Hit{tt.hit}})
			if err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Fatalf("error %v, want one with %q", err, tt.want)
			}
			if strings.Contains(err.Error(), "token") {
				t.Errorf("the error gives a header value away: %v", err)
			}
		})
	}
}

func mixed(weights ...float64) scenarios.Traffic {
	t := scenarios.Traffic{URL: "http://h", Seed: 9}
	for i, weight := range weights {
		t.Hits = append(t.Hits, scenarios.Hit{Name: fmt.Sprint(i), Weight: weight, Path: "/"})
	}
	return t
}

func TestTrafficWeights(t *testing.T) {
	const n = 200_000
	weights := []float64{1, 0.01, 7, 2}
	made := mustTraffic(t, mixed(weights...))
	seen := make([]float64, len(weights))
	for k := range int64(n) {
		kind, _ := made.pick(k)
		seen[kind]++
	}
	chi := 0.0
	for i, weight := range weights {
		expected := n * weight / 10.01
		chi += (seen[i] - expected) * (seen[i] - expected) / expected
	}
	// χ² with 3 degrees of freedom exceeds 16.27 once in a thousand seeds; this one is fixed.
	if chi > 16.27 {
		t.Errorf("χ² is %v; seen %v of weights %v", chi, seen, weights)
	}
}

func TestTrafficChoiceDependsOnSeedAndNumberOnly(t *testing.T) {
	s := mixed(3, 2, 5)
	s.Hits[1].Data = &scenarios.Data{Columns: []string{"v"}, Rows: [][]string{{"a"}, {"b"}, {"c"}}}
	s.Hits[1].Path = "/{{.v}}"
	made := mustTraffic(t, s)
	type choice struct{ kind, row int }
	var whole []choice
	next := 0
	for k := range int64(1000) {
		kind, row := made.pick(k)
		if kind == 1 && row != next%3 {
			t.Fatalf("request %d takes row %d, want %d: rows are cycled in order", k, row, next%3)
		}
		if kind == 1 {
			next++
		}
		whole = append(whole, choice{kind, row})
	}
	cloned := made.clone()
	for _, k := range []int64{999, 3, 4, 4, 500, 0} {
		if kind, row := cloned.pick(k); (choice{kind, row}) != whole[k] {
			t.Errorf("request %d is %d, %d out of order, %v in order", k, kind, row, whole[k])
		}
	}
	s.Seed++
	other, same := mustTraffic(t, s), 0
	for k := range int64(1000) {
		if kind, _ := other.pick(k); kind == whole[k].kind {
			same++
		}
	}
	if same > 500 { // 38% are alike by chance
		t.Errorf("another seed makes %d of 1000 choices alike", same)
	}
}

func TestTrafficAllocatesNothingPerHit(t *testing.T) {
	s := mixed(1, 1)
	s.Hits[1].Path, s.Hits[1].Body = "/{{.v}}", scenarios.NewSecret("{{.hit}}")
	s.Hits[1].Data = &scenarios.Data{Columns: []string{"v"}, Rows: [][]string{{"a"}, {"b"}}}
	made := mustTraffic(t, s)
	buffer, k := make([]byte, 0, 1024), int64(0)
	if n := testing.AllocsPerRun(1000, func() {
		kind, row := made.pick(k)
		buffer = made.render(kind, row, k, buffer[:0])
		k++
	}); n != 0 {
		t.Errorf("%v allocations a request", n)
	}
}

func TestExpectedStatus(t *testing.T) {
	for _, tt := range []struct {
		protocol  scenarios.Protocol
		status    []int
		code      int
		want      bool
		otherwise int
	}{
		{scenarios.HTTP1, nil, 200, true, 199},
		{scenarios.HTTP1, nil, 304, true, 302},
		{scenarios.HTTP1, []int{404}, 404, true, 200},
		{scenarios.GRPCP, nil, 0, true, 1},
		{scenarios.GRPCP, []int{5}, 5, true, 0},
		{scenarios.HTTP1, nil, 299, true, -1},
		{scenarios.HTTP1, nil, 299, true, 100000},
	} {
		var kind hitKind
		if err := kind.expect(tt.status, tt.protocol); err != nil {
			t.Fatal(err)
		}
		if !kind.expected.has(tt.code) || kind.expected.has(tt.otherwise) {
			t.Errorf("%s %v: has(%d) %v, has(%d) %v", tt.protocol, tt.status, tt.code, kind.expected.has(tt.code), tt.otherwise, kind.expected.has(tt.otherwise))
		}
	}
}
