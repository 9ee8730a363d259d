package features

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

// Place is where a workload is tested.
type Place string

// The columns of the table.
const (
	Local    Place = "local process"
	Docker   Place = "Docker"
	Copy     Place = "copy in a cluster"
	Live     Place = "--live"
	Operator Place = "operator"
)

// Cell is what a place does with a feature. The zero value runs it.
type Cell struct {
	// refusal is a part of the message.
	refusal string
	// testedBy names another test that runs it.
	testedBy string
	// notOffered: the manual does not offer it there, and it would have no meaning.
	notOffered bool
}

// Feature is a row of the table. Fields that are empty have the value of a plain check.
type Feature struct {
	// Name is that of the subtest, and Text says what the feature is.
	Name, Text string
	// Command and Flags are those of plimsoll.
	Command string
	Flags   []string
	// Mode is that of the program picky.
	Mode string
	// Kind is that of the object in a cluster.
	Kind string
	// SecondContainer adds one named helper, which runs picky with IdleFlag.
	SecondContainer bool
	// LoadNamespace sends the load from another namespace.
	LoadNamespace bool
	// Folder tests all files of the working directory.
	Folder bool

	// slow is true if its copy does not fit into the first tier.
	slow bool
	// again gives the arguments of a second run, from those of the first and what it printed.
	again func(t *testing.T, args []string, printed string) []string
	// prints is a part of what the last run must print.
	prints string
	// resumes is true if the last run must go on with the trials of the first.
	resumes bool

	// These are parts of the scenario file. workload has further keys, each followed by a comma.
	workload, traffic, scenario, slo, tuning string
	files                                    func() map[string]string
	cells                                    map[Place]Cell
}

// Site is what a place gives a feature.
type Site struct {
	// Workload has the keys of the scenario file's workload, with commas between them.
	Workload string
	// Tool has the keys of traffic that start test/kube/hitter.
	Tool string
	// Broker is the URL of a Redis.
	Broker string
	// Kubelets is true if they are the source of the metrics, so that a trial needs a minute.
	Kubelets bool
}

func (s Site) soak() string {
	if s.Kubelets {
		return "kind: soak, rate: 15/s, for: 62s"
	}
	return "kind: soak, rate: 15/s, for: 10s"
}

// SecretName and SecretValue are of the variable that plimsoll needs in its environment.
const SecretName, SecretValue = "SHOP_SECRET", "from-a-variable"

// IdleFlag makes picky wait for ever.
const IdleFlag = "-mode=idle"

// FileName is that of the scenario file.
const FileName = "scenarios.yaml"

// Files are the scenario file and those that it names.
func (f Feature) Files(s Site) map[string]string {
	text := fmt.Sprintf("workload: {%s %s}\n", f.workload, s.Workload)
	if f.IsJob() {
		text += "job: {max_duration: 1m}\n"
	} else {
		text += fmt.Sprintf("traffic: {%s}\n", cmp.Or(f.traffic, "hits: [{name: work, path: /work}]"))
		text += fmt.Sprintf("scenarios: [{name: short, warmup: 2s, %s}]\n", cmp.Or(f.scenario, s.soak()))
		text += fmt.Sprintf("slos: [%s]\ntuning: {%s}\n", cmp.Or(f.slo, "p50 < 3s"), f.tuning)
	}
	all := map[string]string{FileName: strings.NewReplacer("$TOOL", s.Tool, "$BROKER", s.Broker).Replace(text)}
	if f.files != nil {
		maps.Copy(all, f.files())
	}
	return all
}

// IsJob is true if picky ends by itself.
func (f Feature) IsJob() bool { return f.Mode == "job" }

// IsWorker is true if picky needs a Redis, in the variables REDIS_URL and QUEUE.
func (f Feature) IsWorker() bool { return f.Mode == "worker" }

// IsApplication is true if it needs a second workload.
func (f Feature) IsApplication() bool { return slices.Contains(f.Flags, "--entry") }

// IsOneCheck is true if it is a single check of a single workload.
func (f Feature) IsOneCheck() bool {
	return f.Command == "" && f.again == nil && !f.Folder && !f.IsApplication()
}

// PickyArgs are the arguments of the program picky.
func (f Feature) PickyArgs() []string {
	args := []string{"-mode=" + cmp.Or(f.Mode, "http")}
	if f.Mode == "tls" {
		args = append(args, "-key-pair="+encodedKeyPair())
	}
	return args
}

// Subcommand is that of plimsoll.
func (f Feature) Subcommand() string { return cmp.Or(f.Command, "check") }
