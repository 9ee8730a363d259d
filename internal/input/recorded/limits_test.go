package recorded

import (
	"fmt"
	"io"
	"runtime"
	"runtime/metrics"
	"strings"
	"testing"
	"time"
)

// generated is a file that is never in memory: head, then what piece returns until size bytes are reached, then tail.
func generated(head string, piece func(n int) string, size int, tail string) io.Reader {
	return io.MultiReader(strings.NewReader(head), &pieces{next: piece, left: size}, strings.NewReader(tail))
}

type pieces struct {
	next    func(n int) string
	n, left int
	rest    string
}

func (p *pieces) Read(b []byte) (int, error) {
	if p.rest == "" {
		if p.left <= 0 {
			return 0, io.EOF
		}
		p.rest = p.next(p.n)
		p.n, p.left = p.n+1, p.left-len(p.rest)
	}
	n := copy(b, p.rest)
	p.rest = p.rest[n:]
	return n, nil
}

// tooMuch are files beyond a limit, with what the error says. Those of 1 GB are refused long before their end.
func tooMuch() map[string]io.Reader {
	endless := func(head, piece string) io.Reader {
		piece = strings.Repeat(piece, 4096)
		return generated(head, func(int) string { return piece }, 1e9, "")
	}
	aliases := "openapi: 3.0.0\na0: &a0 [1]\n"
	for i := range 40 {
		aliases += fmt.Sprintf("a%d: &a%[1]d [*a%d, *a%[2]d]\n", i+1, i)
	}
	return map[string]io.Reader{
		"line 1: it is larger than the limit of 1 MiB":                 endless("", "x"),
		"entry 1: it is larger than the limit of 30 MiB; save the HAR": endless(`{"log": {"entries": [{"a": "`, "x"),
		"JSON entry 1: it is larger than the limit of 30 MiB":          endless(`[{"a": "`, "x"),
		"the HAR file is damaged: entry 1: exceeded max depth":         endless(`{"log": {"entries": [{"a": `, "["),
		"it is larger than the limit of 32 MiB":                        endless("openapi: 3.0.0\n", "#\n"),
		"it is larger than the limit of 4 MiB":                         endless("curl a\n", "#\n"),
		"more than 200 levels":                                         strings.NewReader(`{"openapi": "3.0.0", "a": ` + strings.Repeat("[", 300) + strings.Repeat("]", 300) + "}"),
		"more than a million values":                                   strings.NewReader(aliases),
		"nested too deeply":                                            strings.NewReader("curl " + strings.Repeat("$(a ", 1e6)),
		"its variables make it more than 16 MiB":                       strings.NewReader("curl a\nA=x\n" + strings.Repeat("A=$A$A\n", 99)),
	}
}

// The buffers that a json.Decoder allocates for the largest entry add up to 128 MiB.
func TestTooMuchIsRefusedInLittleMemory(t *testing.T) {
	for says, file := range tooMuch() {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := Read([]string{"-"}, file, Options{})
		runtime.ReadMemStats(&after)
		if used := (after.TotalAlloc - before.TotalAlloc) >> 20; err == nil || !strings.Contains(err.Error(), says) || used > 150 {
			t.Errorf("%.200v, with %d MiB; want %q", err, used, says)
		}
	}
}

func TestOneLongLineOrPathCostsOnlyItself(t *testing.T) {
	r := initFrom(t, Options{}, common(0, "GET /a", 200)+strings.Repeat("x", 3*maxLine)+"\n"+common(0, "GET /"+strings.Repeat("x", maxTarget), 200)+common(0, "GET /b", 200))
	r.wantRequests(t, "GET /a", "GET /b")
	r.wantNotes(t, "line 2 is over 1 MiB long", "1 of 3 calls are left out: their path is over 16 KiB")
}

