package scan

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/past"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// situation is a history that is not tidy, and what scan has to make of it.
type situation struct {
	past.Workload
	lowest bool
	// want are the CPU request in millicores, and the memory request and limit in Mi; zero: it gets no values.
	want [3]int64
	// says are parts of its JSON.
	says []string
}

func requesting(cpu scenarios.MilliCPU, request, limit scenarios.Bytes) scenarios.Resources {
	return scenarios.Resources{CPURequest: cpu, MemoryRequest: request * mib, MemoryLimit: limit * mib}
}

func using(cpu, memory float64) past.Usage { return past.Steady(past.Use{CPU: cpu, Memory: memory}) }

func pods(count int, use past.Usage) []past.Pod { return slices.Repeat([]past.Pod{{Use: use}}, count) }

func dropping(pattern string) func(*past.Series) bool {
	return func(s *past.Series) bool { return !regexp.MustCompile(pattern).MatchString(s.Name) }
}

func bursting(usual, busy float64, length, ended time.Duration) past.Usage {
	return past.Daily(past.Use{CPU: usual, Memory: 300}, past.Use{CPU: busy, Memory: 300}, length, ended)
}

func autoscaled() map[string]situation {
	quiet, onCPU := pods(2, bursting(20, 500, 50*time.Minute, 5*time.Hour)), map[string]int{"cpu": 80}
	onMemory := past.Workload{Pods: pods(2, using(200, 300)), Targets: map[string]int{"memory": 80}}
	onMemory.Today = requesting(1000, 1024, 2048)
	return map[string]situation{
		"hpa-cpu": {Workload: past.Workload{Pods: quiet, Targets: onCPU}, // 151% of 530m are the 800m of today
			want: [3]int64{530, 300, 1024}, says: []string{`"absolute_to":"800m"`, `"to":"151"`}},
		"hpa-memory": {Workload: onMemory, want: [3]int64{210, 300, 2048}, says: []string{`"to":"274"`}},
		"hpa-lowest": {Workload: onMemory, lowest: true, want: [3]int64{210, 300, 1040},
			says: []string{`"to":"274"`}},
		"hpa-asleep": {Workload: past.Workload{Pods: quiet, Targets: onCPU, Today: requesting(0, 512, 1024)},
			want: [3]int64{0, 300, 1024}, says: []string{"would begin to act"}},
		"vpa": {Workload: past.Workload{Pods: quiet, VPA: "2"},
			want: [3]int64{1000, 512, 1024}, says: []string{"VPA vpa manages it", `"saving_month":0`}},
	}
}

