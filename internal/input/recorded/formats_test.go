package recorded

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
	"unicode/utf16"
)

var start = time.Date(2026, 3, 2, 10, 0, 0, 0, time.UTC)

// known is a call that a test writes into a log.
type known struct {
	at                  time.Time
	method, path, query string
	status              int
}

// logFormat writes calls as a program does. In line, <layout> is the time, and <s>, <ms> and <ns> count from 1970.
type logFormat struct {
	name, head, line, between, tail string
	options                         Options
}

func (f logFormat) write(calls []known) string {
	var b strings.Builder
	b.WriteString(f.head)
	pieces := strings.FieldsFunc(" "+f.line, func(r rune) bool { return r == '<' || r == '>' })
	pieces[0] = pieces[0][1:]
	for n, c := range calls {
		if n > 0 {
			b.WriteString(f.between)
		}
		target := strings.TrimSuffix(c.path+"?"+c.query, "?")
		values := map[string]string{"method": c.method, "target": target, "path": c.path, "query": c.query, "query-": (c.query + "-")[:max(1, len(c.query))],
			"status": strconv.Itoa(c.status), "request": c.method + " " + target + " HTTP/1.1", "s": fmt.Sprintf("%.3f", float64(c.at.UnixMilli())/1000),
			"ms": fmt.Sprint(c.at.UnixMilli()), "ns": fmt.Sprint(c.at.UnixNano())}
		for i, piece := range pieces {
			switch value, is := values[piece]; {
			case i%2 == 0:
				b.WriteString(piece)
			case is:
				b.WriteString(value)
			default:
				b.WriteString(c.at.Format(strings.NewReplacer("iso", "2006-01-02T15:04:05.000Z", "clf", "02/Jan/2006:15:04:05 -0700").Replace(piece)))
			}
		}
		b.WriteString("\n")
	}
	return b.String() + f.tail
}

const (
	combinedLine = `10.0.0.1 - - [<clf>] "<request>" <status> 512 "-" "agent/1.0 (a; b)"`
	jsonLine     = `{"time":"<iso>","method":"<method>","path":"<target>","status":<status>}`
	uvicornLine  = `INFO:     10.0.0.1:5123 - "<request>" <status> OK`
	istioLine    = `[<iso>] "<request>" <status> - via_upstream - "-" 0 512 4 3 "-" "agent/1.0" "5f1c" "shop.test" "10.0.0.2:8080" `
)

