package scenarios

import (
	"cmp"
	"fmt"
	"math"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// InitURL writes a commented scenario file for a running service. CheckURL must accept text.
func InitURL(text string) []byte {
	hit := "/"
	if u, err := url.Parse(text); err == nil && u.Host != "" {
		hit = PathOf(text)
		text = u.Scheme + "://" + u.Host
	}
	base := "\n  # Where to send to; the paths of requests are added to it.\n  url: " + strconv.Quote(text)
	return fill(initHead+initExternal+initTraffic+initLoad, "BASE", base, "HIT", initGet+strconv.Quote(hit))
}

// InitCommand writes a commented scenario file for a service that command starts in directory, seen from the file; empty: its own.
// command has at least one word. Its passwords and tokens become variables of the environment.
func InitCommand(command []string, directory string) []byte {
	return initCommand(initHead+initLocal+initTraffic+initLocalLoad+"  - throttled < 10%\n"+initTuning, command, directory)
}

func initCommand(text string, command []string, directory string) []byte {
	command, secrets := withoutSecrets(command)
	quoted := lists.Map(command, strconv.Quote)
	if directory != "" {
		directory = "\n      directory: " + strconv.Quote(directory)
	}
	if len(secrets) > 0 {
		directory += "\n      # Passwords and tokens are not in this file. Set " + strings.Join(secrets, ", ") + " in the environment."
	}
	return fill(text, "TIME", "30m", "RATE", "50/s", "BASE", "", "HIT", initGet+"/",
		"NAME", NameText(labelFor(command)), "COMMAND", strings.Join(quoted, ", "), "DIRECTORY", directory)
}

// fill replaces each @KEY@ of text in one pass, so that values are not searched for keys. Values must be YAML:
// strconv.Quote escapes as YAML's double quotes do.
func fill(text string, pairs ...string) []byte {
	headroom := DefaultTuning().Headroom
	pairs = append(pairs, "HEADROOM_CPU", percentText(headroom.CPU), "HEADROOM_MEMORY", percentText(headroom.Memory))
	// The first value of a key counts, so these are defaults.
	pairs = append(pairs, "ASSUMED", "", "PROTOCOL", string(HTTP1), "TIMEOUT", "timeout: 10s",
		"HEADERS", "", "SOURCE", "")
	for i := 0; i < len(pairs); i += 2 {
		pairs[i] = "@" + pairs[i] + "@"
	}
	return []byte(strings.NewReplacer(pairs...).Replace(text))
}

// Recorded traffic replaces what an Init function guesses: entries of traffic.hits and of scenarios, as YAML.
type Recorded struct {
	Hits, Load string
	// AssumedPath and AssumedRate are true for what the recording does not tell; see Traffic.Assumed.
	AssumedPath, AssumedRate bool
	// Learned and RateAccepted are as in Traffic.
	Learned, RateAccepted bool
}

var guessedTraffic = regexp.MustCompile(`(?s)(\ntraffic:.*\n  hits:)(.*?)(\n\n# How much is sent\..*?\nscenarios:\n)(.*?)(\n# What must hold\.)`)

var guessedAssumption = regexp.MustCompile(`\n  # Plimsoll guessed this.*\n  assumed: .*`)

// In returns file, which an Init function wrote, with r in place of its hits and, unless r.Load is empty, of its load.
func (r Recorded) In(file []byte) []byte {
	m := guessedTraffic.FindSubmatchIndex(file)
	part := func(i int) string { return string(file[m[2*i]:m[2*i+1]]) }
	load := cmp.Or(r.Load, part(4))
	var assumed []string
	if r.AssumedPath {
		assumed = append(assumed, AssumedPath)
	}
	if r.AssumedRate {
		assumed = append(assumed, AssumedRate)
	}
	keys := assumption(assumed)
	if r.Learned {
		keys += "\n  # These requests are those of the live Pods, and go only to the copy.\n  learned: true"
	}
	if r.RateAccepted {
		keys += "\n  # You accepted the suggested rate with Enter. Set the real peak below, then delete this." +
			"\n  rate_accepted: true"
	}
	// Recorded hits are HTTP, even if a probe is gRPC.
	traffic := strings.NewReplacer("\ntraffic:", "\ntraffic:"+keys, "\n  protocol: "+string(GRPCP), "\n  protocol: "+string(HTTP1)).
		Replace(guessedAssumption.ReplaceAllLiteralString(part(1), ""))
	return []byte(string(file[:m[0]]) + traffic + "\n" + strings.TrimSuffix(r.Hits, "\n") + part(3) + load + part(5) + string(file[m[1]:]))
}

func assumption(assumed []string) string {
	if len(assumed) == 0 {
		return ""
	}
	return "\n  # Plimsoll guessed this, and your real traffic may cost much more. Set it below, then delete it here.\n  assumed: [" +
		strings.Join(assumed, ", ") + "]"
}

// VariableFor names the environment variable that stands for a secret in a generated file: X_API_KEY for X-Api-Key.
func VariableFor(name string) string {
	name = strings.ToUpper(strings.Trim(noLabel.ReplaceAllLiteralString(strings.ToLower(name), "_"), "_"))
	if !variableShape.MatchString(name) {
		return "SECRET_" + name
	}
	return name
}

var noLabel = regexp.MustCompile(`[^a-z0-9]+`)

func labelFor(command []string) string {
	if len(command) == 0 {
		return "app"
	}
	name := noLabel.ReplaceAllLiteralString(strings.ToLower(path.Base(command[0])), "-")
	return cmp.Or(strings.Trim(name[:min(len(name), 63)], "-"), "app")
}

const initHead = `# A scenario file for Plimsoll: what is under test, what is sent to it, how much of it, and what must hold.
# Every key is explained in docs/scenario-file.md; "plimsoll validate -f FILE" checks the file without starting anything.

version: 1
`

const initExternal = `
# A service that is already running. "plimsoll load" sends load to it; its limits can't be changed.
# To find its limits, let Plimsoll start it: "plimsoll init -- COMMAND".
workload:
  kind: external
  name: service
`

const initLocal = `
# What is under test: a process of this machine, in a cgroup of its own.
workload:
  kind: local
  name: @NAME@
  # Replicas to run side by side; the load is spread over all of them, limits hold for each.
  replicas: 1
  # Each replica finds its port in the environment variable PORT (${PORT} in the command). 0: any free port.
  port: 0
  containers:
    - name: @NAME@
      # Program and arguments, without a shell. It runs in the folder of this file, or in "directory".
      command: [@COMMAND@]@DIRECTORY@
      # Variables it needs. Values can come from the environment or a file and be kept out of every output:
      # env:
      #   DATABASE_PASSWORD: {env: DATABASE_PASSWORD, secret: true}
      # What it has in production: the "before" of every table.
      # resources:
      #   requests: {cpu: 500m, memory: 256Mi}
      #   limits: {cpu: 2, memory: 512Mi}
  # When a replica may get traffic: a path that answers 200 to 399. Without it: when its port accepts connections.
  # readiness:
  #   http: /healthz
  # A replica that is not Ready by then has failed the trial.
  startup: 30s
`

// initGet is followed by the path of the first request.
const initGet = "method: GET\n      path: "

const initTraffic = `
# What is sent. Requests go out on a schedule, whether or not earlier ones were answered.
traffic:@BASE@@ASSUMED@
  # http/1.1, http/2 or grpc.
  protocol: @PROTOCOL@
  # How long one request may take before it counts as an error.
  @TIMEOUT@@HEADERS@
  hits:@SOURCE@
    - name: main
      @HIT@
      # weight: 1
      # headers:
      #   Authorization: {env: API_TOKEN}
      # body: '{"user": "{{.user}}"}'
      # data: users.csv
      # expect: {status: [200]}
`

const initLoad = `
# How much is sent. Set the rates to what one run of your service has to carry, over all replicas.
scenarios:
  # Short: one for each limit that is tried. It begins with the whole rate, as a new Pod gets its share at once. The warm-up is
  # not judged on latency.
  - name: short
    kind: ramp
    from: 50/s
    warmup: 5s
    stages:
      - {to: 50/s, for: 20s}
  # Long and steady: confirms, and looks for leaks. Half an hour or more finds slow ones.
  - name: soak
    kind: soak
    rate: 50/s
    warmup: 10s
    for: 2m
` + initSLOs

const initSLOs = `
# What must hold. Kills for memory and restarts fail a trial even without a line here.
slos:
  - p99 < 200ms
  - errors < 0.1%
`

const initFitted = `scenarios:
  # Short: one for each limit that is tried. It begins with the whole rate, as a new Pod gets its share at once. The warm-up is
  # not judged on latency. auto: the first trial shows how long the service warms up, and how many requests the SLOs need. A length
  # such as 30s is kept.
  - name: short
    kind: ramp
    from: @RATE@
    warmup: auto
    stages:
      - {to: @RATE@, for: auto}
  # Long and steady: confirms, and looks for leaks. auto is two minutes or more after the warm-up: tune goes on until memory has
  # settled, and check only if memory is about to run out.
  - name: soak
    kind: soak
    rate: @RATE@
    warmup: auto
    for: auto
`

const initLocalLoad = `
# How much is sent. Set the rates to what one run of your service has to carry, over all replicas.
` + initFitted + initSLOs

const initTuning = `
# What Plimsoll may change, and what it may spend on it.
tuning:
  # The first trial shows what the service uses with generous limits: the upper bounds below, or less if there is no room for them.
  # "current" begins with the limits it has, "conservative" with 100m and 50Mi.
  start: ample
  limits: [cpu, memory]
  bounds:
    cpu: {min: 50m, max: 4}
    memory: {min: 16Mi, max: 4Gi}
  # Added to the lowest limits that passed. A CPU request below its limit needs less, because the Pod may exceed it.
  headroom: {cpu: @HEADROOM_CPU@, memory: @HEADROOM_MEMORY@, cpu_request: 5%}
  # keep: a CPU request that equals its limit stays equal, and any other CPU request follows the usage.
  # Or one for all containers: guaranteed, burstable, no-cpu-limit.
  qos: keep
  # Where the CPU limit is above the request or not set. warm: the request is what the warm service uses, plus headroom.
  # If your nodes never have CPU to spare, write full-node: the request is then tested as a limit, and is often twice as large.
  cpu_request: warm
  budget:
    trials: 24
    time: @TIME@
`

// Guess is the likely traffic of a workload in a cluster, from its probes and ports or from the user.
type Guess struct {
	Protocol Protocol
	// Path of an HTTP hit, or method of a gRPC call.
	Path string
	// MorePaths get as many requests each.
	MorePaths []string
	Headers   [][2]string
	// HTTPS is true if the Pods expect TLS. Their certificate is not checked, as in a probe.
	HTTPS bool
	// Source of Path, such as "readiness probe"; empty: none.
	Source string
	// ServedPort is the Pod port that a Service sends to; a probe may use another. 0: not known.
	ServedPort int
	// MaxDuration is that of a Job; 0: not given.
	MaxDuration time.Duration
	// Rate over all replicas, in hits per second.
	Rate float64
	// SLOs are the user's. Without any, InitObject leaves them to Plimsoll.
	SLOs    []string
	Assumed []string
	// RateAccepted is as in Traffic. Only Recorded writes it.
	RateAccepted bool
	// Public is zero if no host name is known.
	Public PublicAddress
	// Worker is for InitWorker.
	Worker WorkerGuess
	// CI has the arguments of the test that writes the file. It is zero unless that test has manifests.
	CI CI
}

// NameText quotes a name only if YAML would read it as something else, such as 404 or true.
func NameText(name string) string {
	text, err := yaml.Marshal(name)
	if err != nil {
		return strconv.Quote(name)
	}
	return strings.TrimSpace(string(text))
}

// PodRate is the assumed rate of one replica, in hits per second.
const PodRate = 50

// InitObject writes a commented scenario file for a workload in a cluster. If w has no port, the file asks for one.
func InitObject(w Workload, g Guess) []byte {
	var containers, headers, secrets strings.Builder
	for _, c := range w.Containers {
		fmt.Fprintf(&containers, "\n    - name: %s", NameText(c.Name))
	}
	containers.WriteString(broughtKeys(w))
	if w.IsJob() {
		return append(initJobOf(w, containers.String(), g.MaxDuration), g.CI.Section()...)
	}
	slos, timeout := slosText(g.SLOs)
	shared := ""
	if g.Protocol != GRPCP {
		g = g.WithProbesHost()
		shared = g.Public.headersText()
	}
	for _, h := range g.Headers {
		if holdsSecret(h[0], h[1]) {
			fmt.Fprintf(&secrets, "\n      # The probe sends a secret, which is not copied. If the request needs it, add the header %s: {env: %s}", strconv.Quote(h[0]), VariableFor(h[0]))
			continue
		}
		fmt.Fprintf(&headers, "\n        %s: %s", strconv.Quote(h[0]), strconv.Quote(h[1]))
	}
	port := "port: " + strconv.Itoa(w.Port)
	if w.Port == 0 {
		port = "# No container of it names a port; write the one that serves the traffic.\n  port: 8080"
	}
	hit := initGet + strconv.Quote(g.Path)
	if g.Protocol == GRPCP {
		hit = "method: " + strconv.Quote(g.Path)
	}
	own := ""
	if headers.Len() > 0 {
		own = "\n      headers:" + headers.String()
	}
	hit += own + g.moreHits(own)
	base := ""
	if g.HTTPS {
		base = "\n  # The Pods expect TLS; the load is sent to their own addresses.\n  url: https://" + w.Object[strings.Index(w.Object, "/")+1:] +
			"\n  tls: {skip_verify: true}"
	}
	source := ""
	if g.Source != "" && slices.Contains(g.Assumed, AssumedPath) {
		source = "\n    # From the " + g.Source + "."
	}
	return fill(initHead+initObject+initTuning+"@CI@", "CI", g.CI.Section(), "TIME", "90m", "OBJECT", w.Object,
		"NAMESPACE", NameText(w.Namespace), "REPLICAS", strconv.Itoa(w.Replicas),
		"PORT", port, "STARTUP", strconv.Itoa(min(max(2, int(math.Ceil(w.Startup.Minutes()))), 60)), "CONTAINERS", containers.String(), "BASE", base, "ASSUMED", assumption(g.Assumed), "PROTOCOL", string(cmp.Or(g.Protocol, HTTP1)),
		"SOURCE", source, "HIT", hit+secrets.String(), "RATE", strconv.FormatFloat(g.Rate, 'f', -1, 64)+"/s",
		"SLOS", slos, "TIMEOUT", timeout, "HEADERS", shared)
}

// moreHits follow the one named main. Each ends with rest.
func (g Guess) moreHits(rest string) (text string) {
	for i, path := range g.MorePaths {
		text += fmt.Sprintf("\n    - name: main-%d\n      method: GET\n      path: %q%s", i+2, path, rest)
	}
	return text
}

const initObject = `
# What is under test: an object in a cluster. A copy of one Pod is tested, which gets its share of the load; with --live the
# object itself.
workload:
  kind: kubernetes
  object: @OBJECT@
  namespace: @NAMESPACE@
  # Replicas that share the rates below.
  replicas: @REPLICAS@
  # Port of the Pods that serves the traffic.
  @PORT@
  # The containers whose limits are searched; their current requests and limits are read from the object.
  # "tune: false" leaves those of a container alone.
  containers:@CONTAINERS@
  # A replica that is not Ready by then has failed the trial.
  startup: @STARTUP@m
` + initTraffic + `
# How much is sent. Set the rates to what your service has to carry at its peak, over all replicas.
` + initFitted + `
# What must hold. Kills for memory and restarts fail a trial even without a line here.
@SLOS@
`
