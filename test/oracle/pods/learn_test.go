package pods

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/machine"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// mixed is a service that tells its traffic in one way only.
type mixed struct {
	service
	source, command, probe string
	// routes are a weight, a method, a path and a body. # is a number below 60.
	routes []route
	// data prints what the live Pod holds.
	data string
}

type route struct {
	weight             int
	method, path, body string
}

const calendarEvent = "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:x\r\nBEGIN:VEVENT\r\nUID:new\r\nDTSTAMP:20260101T000000Z\r\nDTSTART:20260101T090000Z\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n"

var mixedServices = []mixed{
	{service: service{name: "radicale", rate: 6}, source: "the logs of app", probe: "/.web/", data: "cat /tmp/data/collection-root/anna/work/event-*",
		command: `cp -r /.cache/oracle/radicale /tmp/data; printf '[auth]\ntype = none\n[rights]\ntype = from_file\nfile = /tmp/rights\n[storage]\nfilesystem_folder = /tmp/data\n` +
			`[logging]\nlevel = warning\n' >/tmp/config; printf '[all]\nuser: .*\ncollection: .*\npermissions: RrWw\n' >/tmp/rights; ` +
			`RADICALE_CONFIG=/tmp/config exec gunicorn --workers 3 --bind :8080 --access-logfile - radicale`,
		routes: []route{{40, "GET", "/anna/work/event-#.ics", ""}, {4, "GET", "/anna/work/", ""}, {6, "HEAD", "/anna/work/event-1.ics", ""}, {8, "PUT", "/anna/work/new.ics", calendarEvent},
			{8, "GET", "/anna/work/new.ics", ""}, {12, "PROPFIND", "/anna/work/", ""}, {8, "GET", "/.web/index.html", ""}, {8, "GET", "/.web/fn.js", ""}, {6, "OPTIONS", "/anna/", ""}}},
	{service: service{name: "httpbin", rate: 30}, source: "/metrics of", probe: "/robots.txt",
		command: `exec uwsgi_python3 --plugin http --master --threads 4 --http :8080 --http-keepalive --http-auto-chunked --die-on-term --disable-logging --pythonpath /.cache/oracle/httpbin ` +
			`--eval 'from httpbin import app as application; from prometheus_flask_exporter import PrometheusMetrics; PrometheusMetrics(application, group_by="url_rule")'`,
		routes: []route{{25, "GET", "/get?page=#", ""}, {15, "GET", "/html", ""}, {10, "GET", "/gzip", ""}, {10, "GET", "/uuid", ""}, {10, "GET", "/xml", ""}, {5, "GET", "/image/png", ""},
			{8, "GET", "/bytes/#00", ""}, {10, "POST", "/post", strings.Repeat("text ", 2000)}, {4, "PUT", "/put", "a=1"}, {3, "GET", "/cookies/delete", ""}}},
	{service: service{name: "prometheus", rate: 30}, source: "Prometheus (", probe: "/-/ready", command: "ADDRESS=0.0.0.0 PORT=8080 exec ./start.sh",
		routes: []route{{20, "GET", "/api/v1/labels", ""}, {15, "GET", "/api/v1/targets", ""}, {15, "GET", "/api/v1/metadata", ""}, {10, "GET", "/api/v1/rules", ""},
			{10, "GET", "/api/v1/status/flags", ""}, {10, "GET", "/api/v1/query?query=sum(go_goroutines)", ""}, {8, "GET", "/api/v1/label/job/values", ""},
			{7, "POST", "/api/v1/query_range?query=sum(hits_total)&start=1767268800&end=1767272400&step=60", ""}, {5, "GET", "/api/v1/alerts", ""}}},
}

