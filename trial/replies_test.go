package trial

import (
	"strings"
	"testing"
	"time"
)

// A log-in that the service failed to answer counts like its other failures, and so do the hits it refuses for that.
func TestLateLoginIsNoMistake(t *testing.T) {
	for _, throttled := range []bool{false, true} {
		for _, begun := range []bool{false, true} {
			goal, step := probeGoal()
			o := passing()
			if throttled {
				o.Containers[0].ThrottledPeriods = new(int64(110))
			}
			if begun {
				o.Load.Outcomes = map[string]int64{"ok": 1400, "unexpected_status": 1000}
				o.Load.Kinds = []KindLoad{{Name: "orders", Hits: 2400, OK: 1400, Statuses: map[int]int64{200: 1400, 401: 1000}, Unexpected: "401 expired"}}
				o.Load.LateLogin = "POST /login → 503"
			} else {
				o.Load, o.Complete, o.NotBegun = nil, false, "the load did not begin, because traffic.login failed: POST /login → 503"
			}
			v := Judge(goal, step, o)
			if v.Judgement != Fail || v.Fix != "" || (v.Culprit != nil) != throttled || !strings.Contains(v.Why, "POST /login → 503") {
				t.Errorf("throttled %v, begun %v: %+v", throttled, begun, v)
			}
		}
	}
}

// A service that refuses hits is no proof of a shortage, however throttled it is. One that is throttled may shed load.
func TestRefusedHitsBlameNoLimit(t *testing.T) {
	for _, c := range []struct {
		name      string
		ok        int64 // of 2400 hits
		status    int
		throttled bool
		want      Judgement
		fix       string
	}{
		{"a wrong token", 0, 401, true, Inconclusive, "traffic.login"},
		{"a token that expired near the end", 2300, 401, true, Inconclusive, "traffic.login"},
		{"values that repeat", 0, 409, true, Inconclusive, "{{.uuid}}"},
		{"a redirect to the login page", 0, 302, true, Inconclusive, "redirect"},
		{"gRPC without credentials", 0, 16, true, Inconclusive, "traffic.login"},
		{"a cap on the rate", 0, 429, false, Inconclusive, "A rate limit"},
		{"load is shed for lack of CPU", 1200, 429, true, Fail, ""},
		{"overload", 1200, 503, true, Fail, ""},
		{"fewer than the SLO forgives", 2399, 404, false, Pass, ""},
		{"an expected 404", 2400, 404, false, Pass, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			goal, step := probeGoal()
			o := passing()
			failed := 2400 - c.ok
			o.Load.Outcomes = map[string]int64{"ok": c.ok, "unexpected_status": failed}
			o.Load.Kinds = []KindLoad{{Name: "orders", Hits: 2400, OK: c.ok, Statuses: map[int]int64{200: c.ok, c.status: failed}, Unexpected: "the first"}}
			if c.ok == 2400 {
				o.Load.Kinds[0].Statuses = map[int]int64{c.status: 2400}
			}
			if failed > 24 {
				o.Load.Response = []Quantile{{Q: 0.5, Time: 4 * time.Millisecond}, {Q: 0.99, Time: 10 * time.Second, AtLeast: true}}
			}
			if c.throttled {
				o.Containers[0].ThrottledPeriods = new(int64(110))
			}
			v := Judge(goal, step, o)
			if v.Judgement != c.want || (v.Fix == "") != (c.fix == "") || !strings.Contains(v.Fix, c.fix) {
				t.Errorf("%s, fix %q: %s; want %s, %q", v.Judgement, v.Fix, v.Why, c.want, c.fix)
			}
			if c.want != Pass && !strings.Contains(v.Why, "first unexpected reply: the first") {
				t.Errorf("the verdict does not quote the reply: %s", v.Why)
			}
		})
	}
}
