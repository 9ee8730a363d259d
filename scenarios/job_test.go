package scenarios

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestJobFiles(t *testing.T) {
	const job, service = "workload: {kind: kubernetes, object: cronjob/a, containers: [{name: a}]}\n",
		"workload: {kind: kubernetes, object: deploy/a, containers: [{name: a}]}\n"
	made := InitObject(Workload{Object: "job/a", Namespace: "b", Containers: []Container{{Name: "c"}}}, Guess{MaxDuration: time.Minute})
	for text, want := range map[string]string{
		string(made): "",
		string(InitJobCommand([]string{"sort", "big"}, "")): "",
		job + "job: {}":                   "",
		job:                               "write `job: {}`",
		job + "job: {}\nslos: [p99 < 1s]": "is for a service",
		job + "job: {max_duration: 10}":   "has no unit",
		service + "job: {}":               "is for job/NAME",
	} {
		f, err := Read("a.yaml", []byte(text), Environment{})
		if want == "" && (err != nil || f.Job.Runs != 3) || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s\ngot %v, want %q", text, err, want)
		}
	}
}
