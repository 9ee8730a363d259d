package external

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"
)

// The first lines are as the programs write them: JMeter 2.13 and 5.6, k6 0.49 (its documentation) and our listeners.
const (
	jtl = "timeStamp,elapsed,label,responseCode,responseMessage,threadName,success,bytes,grpThreads,allThreads,Latency\n" +
		"1797529680385,62,work,200,OK,shoppers 1-1,true,120,20,20,61\n" +
		"1797529680386,5,work,500,Internal Server Error,shoppers 1-2,false,120,20,20,5\n" +
		"1797529680385,70,buy,200,\"Number of samples in transaction : 2, number of failing samples : 1\",shoppers 1-1,true,240,20,20,0\n" +
		"1797529680390,1,work,Non HTTP response code: java.net.ConnectException,\"Non HTTP response message: Connection refused\n(at last)\",shoppers 1-3,false,0,20,20,0\n"
	k6 = "metric_name,timestamp,metric_value,check,error,error_code,expected_response,group,method,name,proto,scenario,status,subproto,tls_version,url,extra_tags,metadata\n" +
		"http_reqs,1797529680385397000,1.000000,,,,true,,GET,http://shop/work,HTTP/1.1,default,200,,,http://shop/work,,\n" +
		"http_req_duration,1797529680385397000,20.500000,,,,true,,GET,http://shop/work,HTTP/1.1,default,200,,,http://shop/work,,\n" +
		"http_req_blocked,1797529680385397000,1.500000,,,,true,,GET,http://shop/work,HTTP/1.1,default,200,,,http://shop/work,,\n" +
		"http_req_waiting,1797529680385397000,20.000000,,,,true,,GET,http://shop/work,HTTP/1.1,default,200,,,http://shop/work,,\n" +
		"http_req_duration,1797529681000000000,0.000000,,dial: connection refused,1212,false,,GET,http://shop/work,HTTP/1.1,default,0,,,http://shop/work,,\n" +
		"http_req_blocked,1797529681000000000,0.000000,,dial: connection refused,1212,false,,GET,http://shop/work,HTTP/1.1,default,0,,,http://shop/work,,\n" +
		"vus,1797529681000000000,20.000000,,,,,,,,,,,,,,,\n"
	plain = "start,duration,ok,name,status,error\n" +
		"1797529680.385397,0.062845,True,GET /work,200,\n" +
		"\"1797529680.605389\",\"0.077803\",\"false\",\"GET /work\",\"503\",\"\"\n"
)

func read(text string) (all []Hit, r *Reader, err error) {
	r = NewReader(strings.NewReader(text))
	for {
		hit, err := r.Next()
		if errors.Is(err, io.EOF) {
			return all, r, nil
		}
		if err != nil {
			return all, r, err
		}
		all = append(all, hit)
	}
}

func line(h Hit) string {
	return fmt.Sprintf("%d %v %v %s|%s|%s", h.Start.UnixMicro(), h.Took, h.OK, h.Name, h.Status, h.Error)
}

func TestReader(t *testing.T) {
	for _, test := range []struct {
		name, text string
		want       []string
	}{
		{"JMeter", jtl, []string{
			"1797529680385000 62ms true work|200|",
			"1797529680386000 5ms false work|500|Internal Server Error",
			"1797529680390000 1ms false work|Non HTTP response code: java.net.ConnectException|Non HTTP response message: Connection refused\n(at last)",
		}},
		// start = end − duration − blocked: .385397 − .0205 − .0015
		{"k6", k6, []string{
			"1797529680363397 22ms true http://shop/work|200|",
			"1797529681000000 0s false http://shop/work|0|dial: connection refused",
		}},
		{"k6 with gRPC", "metric_name,timestamp,metric_value,name,status\n" +
			"grpc_req_duration,1797529680385397000,20.500000,/shop.Cart/Add,0\ngrpc_req_duration,1797529681000000000,1.000000,/shop.Cart/Add,14\n", []string{
			"1797529680364897 20.5ms true /shop.Cart/Add|0|",
			"1797529680999000 1ms false /shop.Cart/Add|14|",
		}},
		{"plain", plain, []string{
			"1797529680385397 62.845ms true GET /work|200|",
			"1797529680605389 77.803ms false GET /work|503|",
		}},
		{"JMeter without a first line", "1797529680385,62,work,200,OK,shoppers 1-1,,true,120,20,20,61\n", []string{"1797529680385000 62ms true work|200|"}},
		{"no other columns", "ok,name,start,duration\n1,a,12.5,1\n", []string{"12500000 1s true a||"}},
		{"several writers", plain + plain, []string{
			"1797529680385397 62.845ms true GET /work|200|",
			"1797529680605389 77.803ms false GET /work|503|",
		}},
	} {
		hits, r, err := read(test.text)
		var got []string
		for _, h := range hits {
			got = append(got, line(h))
		}
		if err != nil || r.Unreadable > 0 || !slices.Equal(got, test.want) {
			t.Errorf("%s: error %v, %v\n%s\nwant\n%s", test.name, err, r.Problem, strings.Join(got, "\n"), strings.Join(test.want, "\n"))
		}
	}
}

