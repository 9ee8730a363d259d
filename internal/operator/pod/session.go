package pod

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/operator/api"
	"github.com/plimsoll/plimsoll/internal/operator/policy"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/workload/kube/load"
	"github.com/plimsoll/plimsoll/scenarios"
)

// session reads the ConfigMap once, checks it, and runs it on a copy. All that it creates belongs to job, so it
// needs no deadline of its own, and outlasts an API server that is away.
func (p *Pod) session(ctx context.Context, job metav1.Object, progress *progress) (*session.Result, error) {
	dir, err := os.MkdirTemp("", "plimsoll-run-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }() // the Pod's end removes what stays
	file, err := p.writeFiles(ctx, filepath.Join(dir, "files"))
	if err != nil {
		return nil, err
	}
	if file.Workload.Kind == scenarios.Kubernetes {
		deployed, err := p.workload(ctx)
		if progress.result.Images = deployed.Images; err != nil {
			return nil, err
		}
	}
	c := session.Config{
		File: filepath.Join(dir, "files", policy.FileName), Reports: reportdir.Dir(filepath.Join(dir, "reports")), Version: p.Version, Yes: true,
		LookupEnv:  func(name string) (string, bool) { return p.LookupEnv(api.ValuesPrefix + name) },
		Uncompared: slices.Contains(p.Test.Allow, policy.IgnoreProduction),
		Cluster: cluster.Config{Kubectl: p.kubectl().WithWrapConfigFn(ownedBy(job)), Image: p.Image,
			Allow: policy.RisksOf(p.Test), Unapproved: p.Unapproved, WordRemedy: inSpec,
			OnlyCopy: true, NoExec: true, Load: load.Config{From: "job"}, NoGuard: true},
	}
	progress.result.Warnings = fileWarnings(c)
	if p.PodTemplate != nil {
		c.Cluster.PodTemplate = filepath.Join(dir, "pod.json")
		if err := os.WriteFile(c.Cluster.PodTemplate, p.PodTemplate, 0o600); err != nil {
			return nil, err
		}
	}
	listen, limit := event.All(progress.listen, p.Log), p.Test.MaxTime()
	switch p.Test.Mode {
	case api.Tune:
		return session.Tune(ctx, session.TuneConfig{Config: c, MaxTime: min(limit, file.Tuning.MaxTime)}, nil, listen)
	case api.Capacity:
		most := policy.Allowed(p.Allowed).MaxRate()
		return session.Capacity(ctx, session.CapacityConfig{Config: c, MaxTime: limit, RateLimit: most}, nil, listen)
	}
	check := session.CheckConfig{Config: c, MaxTime: limit, BaselineIfItFits: true}
	if p.Baseline != "" {
		check.Baseline = filepath.Join(dir, "the last good check")
		report, err := p.archive.Load(ctx, p.Baseline)
		if apierrors.IsNotFound(err) { // deleted meanwhile
			check.Baseline = ""
		} else if err := errors.Join(err, os.WriteFile(check.Baseline, report, 0o600)); err != nil {
			return nil, err
		}
	}
	return session.Check(ctx, check, nil, listen)
}

// writeFiles puts the entries of the ConfigMap into a new folder, if the policy allows what they say.
func (p *Pod) writeFiles(ctx context.Context, dir string) (scenarios.File, error) {
	m, err := kubernetes.Get(ctx, p.client.Typed.CoreV1().ConfigMaps(p.Namespace).Get, p.Test.ConfigMap)
	if err != nil {
		return scenarios.File{}, kubernetes.Classified(err)
	}
	files := policy.FilesOf(m)
	file, err := policy.Allowed(p.Allowed).Check(p.Namespace, p.Test, files)
	if err != nil {
		return file, fault.BadInput(err)
	}
	err = os.Mkdir(dir, 0o700)
	for name, content := range files { // the API server allows no slash in a key
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	return file, err
}

// workload is read as it is now. A gate gets no verdict about another Pod template than the one it asked about.
func (p *Pod) workload(ctx context.Context) (api.Deployed, error) {
	var now api.Deployed
	err := kubernetes.Retry(ctx, func(ctx context.Context) (err error) {
		now, err = p.Test.ReadWorkload(ctx, p.client, p.Namespace)
		return err
	})
	if err == nil && p.TemplateHash != "" && p.TemplateHash != now.TemplateHash {
		err = fault.BadInput(errSuperseded)
	}
	return now, kubernetes.Classified(err)
}
