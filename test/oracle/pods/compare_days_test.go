package pods

import (
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// hardDay is a service with a history, and what happens to it on the day after it was sized.
type hardDay struct {
	// id is the number of the day. The services of the ordinary day share one.
	id, title string
	// light days share the node. The others have it for themselves, or two cores would be overloaded.
	light bool
	// service has the rate of the history.
	service
	// path is the one GET that Plimsoll is given. The history and the day have the same, unless the day is ordinary.
	path string
	// env is that of the container "app", and release what it becomes on the day. Plimsoll tests the release in its copy.
	env, release string
	// redis is the command of a second container, if any.
	redis string
	// before are the owner's values for each container.
	before scenarios.Resources
	// launch is the rate of the day, if it differs.
	launch int
	// history is how long the service has visitors before it is tested, and visit how long they are judged on the day.
	// If these are 0, historyLength and -hold apply.
	history, visit time.Duration
	// throttled: the history must have been throttled most of the time, or the day shows nothing. Its clients wait, so the limit holds demand back.
	throttled bool
	// event comes three times in the history, never during the search, and once on the day.
	event func(p *proof, v visitor, today bool)
}

// ordinary is the day with the mixed traffic of each service's own file, a rollout and a burst. All ways to size a
// service pass it, so it serves only to find the headroom of a CPU request.
const ordinary = "1"

func (d hardDay) isOrdinary() bool { return d.id == ordinary }

// daySLOs judge each day.
var daySLOs = []string{"p95 < 500ms", "errors < 1%"}

func ownersValues(cpuRequest, cpuLimit scenarios.MilliCPU) scenarios.Resources {
	return scenarios.Resources{CPURequest: cpuRequest, CPULimit: cpuLimit, MemoryRequest: 512 * scenarios.MiB, MemoryLimit: scenarios.GiB}
}

var hardDays = []hardDay{
	{id: ordinary, title: "an ordinary day",
		service: service{name: "nodejs", rate: 4}, path: "/usage/creating-pages", before: ownersValues(100, 0)},
	{id: ordinary, title: "an ordinary day",
		service: service{name: "httpbin", rate: 30}, path: "/get", before: ownersValues(100, 0)},
	{id: ordinary, title: "an ordinary day",
		service: service{name: "caddy", rate: 6}, path: "/docs/fish", before: ownersValues(100, 0)},
	{id: "3", title: "a release that needs more memory",
		service: service{name: "radicale", rate: 5}, path: "/.web/", before: ownersValues(50, 0),
		env: `{name: WORKERS, value: "3"}`, release: `{name: WORKERS, value: "12"}`},
	{id: "4", title: "a history under a CPU limit that throttled",
		service: service{name: "httpbin", rate: 40}, path: "/gzip", before: ownersValues(50, 50), throttled: true},
	{id: "6", title: "a large request between two scrapes", light: true,
		service: service{name: "httpbin", rate: 5}, path: "/get", before: ownersValues(50, 0),
		event: func(_ *proof, v visitor, _ bool) {
			v.send(http.MethodPost, "/post", strings.Repeat("an upload ", 6_000_000))
		}},
	{id: "8", title: "a cache that is still filling", light: true,
		service: service{name: "webdis", rate: 5}, path: "/EXISTS/page", before: ownersValues(50, 0),
		redis: `redis-server, --bind, 127.0.0.2, --port, "8080", --save, "", --maxmemory, 400mb, --maxmemory-policy, allkeys-lru`,
		event: func(_ *proof, v visitor, today bool) { // a fifth of it fills in the history, and all on the day
			pages := 130
			if today {
				pages = 2500
			}
			for range pages {
				v.send(http.MethodPut, fmt.Sprint("/SET/", time.Now().UnixNano()), strings.Repeat("a page ", 28_000))
			}
		}},
}

// tomcatWithDocuments has users who keep documents in their sessions, which live for 30 minutes. They fill its heap.
var tomcatWithDocuments = hardDay{
	id: "5", title: "a JVM whose users fill its heap", before: ownersValues(100, 0),
	service: service{name: "tomcat-g1-17", rate: 20}, path: "/examples/servlets/servlet/HelloWorldExample",
	env: `{name: CATALINA_OPTS, value: "-XX:InitialRAMPercentage=75"}`, // so that garbage fills it too
	event: func(_ *proof, v visitor, today bool) {
		documents := documentsOfADay / 3
		if today {
			documents = documentsOfADay
		}
		sendDocuments(v, documents, true)
	},
}

// documentsOfADay take 480Mi of a heap of 768Mi.
const documentsOfADay = 2460

// sendDocuments posts 200Ki for each, without a cookie. Tomcat's example keeps those that have a name in a new session.
func sendDocuments(v visitor, documents int, kept bool) {
	form := "datavalue=" + strings.Repeat("word", 50<<10)
	if kept {
		form += "&dataname=document"
	}
	v.contentType = "application/x-www-form-urlencoded"
	for sent := 0; sent < documents && len(v.failures) < mostFailures; sent++ {
		v.send(http.MethodPost, "/examples/servlets/servlet/SessionExample", form)
	}
}

// mostFailures end the documents: a JVM without room takes seconds for each.
const mostFailures = 20

// headrooms of the CPU request are tried on the ordinary day, until one holds.
var headrooms = []float64{0, 0.05, 0.1, 0.2}