func TestReaderSaysWhatIsWrong(t *testing.T) {
	for _, test := range []struct{ text, want string }{
		{"1797529680385,62,work,200,true\n", "it must name the columns"},
		{"metric_name,timestamp,metric_value\nhttp_req_duration,1797529680,20.5\n", "K6_CSV_TIME_FORMAT must be unix_nano"},
		{"start,duration,ok,name\nnow,1,true,a\n", `line 2: start is "now", not a number from 0`},
		{"start,duration,ok,name\n1,-1,true,a\n", `duration is "-1"`},
		{"start,duration,ok,name\n1,NaN,true,a\n", `duration is "NaN"`},
		{"start,duration,ok,name\n1,1,yes,a\n", `ok is "yes", neither true nor false`},
		{"start,duration,ok,name\n1,1,true\n", "3 values for 4 columns"},
	} {
		hits, r, err := read(test.text)
		if got := fmt.Sprint(err, r.Problem); !strings.Contains(got, test.want) || len(hits) > 0 {
			t.Errorf("%q: %s, %d requests; want %q", test.text, got, len(hits), test.want)
		}
	}
}

// A row that came twice counts once, and one without an end not at all: "0.06" may have been 0.062845.
func TestReaderLeavesOutRepeatedAndCutOffRows(t *testing.T) {
	_, rows, _ := strings.Cut(plain, "\n")
	hits, r, err := read(plain + rows + "1797529681.1,0.06")
	if err != nil || len(hits) != 2 || r.Repeated != 2 || r.Unreadable != 0 {
		t.Errorf("%d requests, %d repeated, %d unreadable, error %v; want 2, 2, 0", len(hits), r.Repeated, r.Unreadable, err)
	}
	for _, text := range []string{jtl, k6, plain} {
		whole, _, _ := read(text)
		for end := range len(text) {
			part, _, _ := read(text[:end])
			if len(part) > len(whole) || !slices.EqualFunc(part, whole[:len(part)], sameTimes) {
				t.Fatalf("cut off at %d, %q gives %v", end, text[:end], part)
			}
		}
	}
}

func sameTimes(a, b Hit) bool { return a.Start.Equal(b.Start) && a.Took == b.Took && a.OK == b.OK }

func FuzzReader(f *testing.F) {
	for _, text := range []string{jtl, k6, plain, plain + "\"1,2\n3", "start,duration,ok,name\n1e300,1,1,\n"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		hits, r, _ := read(text)
		for _, h := range hits {
			if h.Took < 0 || h.Start.Before(time.Unix(0, 0).Add(-h.Took)) {
				t.Errorf("%q gives %+v", text, h)
			}
		}
		if lines := int64(strings.Count(text, "\n") + strings.Count(text, "\r") + 1); int64(len(hits))+r.Repeated+r.Unreadable > lines {
			t.Errorf("%d requests, %d repeated and %d unreadable rows from %d lines", len(hits), r.Repeated, r.Unreadable, lines)
		}
	})
}

// A load test may print anything between its rows.
func TestStrayLine(t *testing.T) {
	rows := strings.SplitAfter(plain, "\n")
	for _, stray := range []string{`WARN: "x" failed`, `"x" failed`, `a,"b"c`, "done"} {
		hits, r, err := read(rows[0] + rows[1] + stray + "\n" + rows[2])
		if err != nil || len(hits) != 2 || r.Unreadable != 1 || !strings.HasPrefix(r.Problem.Error(), "line 3: ") {
			t.Errorf("%s: %d requests, %d unreadable (%v), %v", stray, len(hits), r.Unreadable, r.Problem, err)
		}
	}
}