// TestLearned gives tune no path and no file, and answers its questions in a terminal, while the live Pod carries a mixed load.
func TestLearned(t *testing.T) {
	tier.Proof(t, "make learned")
	start := newProofs(t)
	for i, m := range mixedServices {
		if !chosen(*names, m.name) {
			continue
		}
		t.Run(m.name, func(t *testing.T) {
			t.Parallel()
			p := start(t, held{service: m.service}, "learn")
			p.wait(time.Duration(i) * 30 * time.Second)
			p.cluster = shared.Start(t)
			p.loadProgram()
			p.namespace = p.cluster.Namespace(t, nil)
			m.deploy(p)
			own := trial.Settings{{Container: "app", Resources: scenarios.Resources{CPURequest: 10, MemoryRequest: 512 * scenarios.MiB, MemoryLimit: scenarios.GiB}}}
			stop := m.load(p)
			_, p95 := watchFor(p, "before", own).Containers[0].cpu()
			data := m.held(p)
			tuned := m.tune(p)
			if failed := stop(); failed > 0 || m.held(p) != data {
				t.Errorf("%d live requests failed, or the live data has changed", failed)
			}
			p.apply("tune", "apply")
			load, stop := machine.WatchLoad(), m.load(p)
			after, request := watchFor(p, "after", tuned.Result.Settings), tuned.Result.Settings[0].CPURequest
			failed := stop()
			mean, _ := load()
			t.Logf("%s: CPU request %v, %.2f times the live p95 of %.0fm; afterwards killed: %v, %d failed requests; load %.1f in tune, %.1f afterwards",
				m.name, request, request.Cores()/p95, 1000*p95, after.killed(), failed, tuned.Load, mean)
			if ratio := request.Cores() / p95; ratio < 1 || ratio > 1.5 || after.killed() || failed > 0 {
				t.Error("the values are not those of the mixed load")
			}
		})
	}
}

func watchFor(p *proof, step string, settings trial.Settings) *holding {
	const warmup = 30 * time.Second
	w := watchLive(p.t, p.cluster, p.livePod(), settings, filepath.Join(p.begin(step), "use.csv"))
	p.wait(warmup + *length)
	return w.end(warmup)
}

func deployment(p *proof, namespace, name, image, container string) {
	p.cluster.Apply(p.t, namespace, fmt.Sprintf(`
{apiVersion: v1, kind: Service, metadata: {name: %[1]s}, spec: {selector: {app: %[1]s}, ports: [{port: 80, targetPort: 8080}]}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: %[1]s}, spec: {selector: {matchLabels: {app: %[1]s}}, template: {metadata: {labels: {app: %[1]s}},
  spec: {terminationGracePeriodSeconds: 2, containers: [{name: app, image: %[2]q, ports: [{containerPort: 8080}], %[3]s}]}}}}`, name, image, container))
	p.cluster.Kubectl(p.t, "-n", namespace, "create", "rolebinding", developer, "--clusterrole=edit", "--user="+developer)
	p.cluster.Kubectl(p.t, "-n", namespace, "rollout", "status", "deploy/"+name, "--timeout=5m")
}

func (m mixed) deploy(p *proof) {
	image := m.loadImage(p.t, p.cluster)
	deployment(p, p.namespace, "web", image, fmt.Sprintf(`workingDir: /test/oracle/services/%s, command: [sh, -c, %q], readinessProbe: {httpGet: {path: %s, port: 8080}, timeoutSeconds: 20},
    resources: {requests: {cpu: 10m, memory: 512Mi}, limits: {memory: 1Gi}}`, m.name, m.command, m.probe))
	if m.name != "prometheus" {
		return
	}
	p.cluster.Kubectl(p.t, "create", "namespace", "monitoring")
	p.t.Cleanup(func() { p.cluster.Kubectl(p.t, "delete", "namespace", "monitoring", "--timeout=5m") })
	_, pod, _ := strings.Cut(p.livePod(), "/")
	config := fmt.Sprintf(`scrape_configs: [{job_name: web, scrape_interval: 15s, static_configs: [{targets: ["%s:8080"], labels: {namespace: %s, pod: %s}}]}]`, liveAddress(p), p.namespace, pod)
	deployment(p, "monitoring", "prometheus-server", image, fmt.Sprintf("workingDir: /tmp, command: [sh, -c, %q]",
		"echo '"+config+"' >prometheus.yml; exec prometheus --config.file=prometheus.yml --storage.tsdb.path=data --web.listen-address=:8080"))
}

