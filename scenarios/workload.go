package scenarios

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"
)

type Kind string

const (
	Local      Kind = "local"      // processes on this machine, limited by the kernel's cgroups
	Kubernetes Kind = "kubernetes" // an object in a cluster, limited by the kubelet
	Docker     Kind = "docker"     // an image or Compose services, in a container engine
	Simulated  Kind = "simulated"  // a queueing model in virtual time; never a claim about a real service
	External   Kind = "external"   // something at Traffic.URL that can be loaded, and not tuned
)

type Workload struct {
	Kind Kind   `json:"kind"`
	Name string `json:"name"`
	// Replicas under test, at least 1. Limits hold for each; they share the load.
	Replicas int `json:"replicas"`
	// Object is a Kubernetes workload such as "deploy/web"; empty for other kinds.
	Object string `json:"object,omitempty"`
	// Namespace of the object; empty: that of the kubeconfig's context.
	Namespace string `json:"namespace,omitempty"`
	// Image, or else Compose files, are those of kind docker. The paths include the folder of the scenario file.
	Image   string   `json:"image,omitempty"`
	Compose []string `json:"compose,omitempty"`
	// Services says which other Compose services start: "needed", or all if it is "all" or empty. With starts more, and Without fewer.
	// In a cluster, With names the workloads, Jobs and manifests that the test brings along, as the file has them.
	Services string   `json:"services,omitempty"`
	With     []string `json:"with,omitempty"`
	Without  []string `json:"without,omitempty"`
	// Empty are mounted folders and external volumes whose content the test does not copy. They include the folder of the scenario file.
	Empty []string `json:"empty,omitempty"`
	// Emulated names the containers whose image is for another architecture than the engine's. A run finds that out.
	Emulated []string `json:"emulated,omitempty"`
	// MaySwap: the engine can't keep its containers from using swap. A run finds that out too.
	MaySwap bool `json:"may_swap,omitempty"`
	// Port that serves the traffic. Local replica n, from 0, has Port + n, or any free port if Port is 0. It finds its
	// port in the variable PORT, and in ${PORT} in its command.
	Port int `json:"port"`
	// Containers of one replica, in the order of the file; empty only if Kind is external.
	Containers []Container `json:"containers"`
	Readiness  Probe       `json:"readiness"`
	// Startup is how long a replica may take to become Ready.
	Startup time.Duration `json:"startup_ns"`
	// StopGrace is the time from SIGTERM to SIGKILL.
	StopGrace time.Duration `json:"stop_grace_ns"`
	// CopyPatch is a strategic merge patch, in JSON, of the Pod template of the copy; empty: none. It may hold passwords.
	CopyPatch Secret `json:"-" msgpack:"-"`
	// HeaderFrom says where the secret headers of the hits are, as --header-from does. It holds none of their values.
	HeaderFrom []string `json:"-" msgpack:"-"`
	// Hosts are those that the user has accepted for a test to share with the live system.
	Hosts []string `json:"-" msgpack:"-"`
	// Simulated is the model; nil for other kinds.
	Simulated *SimulatedService `json:"simulated,omitempty"`
}

type Container struct {
	Name string `json:"name"`
	// Command is the program and its arguments (local and docker). In a local one, ${PORT} and ${NAME} are replaced from the environment.
	Command []string `json:"command,omitempty"`
	// Directory to run in (local only); it includes the folder of the scenario file.
	Directory string `json:"directory,omitempty"`
	// Env is added to the environment, in the order of the file (local and docker).
	Env []Variable `json:"-" msgpack:"-"`
	// Runtime holds the sizes that environment variables such as GOMEMLIMIT set for a language runtime, without
	// secrets. nil: not known, because the workload is not local.
	Runtime map[string]string `json:"runtime_variables,omitempty"`
	// Resources are the current requests and limits: the "before" of every table.
	Resources Resources `json:"resources"`
	// Sidecar: a native one, which is among the initContainers of its Pod.
	Sidecar bool `json:"native_sidecar,omitempty"`
	// Tune is false if the limits stay as they are.
	Tune   bool   `json:"tune"`
	Bounds Bounds `json:"bounds"`
}

// Variable is a named value. Its Secret is never printed, marked or not.
type Variable struct {
	Name  string
	Value Secret
	// Marked is true if no output may hold the value, not even that of other programs.
	Marked bool
}

// Probe tells when a replica is Ready: an HTTP path answers 200–399, or a TCP port accepts connections.
type Probe struct {
	// HTTPPath for GET; empty: a TCP connection is enough.
	HTTPPath string        `json:"http_path,omitempty"`
	Interval time.Duration `json:"interval_ns"`
	Timeout  time.Duration `json:"timeout_ns"`
	// LivenessFailures is how many failed probes in a row restart a replica that was Ready; 0: never.
	LivenessFailures int `json:"liveness_failures"`
}

