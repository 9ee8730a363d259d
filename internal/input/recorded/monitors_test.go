package recorded

import (
	"slices"
	"strings"
	"testing"
	"time"
)

const (
	withAgents = `{{.Sender}} - - [{{.CLF}}] "{{.Method}} {{.Target}} HTTP/1.1" {{.Status}} 5 "-" ` +
		`"{{.Agent}}" "{{.Client}}"`
	noAgents  = `INFO:     {{.Sender}}:{{.Port}} - "{{.Method}} {{.Target}} HTTP/1.1" {{.Status}} {{.Reason}}`
	noSenders = `{{.Method}} {{.Target}} {{.Status}} {{.Millis}} ms`
)

// every returns the requests of a monitor during knownVisits.
func every(period time.Duration, path, sender, agent string) (all []visit) {
	for at := period / 3; at < 5*time.Minute; at += period {
		all = append(all, visit{at: start.Add(at), Method: "GET", Path: path, Status: 200, Millis: 1 + len(all)%40,
			Sender: sender, Client: sender, Agent: agent, isProbe: true})
	}
	return all
}

func TestOnlyUsersCount(t *testing.T) {
	const node, pod, often = "10.42.0.1", "127.0.0.1", 5 * time.Second
	kubelet := func(path string) []visit { return every(often, path, node, "kube-probe/1.34") }
	redirected := kubelet("/")
	for i, v := range redirected {
		v.Path, v.at = "/login", v.at.Add(50*time.Millisecond)
		redirected[i].Status = 302
		redirected = append(redirected, v)
	}
	all := []string{withAgents, noAgents, noSenders}
	agents, senders := all[:1], all[:2]
	for name, c := range map[string]struct {
		monitors []visit
		probes   []Probe
		formats  []string
	}{
		"a probe at /":            {kubelet("/"), []Probe{{Path: "/", Period: often}}, all},
		"a probe at a real page":  {kubelet("/api/items"), []Probe{{Path: "/api/items", Period: often}}, all},
		"a probe that is sent on": {redirected, []Probe{{Path: "/", Period: often}}, senders},
		"a probe from the users' address": {every(often, "/", "10.42.0.7", "kube-probe/1.34"),
			[]Probe{{Path: "/", Period: often}}, all},
		"two probes at one page": {append(kubelet("/api/items"),
			every(7*time.Second, "/api/items", node, "kube-probe/1.34")...),
			[]Probe{{Path: "/api/items", Period: often}, {Path: "/api/items", Period: 7 * time.Second}}, all},
		"a probe that is not logged": {nil, []Probe{{Path: "/account", Period: time.Second}}, all},
		"a probe with its own agent": {every(often, "/api/items", node, "ours/1"),
			[]Probe{{Path: "/api/items", Period: often, Agent: "ours/1"}}, all},
		"curl at a real page": {every(often, "/api/items", pod, "curl/8.5.0"),
			[]Probe{{Path: "/api/items", Period: often, ByCommand: true}}, all},
		"a script": {every(often, "/version", pod, "Wget"), []Probe{{Period: often, ByCommand: true}},
			senders},
		"an exporter":         {every(often, "/basic", node, "NGINX-Prometheus-Exporter/v1.4.0"), nil, agents},
		"a nameless exporter": {every(often, "/fpm", pod, "Go-http-client/1.1"), nil, senders},
		"an annotated path":   {every(often, "/stats/", node, "Go-http-client/1.1"), []Probe{{Path: "/stats"}}, all},
		"a usual path":        {every(often, "/q/metrics", node, "-"), nil, all},
		"a load balancer": {append(every(often, "/", "35.191.0.1", "GoogleHC/1.0"),
			every(often, "/", "10.0.3.4", "ELB-HealthChecker/2.0")...), nil, senders},
	} {
		for _, format := range c.formats {
			users := slices.DeleteFunc(knownVisits(), func(v visit) bool { return v.isProbe })
			logs := map[string][]visit{"with users": append(users, c.monitors...), "alone": c.monitors}
			for what, visits := range logs {
				if what == "alone" && name == "a nameless exporter" { // it may be a user behind a proxy in the Pod
					continue
				}
				calls, _ := readLive(t, podLog(t, format, visits), c.probes)
				if wrong := differences(visits, calls); wrong != nil {
					t.Errorf("%s, %s: %q in %s", name, what, wrong, format)
				}
			}
		}
	}
}