// With more paths and longer queries than memory may hold, a path that comes late still gets its share.
func TestMemoryIsBounded(t *testing.T) {
	traffic, _ := newTraffic(Options{})
	query := "?" + strings.Repeat("x", 8000)
	for n := range 8000 {
		c := call{at: start, method: "GET", target: fmt.Sprint("/page", n, query), status: 200}
		if n >= 6000 {
			c.target = "/late" + query
		}
		traffic.add(c)
	}
	r, err := readBack(t, traffic)
	if err != nil {
		t.Fatal(err)
	}
	late := 0.0
	for _, s := range r.sent(t) {
		if strings.HasPrefix(s.request, "GET /late") {
			late += s.share
		}
	}
	if late < 24 || late > 26 || traffic.rowBytes > maxRowBytes || traffic.kindBytes > maxKindBytes+1<<20 {
		t.Errorf("/late has %.1f%%, want 25%%; rows have %d bytes and kinds %d", late, traffic.rowBytes, traffic.kindBytes)
	}
}

func BenchmarkTooMuch(b *testing.B) {
	for says := range tooMuch() {
		b.Run(says, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if _, err := Read([]string{"-"}, tooMuch()[says], Options{}); err == nil {
					b.Fatal("it was read")
				}
			}
		})
	}
}

// BenchmarkRead has sizes ten times apart, whose speeds should be the same. The log is as hard as it can be: ever new paths and
// seconds. "peak-MiB" is the most memory that the process held, so run one size at a time.
func BenchmarkRead(b *testing.B) {
	at := func(n int) time.Time { return start.Add(time.Duration(n) * time.Second / 2) }
	for _, file := range []struct {
		name, head, tail string
		piece            func(n int) string
		sizes            []int
	}{
		{name: "log", sizes: []int{1e7, 1e8, 1e9}, piece: func(n int) string {
			return fmt.Sprintf(`10.0.0.1 - - [%s] "GET /wiki/page%d/%d?q=tea&page=2 HTTP/1.1" 200 512 "https://shop.test/" "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0"`+"\n",
				at(n).Format("02/Jan/2006:15:04:05 -0700"), n>>(n%20), n)
		}},
		{name: "JSON", sizes: []int{1e7, 1e8}, piece: func(n int) string {
			return fmt.Sprintf(`{"time":%d,"level":"info","request":{"method":"GET","host":"shop%d.test","uri":"/items/%d"},"status":200,"duration":0.004}`+"\n", at(n).Unix(), n%7, n)
		}},
		{name: "HAR", sizes: []int{1e7, 1e8}, head: `{"log": {"entries": [`, tail: get("http://shop.test/") + "]}}", piece: func(n int) string {
			return post(fmt.Sprint("/orders/", n), "application/json", fmt.Sprintf(`{"n": %d, "note": "%0500d"}`, n, n)) + ","
		}},
		{name: "OpenAPI", sizes: []int{3e5, 3e6}, head: "openapi: 3.0.0\ncomponents: {schemas: {ID: {type: integer}}}\npaths:\n", piece: func(n int) string {
			return fmt.Sprintf("  /items%d/{id}: {get: {parameters: [{in: path, name: id, schema: {$ref: '#/components/schemas/ID'}}], responses: {200: {description: ok}}}}\n", n)
		}},
		{name: "curl", sizes: []int{3e5, 3e6}, piece: func(n int) string { return fmt.Sprintf("curl 'https://shop.test/items/%d' -H 'accept: */*'\n", n) }},
	} {
		for _, size := range file.sizes {
			b.Run(fmt.Sprintf("%s/%gMB", file.name, float64(size)/1e6), func(b *testing.B) {
				b.SetBytes(int64(size))
				for b.Loop() {
					traffic, err := Read([]string{"-"}, generated(file.head, file.piece, size, file.tail), Options{})
					if err == nil {
						_, err = traffic.Write("web")
					}
					if err != nil {
						b.Fatal(err)
					}
				}
				held := []metrics.Sample{{Name: "/memory/classes/total:bytes"}} // it never falls
				metrics.Read(held)
				b.ReportMetric(float64(held[0].Value.Uint64()>>20), "peak-MiB")
			})
		}
	}
}