func uneven() map[string]situation {
	starts := pods(2, using(60, 300))
	var inTurn, worker, brief []past.Pod
	for hour := range time.Duration(60) {
		slowly := func(age, _ time.Duration) past.Use {
			if age < 6*time.Minute {
				return past.Use{CPU: 1800, Memory: 300}
			}
			return past.Use{CPU: 60, Memory: 300}
		}
		starts = append(starts, past.Pod{From: (hour + 1) * time.Hour, Until: hour*time.Hour + 30*time.Minute, Use: slowly})
	}
	for i := range time.Duration(8) {
		inTurn = append(inTurn, past.Pod{Use: bursting(50, 1000, 20*time.Minute, (2*i+1)*time.Hour)})
		brief = append(brief, past.Pod{From: i*day + 66*time.Minute, Until: i*day + time.Hour, Use: using(700, 300)})
		worker = append(worker, past.Pod{From: i*day + 6*time.Hour, Until: i*day + 5*time.Hour, Use: using(300, 300)})
	}
	release := func(ago time.Duration, before, after past.Usage) past.Workload {
		return past.Workload{Pods: []past.Pod{{From: 14 * day, Until: ago, Use: before}, {From: ago, Use: after}}}
	}
	return map[string]situation{
		"starts":  {Workload: past.Workload{Pods: starts}, want: [3]int64{65, 300, 1024}, says: []string{"weekly peak"}},
		"in-turn": {Workload: past.Workload{Pods: inTurn}, want: [3]int64{55, 300, 1024}},
		"leader": {Workload: past.Workload{Pods: append(pods(5, using(50, 300)), pods(1, using(600, 300))...)},
			want: [3]int64{630, 300, 1024}},
		"worker": {Workload: past.Workload{Pods: worker}, want: [3]int64{320, 300, 1024}},
		"brief":  {Workload: past.Workload{Pods: brief}, want: [3]int64{1000, 300, 1024}},
		"rise": {Workload: release(12*time.Hour, using(100, 300), using(800, 300)),
			want: [3]int64{840, 300, 1024}, says: []string{"of the last day"}},
		"just-risen": {Workload: release(50*time.Minute, using(400, 300), using(750, 300)), want: [3]int64{790, 300, 1024}},
		"standby": {Workload: past.Workload{Pods: pods(1, bursting(5, 700, time.Hour, 5*time.Hour))},
			want: [3]int64{740, 300, 1024}},
		"cured": {Workload: release(12*day, using(100, 800), using(100, 300)),
			want: [3]int64{110, 800, 1024}, says: []string{"12 days ago"}},
		"monthly": {Workload: past.Workload{Today: requesting(2000, 3072, 4096), Pods: []past.Pod{
			{From: 20 * day, Until: 18 * day, Use: using(1000, 2800)}, {Use: using(100, 400)}}},
			want: [3]int64{1050, 2800, 4096}, says: []string{"18 days ago"}},
		"agent": {Workload: past.Workload{Kind: "DaemonSet", Today: requesting(100, 256, 6144),
			Pods: append(pods(2, using(40, 150)), pods(3, using(2100, 3600))...)},
			want: [3]int64{100, 256, 6144}, says: []string{"its Pods differ"}},
		"starved": {Workload: past.Workload{Pods: pods(1, using(500, 300)), Today: requesting(100, 512, 1024)},
			want: [3]int64{530, 300, 1024}, says: []string{"needs 5.0 times its CPU request", `"added_month":7.`}},
	}
}

func incomplete() map[string]situation {
	plain := pods(1, using(200, 300))
	killed := []past.Pod{{Until: day, Killed: 40 * time.Hour, Use: using(200, 300)}, {From: day, Use: using(200, 300)}}
	export := func(s *past.Series) bool {
		for _, label := range []string{"namespace", "pod", "container"} {
			if strings.HasPrefix(s.Name, "kube_") {
				s.Labels["exported_"+label], s.Labels[label] = s.Labels[label], "monitoring"
			}
		}
		return true
	}
	asSidecar := func(s *past.Series) bool {
		s.Name = strings.Replace(s.Name, "kube_pod_container_", "kube_pod_init_container_", 1)
		return true
	}
	files := func(dropped string) past.Workload {
		return past.Workload{Today: requesting(1000, 128, 4096), Relabel: dropping(dropped),
			Pods: pods(1, past.Steady(past.Use{CPU: 200, Memory: 200, Cache: 3500}))}
	}
	unseen := func(dropped, says string) situation {
		return situation{Workload: past.Workload{Pods: killed, Relabel: dropping(dropped)}, lowest: true,
			want: [3]int64{210, 300, 1024}, says: []string{says}}
	}
	return map[string]situation{
		"exported": {Workload: past.Workload{Pods: killed, Relabel: export},
			want: [3]int64{210, 300, 2048}, says: []string{"app was OOM-killed 39 h ago"}},
		"sidecar": {Workload: past.Workload{Pods: killed, Relabel: asSidecar},
			want: [3]int64{210, 300, 2048}, says: []string{"app was OOM-killed 39 h ago"}},
		"killed-asleep": {Workload: past.Workload{Pods: killed[:1]},
			want: [3]int64{210, 300, 2048}, says: []string{`"risks":["app was OOM-killed 39 h ago"`}},
		"no-state":  unseen("^kube_", "kills are not known"),
		"no-reason": unseen("reason$", "last_terminated_reason"),
		"no-limits": unseen("limits$", "resource_limits"),
		"files":     {Workload: files("cache"), want: [3]int64{210, 200, 4096}},
		"no-rss":    {Workload: files("rss"), want: [3]int64{210, 200, 4096}},
		"neither":   {Workload: files("rss|cache"), want: [3]int64{210, 128, 4096}, says: []string{"container_memory_rss"}},
		"seldom":    {Workload: past.Workload{Pods: plain, Scrape: 5 * time.Minute}, want: [3]int64{210, 300, 1024}},
		"keycloak": {Workload: past.Workload{Pods: plain, Image: "keycloak/keycloak:26.0"}, lowest: true,
			want: [3]int64{210, 512, 1024}},
		"exporter": {Workload: past.Workload{Pods: plain, Image: "kafka/kafka-exporter:1"}, want: [3]int64{210, 300, 1024}},
		"kafka": {Workload: past.Workload{Pods: plain, Env: map[string]string{"KAFKA_HEAP_OPTS": "-Xmx400m"}},
			want: [3]int64{210, 400, 1024}},
	}
}