func TestRecordingLeavesOutProbesAndSaysSo(t *testing.T) {
	visits := slices.Concat(every(time.Second, "/a", "10.0.0.1", browser),
		every(5*time.Second, "/healthz", "10.0.0.2", "-"),
		every(5*time.Second, "/a", "10.0.0.2", "kube-probe/1.34"),
		every(10*time.Second, "/stats", "10.0.0.3", "Prometheus/3.1.0"))
	log := podLog(t, withAgents, visits)
	r := initFrom(t, Options{}, log)
	r.wantRequests(t, "GET /a")
	r.wantRate(t, 1)
	r.wantNotes(t, "150 of 450 calls are left out: they are probes, health checks or scrapes: GET /a (60), "+
		"GET /healthz (60), GET /stats (30)")

	traffic, err := Read([]string{"-"}, strings.NewReader(log), Options{})
	if err != nil {
		t.Fatal(err)
	}
	counts, err := traffic.Counts()
	if err != nil || !slices.Contains(counts.Notes, "probes, health checks and scrapes do not count: 150 calls") {
		t.Errorf("%q, %v", counts.Notes, err)
	}
}

func TestRecordingOfOnlyProbesIsAssumed(t *testing.T) {
	const wholeURLs = `{{.Sender}} "{{.Method}} http://web:8080{{.Target}} HTTP/1.1" {{.Status}}`
	probes := podLog(t, wholeURLs, every(5*time.Second, "/healthz", "10.0.0.2", "-"))
	failed := podLog(t, wholeURLs, []visit{{at: start, Method: "GET", Path: "/gone", Status: 404, Sender: "10.0.0.1"}})
	for _, log := range []string{probes, failed + probes} {
		r := initFrom(t, Options{}, log)
		r.wantRequests(t, "GET /healthz")
		r.wantNotes(t, "only probes, health checks and scrapes can be replayed")
		if assumed := r.file.Traffic.Assumed; len(assumed) != 2 || r.Load != "" {
			t.Errorf("%q is assumed, and the load is %q", assumed, r.Load)
		}
	}

	traffic, err := Read([]string{"-"}, strings.NewReader(probes), Options{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := traffic.Counts(); err == nil || !strings.Contains(err.Error(), "it has only probes") {
		t.Error(err)
	}
}

func TestRecordingCountsEachRequestOnce(t *testing.T) {
	users := slices.DeleteFunc(knownVisits(), func(v visit) bool { return v.isProbe })[:40]
	for _, name := range []string{"rails-thruster", "pino-http", "registry"} {
		initFrom(t, Options{}, podLog(t, formatFiles(t)[name], users)).wantNotes(t, " of 40 calls became",
			"each call counts once")
	}
}

func TestRecordingShowsALineThatIsNotUnderstood(t *testing.T) {
	const odd = "GET items#hunter2 200\n"
	const says = "no request could be read in 1 line that may have one; with its values masked, the first " +
		"is: GET xxxxx#xxxxxx0 200"
	initFrom(t, Options{}, common(0, "GET /a", 200)+odd).wantNotes(t,
		says+". Describe such lines with --field or --pattern")
	if _, err := tryInit(t, Options{}, odd); err == nil || !strings.Contains(err.Error(), says) {
		t.Error(err)
	}
}

func TestClient(t *testing.T) {
	v := visit{at: start, Method: "GET", Path: "/a", Status: 200, Bytes: 615, Agent: browser, Host: "shop.example",
		Client: "203.0.113.9", Sender: "10.42.0.7", Port: 40000, ID: "97bc32ee-42f5-42f1-b6d8-698f4f0dcf3c", Millis: 99}
	files := formatFiles(t)
	for format, want := range map[string]string{
		withAgents:                             v.Client,
		noAgents:                               v.Sender,
		noSenders:                              "",
		files["caddy"]:                         v.Client,
		files["linkerd"]:                       v.Sender,
		files["uwsgi"]:                         v.Sender,
		files["redmine"]:                       v.Client,
		files["pino-http"]:                     v.Sender,
		`[2001:db8::7]:4000 GET /a 200`:        "2001:db8::7",
		`GET /a 200 Chrome/140.0.0.0 10:00:00`: "",
	} {
		calls, _ := readLive(t, podLog(t, format, []visit{v}), nil)
		if len(calls) != 1 || calls[0].client != want {
			t.Errorf("%s gives %+v", format, calls)
		}
	}
}
