package history

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/autoscaling/replay"
)

// noon is 2026-03-13T12:00:00Z.
const noon = 1773403200

func read(t *testing.T, c Config, text string) (replay.History, error) {
	t.Helper()
	if c.Logs == nil {
		c.CSV = "-"
	}
	h, _, err := c.Read(t.Context(), autoscaling.Ref{Kind: "Deployment", Name: "web"}, strings.NewReader(text), time.Time{})
	return h, err
}

var saved = map[string]string{
	"plain":         "time,rate\n2026-03-13T12:00:00Z,1200.5\n2026-03-13T12:01:00Z,30\n",
	"no header":     "1773403200,1200.5\n1773403260,30",
	"German Excel":  "\ufeffsep=;\r\nVerkehr im März;\r\n\r\nZeit;Rate;\r\n13.03.2026 12:00;1.200,5;\r\n13.03.2026 12:01;30;\r\n;;\r\nSumme;1.230,5\r\n",
	"US Excel":      "Time,Value\n3/13/26 12:00 PM,\"1,200.50\"\n3/13/26 12:01 PM,30.00\n",
	"day first":     "Date\tTime\tRate\n13/03/2026\t12:00:00\t1 200,5\n13/03/2026\t12:01:00\t30\n",
	"Grafana":       "\"Time\",\"web\"\n2026-03-13 11:59:00,\n2026-03-13 12:00:00,1.2005K req/s\n2026-03-13 12:01:00,30 req/s\n",
	"newest on top": "rps|when\n30|2026-03-13T13:01:00+01:00\n1.2005e3|2026-03-13T13:00:00.000+0100\n",
	"milliseconds":  "id,timestamp,requests per minute\n1,1773403200000,72030\n2,1773403260000,1800\n",
	"serial dates":  "time,RequestCount\n46094.5,72030\n46094.50069444,1800\n",
	"row of units":  "time,load\nUTC,1/min\n1773403200,72030\n1773403260,1800\n",
	"two times":     "exported_at,bucket,requests_per_second\n2026-03-14T08:00:00Z,2026-03-13T12:00:00Z,1200.5\n2026-03-14T08:00:00Z,2026-03-13T12:01:00Z,30\n",
	"two exports":   "time,rate\n13 Mar 2026 12:00,1200.5\ntime,rate\n13 Mar 2026 12:00,1200.5\n\"Mar 13, 2026 12:01\",30\n13 Mar 2026 12:02,NaN\n",
}

func TestCSVAsPeopleSaveIt(t *testing.T) {
	for name, text := range saved {
		unit := map[string]string{"no header": perSecond, "US Excel": perSecond, "serial dates": count}[name]
		h, err := read(t, Config{Table: Table{Unit: unit}}, text)
		if err != nil || h.Rate.Step != time.Minute || !slices.EqualFunc(h.Rate.Samples, []replay.Sample{{At: noon, Value: 1200.5}, {At: noon + 60, Value: 30}},
			func(a, b replay.Sample) bool { return a.At == b.At && math.Abs(a.Value-b.Value) < 1e-9 }) {
			t.Errorf("%s: %+v, %v", name, h, err)
		}
	}
}

func TestCSVThatLeavesDoubt(t *testing.T) {
	for text, want := range map[string]string{
		"":                                                    "none of its first 50 lines",
		"PK\x03\x04\x14\x00":                                  "save the file as UTF-8 text",
		"t;v\n1773403200;1.200\n1773403260;30":                "line 2: \"1.200\" may have thousands or decimals",
		"t,a,b\n1773403200,1,2\n1773403260,3,4":               `Name one of "a", "b" with --column`,
		"t,v\n1773403200,1\n1773403260,-3":                    "line 3, column v",
		"t,v\n1773403200,1\n1773403260,many":                  `"many" is not a number`,
		"t,rate\n1773403200,1,200\n1773403260,3":              "line 2 has more columns",
		"t,v\n1773403200,1\n1773403200,2":                     "export the sum",
		"t,v\n2026-03-13 12:00 CET,1\n2026-03-13 12:01 CET,2": "give --timezone",
	} {
		if _, err := read(t, Config{}, text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

func TestTheHourThatComesTwice(t *testing.T) {
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Skip(err)
	}
	text := "time,rate,replicas\n"
	for i := range 8 {
		text += fmt.Sprintf("%s,%d,3\n", time.Date(2026, 10, 24, 23, 30*i, 0, 0, time.UTC).In(berlin).Format(time.DateTime), i)
	}
	h, err := read(t, Config{Table: Table{Zone: berlin}}, text)
	if err != nil || len(h.Rate.Samples) != 8 || h.Rate.Samples[7].At-h.Rate.Samples[0].At != 7*1800 || len(h.Replicas.Samples) != 8 || len(h.Notes) != 2 {
		t.Errorf("%+v, %v", h, err)
	}
	if h, err := read(t, Config{}, text); err != nil || !strings.Contains(strings.Join(h.Notes, ""), "if the clocks were set back") {
		t.Errorf("without the zone: %+v, %v", h, err)
	}
}

func TestACounterThatBeginsAgain(t *testing.T) {
	rows := ""
	for i := range 100 {
		rows += fmt.Sprintf("%d,%d\n", noon+60*i, 600*(i%70))
	}
	h, err := read(t, Config{}, "time,http_requests_total\n"+rows)
	if err != nil || len(h.Rate.Samples) != 98 || slices.ContainsFunc(h.Rate.Samples, func(s replay.Sample) bool { return s.Value != 10 }) ||
		!strings.Contains(strings.Join(h.Notes, ""), "began again 1 time") {
		t.Errorf("%+v, %v", h, err)
	}
	if _, err := read(t, Config{}, "time,Total\n"+rows); err == nil || !strings.Contains(err.Error(), "--unit counter") {
		t.Errorf("without a name that tells: %v", err)
	}
}

// Two quiet minutes are a rate of 0, and an hour without a line is a gap. Calls that failed count.
func TestAccessLog(t *testing.T) {
	var log strings.Builder
	for _, minute := range []int{0, 1, 2, 5, 6, 70, 71, 72} {
		for i := range 30 {
			fmt.Fprintf(&log, "10.0.0.1 - - [%s] \"GET / HTTP/1.1\" %d 5\n", time.Unix(int64(noon+60*minute+2*i), 0).UTC().Format("02/Jan/2006:15:04:05 -0700"), 200+300*(i%2))
		}
	}
	h, err := read(t, Config{Logs: []string{"-"}}, log.String())
	var got []float64
	for _, s := range h.Rate.Samples {
		got = append(got, s.Value)
	}
	if want := []float64{0.5, 0.5, 0, 0, 0.5, 0.5, 0.5, 0.5}; err != nil || !slices.Equal(got, want) {
		t.Errorf("%v, %v; want %v", got, err, want)
	}
}

func FuzzCSV(f *testing.F) {
	for _, text := range saved {
		f.Add(text)
	}
	for _, c := range exports {
		f.Add(c.text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		h, err := Table{workload: "web"}.parse([]byte(text), false)
		for i, s := range h.Rate.Samples {
			if err == nil && (!(s.Value >= 0) || math.IsInf(s.Value, 0) || h.Rate.Step <= 0 || i > 0 && s.At <= h.Rate.Samples[i-1].At) {
				t.Fatalf("sample %d of %+v", i, h.Rate)
			}
		}
	})
}
