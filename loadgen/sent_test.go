package loadgen

import (
	"bytes"
	"compress/flate"
	"compress/gzip"
	"compress/zlib"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/andybalholm/brotli"
	"github.com/klauspost/compress/zstd"

	"github.com/plimsoll/plimsoll/scenarios"
)

func TestHitsAreWhatTheUserWrote(t *testing.T) {
	data := &scenarios.Data{File: "d.csv", Columns: []string{"q", "name", "form", "bytes"}, Rows: [][]string{{"R&D C#", `24" screen`, "a=b", "AP8NCg=="}}}
	for _, test := range []struct {
		path, body, header             string
		wantTarget, wantType, wantBody string
	}{
		{"/{{urlpath .q}}?q={{urlquery .q}}", `{"name": "{{json .name}}"}`, "", "/R%26D%20C%23?q=R%26D+C%23", "application/json", `{"name": "24\" screen"}`},
		{"/s?q={{.name}}&c={{choice a b}}", "q={{.q | form}}", "", `/s?q=24"%20screen&c=a%20b`, scenarios.FormType, "q=R%26D+C%23"},
		{"/", "{{.form}}", "", "/", scenarios.FormType, "a=b"},
		{"/", "{{base64decode .bytes}}", "", "/", "", "\x00\xff\r\n"},
		{"/", scenarios.Literal("Hello {{name}}\r\n"), "", "/", "", "Hello {{name}}\r\n"},
		{"/", "{}", "text/plain", "/", "text/plain", "{}"},
		{"/", "{}", "none", "/", "", "{}"},
	} {
		hit := scenarios.Hit{Weight: 1, Method: "POST", Path: test.path, Body: scenarios.NewSecret(test.body), Data: data}
		if test.header != "" {
			hit.Headers = []scenarios.Variable{scenarios.NewHeader("content-type", strings.TrimPrefix(test.header, "none"))}
		}
		traffic, err := newTraffic(scenarios.Traffic{URL: "http://h", Hits: []scenarios.Hit{hit}})
		if err != nil {
			t.Fatal(err)
		}
		room := traffic.render(0, 0, 0, nil)
		r, body, err := parseHit(room)
		if err != nil || r.RequestURI != test.wantTarget || strings.Join(r.Header["Content-Type"], "+") != test.wantType || string(body) != test.wantBody {
			t.Errorf("%q, %v; want %+v", room, err, test)
		}
		if n := testing.AllocsPerRun(10, func() { traffic.render(0, 0, 0, room[:0]) }); n > 0 {
			t.Errorf("%s %s: %v allocations", test.path, test.body, n)
		}
	}
}

