package traffic

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/plimsoll/plimsoll/internal/input/recorded"
)

func TestEveryRouteIsListedOrCounted(t *testing.T) {
	var requests []recorded.Request
	add := func(method, target string, calls float64) {
		requests = append(requests, recorded.Request{Method: method, Target: target, Status: 200, Calls: calls})
	}
	for name := range strings.FieldsSeq("tea cups pots mugs spoons trays tins jars") {
		add("GET", "/category/"+name, 5)
	}
	add("GET", "/?page=2", 20)
	add("GET", "/?page=1%3Bls", 1)
	add("GET", "/s/Xk3fQ9zLm2", 15)
	add("GET", "/about", 5)
	add("POST", "/s/Xk3fQ9zLm2", 15)
	add("GET", "/admin/reindex", 3)
	add("GET", "/users/anna", 1)
	requests = append(requests, recorded.Request{Method: "GET", Target: "/wp-admin.php", Status: 404, Calls: 25})
	seen := Seen{Routes: recorded.RoutesOf(requests, 125), Source: "the logs", Over: time.Hour, unusual: 0.008}
	seen.chooseSent()
	file, _ := fileOf(t, seen)
	got := seen.Text("deploy/web") + "\n" + strings.Join(Listed(file.Traffic.Hits), "\n")
	const want = `the test has the routes of 64% of the requests that deploy/web got in the last 1 h, by the logs
     12%  POST /s/{id} (not sent: only GET and HEAD are sent)
    3.2%  2 routes (not sent: for each, it was seen only a few times)
    0.8%  requests to tested routes (not sent: their query or a value is unusual)
     20%  other requests (not sent: they failed in production)
   50%  GET /category/{name} (8 rows in plimsoll-recorded/web-category-name.csv)
          name: cups, jars, mugs, pots, spoons, tea, tins, trays
   25%  GET /?… (1 row in plimsoll-recorded/web-root.csv)
          query: page
   19%  GET /s/{id} (1 row in plimsoll-recorded/web-s-id.csv)
  6.2%  GET /about`
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s\n%s", diff, got)
	}
}

func TestOnlyTheBusiestRoutesAreSent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		series := map[string]float64{}
		for i := range 60 {
			name := string([]byte{'a' + byte(i/10), 'a' + byte(i%10)})
			series[`http_requests_total{method="GET",route="/api/`+name+`"}`] = 1
		}
		seen := look(t, podOf(time.Minute, nil, counting(series)))
		file, _ := fileOf(t, seen)
		if lines := Listed(file.Traffic.Hits); len(lines) != mostSent || len(file.Traffic.Hits) != mostSent {
			t.Errorf("%d hits in %d lines", len(file.Traffic.Hits), len(lines))
		}
	})
}