var logFormats = []logFormat{
	{name: "combined", line: combinedLine},
	{name: "nginx with ISO times", line: `10.0.0.1 - - [<2006-01-02T15:04:05-07:00>] "<request>" <status> 512`},
	{name: "Apache with virtual hosts", line: `shop.test:443 ` + combinedLine},
	{name: "ingress-nginx", line: combinedLine + ` 87 0.004 [shop-web-80] [] 10.0.0.2:8080 512 0.004 200 5f1c`},
	{name: "Traefik", line: combinedLine + ` 7 "web@kubernetes" "http://10.0.0.2:80" 2ms`},
	{name: "Envoy", line: `[<iso>] "<request>" <status> - 0 512 4 3 "-" "agent/1.0" "5f1c" "shop.test" "10.0.0.2:8080"`},
	{name: "Istio", line: istioLine + `inbound|8080|| 127.0.0.6:4 10.0.0.2:8080 10.0.0.1:5 - default`},
	{name: "HAProxy", line: `<Jan _2 15:04:05> lb haproxy[19]: 10.0.0.1:35982 [<02/Jan/2006:15:04:05.000>] web~ shop/s1 0/0/0/4/4 <status> 213 - - ---- 1/1/0/0/0 0/0 {a|b} "<request>"`},
	{name: "ALB", line: `h2 <2006-01-02T15:04:05.000000Z> app/shop/50dc 10.0.0.1:2817 10.0.0.2:80 0.000 0.001 0.000 <status> - 34 366 "<method> https://shop.test:443<target> HTTP/2.0" "agent/1.0" - - - "Root=1-5" "-" "-" 0 2026-01-01T00:00:00.000Z "forward"`},
	{name: "classic ELB", line: `<2006-01-02T15:04:05.000000Z> shop 10.0.0.1:2817 10.0.0.2:80 0.000073 0.001 0.000057 <status> 200 0 29 "<method> http://shop.test:80<target> HTTP/1.1" "agent/1.0" - -`},
	{name: "S3", line: `79a5 bucket [<clf>] 10.0.0.1 - 3E57 REST.GET.OBJECT a "<request>" <status> - 113 113 7 - "-" "agent/1.0" -`},
	{name: "CloudFront", head: "#Version: 1.0\n#Fields: date time x-edge-location cs-method cs(Host) cs-uri-stem sc-status cs(User-Agent) cs-uri-query\n",
		line: "<2006-01-02>\t<15:04:05>\tAAA1\t<method>\td1.cdn.test\t<path>\t<status>\tagent%201\t<query->"},
	{name: "CloudFront without #Fields", line: "<2006-01-02>\t<15:04:05>\tAAA1\t703\t10.0.0.1\t<method>\td1.cdn.test\t<path>\t<status>\t-\tagent\t<query->\t-\tMiss\tid==\tshop.test\thttps"},
	{name: "Nginx Proxy Manager", line: `[<clf>] - 200 <status> - <method> https shop.test "<target>" [Client 10.0.0.1] [Length 192]`},
	{name: "IIS", head: "#Software: IIS\n#Fields: date time s-ip cs-method cs-uri-stem cs-uri-query s-port sc-status sc-substatus\n",
		line: "<2006-01-02 15:04:05> 10.0.0.2 <method> <path> <query-> 80 <status> 0"},
	{name: "uvicorn with kubectl's times", line: `<2006-01-02T15:04:05.000000000Z> ` + uvicornLine},
	{name: "uvicorn with colours and Python's times", line: "<2006-01-02 15:04:05,000> \x1b[32mINFO\x1b[0m: 10.0.0.1:5 - \"\x1b[1m<request>\x1b[0m\" \x1b[32m<status> OK\x1b[0m"},
	{name: "Django", line: `[<02/Jan/2006 15:04:05>] "<request>" <status> 512`},
	{name: "Gin", line: `[GIN] <2006/01/02 - 15:04:05> | <status> |     1.2ms |   10.0.0.1 | <method>      "<target>"`},
	{name: "morgan", line: `<iso> <method> <target> <status> 1.234 ms - 512`},
	{name: "ASP.NET", line: `<iso> Request starting HTTP/1.1 <method> http://shop.test<target> - - -` + "\n" + `<iso> Request finished HTTP/1.1 <method> http://shop.test<target> - <status> - text/plain 1.2ms`},
	{name: "logfmt", line: `<iso> router: at=info method=<method> path="<target>" host=shop.test service=18ms status=<status>`},
	{name: "LTSV", line: "time:[<clf>]\thost:10.0.0.1\treq:<request>\tstatus:<status>"},
	{name: "CSV", head: "An export\nTimestamp;HTTP Method;URL;Status Code\n", line: `<02.01.2006 15:04:05>;<method>;"<target>";<status>`},
	{name: "kubectl --prefix", line: `[pod/web-1/app] ` + jsonLine},
	{name: "kubectl --prefix --timestamps", line: `[pod/web-1/app] <iso> {"method":"<method>","path":"<target>","status":<status>}`},
	{name: "a container runtime's file", line: `<iso> stdout F ` + uvicornLine},
	{name: "Docker's file", line: `{"log":"INFO: \"<request>\" <status> OK\n","stream":"stdout","time":"<iso>"}`},
	{name: "Compose", line: `web-1  | ` + combinedLine},
	{name: "ingress-nginx as JSON", line: `{"time":"<iso>","status":<status>,"vhost":"shop.test","request_time":0.004,"path":"<path>","request_query":"<query>","method":"<method>"}`},
	{name: "nginx with args", line: `{"msec":"<s>","request_method":"<method>","uri":"<path>","args":"<query>","status":"<status>"}`},
	{name: "ECS", line: `{"@timestamp":"<iso>","log":{"file":{"path":"/var/log/a"}},"url":{"path":"<path>","query":"<query>"},"http":{"request":{"method":"<method>"},"response":{"status_code":<status>}}}`},
	{name: "Datadog", line: `{"timestamp":<ms>,"status":"warn","http":{"method":"<method>","url":"<target>","status_code":<status>}}`},
	{name: "Serilog", line: `{"@t":"<iso>","RequestMethod":"<method>","RequestPath":"<target>","StatusCode":<status>}`},
	{name: "Kong", line: `{"started_at":<ms>,"service":{"path":"/x"},"request":{"method":"<method>","uri":"<target>"},"response":{"status":<status>}}`},
	{name: "times with a space", line: `{"time":"<2006-01-02 15:04:05>","method":"<method>","path":"<target>","status":<status>}`},
	{name: "times without a zone, under an odd name", line: `{"seen":"<2006-01-02T15:04:05.000000>","Method":"<method>","Path":"<target>","Status":"<status>"}`},
	{name: "Envoy Gateway", line: `{":authority": "shop.test", "method": "<method>", "response_code": <status>, "start_time": "<iso>", "x-envoy-origin-path": "<target>"}`},
	{name: "Caddy", line: `{"ts":<s>,"msg":"handled request","request":{"method":"<method>","host":"shop.test","uri":"<target>","headers":{"Accept":["*/*"]}},"status":<status>}`},
	{name: "Google", line: `{"httpRequest":{"requestMethod":"<method>","requestUrl":"https://shop.test<target>","status":<status>},"severity":"INFO","timestamp":"<iso>"}`},
	{name: "gcloud --format=json", head: "[\n", between: ",", tail: "]", line: "{\n" + `"httpRequest": {"requestMethod": "<method>", "requestUrl": "https://shop.test<target>", "status": <status>},` + "\n" + `"timestamp": "<iso>"}`},
	{name: "Cloudflare", line: `{"ClientRequestHost":"shop.test","ClientRequestMethod":"<method>","ClientRequestURI":"<target>","EdgeResponseStatus":<status>,"EdgeStartTimestamp":<ns>}`},
	{name: "Azure", line: `{"timeStamp":"<iso>","properties":{"httpMethod":"<method>","requestUri":"<path>","requestQuery":"<query>","httpStatus":<status>}}`},
	{name: "HAR", head: `{"log":{"entries":[`, between: ",", tail: "]}}",
		line: `{"startedDateTime":"<iso>","request":{"method":"<method>","url":"https://shop.test<target>"},"response":{"status":<status>}}`},
	{name: "--field", line: `{"a":<ms>,"b":{"c":"<method>","d":"<target>"},"path":"/elsewhere","e":<status>}`,
		options: Options{Fields: []string{"time=a", "method=b.c", "path=b.d", "status=e"}}},
	{name: "--pattern", line: `<status>~<s>~<path>~<method>~<query>`,
		options: Options{Pattern: `(?P<status>\d+)~(?P<time>.*)~(?P<path>.*)~(?P<method>.*)~(?P<query>.*)`}},
}