func ofOthers() map[string]situation {
	staging := past.Pod{Elsewhere: "staging", Use: using(20, 100)}
	unscraped := []past.Pod{{Unscraped: true, Use: using(800, 500)}, staging}
	withEnv := func(s *past.Series) bool {
		s.Labels["env"] = s.Labels["prometheus"]
		return true
	}
	long := strings.Repeat("a", 58)
	return map[string]situation{
		"staging":    {Workload: past.Workload{Pods: unscraped}, says: []string{"none of its running Pods"}},
		"same-names": {Workload: past.Workload{Kind: "StatefulSet", Pods: unscraped}, says: []string{"another cluster"}},
		"stateful": {Workload: past.Workload{Kind: "StatefulSet", Pods: pods(1, using(200, 300))},
			want: [3]int64{210, 300, 1024}},
		"asleep": {says: []string{"the label env"}, Workload: past.Workload{Relabel: withEnv,
			Pods: append(pods(1, using(200, 300)), past.Pod{Elsewhere: "perf", Until: day, Use: using(900, 900)})}},
		"mixed": {Workload: past.Workload{Pods: append(pods(1, using(200, 300)), staging)},
			says: []string{"the label prometheus"}},
		long + "-api": {Workload: past.Workload{Pods: pods(1, using(50, 100))},
			want: [3]int64{55, 100, 1024}, says: []string{"told apart"}},
		long + "-job": {Workload: past.Workload{Pods: pods(1, using(900, 700))}, want: [3]int64{950, 700, 1024}},
	}
}

func (s site) add(name string, w past.Workload) {
	w.Namespace, w.Name, w.Today = "shop", name, cmp.Or(w.Today, requesting(1000, 512, 1024))
	w.Create(s.t, s.clients)
	w.Record(s.t, s.metrics, time.Now())
}

func requestsOf(p trial.Proposal) [3]int64 {
	if p.Missing != "" {
		return [3]int64{}
	}
	c := p.Settings()[0]
	return [3]int64{int64(c.CPURequest), int64(c.MemoryRequest / mib), int64(c.MemoryLimit / mib)}
}

func TestUntidyHistories(t *testing.T) {
	tier.Integration(t)
	// It allows a query so few samples that scan has to halve them.
	s, all := newSite(t, past.StartPrometheus(t, "--query.max-samples=20000"), 0, nil), map[string]situation{}
	for _, kind := range []map[string]situation{autoscaled(), uneven(), incomplete(), ofOthers()} {
		maps.Copy(all, kind)
	}
	for name, c := range all {
		s.add(name, c.Workload)
	}
	kept, _ := s.scan()
	lowest, _ := s.scan("--memory-limit", "lowest")
	for name, c := range all {
		p := kept["shop/"+name]
		if c.lowest {
			p = lowest["shop/"+name]
		}
		p.History = nil
		text, err := json.Marshal(p)
		must(t, err)
		if got := requestsOf(p); got != c.want {
			t.Errorf("%s: got %v, want %v: %s", name, got, c.want, text)
		}
		s.expect(string(text), c.says...)
	}
	if chosen, _ := s.scan("--prometheus-selector", `prometheus="here"`); requestsOf(chosen["shop/mixed"])[0] != 210 {
		t.Errorf("with the selector that scan names: %+v", chosen["shop/mixed"])
	}
	headline, _, _ := strings.Cut(s.plimsoll(0, "scan", "-A", "--prometheus-url", s.metrics).out, "\n")
	s.expect(headline, "a month to save", "a month to add")
	checkFailures(s)
}

