package pulls

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/forge"
	"github.com/plimsoll/plimsoll/test/support/machine"
)

const (
	// developer has the role edit in the namespace of a case, and nothing else.
	developer = "developer"
	// jobTimeout is the time after which a job is stopped. The job has then missed longestJob.
	jobTimeout = 2 * longestJob
)

// test sends a pull request through the job in a namespace of its own, and keeps the job's files in folder.
func (run proof) test(t *testing.T, p pullRequest, folder string) result {
	must(t, run.ctx.Err())
	must(t, os.RemoveAll(folder))
	namespace := run.cluster.NamespaceOf(t, developer)
	if p.large == nil {
		run.populate(t, p, namespace)
	}
	kubeconfig := kube.KubeconfigAs(t, run.cluster.Kubeconfig, developer, namespace)
	repo := run.writeRepository(t, p, filepath.Join(folder, "repository"), kubeconfig)

	runner := forge.Runner{Checkout: repo.dir, Program: run.program, Kubeconfig: kubeconfig, Commit: repo.merge}
	runner.Before = repo.target
	job := runner.Command(t, []byte(readFile(t, filepath.Join(repo.dir, pipelineFile))))
	r := run.runJob(t, job, filepath.Join(folder, "job.log"))
	run.removeImagesLater(t, forge.BuiltImages(readFile(t, filepath.Join(folder, "job.log")))...)

	markdown, err := os.ReadFile(filepath.Join(repo.dir, "plimsoll-report", "comment.md"))
	if !errors.Is(err, fs.ErrNotExist) { // a job without a comment is a result too
		must(t, err)
	}
	r.Markdown = string(markdown)
	r.comment = readComment(r.Markdown)
	r.DiffApplies = r.Diff != "" && repo.applies(t, r.Diff)
	reports, err := filepath.Glob(filepath.Join(repo.dir, "plimsoll-report", "*", reportdir.ReportName))
	must(t, err)
	for _, path := range reports { // a search may have followed the check
		if report, err := reportdir.ReadReport(path); err == nil && report.Check != nil {
			r.Leak, _ = report.Check.LeakTest.Leak()
			r.Leak.Places = nil
		}
	}
	search := exec.Command("grep", "-rqF", marked, "job.log", "repository/plimsoll-report")
	search.Dir = folder
	r.ShowsSecret = search.Run() == nil
	return r
}

// populate starts what runs in the namespace before the job: a shared database, the deployed version and a neighbour.
func (run proof) populate(t *testing.T, p pullRequest, namespace string) {
	s := p.service(t)
	before, _ := p.versions(t)
	image := run.images[s.imageKey(before)]
	start := func(manifests, condition, object string) {
		run.cluster.Apply(t, namespace, manifests)
		run.cluster.Kubectl(t, "-n", namespace, "wait", "--for=condition="+condition, object, "--timeout=5m")
	}
	if s.hasDatabase && (!p.throwaway || p.deployed) {
		start(databaseManifests(t, run.images), "Available", "deploy/db")
	}
	if p.deployed {
		start(s.manifests(t, before, image), "Available", "deploy/stock")
	}
	if p.neighbour {
		neighbour := render(t, "neighbour.yaml", map[string]any{"Image": image, "Cores": runtime.NumCPU()})
		start(neighbour, "Ready", "pod/neighbour")
	}
}

// removeImagesLater removes these names of images from the node after the test, so that a kept cluster collects none.
func (run proof) removeImagesLater(t *testing.T, names ...string) {
	if len(names) == 0 {
		return
	}
	words := append(append(run.cluster.ImagesCommand(t), "remove"), names...)
	t.Cleanup(func() {
		if printed, err := exec.Command(words[0], words[1:]...).CombinedOutput(); err != nil {
			t.Errorf("removing the job's images: %v\n%s", err, printed)
		}
	})
}

// runJob runs the job with its output in the file log, and returns its exit code, its time and the machine's load.
func (run proof) runJob(t *testing.T, job *exec.Cmd, log string) result {
	out, err := os.Create(log)
	must(t, err)
	job.Stdout = out
	job.Stderr = out
	job.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // so that a signal reaches the script's plimsoll too
	began := time.Now()
	must(t, errors.Join(job.Start(), out.Close()))
	endOfLoad := machine.WatchLoad()

	ctx, cancel := context.WithTimeout(run.ctx, jobTimeout)
	defer cancel()
	keep := context.AfterFunc(ctx, func() {
		_ = syscall.Kill(-job.Process.Pid, syscall.SIGTERM) // it fails only if the job has just ended
	})
	_ = job.Wait() // the exit code tells
	keep()

	r := result{Exit: job.ProcessState.ExitCode(), Seconds: time.Since(began).Seconds()}
	r.MeanLoad, r.MostLoad = endOfLoad()
	must(t, run.ctx.Err()) // an interrupted job has no result
	return r
}