// SimulatedService is the queueing model of one replica.
type SimulatedService struct {
	CPUPerHit time.Duration `json:"cpu_per_hit_ns"`
	// BaseService is the time a hit waits without using CPU.
	BaseService time.Duration `json:"base_service_ns"`
	// StartupCPU is the CPU time before the replica is Ready.
	StartupCPU time.Duration `json:"startup_cpu_ns"`
	// MemoryBase is held from the start, MemoryPerHit during each hit. The load fills MemoryCache, which then stays.
	MemoryBase   Bytes `json:"memory_base_bytes"`
	MemoryPerHit Bytes `json:"memory_per_hit_bytes"`
	MemoryCache  Bytes `json:"memory_cache_bytes"`
	// MemoryLeakPerHit is never freed; 0: no leak.
	MemoryLeakPerHit Bytes `json:"memory_leak_per_hit_bytes"`
	// Noise is the standard deviation between runs of ln(latency) and ln(peak memory); 0: none.
	Noise float64 `json:"noise_ratio"`
	Seed  uint64  `json:"seed"`
}

// A CFS quota holds at least 10m: 1 ms in a period of 100 ms. No process serves hits in less than 4Mi.
const (
	leastCPU, mostCPU       MilliCPU = 10, 1024_000
	leastMemory, mostMemory          = 4 * MiB, 64 * 1024 * GiB
)

func defaultWorkload() Workload {
	return Workload{
		Replicas:   1,
		Containers: []Container{},
		Readiness:  Probe{Interval: 100 * time.Millisecond, Timeout: time.Second},
		Startup:    30 * time.Second,
		StopGrace:  5 * time.Second,
	}
}

// workloadKind also explains what to write instead of a kind such as Deployment.
func workloadKind() form[Kind] {
	f := choice(Local, Kubernetes, Docker, Simulated, External)
	parse := f.parse
	f.parse = func(n *yaml.Node) (Kind, error) {
		kind, err := parse(n)
		if object := strings.ToLower(n.Value) + "/NAME"; err != nil && objectShape.MatchString(strings.ToLower(object)) {
			err = fmt.Errorf("write `kind: kubernetes`, and below it `object: %s`", object)
		}
		return kind, err
	}
	return f
}

func workloadVariants(w *Workload) []variant {
	kind := must(field{key: "kind", value: scalar(&w.Kind, workloadKind()),
		doc: "Where the workload runs."})
	named := must(field{key: "name", value: scalar(&w.Name, label()), doc: "Name in reports."})
	replicas := field{key: "replicas", value: scalar(&w.Replicas, whole(1, 1000)),
		doc: "How many replicas share the load. In a cluster, one test Pod gets the rate divided by this number."}
	startup := field{key: "startup", value: scalar(&w.Startup, duration(100*time.Millisecond, time.Hour)),
		doc: "How long a replica may take to become Ready before the trial fails. " +
			"Default: 2m in a cluster or in Docker, and otherwise 30s."}
	containers := func(doc string, of func(*Container) []field) field {
		return must(field{key: "containers", doc: doc, value: list(&w.Containers, 1, func(c *Container) value {
			c.Tune = true
			return object(c, "an entry of workload.containers", func() []field { return of(c) })
		})})
	}
	readiness := field{key: "readiness", value: object(&w.Readiness, "workload.readiness", func() []field { return probeFields(&w.Readiness) }),
		doc: "When a replica may get traffic."}
	return []variant{
		{"local", "processes on this machine, limited by the kernel's cgroups", []field{
			kind, named, replicas,
			{key: "port", value: scalar(&w.Port, whole(0, 65535)),
				doc: "The first replica's port, passed in the variable PORT. Further replicas get the next ports. 0 picks free ports."},
			containers("The processes of one replica, each in a cgroup of its own.", localContainer),
			readiness, startup,
			{key: "stop_grace", value: scalar(&w.StopGrace, duration(0, time.Hour)),
				doc: "How long a replica may take to stop after SIGTERM before it is killed."},
		}},
		{"kubernetes", "an object in a cluster, limited by the kubelet", []field{
			kind,
			must(field{key: "object", value: scalar(&w.Object, objectName()), doc: "The object under test."}),
			{key: "namespace", value: scalar(&w.Namespace, label()), doc: "The object's namespace. Default: the namespace of the kubeconfig's context."},
			{key: "name", value: scalar(&w.Name, label()), doc: "Name in reports. Default: the name of the object."},
			replicas,
			{key: "port", value: scalar(&w.Port, whole(1, 65535)), doc: "The Pod port that receives the requests. Required unless you set `traffic.url`."},
			containers("The containers to measure and tune.", clusterContainer), startup,
			{key: "copy_patch", value: copyPatch(&w.CopyPatch),
				doc: "[A patch](safety.md#a-copy-with-its-own-database) for the test copy's Pod. Not allowed with `--live`."},
			{key: "with", value: list(&w.With, 0, func(s *string) value { return scalar(s, text()) }),
				doc: "[What the test brings along](releases.md#bring-a-database): workloads and Jobs of the " +
					"manifests, or manifests for tests, relative to the scenario file."},
			hostsField(w),
			{key: "header_from", value: list(&w.HeaderFrom, 0, func(s *string) value { return scalar(s, text()) }),
				doc: "[Secret headers](load.md#a-token) for every request, each written as for `--header-from`, such as " +
					"`Authorization=Bearer env:API_TOKEN`. That flag replaces a header of the same name."},
		}},
		{"docker", "an image or Compose services, in a container engine", append([]field{kind}, dockerFields(w,
			containers("The services that are measured. The first gets the load.", dockerContainer), readiness, startup)...)},
		{"simulated", "a queueing model, not a real service", []field{
			kind, named, replicas,
			containers("The one container of the model.", clusterContainer), startup,
			must(field{key: "simulated", value: optional(&w.Simulated, simulatedValue), doc: "The CPU and memory usage of the simulated service."}),
		}},
		{"external", "a service at traffic.url that gets load but is not tuned", []field{kind, named}},
	}
}

