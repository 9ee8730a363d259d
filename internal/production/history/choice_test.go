package history

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
)

// export has each of these rows twice, half an hour apart. @ is the time.
func export(header string, rows ...string) string {
	for _, r := range rows {
		for _, at := range []string{"2026-03-13T12:00:00Z", "2026-03-13T12:30:00Z"} {
			header += "\n" + strings.ReplaceAll(r, "@", at)
		}
	}
	return header + "\n"
}

func matrix(label string) string {
	return fmt.Sprintf(`{"data": {"result": [{"metric": {"__name__": "rps", %[1]q: "web-a"}, "values": [[1773403200, "200"], [1773403260, "200"]]},
		{"metric": {"__name__": "rps", %[1]q: "web-b"}, "values": [[1773403200, "300"], [1773403260, "300"]]}]}}`, label)
}

const (
	influxHeader = "#group,false,false,true,false,false,true,true\n,result,table,_start,_time,_value,_field,pod"
	influxRow    = ",,0,2026-03-01T00:00:00Z,@,"
)

// exports hold 500 requests per second, unless they ask. want is a part of the first note, or of the question.
var exports = []struct {
	text, column, want string
	asks               bool
}{
	{export("Time,Throughput,Error rate", "@,500,1"), "", `what does the column "Throughput" count`, true},
	{export("Time,Value", "@,500"), "", "--unit", true},
	{export("Time,count", "@,500"), "", "--unit", true},
	{export("Time,Value", "@,500 req/s"), "", "per second, as the file says", false},
	{export("Time,Error rate,x", "@,1,500/s"), "3", `"x"`, false},
	{export(`Time,"{route=""/m/cart""}"`, "@,500"), "", "--unit", true},
	{export("Time,/m/cart", "@,500"), "", "--unit", true},
	{export("Time,account", "@,500"), "", "--unit", true},
	{export("Time,sum(increase(http_requests_total[1m]))", "@,30000"), "", "per minute, as its query says", false},
	{export("Time,sum(rate(http_requests_total[$__rate_interval])) * 60", "@,30000"), "", "per minute", false},
	{export("Time,Requests per 5 min", "@,150000"), "", "per 300 s", false},
	{export("Time,Rate (req/h)", "@,1800000"), "", "per hour", false},
	{export("Time,web-a,web-b,replicas", "@,200/s,300/s,2"), "*", `sum of the columns "web-a", "web-b" is`, false},
	{export("Time,web-5d8f7b9c4-x2x7k,web-5d8f7b9c4-q8z4m", "@,200/s,300/s"), "", "sum of", false},
	{export("time,pod,rps,latency", "@,web-a,200,7", "@,web-b,300,8"), "", "sum of", false},
	{export("time,status,rps", "@,200,499", "@,503,1"), "*", "sum of", false},
	{export(influxHeader, influxRow+"200,rps,web-a") + export(influxHeader, influxRow+"300,rps,web-b"), "", "sum of", false},
	{export(influxHeader, influxRow+"30000,rpm", influxRow+"3,errors"), "", `"rpm"`, false},
	{matrix("pod"), "", "sum of", false},
	{matrix("cluster"), "", "which column", true},
	{`{"warnings": ["a store is down"]}`, "", "partial", true},
	{`{"data": {"result": [{"value": [1773403200, "1"]}]}}`, "", "it is JSON", true},
	{export("Time,web-a,web-b", "@,200,300"), "", "--column '*' takes their sum", true},
	{export("Time,a,b,Total", "@,200,300,500"), "*", "sum of the others", true},
	{export("Time,rps,rpm", "@,1,60"), "*", "differ in their unit", true},
	{export("Time,Visitors,Conversion rate", "@,500,1"), "", "which column", true},
	{export("Time,Error rate", "@,1"), "", `word "error"`, true},
	{export("Time,avg(rate(http_requests_total[1m]))", "@,1"), "", "mean of a Pod", true},
	{export("Time,sum(increase(http_requests_total[$__interval]))", "@,1"), "*", "--unit", true},
	{export("Time,Requests", "@,1"), "", "--unit", true},
	{export("Time,rps (thousands)", "@,1"), "", "--unit", true},
}

func TestColumnAndUnit(t *testing.T) {
	for _, c := range exports {
		h, err := read(t, Config{Table: Table{Column: c.column}}, c.text)
		if s := h.Rate.Samples; c.asks != (err != nil) || c.asks && !strings.Contains(err.Error(), c.want) ||
			!c.asks && (len(s) != 2 || s[0].Value != 500 || s[1].Value != 500 || !strings.Contains(h.Notes[0], c.want)) {
			t.Errorf("%s: %+v, %v; want %s", c.text, h, err, c.want)
		}
	}
}

// Each Pod counts 10 requests a second. The second Pod comes after 50 minutes, and is scraped 17 s later.
func TestCountersOfPodsAddUp(t *testing.T) {
	text := "time,pod,http_requests_total\n"
	for i := range 100 {
		if text += fmt.Sprintf("%d,web-0,%d\n", noon+60*i, 600*i); i >= 50 {
			text += fmt.Sprintf("%d,web-1,%d\n", noon+60*i+17, 600*(i-50))
		}
	}
	h, err := read(t, Config{}, text)
	if err != nil || len(h.Rate.Samples) != 99 {
		t.Fatalf("%+v, %v", h, err)
	}
	for i, s := range h.Rate.Samples {
		if s.Value != float64(10+10*(i/50)) {
			t.Errorf("sample %d is %g", i, s.Value)
		}
	}
}

func TestTheQueryForKEDAHasTheSelector(t *testing.T) {
	c := Config{CSV: "-", RateQuery: "rate(calls_total[1m])", Prometheus: prometheus.Config{Selector: "cluster=prod"}}
	_, query, err := c.Read(t.Context(), autoscaling.Ref{Name: "web"}, strings.NewReader(saved["plain"]), time.Time{})
	if query != `sum(rate(calls_total{cluster="prod"}[1m]))` {
		t.Errorf("%s, %v", query, err)
	}
}
