package session

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// application is the workloads behind an entry, before they are opened.
type application struct {
	trial.Application
	// files begin with the entry's. All have its traffic and SLOs, the copies' share of its rates, and the replicas of their copies.
	files []scenarios.File
}

// readApplication completes entry with the workloads that the selector chooses.
func (s *session) readApplication(ctx context.Context, entry *subject) error {
	if selector, err := labels.Parse(s.Selector); err != nil || selector.Empty() {
		return fault.BadInput(fmt.Errorf("--selector: %q given; write it as for kubectl, like app.kubernetes.io/part-of=shop", s.Selector))
	}
	if entry.work().readsQueue {
		return fault.BadInput(errors.New("--selector: a worker can't be the entry of an application; leave it out, to test the worker alone"))
	}
	copied, shared, err := s.Cluster.Choose(ctx, s.Selector, entry.file.Workload)
	if err != nil {
		return err
	}
	a := &application{Application: trial.Application{Share: 1, Shared: shared}, files: []scenarios.File{entry.file}}
	entry.others = fmt.Appendf(nil, "\n# --entry, --keep %q", s.Keep)
	replicas, secrets := []int{max(entry.file.Workload.Replicas, 1)}, entry.file.Secrets()
	for _, object := range copied {
		file, text, err := s.readInner(ctx, object, entry.file)
		if err != nil {
			return err
		}
		a.files, replicas, secrets = append(a.files, file), append(replicas, max(file.Workload.Replicas, 1)), append(secrets, file.Secrets()...)
		entry.others = fmt.Appendf(entry.others, "\n# %s %q", object, text)
	}
	if err := a.keep(s.Keep); err != nil {
		return fault.BadInput(err)
	}
	a.scale(leastShare(replicas))
	entry.file, entry.application, s.secrets = a.files[0], a, redact.New(secrets)
	return nil
}

// keep tunes no container of these objects.
func (a *application) keep(objects []string) error {
	for _, object := range objects {
		named, err := deployed.ParseTarget("", object)
		at := slices.IndexFunc(a.files, func(f scenarios.File) bool {
			t, _ := deployed.ParseTarget("", f.Workload.Object) // it has been read
			return t == named
		})
		if err != nil || at < 0 {
			return fmt.Errorf("--keep: %q is none of the workloads that are copied; write it like %s", object, a.files[0].Workload.Object)
		}
		for i := range a.files[at].Workload.Containers {
			a.files[at].Workload.Containers[i].Tune = false
		}
	}
	return nil
}

// scale gives the copies this share of the stated load, and so many Pods.
func (a *application) scale(share float64, pods []int) {
	for i, file := range a.files {
		a.files[i] = file.WithPeak(share / a.Share * file.PeakRate())
		a.files[i].Workload.Replicas = pods[i]
	}
	a.Share = share
}

// resume keeps the size with which a search began: an autoscaler may have changed the live replicas since.
func (a *application) resume(begun *trial.Application) {
	if a == nil || begun == nil || len(begun.Workloads) != len(a.files) {
		return
	}
	pods := lists.Map(begun.Workloads, func(w trial.Workload) int { return w.Goal.Replicas })
	a.scale(begun.Share, pods)
}

// readInner returns the entry's file for another object. If that has a file of its own, whose text is returned too, its sections workload
// and tuning count.
func (s *session) readInner(ctx context.Context, object string, entry scenarios.File) (file scenarios.File, text []byte, err error) {
	c := Config{Object: object, Cluster: s.Cluster}
	own := subject{path: c.defaultFile()}
	if _, missing := os.Stat(own.path); errors.Is(missing, fs.ErrNotExist) {
		w, guess, err := c.Cluster.Describe(ctx, object)
		if err == nil {
			own.file, err = s.files().parse(own.path, scenarios.InitObject(w, guess))
		}
		entry.Workload = own.file.Workload
		return entry, nil, err
	}
	if own.file, text, err = s.files().Read(own.path); err != nil {
		return file, nil, err
	}
	if own.work().readsQueue {
		return file, nil, fault.BadInput(fmt.Errorf("%s says that %s reads a queue, so its copy could take real messages: "+
			"take it out of -l, and tune it alone", own.path, object))
	}
	s.tell.Notice(fmt.Sprintf("%s: its sections workload and tuning count for %s", own.path, object))
	t := &own.file.Tuning
	t.Probe, t.Confirm, t.Prices = entry.Tuning.Probe, entry.Tuning.Confirm, entry.Tuning.Prices
	entry.Workload, entry.Tuning = own.file.Workload, *t
	return entry, text, fault.BadInput(c.CheckScenarioFile(own.path, own.file))
}

// mostOverload is how much more load than a live Pod the Pod of a copy may get. A search knows a need to about so much.
const mostOverload = 1.1

// leastShare is the least part of the load for which each workload has a whole number of Pods that get the load of its live Pods, or a
// little more. So all values are tested as they are printed, and none is scaled. Replicas of 20, 10 and 21 give a tenth, on 2, 1 and 2 Pods.
func leastShare(replicas []int) (share float64, pods []int) {
	share, pods = 1, replicas
	for _, of := range replicas {
		for n := 1; float64(n)/float64(of) < share; n++ {
			less, worst := slices.Clone(replicas), 0.0
			for i, live := range replicas {
				less[i] = live * n / of
				worst = max(worst, float64(live*n)/float64(of*less[i]))
			}
			if worst <= mostOverload {
				share, pods = float64(n)/float64(of), less
			}
		}
	}
	return share, pods
}
