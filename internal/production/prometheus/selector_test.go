package prometheus

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

func TestMatchers(t *testing.T) {
	for text, want := range map[string]string{
		`cluster=prod`:                       `cluster="prod"`,
		` {cluster="prod", region=~"eu.*"} `: `cluster="prod",region=~"eu.*"`,
		`cluster=eu-1, env!=test`:            `cluster="eu-1",env!="test"`,
		`cluster='a"} or up{b="'`:            `cluster="a\"} or up{b=\""`,
		`prod`:                               "",
		`cluster=`:                           "",
		`cluster="a"} or up{b="c"`:           "",
		`a="b" or c="d"`:                     "",
		`cluster=~"("`:                       "",
	} {
		if got, err := Matchers(text); got != want || (err != nil) != (want == "") {
			t.Errorf("%s: %s, %v; want %s", text, got, err, want)
		}
	}
}

func FuzzMatchers(f *testing.F) {
	f.Add(`cluster=prod,a!~b`)
	f.Add(`{cluster="prod"}`)
	f.Fuzz(func(t *testing.T, text string) {
		once, err := Matchers(text)
		if twice, again := Matchers(once); err == nil && (again != nil || twice != once) {
			t.Errorf("%q became %q, and then %q: %v", text, once, twice, again)
		}
	})
}

func TestEverySeriesOfAQueryGetsTheSelector(t *testing.T) {
	got, err := Config{Selector: "cluster=prod"}.Narrow(`sum by (pod) (rate(a{b="c"}[5m])) / on (pod) max_over_time((d)[1m:1s] @ 1700000060.5) > e{cluster="pg"} # mine`)
	if err != nil || !strings.Contains(got, `a{b="c",cluster="prod"}`) || !strings.Contains(got, `d{cluster="prod"}`) || !strings.Contains(got, `e{cluster="pg"}`) {
		t.Errorf("%s, %v", got, err)
	}
}

// The answers are those of Thanos with a store that is down, of VictoriaMetrics, and of Prometheus with a remark on the query.
func TestAPartialAnswerIsNoAnswer(t *testing.T) {
	for sign, partial := range map[string]bool{
		`"warnings":["receive series from 10.0.0.7:10901: connection refused"]`: true,
		`"isPartial":true`:  true,
		`"isPartial":false`: false,
		`"warnings":["PromQL info: metric might not be a counter"]`: false,
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			kind := map[bool]string{true: "matrix", false: "vector"}[strings.HasSuffix(r.URL.Path, "_range")]
			_, _ = io.WriteString(w, `{"status":"success",`+sign+`,"data":{"resultType":"`+kind+`","result":[]}}`)
		}))
		t.Cleanup(server.Close)
		for _, allowed := range []bool{false, true} {
			c := Config{URL: server.URL, Partial: allowed}
			_, ranged := c.History()(t.Context(), "up", Instant(time.Now()))
			_, instant := c.Client(Timeout).True(t.Context(), "up == 0")
			for _, err := range []error{ranged, instant} {
				if (err != nil) != (partial && !allowed) || err != nil && !strings.Contains(err.Error(), "--prometheus-allow-partial") {
					t.Errorf("%s, allowed %v: %v", sign, allowed, err)
				}
			}
		}
	}
}