// Known traffic, written in each format, is found again: its mix within 1 point, and its peak within 10%.
func TestEveryFormatGivesItsTraffic(t *testing.T) {
	for seed, format := range logFormats {
		t.Run(format.name, func(t *testing.T) {
			random := rand.New(rand.NewPCG(uint64(seed), 0))
			calls, peak := randomTraffic(random)
			want, good := map[string]float64{}, 0.0
			for _, c := range calls {
				if c.status < 400 {
					want[group(strings.TrimSuffix(c.method+" "+c.path+"?"+c.query, "?"))]++
					good++
				}
			}
			r := initFrom(t, format.options, format.write(calls))
			got := map[string]float64{}
			for _, s := range r.sent(t) {
				got[group(s.request)] += s.share
			}
			for name, n := range want {
				if math.Abs(got[name]-100*n/good) > 1 || len(got) != len(want) {
					t.Fatalf("%s has %.1f%%, want %.1f%%; all: %v\n%s", name, got[name], 100*n/good, got, strings.Join(r.Notes, "\n"))
				}
			}
			isOfOneBrowser := strings.HasSuffix(t.Name(), "/HAR")
			if math.Abs(r.soak()/peak-1) > 0.1 || r.AssumedPath || r.AssumedRate != isOfOneBrowser {
				t.Errorf("the peak is %v/s, want %.1f/s; assumed: %v", r.soak(), peak, r.file.Traffic.Assumed)
			}
			r.wantNotes(t, fmt.Sprintf("%d of ", len(calls)-int(good)), "they failed: status 404")
		})
	}
}

// group drops the id or name of one item.
func group(request string) string {
	if i := strings.LastIndexByte(request, '/'); i > len("HEAD ") {
		return request[:i]
	}
	return request
}

