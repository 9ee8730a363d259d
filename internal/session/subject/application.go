package subject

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

// Application is the workloads behind an entry, before they are opened.
type Application struct {
	trial.Application
	// Files begin with the entry's. All have its traffic and SLOs, the copies' share of its rates, and the
	// replicas of their copies.
	Files []scenarios.File
}

// readApplication completes entry with the workloads that the selector chooses.
func (r *Reader) readApplication(ctx context.Context, entry *Subject) error {
	if selector, err := labels.Parse(r.Selector); err != nil || selector.Empty() {
		return fault.BadInput(fmt.Errorf("--selector: %q given; write it as for kubectl, "+
			"like app.kubernetes.io/part-of=shop", r.Selector))
	}
	if entry.File.Traffic.Queue != nil {
		return fault.BadInput(errors.New("--selector: a worker can't be the entry of an application; leave it out, to test the worker alone"))
	}
	copied, shared, err := r.Cluster.Choose(ctx, r.Selector, entry.File.Workload)
	if err != nil {
		return err
	}
	a := &Application{Application: trial.Application{Share: 1, Shared: shared}, Files: []scenarios.File{entry.File}}
	entry.others = fmt.Appendf(nil, "\n# --entry, --keep %q", r.Keep)
	replicas, secrets := []int{max(entry.File.Workload.Replicas, 1)}, entry.File.Secrets()
	for _, object := range copied {
		file, text, err := r.readInner(ctx, object, entry.File)
		if err != nil {
			return err
		}
		if r.PullRequest != (PullRequest{}) { // only the entry's list is read from the target branch
			file.Workload.Hosts = nil
		}
		a.Files = append(a.Files, file)
		replicas = append(replicas, max(file.Workload.Replicas, 1))
		secrets = append(secrets, file.Secrets()...)
		entry.others = fmt.Appendf(entry.others, "\n# %s %q", object, text)
	}
	if err := a.keep(r.Keep); err != nil {
		return fault.BadInput(err)
	}
	a.scale(leastShare(replicas))
	entry.File, entry.Application, r.Secrets = a.Files[0], a, redact.New(secrets)
	return nil
}

// keep tunes no container of these objects.
func (a *Application) keep(objects []string) error {
	for _, object := range objects {
		named, err := deployed.ParseTarget("", object)
		at := slices.IndexFunc(a.Files, func(f scenarios.File) bool {
			t, _ := deployed.ParseTarget("", f.Workload.Object) // it has been read
			return t == named
		})
		if err != nil || at < 0 {
			return fmt.Errorf("--keep: %q is none of the workloads that are copied; write it like %s",
				object, a.Files[0].Workload.Object)
		}
		for i := range a.Files[at].Workload.Containers {
			a.Files[at].Workload.Containers[i].Tune = false
		}
	}
	return nil
}

// scale gives the copies this share of the stated load, and so many Pods.
func (a *Application) scale(share float64, pods []int) {
	for i, file := range a.Files {
		a.Files[i] = file.WithPeak(share / a.Share * file.PeakRate())
		a.Files[i].Workload.Replicas = pods[i]
	}
	a.Share = share
}

// Resume keeps the size with which a search began: an autoscaler may have changed the live replicas since.
func (a *Application) Resume(begun *trial.Application) {
	if a == nil || begun == nil || len(begun.Workloads) != len(a.Files) {
		return
	}
	pods := lists.Map(begun.Workloads, func(w trial.Workload) int { return w.Goal.Replicas })
	a.scale(begun.Share, pods)
}

// readInner returns the entry's file for another object. If that has a file of its own, whose text is returned too, its sections workload
// and tuning count.
func (r *Reader) readInner(ctx context.Context, object string, entry scenarios.File,
) (file scenarios.File, text []byte, err error) {
	c := Config{Object: object, Cluster: r.Cluster}
	own := Subject{Path: c.ScenarioFile()}
	if _, missing := os.Stat(own.Path); errors.Is(missing, fs.ErrNotExist) {
		w, guess, err := c.Cluster.Describe(ctx, object)
		if err == nil {
			own.File, err = r.Files().Parse(own.Path, scenarios.InitObject(w, guess))
		}
		entry.Workload = own.File.Workload
		return entry, nil, err
	}
	if own.File, text, err = r.Files().Read(own.Path); err != nil {
		return file, nil, err
	}
	if own.File.Traffic.Queue != nil {
		return file, nil, fault.BadInput(fmt.Errorf("%s says that %s reads a queue, so its copy could take real messages: "+
			"take it out of -l, and tune it alone", own.Path, object))
	}
	r.Tell.Notice(fmt.Sprintf("%s: its sections workload and tuning count for %s", own.Path, object))
	t := &own.File.Tuning
	t.Probe, t.Confirm, t.Prices = entry.Tuning.Probe, entry.Tuning.Confirm, entry.Tuning.Prices
	entry.Workload, entry.Tuning = own.File.Workload, *t
	return entry, text, fault.BadInput(c.CheckScenarioFile(own.Path, own.File))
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