func liveAddress(p *proof) string {
	_, pod, _ := strings.Cut(p.livePod(), "/")
	return p.cluster.Kubectl(p.t, "-n", p.namespace, "get", "pod", pod, "-o", "jsonpath={.status.podIP}")
}

func (m mixed) held(p *proof) string {
	return p.cluster.Kubectl(p.t, "-n", p.namespace, "exec", "deploy/web", "--", "sh", "-c", m.data)
}

// load sends the mix to the live Pod until stop is called, which returns how many requests failed. The writes come first.
func (m mixed) load(p *proof) (stop func() int) {
	v := visitor{ctx: p.ctx, url: "http://" + liveAddress(p) + ":8080", failures: make(chan error, 1<<16)}
	var all []route
	for _, r := range m.routes {
		if r.method == "PUT" {
			v.send(r.method, r.path, r.body)
		}
		for range r.weight {
			all = append(all, r)
		}
	}
	ctx, end := context.WithCancel(p.ctx)
	p.t.Cleanup(end)
	var sending sync.WaitGroup
	sending.Go(func() {
		random := rand.New(rand.NewPCG(1, 2))
		for next := time.Tick(time.Second / time.Duration(m.rate)); ctx.Err() == nil; <-next {
			r, number := all[random.IntN(len(all))], fmt.Sprint(random.IntN(60))
			sending.Go(func() { v.send(r.method, strings.ReplaceAll(r.path, "#", number), r.body) })
		}
	})
	return func() int {
		end()
		sending.Wait()
		failed := len(v.failures)
		if failed > 0 {
			p.t.Logf("%s: the first request that failed: %v", m.name, <-v.failures)
		}
		return failed
	}
}

func (m mixed) tune(p *proof) result {
	dir, line := p.begin("tune"), ""
	for _, word := range append(p.command("tune", "deploy/web", "--slo", "p90 < 2s", "--slo", "errors < 1%", "--as", developer, "--image", p.image, "--load-from", "here", "--plain").Args, p.where()...) {
		line += " " + shell.Word(word)
	}
	terminal := exec.CommandContext(p.ctx, "script", "--quiet", "--return", "--command", line, os.DevNull)
	terminal.Stdin = strings.NewReader("\ny\n") // the rate that was seen, and the plan
	r, printed := run(p.t, terminal, dir)
	if err := r.readReport(dir); err != nil || r.Exit != 0 || !strings.Contains(string(printed), "by "+m.source) {
		p.t.Fatalf("tune ended with exit code %d: %v\n%s", r.Exit, err, printed)
	}
	r.save(p.t, dir)
	p.t.Logf("%s", printed)
	text, err := os.ReadFile(filepath.Join(dir, generated))
	must(p.t, err)
	file, err := scenarios.Read(generated, text, scenarios.Environment{Dir: dir})
	must(p.t, err)
	for _, hit := range file.Traffic.Hits {
		if hit.Method != "GET" && hit.Method != "HEAD" {
			p.t.Errorf("it has sent %s %s", hit.Method, hit.Path)
		}
		if !strings.Contains(string(printed), "%  "+hit.Route()) {
			p.t.Errorf("the plan lacks %s", hit.Route())
		}
		if hit.Data != nil {
			info, err := os.Stat(hit.Data.File)
			if must(p.t, err); info.Mode().Perm() != 0o600 {
				p.t.Errorf("%s has mode %v", hit.Data.File, info.Mode())
			}
		}
	}
	if !file.Traffic.RateAccepted {
		p.t.Error("the file does not say that its rate was only accepted")
	}
	return r
}