// randomTraffic lasts half an hour, and has its peak for 70 seconds. Its calls are up to a second out of order.
func randomTraffic(random *rand.Rand) (calls []known, peak float64) {
	peak, from := 8+8*random.Float64(), 1700*random.Float64()
	cuts := []float64{random.Float64(), random.Float64(), random.Float64(), random.Float64()}
	slices.Sort(cuts)
	for s := 0.0; s < 1800; {
		c := known{at: start.Add(time.Duration((s + random.Float64()) * 1e9)), method: "GET", path: "/", status: 200}
		switch i, _ := slices.BinarySearch(cuts, random.Float64()); {
		case random.IntN(20) == 0:
			c.path, c.status = "/missing", 404
		case i == 0:
			c.path = fmt.Sprint("/items/", random.IntN(1000))
		case i == 1:
			c.path, c.query = "/search", []string{"q=tea&page=2", "q=caf%C3%A9", ""}[random.IntN(3)]
		case i == 2:
			c.path = fmt.Sprint("/wiki/page", random.IntN(1000))
		case i == 3:
			c.method, c.path = "HEAD", "/feed"
		}
		if calls = append(calls, c); from <= s && s < from+70 {
			s += 1 / peak
		} else {
			s += 4 * random.Float64()
		}
	}
	return calls, peak
}

func common(second int, request string, status int) string {
	return fmt.Sprintf("10.0.0.1 - - [%s] \"%s HTTP/1.1\" %d 5\n", start.Add(time.Duration(second)*time.Second).Format("02/Jan/2006:15:04:05 -0700"), request, status)
}

func TestEveryWayToSaveGivesTheSameFile(t *testing.T) {
	for _, clean := range []string{common(0, "GET /a", 200) + common(1, "GET /b", 200), har(get("http://a.test/")),
		"openapi: 3.0.0\npaths:\n  /a: {get: {}}\n", "curl http://a.test/ \\\n -H 'X-A: b'\n"} {
		want := initFrom(t, Options{}, clean).everything()
		windows := "\ufeff" + strings.ReplaceAll(clean, "\n", "\r\n")
		var packed, wide bytes.Buffer
		w := gzip.NewWriter(&packed)
		if _, err := w.Write([]byte(clean)); err != nil || w.Close() != nil {
			t.Fatal(err)
		}
		for _, unit := range utf16.Encode([]rune(windows)) {
			wide.Write([]byte{byte(unit), byte(unit >> 8)})
		}
		for _, saved := range []string{windows, packed.String(), wide.String(), "\n\n" + clean} {
			if got := initFrom(t, Options{}, saved).everything(); got != want {
				t.Errorf("%q gives\n%s\nwant\n%s", saved, got, want)
			}
		}
	}
}

func TestStrayBytesCostOnlyTheirLine(t *testing.T) {
	saved := common(0, "GET /a", 200) + common(1, "GET /caf\xe9", 400) + common(2, "GET /\x00", 400) +
		"\ufeff" + common(3, "GET /b", 200)
	got := initFrom(t, Options{}, saved).everything()
	for _, want := range []string{"/a", "/b", "line 2 is not UTF-8 text"} {
		if !strings.Contains(got, want) || strings.Contains(got, "caf") {
			t.Errorf("want %q, and nothing of line 2:\n%s", want, got)
		}
	}
}

func TestTimes(t *testing.T) {
	for _, text := range []string{"02/Mar/2026:11:00:00 +0100", "02/MAR/2026:10:00:00.250", "2026-03-02t10:00:00z", "2026-03-02T05:00:00-0500",
		"2026-03-02 10:00:00,250", "2026-03-02 10:00:00.25 +0000 UTC", "2026/03/02 10:00:00", "Mon, 02 Mar 2026 10:00:00 GMT", "Mon Mar  2 10:00:00 2026",
		"02.03.2026 10:00:00", "3/2/2026 10:00:00 AM", "Mar 2, 2026 @ 10:00:00.000", "1772445600", "1772445600.25", "1772445600250", "1.77244560025e9", "1772445600250000000"} {
		if got := new(clock).read(text); !got.Truncate(time.Second).Equal(start) {
			t.Errorf("%s is read as %v", text, got)
		}
	}
	for _, text := range []string{"0.004", "10:00:00", "2026-03-02", "2026-03-02 10:00", "yesterday at 10:00", "NaN", "123456789"} {
		if got := new(clock).read(text); !got.IsZero() {
			t.Errorf("%s is read as %v", text, got)
		}
	}
}
