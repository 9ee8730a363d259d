package scenarios

import (
	"regexp"
	"slices"
	"strings"
	"time"
)

// Job makes the workload a Job, a CronJob or a command that ends. A trial is one run of it, without any load.
type Job struct {
	// MaxDuration is how long a run may take; 0: 1.5 times as long as with generous limits.
	MaxDuration time.Duration `json:"max_duration_ns,omitempty"`
	// Runs in a row must pass to confirm values.
	Runs int `json:"confirm_runs"`
	// Deadline is the activeDeadlineSeconds of the object; 0: none.
	Deadline time.Duration `json:"deadline_ns,omitempty"`
	// MayLackData: the Job has done its work already, or a volume of its copy is empty.
	MayLackData bool `json:"may_lack_data,omitempty"`
	// LastRun is how long a Pod took in the longest of its last real runs; 0: not known, or not compared.
	LastRun time.Duration `json:"last_run_ns,omitempty"`
	// PodsAMonth follows from the schedule and the completions of a CronJob; 0: not known.
	PodsAMonth float64 `json:"pods_per_month,omitempty"`
}

var jobShape = regexp.MustCompile(`^(job|cronjob|cj)/`)

// IsJob is true if Object is a Job or a CronJob.
func (w Workload) IsJob() bool { return jobShape.MatchString(w.Object) }

func jobField(d *draft) field {
	return field{key: "job", value: optional(&d.Job, jobValue),
		doc: "Tests a [Job, a CronJob or a batch command](workers.md#jobs-and-cronjobs). Write `job: {}` in place of `traffic`, `scenarios` and `slos`."}
}

func jobValue(j *Job) value {
	j.Runs = 3
	return object(j, "job", func() []field {
		return []field{
			{key: "max_duration", value: scalar(&j.MaxDuration, duration(time.Second, longest)),
				doc: "How long the Job may run. Default: 1.5 times as long as it took with the highest limits (at least 1 s)."},
			{key: "confirm_runs", value: scalar(&j.Runs, whole(2, 100)), doc: "How many runs in a row must pass at the recommended values."},
		}
	})
}

// loadKeys are required, unless the file has the key job.
func loadKeys() []string { return []string{"traffic", "scenarios", "slos"} }

// topFields are the keys of the file with this top node.
func topFields(d *draft, top node) []field {
	fields := fileFields(d)
	if entry(top.Node, "job") != nil {
		for at, f := range fields {
			fields[at].required = f.required && !slices.Contains(loadKeys(), f.key)
		}
	}
	return fields
}

// finishJob returns false if the file is for a service.
func (r *reader) finishJob(d *draft) bool {
	w := &d.Workload
	switch ends := w.IsJob(); {
	case d.Job == nil && !ends:
		return false
	case d.Job == nil:
		r.problem(r.at(&w.Object), "%s ends by itself and takes no load; write `job: {}` instead of traffic, scenarios and slos", w.Object)
	case w.Kind != Local && !ends && r.sound(w):
		r.problem(r.at(&d.Job), "this key is for job/NAME, cronjob/NAME or a local command; remove it")
	default:
		for _, key := range []any{&d.Traffic, &d.shapes, &d.SLOs, &w.Replicas, &w.Port, &w.Readiness, &w.Startup,
			&d.Tuning.Start, &d.Tuning.CPURequest, &d.Tuning.Probe, &d.Tuning.Confirm} {
			if r.given(key) {
				r.problem(r.at(key), "this key is for a service under load, and the file has the key job; remove it")
			}
		}
	}
	// A Job's duration on a full node depends on its CPU request, so the request is tested as a limit.
	d.Scenarios, d.SLOs, d.Traffic.Hits, d.Tuning.CPURequest, w.Startup = []Scenario{}, []SLO{}, []Hit{}, FullNode, 0
	r.finishTuning(d)
	return true
}

// InitJobCommand is InitCommand for a command that ends.
func InitJobCommand(command []string, directory string) []byte {
	return initCommand(initHead+initLocalJob+initJob, command, directory)
}

func initJobOf(w Workload, containers string, longest time.Duration) []byte {
	text := initHead + initJobObject + initJob
	if longest >= time.Second {
		text = strings.Replace(text, "# max_duration: 10m", "max_duration: "+shortDuration(longest), 1)
	}
	return fill(text, "OBJECT", w.Object, "NAMESPACE", NameText(w.Namespace), "CONTAINERS", containers)
}

const initLocalJob = `
# What is under test: a command that ends, in a cgroup of its own.
workload:
  kind: local
  name: @NAME@
  containers:
    - name: @NAME@
      # Program and arguments, without a shell. It runs in the folder of this file, or in "directory".
      command: [@COMMAND@]@DIRECTORY@
      # What it has in production: the "before" of every table.
      # resources: {limits: {cpu: 2, memory: 512Mi}}
`

const initJobObject = `
# What is under test. Each trial runs a copy with one Pod; the object itself is never started or changed.
workload:
  kind: kubernetes
  object: @OBJECT@
  namespace: @NAMESPACE@
  containers:@CONTAINERS@
  # The copy uses the live databases and buckets, unless you give it others here.
  # copy_patch:
  #   spec:
  #     containers:
  #       - name: CONTAINER
  #         env: [{name: DATABASE_HOST, value: db.staging}]
`

const initJob = `
# Each trial does the work again. It passes if it ends with exit code 0, in time and without a kill.
job:
  # How long a run may take. Without it: 1.5 times as long as with generous limits.
  # max_duration: 10m
  confirm_runs: 3

# What Plimsoll may change, and what it may spend on it.
tuning:
  # The first run gets the upper bounds.
  bounds:
    cpu: {min: 50m, max: 4}
    memory: {min: 16Mi, max: 4Gi}
  # Added to the lowest limits that passed. Raise it if your data grows.
  headroom: {cpu: @HEADROOM_CPU@, memory: @HEADROOM_MEMORY@}
  # keep: a CPU request without a limit gets none, and a CPU limit above the request keeps its room.
  qos: keep
  # The work is never done more often than this.
  budget: {trials: 24, time: 4h}
`