func localContainer(c *Container) []field {
	fields := clusterContainer(c)
	own := []field{
		must(field{key: "command", value: list(&c.Command, 1, func(s *string) value { return scalar(s, anyText()) }),
			doc: "Program and arguments, without a shell. Plimsoll expands `${PORT}` and other environment variables, written as `${NAME}`."}),
		{key: "directory", value: scalar(&c.Directory, text()), doc: "Folder to run in, relative to the scenario file. Default: the file's own folder."},
		{key: "env", value: variables(&c.Env, environmentNames), doc: "Extra environment variables."},
	}
	return append(fields[:1:1], append(own, fields[1:]...)...)
}

func clusterContainer(c *Container) []field {
	return []field{
		must(field{key: "name", value: scalar(&c.Name, label()), doc: "Name of the container."}),
		{key: "resources", value: object(&c.Resources, "resources of a container", func() []field { return resourceFields(&c.Resources) }),
			doc: "The current values, which `check` tests. In a cluster, Plimsoll ignores this key and reads the workload. Omit the key if a Compose file sets the values."},
		{key: "tune", value: scalar(&c.Tune, yesNo()), doc: "`false` keeps this container's current limits."},
		{key: "bounds", value: object(&c.Bounds, "bounds of a container", func() []field { return boundsFields(&c.Bounds, "bounds of a container") }),
			doc: "The smallest and largest limits to try. Default: tuning.bounds."},
	}
}

// resourceFields has the shape of a manifest, so that users can paste theirs.
func resourceFields(x *Resources) []field {
	pair := func(of string, c *MilliCPU, m *Bytes) value {
		return object(nil, "resources."+of, func() []field {
			return []field{
				{key: "cpu", value: scalar(c, cpu(1, mostCPU)), doc: "CPU."},
				{key: "memory", value: scalar(m, memory(1*MiB, mostMemory)), doc: "Memory."},
			}
		})
	}
	return []field{
		{key: "requests", value: pair("requests", &x.CPURequest, &x.MemoryRequest), doc: "What the scheduler reserves. Default: the limit."},
		{key: "limits", value: pair("limits", &x.CPULimit, &x.MemoryLimit), doc: "What the kernel enforces. Default: none."},
	}
}

func boundsFields(b *Bounds, path string) []field {
	return []field{
		{key: "cpu", doc: "The `min` and `max` of the CPU limit.", value: object(nil, path+".cpu", func() []field {
			return []field{
				{key: "min", value: scalar(&b.CPUMin, cpu(leastCPU, mostCPU)), doc: "The lowest CPU limit to try."},
				{key: "max", value: scalar(&b.CPUMax, cpu(leastCPU, mostCPU)), doc: "The largest CPU limit to try."},
			}
		})},
		{key: "memory", doc: "The `min` and `max` of the memory limit.", value: object(nil, path+".memory", func() []field {
			return []field{
				{key: "min", value: scalar(&b.MemoryMin, memory(leastMemory, mostMemory)), doc: "The lowest memory limit to try."},
				{key: "max", value: scalar(&b.MemoryMax, memory(leastMemory, mostMemory)), doc: "The largest memory limit to try."},
			}
		})},
	}
}

