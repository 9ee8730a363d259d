package prometheus

import (
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"time"
)

// The server's value is the number of the instant, and it refuses long ranges as Prometheus does.
func TestHistoryJoinsPiecesAndKeepsGaps(t *testing.T) {
	span := Last(14*24*time.Hour, time.Unix(1_800_000_007, 0), time.Minute)
	missing := func(i int) bool { return i < 10 || i >= 2870 && i < 2900 }
	asked := 0
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked++
		from, _ := strconv.ParseInt(r.FormValue("start"), 10, 64)
		to, _ := strconv.ParseInt(r.FormValue("end"), 10, 64)
		if r.Method != http.MethodGet || (to-from)/60 > 11000 {
			http.Error(w, "exceeded maximum resolution", http.StatusBadRequest)
			return
		}
		var values []string
		for at := from; at <= to; at += 60 {
			if i := int(at-span.From.Unix()) / 60; i == 5000 {
				values = append(values, fmt.Sprintf(`[%d,"+Inf"]`, at))
			} else if !missing(i) {
				values = append(values, fmt.Sprintf(`[%d,"%d"]`, at, i))
			}
		}
		fmt.Fprintf(w, `{"status":"success","data":{"resultType":"matrix","result":[{"metric":{"pod":"a"},"values":[%s]}]}}`, strings.Join(values, ","))
	}))
	defer server.Close()
	all, err := Config{URL: server.URL}.History()(t.Context(), "up", span)
	if err != nil || len(all) != 1 || all[0].Labels["pod"] != "a" || asked < 2 {
		t.Fatalf("%d series after %d queries: %v", len(all), asked, err)
	}
	for i, v := range Sum(append(all, all[0]), span) {
		if unknown := missing(i) || i == 5000; unknown != math.IsNaN(v) || !unknown && v != float64(2*i) {
			t.Fatalf("instant %d: %v", i, v)
		}
	}
}

func TestNamesStayText(t *testing.T) {
	if got, want := Is("job", `a"} or up{b="\`), `job="a\"} or up{b=\"\\"`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
