package pods

import (
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// teamValues returns what a team has set for a container: requests with some room, and a memory limit above them.
func teamValues(cpu scenarios.MilliCPU, requestMiB, limitMiB scenarios.Bytes) scenarios.Resources {
	return scenarios.Resources{
		CPURequest: cpu, MemoryRequest: requestMiB * scenarios.MiB, MemoryLimit: limitMiB * scenarios.MiB,
	}
}

// variable returns an entry of a container's env.
func variable(name, value string) string { return fmt.Sprintf("{name: %s, value: %q}", name, value) }

// newService is a service that was never deployed, and has no requests or limits yet.
type newService struct {
	hardDay
	layout layout
}

var newServices = []newService{
	{layout: plainFiles, hardDay: hardDay{
		id: "N1", title: "plain manifests with a ConfigMap",
		service: service{name: "radicale", rate: 5}, path: "/.web/",
		env: "{name: WORKERS, valueFrom: {configMapKeyRef: {name: web, key: workers}}}",
	}},
	{layout: overlay, hardDay: hardDay{
		id: "N2", title: "a Kustomize overlay", service: service{name: "httpbin", rate: 20}, path: "/get",
	}},
	{layout: helmChart, hardDay: hardDay{
		id: "N3", title: "a Helm chart", service: service{name: "caddy", rate: 4}, path: "/docs/fish",
	}},
}

// pullRequest is the next release of a deployed service. Its env is hardDay.release.
type pullRequest struct {
	hardDay
	// image is the service whose image the release has, and redis is the release's command for Redis. Both are empty
	// if they stay.
	image, redis string
	// harmful is true if the release needs more than the deployed values allow.
	harmful bool
	// later is true if the case was chosen after the code was done.
	later bool
}

// next returns the day as it is once the release is deployed.
func (r pullRequest) next() hardDay {
	d := r.hardDay
	if r.image != "" {
		d.name = r.image
	}
	if r.redis != "" {
		d.redis = r.redis
	}
	if d.release != "" {
		d.env = d.release
	}
	return d
}

const (
	helloServlet = "/examples/servlets/servlet/HelloWorldExample"
	redisCache   = `redis-server, --bind, 127.0.0.2, --port, "8080", --save, "", ` +
		`--maxmemory-policy, allkeys-lru, --maxmemory, `
)

// fillCache writes 30 MB of pages in the history, and 400 MB once the release is deployed.
func fillCache(_ *proof, v visitor, today bool) {
	pages := 150
	if today {
		pages = 2000
	}
	for range pages {
		v.send(http.MethodPut, fmt.Sprint("/SET/", time.Now().UnixNano()), strings.Repeat("a page ", 28_000))
	}
}

var pullRequests = []pullRequest{
	{harmful: true, hardDay: hardDay{
		id: "R1", title: "Go collects garbage only at 400MiB",
		service: service{name: "caddy", rate: 4}, path: "/docs/fish", before: teamValues(100, 64, 128),
		release: variable("GOGC", "off") + ", " + variable("GOMEMLIMIT", "400MiB"),
	}},
	{harmful: true, hardDay: hardDay{
		id: "R2", title: "a heap of 512m in place of 96m",
		service: service{name: "tomcat-g1-17", rate: 20}, path: helloServlet, before: teamValues(150, 288, 384),
		env: variable("CATALINA_OPTS", "-Xms96m -Xmx96m"), release: variable("CATALINA_OPTS", "-Xms512m -Xmx512m"),
	}},
	{harmful: true, redis: redisCache + "300mb", hardDay: hardDay{
		id: "R3", title: "a cache of 300mb in place of 48mb",
		service: service{name: "webdis", rate: 5}, path: "/EXISTS/page", before: teamValues(50, 96, 128),
		redis: redisCache + "48mb", event: fillCache,
	}},
	{hardDay: hardDay{
		id: "R4", title: "4 workers in place of 3",
		service: service{name: "radicale", rate: 5}, path: "/.web/", before: teamValues(50, 128, 192),
		env: variable("WORKERS", "3"), release: variable("WORKERS", "4"),
	}},
	{image: "tomcat-g1-25", hardDay: hardDay{
		id: "R5", title: "Java 25 in place of 17",
		service: service{name: "tomcat-g1-17", rate: 20}, path: helloServlet, before: teamValues(150, 288, 384),
		env: variable("CATALINA_OPTS", "-Xms96m -Xmx96m"),
	}},
	{hardDay: hardDay{
		id: "R6", title: "Python without assertions",
		service: service{name: "httpbin", rate: 20}, path: "/get", before: teamValues(100, 160, 256),
		release: variable("PYTHONOPTIMIZE", "1"),
	}},
	{later: true, harmful: true, hardDay: hardDay{
		id: "R7", title: "a heap of 85% of the limit in place of 96m",
		service: service{name: "tomcat-g1-25", rate: 20}, path: helloServlet, before: teamValues(150, 288, 384),
		env:     variable("CATALINA_OPTS", "-Xms96m -Xmx96m"),
		release: variable("CATALINA_OPTS", "-XX:MaxRAMPercentage=85 -XX:InitialRAMPercentage=85 -XX:+AlwaysPreTouch"),
	}},
	{later: true, harmful: true, hardDay: hardDay{
		id: "R8", title: "Python traces its allocations",
		service: service{name: "httpbin", rate: 20}, path: "/get", before: teamValues(70, 160, 256),
		release: variable("PYTHONTRACEMALLOC", "3"),
	}},
	{later: true, harmful: true, hardDay: hardDay{
		id: "R9", title: "7 workers in place of 2",
		service: service{name: "nodejs", rate: 3}, path: "/usage/creating-pages", before: teamValues(150, 192, 256),
		env: variable("WORKERS", "2"), release: variable("WORKERS", "7"),
	}},
	{later: true, hardDay: hardDay{
		id: "R10", title: "GOGC=200",
		service: service{name: "caddy", rate: 4}, path: "/docs/fish", before: teamValues(100, 64, 128),
		release: variable("GOGC", "200"),
	}},
	{later: true, redis: redisCache + "64mb", hardDay: hardDay{
		id: "R11", title: "a cache of 64mb in place of 48mb",
		service: service{name: "webdis", rate: 5}, path: "/EXISTS/page", before: teamValues(50, 96, 128),
		redis: redisCache + "48mb", event: fillCache,
	}},
	{later: true, hardDay: hardDay{
		id: "R12", title: "Node.js with source maps",
		service: service{name: "nodejs", rate: 3}, path: "/usage/creating-pages", before: teamValues(150, 192, 512),
		env:     variable("WORKERS", "2"),
		release: variable("WORKERS", "2") + ", " + variable("NODE_OPTIONS", "--enable-source-maps"),
	}},
}

// launchFactor is how many times its peak a launch brings.
const launchFactor = 5

// plannedLaunch is a deployed service that expects launchFactor times its rate.
type plannedLaunch struct {
	hardDay
	// hpa is the manifest of its HPA; it may be empty.
	hpa string
}

var plannedLaunches = []plannedLaunch{
	{hardDay: hardDay{
		id: "L1", title: "without an HPA",
		service: service{name: "caddy", rate: 2}, path: "/docs/active_help", before: teamValues(100, 128, 256),
	}},
	{hardDay: hardDay{
		id: "L2", title: "with an HPA",
		service: service{name: "httpbin", rate: 20}, path: "/gzip", before: teamValues(150, 160, 256),
	}, hpa: `{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web}, spec: {
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, minReplicas: 1, maxReplicas: 6,
  metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}`},
}