func probeFields(p *Probe) []field {
	return []field{
		{key: "http", value: scalar(&p.HTTPPath, matching("a path such as /healthz", pathShape)),
			doc: "Path to probe with GET; status 200–399 means Ready. Default: a TCP connection is enough."},
		{key: "interval", value: scalar(&p.Interval, duration(time.Millisecond, time.Hour)), doc: "Time between two probes."},
		{key: "timeout", value: scalar(&p.Timeout, duration(time.Millisecond, time.Hour)), doc: "How long one probe may take."},
		{key: "liveness_failures", value: scalar(&p.LivenessFailures, whole(0, 1000)),
			doc: "A replica that was Ready and fails this many probes in a row is killed and restarted. 0: never."},
	}
}

func simulatedValue(s *SimulatedService) value {
	return object(s, "workload.simulated", func() []field {
		bytes := func(to *Bytes) value { return scalar(to, memory(0, mostMemory)) }
		return []field{
			must(field{key: "cpu_per_hit", value: scalar(&s.CPUPerHit, duration(time.Microsecond, time.Hour)), doc: "CPU time one request takes."}),
			{key: "base_service", value: scalar(&s.BaseService, duration(0, time.Hour)), doc: "Time that a request spends waiting, without using CPU."},
			{key: "startup_cpu", value: scalar(&s.StartupCPU, duration(0, time.Hour)), doc: "CPU time spent before the replica is Ready."},
			must(field{key: "memory_base", value: bytes(&s.MemoryBase), doc: "Memory used from the start."}),
			{key: "memory_per_hit", value: bytes(&s.MemoryPerHit), doc: "Memory used by each request in flight."},
			{key: "memory_cache", value: bytes(&s.MemoryCache), doc: "Cache memory that fills under load and is never freed."},
			{key: "memory_leak_per_hit", value: bytes(&s.MemoryLeakPerHit), doc: "Memory that a request never gives back."},
			{key: "noise", value: scalar(&s.Noise, percent(0, 0.99)), doc: "Run-to-run standard deviation of latency and peak memory."},
			{key: "seed", value: scalar(&s.Seed, seed()), doc: "Makes a run repeatable."},
		}
	})
}

// runtimeVariables tell a language runtime how much to use. Options may hold passwords, so only words of these shapes
// are kept.
var runtimeVariables = map[string]*regexp.Regexp{
	"GOMEMLIMIT":              regexp.MustCompile(`^(off|[0-9]+([KMGT]iB|B)?)$`),
	"GOMAXPROCS":              regexp.MustCompile(`^[0-9]+$`),
	"GOGC":                    regexp.MustCompile(`^(off|[0-9]+)$`),
	"WEB_CONCURRENCY":         regexp.MustCompile(`^[0-9]+$`),
	"JAVA_TOOL_OPTIONS":       javaSize,
	"JDK_JAVA_OPTIONS":        javaSize,
	"_JAVA_OPTIONS":           javaSize,
	"JAVA_OPTS":               javaSize,
	"CATALINA_OPTS":           javaSize,
	"DOTNET_GCHeapHardLimit":  hexadecimal,
	"COMPlus_GCHeapHardLimit": hexadecimal,
	"NODE_OPTIONS":            regexp.MustCompile(`^--max[-_]old[-_]space[-_]size=[0-9]+$`),
}

var hexadecimal = regexp.MustCompile(`^(0[xX])?[0-9a-fA-F]{1,16}$`)

// javaVariable matches the names under which the JVM and the start scripts of Java programs take options.
var javaVariable = regexp.MustCompile(`(JAVA|JVM|CATALINA|HEAP)\w*(OPTS|OPTIONS|ARGS|FLAGS)|JAVA_MEM$`)

// HasJavaOptions reports whether the environment variable of this name may hold the options of a JVM.
func HasJavaOptions(name string) bool { return javaVariable.MatchString(name) }

var javaSize = regexp.MustCompile(`^((-Xm[sx]|-XX:(Max|Initial)HeapSize=)[0-9]+[kKmMgGtT]?|` +
	`-XX:(Max|Min)RAMPercentage=[0-9.]+|-XX:ActiveProcessorCount=[0-9]+)$`)

// runtimeSizes include inherited variables, but no secrets.
func (r *reader) runtimeSizes(c *Container) map[string]string {
	sizes := map[string]string{}
	for name := range runtimeVariables {
		value, set := r.env.lookup(name)
		for _, v := range c.Env {
			if v.Name == name {
				value, set = v.Value.Reveal(), !v.Marked
			}
		}
		if size := RuntimeSize(name, value); set && size != "" {
			sizes[name] = size
		}
	}
	return sizes
}

// RuntimeSize returns the words of an environment variable that set the size of a language runtime; empty: none.
func RuntimeSize(name, value string) string {
	shape, known := runtimeVariables[name]
	if HasJavaOptions(name) {
		shape = javaSize
	} else if !known {
		return ""
	}
	words := slices.DeleteFunc(strings.Fields(value), func(word string) bool { return !shape.MatchString(word) })
	return strings.Join(words, " ")
}
