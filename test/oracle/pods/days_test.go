package pods

import (
	"context"
	"flag"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/test/support/machine"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

var dayLength = flag.Duration("day", 11*time.Minute, "how long a day of TestDays lasts")

// day is a service, and what happens to it that no GET of path shows.
type day struct {
	service
	path string
	// containers are in YAML, without their image. The first one serves.
	containers []string
	// distroless: its image has neither a shell nor cat. killed: its first day ends in an OOM kill.
	distroless, killed bool
	// event comes every four minutes. second is false on the day before the search.
	event func(v visitor, second bool)
}

const oversized = "resources: {requests: {cpu: 50m, memory: 512Mi}, limits: {memory: 1Gi}}"

var days = []day{
	{service: service{name: "httpbin"}, path: "/get", containers: []string{"name: app, command: [./start.sh], " + oversized},
		event: func(v visitor, _ bool) { // rare large requests
			v.atOnce(3, func() { v.send(http.MethodPost, "/post", strings.Repeat("an upload ", 1_200_000)) })
		}},
	{service: service{name: "radicale"}, path: "/.web/", // a task every ten minutes
		containers: []string{`name: app, command: [sh, -c, "while sleep 600; do python3 -m tarfile -c /tmp/backup.tar.xz /usr/bin/python3.*; done & exec ./start.sh"], ` + oversized}},
	{service: service{name: "webdis"}, path: "/PING", containers: []string{"name: app, command: [./start.sh], " + oversized,
		`name: redis, command: [redis-server, --bind, 127.0.0.2, --port, "8080", --save, "", --maxmemory, 64mb, --maxmemory-policy, allkeys-lru], ` + oversized},
		event: func(v visitor, second bool) { // a cache that is a fifth full at the search, and fills afterwards
			keys := 250
			if second {
				keys *= 10
			}
			for range keys {
				v.send(http.MethodPut, fmt.Sprint("/SET/", time.Now().UnixNano()), strings.Repeat("value ", 2700))
			}
		}},
	{service: service{name: "pushgateway"}, path: "/metrics", killed: true,
		containers: []string{"name: app, command: [./start.sh], resources: {requests: {cpu: 50m, memory: 32Mi}, limits: {memory: 64Mi}}"},
		event: func(v visitor, _ bool) {
			var batch strings.Builder
			for i := range 120_000 {
				fmt.Fprintf(&batch, "rows_copied{table=\"t%d\",region=\"north\"} %d\n", i, i)
			}
			v.send(http.MethodPut, "/metrics/job/backup", batch.String())
			v.send(http.MethodDelete, "/metrics/job/backup", "")
		}},
	{service: service{name: "caddy"}, path: "/healthz", distroless: true,
		containers: []string{"name: app, command: [caddy, run, --config, Caddyfile], " + oversized},
		event:      func(v visitor, _ bool) { v.atOnce(20, func() { v.send(http.MethodGet, "/docs/user_guide", "") }) }},
}

// TestDays lets each service live through a day, tunes it with one GET and the role edit, applies the values, and repeats the day.
// A day lasts minutes, so plimsoll reaches the cluster through Cluster.Aged.
func TestDays(t *testing.T) {
	tier.Proof(t, "make days")
	start := newProofs(t)
	for i, d := range slices.DeleteFunc(slices.Clone(days), func(d day) bool { return !chosen(*names, d.name) }) {
		t.Run(d.name, func(t *testing.T) {
			t.Parallel()
			p := start(t, held{service: d.service}, "day")
			p.wait(time.Duration(i) * time.Minute) // so that few Pods start at once
			p.cluster = shared.Start(t)
			p.loadProgram()
			p.namespace = p.cluster.Namespace(t, nil)
			d.deploy(p)
			if kills, _ := d.live(p, false); (kills > 0) != d.killed {
				t.Fatalf("%d OOM kills on the first day", kills)
			}
			tuned := d.tune(p)
			p.apply("tune", "apply")
			load := machine.WatchLoad()
			kills, failed := d.live(p, true)
			mean, most := load()
			t.Logf("%s on the second day: %d OOM kills, %d failed requests; load %.1f, at most %.1f", d.name, kills, failed, mean, most)
			if kills+failed > 0 {
				t.Error("the values did not hold")
			}
			for _, c := range tuned.Result.Settings {
				if before, _ := tuned.Goal.Before.Of(c.Container); !d.killed && c.MemoryRequest >= before.MemoryRequest {
					t.Errorf("%s requests %v, and %v before", c.Container, c.MemoryRequest, before.MemoryRequest)
				}
			}
		})
	}
}

func (d day) deploy(p *proof) {
	var without, containers []string
	if d.distroless {
		without = []string{"./usr/bin/cat", "./usr/bin/sh", "./usr/bin/dash", "./usr/bin/bash"}
	}
	image, node := d.loadImage(p.t, p.cluster, without...), ""
	for i, c := range d.containers {
		if i == 0 {
			c += ", ports: [{containerPort: 8080}], readinessProbe: {httpGet: {path: " + d.read(p.t).Workload.Readiness.HTTPPath + ", port: 8080}, periodSeconds: 5, timeoutSeconds: 20}"
		}
		containers = append(containers, fmt.Sprintf(`{%s, image: %q, workingDir: /test/oracle/services/%s, env: [{name: PORT, value: "8080"}, `+
			`{name: ADDRESS, valueFrom: {fieldRef: {fieldPath: status.podIP}}}, {name: HOME, value: /tmp}]}`, c, image, d.name))
	}
	if shared.VM {
		node = "kubernetes.io/hostname: " + p.cluster.VM
	}
	p.cluster.Apply(p.t, p.namespace, fmt.Sprintf(`
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}},
  template: {metadata: {labels: {app: web}}, spec: {terminationGracePeriodSeconds: 2, nodeSelector: {%s}, containers: [%s]}}}}`, node, strings.Join(containers, ", ")))
	p.cluster.Kubectl(p.t, "-n", p.namespace, "create", "rolebinding", developer, "--clusterrole=edit", "--user="+developer)
	p.cluster.Kubectl(p.t, "-n", p.namespace, "rollout", "status", "deploy/web", "--timeout=10m")
}

func (d day) tune(p *proof) result {
	dir := p.begin("tune")
	args := []string{"tune", "deploy/web", "--path", d.path, "--rate", "5/s", "--slo", "p90 < 2s",
		"--slo", "errors < 1%", "--yes", "--as", developer, "-n", p.namespace,
		"--kubeconfig", p.cluster.Aged(p.t, 2*24*time.Hour), "--image", p.image, "--load-from", "here"}
	r, printed := p.plimsoll(dir, append(args, tightestLimit()...)...)
	if err := r.readReport(dir); err != nil || r.Exit != 0 {
		p.t.Fatalf("tune ended with exit code %d: %v\n%s", r.Exit, err, printed)
	}
	r.save(p.t, dir)
	for _, e := range r.Result.Evidence {
		if e.Resource == trial.Memory {
			p.t.Logf("%s, %s: request %s; limit %s: %s", d.name, e.Container, e.RequestReason, e.Resource.Text(e.Recommended), e.LimitReason)
		}
	}
	p.t.Logf("%s: %d trials in %v; load %.1f, at most %.1f", d.name, len(r.Trials), r.Took.Round(time.Second), r.Load, r.MostLoad)
	return r
}

var kernelKills = regexp.MustCompile(`(?m)^oom_kill (\d+)$`)

// live sends a day to the live Pod. Its kills are restarts, and processes that the kernel killed in a container that lived on.
func (d day) live(p *proof, second bool) (kills, failed int) {
	_, name, _ := strings.Cut(p.livePod(), "/")
	read := func() *core.Pod {
		pod, err := p.cluster.Clients.CoreV1().Pods(p.namespace).Get(p.ctx, name, meta.GetOptions{})
		must(p.t, err)
		return pod
	}
	v := visitor{ctx: p.ctx, url: "http://" + read().Status.PodIP + ":8080", failures: make(chan error, 1<<16)}
	for at := time.Duration(0); at < *dayLength; at += time.Second {
		if v.send(http.MethodGet, d.path, ""); d.event != nil && at%(4*time.Minute) == time.Minute {
			d.event(v, second)
		}
		p.wait(time.Second)
	}
	for _, s := range read().Status.ContainerStatuses {
		if kills += int(s.RestartCount); d.distroless || s.RestartCount > 0 {
			continue
		}
		found := kernelKills.FindStringSubmatch(p.cluster.Kubectl(p.t, "-n", p.namespace, "exec", name, "-c", s.Name, "--", "sh", "-c",
			"cat /sys/fs/cgroup/memory.events 2>/dev/null || cat /sys/fs/cgroup/memory/memory.oom_control"))
		if found == nil {
			p.t.Fatalf("the kernel counts no OOM kills of %s", s.Name)
		}
		n, err := strconv.Atoi(found[1])
		must(p.t, err)
		kills += n
	}
	if failed = len(v.failures); failed > 0 {
		p.t.Logf("%s: the first request that failed: %v", d.name, <-v.failures)
	}
	return kills, failed
}

// visitor sends the requests of a day.
type visitor struct {
	ctx      context.Context
	url      string
	failures chan error
	// contentType is that of the bodies; "": none is named.
	contentType string
}

func (v visitor) send(method, path, body string) {
	ctx, cancel := context.WithTimeout(v.ctx, 2*time.Minute)
	defer cancel()
	var reply *http.Response
	call, err := http.NewRequestWithContext(ctx, method, v.url+path, strings.NewReader(body))
	if err == nil && v.contentType != "" {
		call.Header.Set("Content-Type", v.contentType)
	}
	if err == nil {
		call.Header["Idempotency-Key"] = nil            // so that it is sent again if the server has just closed an idle connection
		defer http.DefaultClient.CloseIdleConnections() // not by a header, with which Webdis never answers a PUT
		reply, err = http.DefaultClient.Do(call)
	}
	if err == nil {
		defer reply.Body.Close()
		if _, err = io.Copy(io.Discard, reply.Body); reply.StatusCode >= http.StatusBadRequest {
			err = fmt.Errorf("%s %s: %s", method, path, reply.Status)
		}
	}
	if err != nil {
		v.failures <- err
	}
}

func (v visitor) atOnce(n int, send func()) {
	var all sync.WaitGroup
	for range n {
		all.Go(send)
	}
	all.Wait()
}