func TestValuesThatCannotBeSent(t *testing.T) {
	data := &scenarios.Data{File: "d.csv", Columns: []string{"v"}, Rows: [][]string{{"AAAA"}, {"a\r\nb"}}}
	header := func(value string) []scenarios.Variable { return []scenarios.Variable{scenarios.NewHeader("A", value)} }
	for want, traffic := range map[string]scenarios.Traffic{
		"row 2 of d.csv: the value of column v is not base64": {Hits: []scenarios.Hit{{Data: data, Body: scenarios.NewSecret("{{base64decode .v}}")}}},
		"needs a column":          {Hits: []scenarios.Hit{{Body: scenarios.NewSecret("{{base64decode .uuid}}")}}},
		"only for a body":         {Hits: []scenarios.Hit{{Data: data, Headers: header("{{base64decode .v}}")}}},
		"does not escape for a":   {Hits: []scenarios.Hit{{Data: data, Path: "/{{json .v}}"}}},
		"holds a line break":      {Hits: []scenarios.Hit{{Headers: header("{{.v}}")}}, Login: &scenarios.Login{Hit: scenarios.Hit{Data: data}}},
		`"traffic.login": header`: {Hits: []scenarios.Hit{{}}, Login: &scenarios.Login{Hit: scenarios.Hit{Data: data, Headers: header("{{.v}}")}}},
	} {
		traffic.URL, traffic.Hits[0].Weight = "http://h", 1
		if err := Check(traffic); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

// packing answers /CODING with a long text that ends in "hello world".
func packing(w http.ResponseWriter, r *http.Request) {
	var packed bytes.Buffer
	var to io.WriteCloser
	name := strings.TrimPrefix(r.URL.Path, "/")
	switch name {
	case "gzip":
		to = gzip.NewWriter(&packed)
	case "br":
		to = brotli.NewWriterLevel(&packed, 1)
	case "deflate":
		to = zlib.NewWriter(&packed)
	case "Deflate": // without the frame of zlib
		to, _ = flate.NewWriter(&packed, 1)
	case "zstd":
		to, _ = zstd.NewWriter(&packed, zstd.WithEncoderConcurrency(1), zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithWindowSize(1<<16))
	default:
		to = zlib.NewWriter(&packed)
	}
	_, _ = io.WriteString(to, strings.Repeat("some text ", 3000)+"hello world")
	_ = to.Close()
	w.Header().Set("Content-Encoding", name)
	_, _ = w.Write(packed.Bytes())
}

func TestPackedReplies(t *testing.T) {
	check := func(t *testing.T, plan Plan) {
		want := map[string]string{"unknown hello": `200 (a body with Content-Encoding "unknown" that could not be unpacked)`}
		plan.Traffic.Hits = []scenarios.Hit{{Name: "unknown hello", Weight: 1, Path: "/unknown", BodyContains: "hello"}}
		for _, name := range []string{"gzip", "br", "deflate", "Deflate", "zstd"} {
			for _, text := range []string{"hello", "goodbye"} {
				plan.Traffic.Hits = append(plan.Traffic.Hits, scenarios.Hit{Name: name + " " + text, Weight: 1, Path: "/" + name, BodyContains: text})
			}
			want[name+" goodbye"] = "200 some text some text"
		}
		for _, hit := range plan.Traffic.Hits {
			one := plan
			one.Traffic.Hits, one.Closed, one.Connections = []scenarios.Hit{hit}, true, 1 // no hit of a closed load is late
			one.Scenario.Stages = []scenarios.Stage{{From: 10, To: 10, For: 50 * time.Millisecond}}
			quoted := quotesOf(&one)
			r, err := Run(t.Context(), one)
			if err != nil {
				t.Fatal(err)
			}
			got := ""
			if k := r.Kinds[0]; k.Unexpected != nil {
				got = quoted.of(k.Name)
			} else if k.Outcomes[OK] == 0 {
				got = "no reply"
			}
			if !strings.HasPrefix(got, want[hit.Name]) || (got == "") != (want[hit.Name] == "") {
				t.Errorf("%s: %q, want %q", hit.Name, got, want[hit.Name])
			}
		}
		plan.Once = true
		quoted := quotesOf(&plan)
		r, err := Run(t.Context(), plan)
		if err != nil || len(r.Answers) != len(plan.Traffic.Hits) {
			t.Fatal(r.Answers, err)
		}
		for _, a := range r.Answers {
			if a.Expected != (want[a.Hit] == "") || !strings.HasPrefix(quoted.of(a.Hit), want[a.Hit]) {
				t.Errorf("once: %s: %s", a.Hit, a)
			}
		}
	}
	forEngines(t, func(t *testing.T, choose func(*Plan)) {
		server := httptest.NewServer(http.HandlerFunc(packing))
		defer server.Close()
		plan := planFor(server.URL, 0, 0)
		choose(&plan)
		check(t, plan)
	})
	t.Run("HTTP/2", func(t *testing.T) {
		url, _ := h2cServer(t, packing)
		check(t, http2Plan(url))
	})
}

func TestLoginTakesTheCookieThatABrowserKeeps(t *testing.T) {
	const past = "; Expires=Thu, 01 Jan 1970 00:00:00 GMT"
	for _, test := range []struct {
		lines []string
		want  string
		lives time.Duration
	}{
		{[]string{"sid=deleted; Max-Age=0", "sid=fresh1234"}, "fresh1234", 0},
		{[]string{"sid=guest; Max-Age=5", "other=x", "sid=fresh1234; Max-Age=60"}, "fresh1234", time.Minute},
		{[]string{"sid=fresh1234; Path=/", "sid=deleted; Path=/old" + past}, "fresh1234", 0},
		{[]string{"sid=fresh1234; Max-Age=60" + past}, "fresh1234", time.Minute},
		{[]string{"sid=fresh1234", "sid=deleted" + past}, "", 0},
	} {
		own := newVisit(0)
		own.keepFrom(&http.Response{Header: http.Header{"Set-Cookie": test.lines}}, "/login")
		step := hitKind{replyChecks: replyChecks{saves: []saver{{Saved: scenarios.Saved{Name: "sid", Cookie: "sid"}}}}}
		err := step.saves[0].save(&received{}, own)
		var found lifetimes
		found.addCookies(own, []hitKind{step}, false)
		saved := own.saved
		lives := found.least
		if strings.Join(saved, "") != test.want || lives != test.lives || (err != nil) != (test.want == "") {
			t.Errorf("%q: %q for %s, %v", test.lines, saved, lives, err)
		}
	}
}