// Runs begin at any minute of a step, and a rate reads too low in a step that a run does not fill.
func TestShortRunsGetEnoughCPU(t *testing.T) {
	tier.Integration(t)
	s := newSite(t, past.StartPrometheus(t), 0, nil)
	for length := 4 * time.Minute; length <= 32*time.Minute; length += 2 * time.Minute {
		for ended := time.Hour; ended < 65*time.Minute; ended += time.Minute {
			var runs []past.Pod
			for ago := ended; ago < past.Length; ago += day {
				runs = append(runs, past.Pod{From: ago + length, Until: ago, Use: using(700, 300)})
			}
			s.add("for-"+length.String()+"-until-"+ended.String(), past.Workload{Pods: runs, Scrape: time.Minute})
		}
	}
	proposals, _ := s.scan()
	requests := map[int64][]string{}
	for name, p := range proposals {
		cpu := requestsOf(p)[0]
		requests[cpu] = append(requests[cpu], name)
	}
	if !slices.Equal(slices.Sorted(maps.Keys(requests)), []int64{740, 1000}) {
		t.Errorf("want 740m for the longer runs, and today's 1000m for the others: %v", requests)
	}
}

// refusing puts a gateway before Prometheus, which answers with the status that refuse returns, unless that is 0.
func (s site) refusing(refuse func(query string) int) site {
	address, err := url.Parse(s.metrics)
	must(s.t, err)
	gateway := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if status := refuse(r.FormValue("query")); status != 0 {
			http.Error(w, "not now", status)
			return
		}
		httputil.NewSingleHostReverseProxy(address).ServeHTTP(w, r)
	}))
	s.t.Cleanup(gateway.Close)
	s.metrics = gateway.URL
	return s
}

func checkFailures(s site) {
	var asked atomic.Int64
	proposals, _ := s.refusing(func(query string) int {
		switch {
		case asked.Add(1) == 2:
			return http.StatusTooManyRequests
		case strings.Contains(query, "rise-") && strings.Contains(query, "leader-"):
			return http.StatusRequestURITooLong
		case strings.Contains(query, "rise-") && strings.Contains(query, "cpu_usage"):
			return http.StatusForbidden
		}
		return 0
	}).scan()
	rise, leader := requestsOf(proposals["shop/rise"]), requestsOf(proposals["shop/leader"])
	if rise != [3]int64{1000, 300, 1024} || leader != [3]int64{630, 300, 1024} {
		s.t.Errorf("a failed query cost more than itself: %v and %v", rise, leader)
	}
	closed := s.refusing(func(string) int { return http.StatusUnauthorized })
	printed := s.plimsoll(3, "scan", "-A", "--prometheus-url", closed.metrics, "-o", "json").printed
	if s.expect(printed, "401"); strings.Contains(printed, "count_over_time") {
		s.t.Errorf("the error repeats the query: %s", printed)
	}
	unlabelled := past.StartPrometheus(s.t)
	past.Workload{Namespace: "shop", Name: "leader", Pods: pods(1, using(1, 1)), Relabel: func(s *past.Series) bool {
		delete(s.Labels, "container")
		return true
	}}.Record(s.t, unlabelled, time.Now())
	s.expect(s.plimsoll(3, "scan", "-A", "--prometheus-url", unlabelled).printed, "lack the label container")
}
