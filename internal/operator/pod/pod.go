// Package pod is what the Pod of a LoadTestRun does: it runs one session, tells its Job how that goes, and stores the report.
package pod

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/cli-runtime/pkg/genericclioptions"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/operator/api"
	"github.com/plimsoll/plimsoll/internal/operator/archive"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/reports"
)

// Pod is one attempt at a run.
type Pod struct {
	api.Order
	Version   string
	LookupEnv func(string) (string, bool)
	// Log hears all events of the session.
	Log event.Listener
	// Shared is the folder that api.Shared names.
	Shared string

	client  *kubernetes.Client
	archive archive.Archive
}

// saveWithin outlasts a restart of the API server.
const saveWithin = 5 * time.Minute

// Run returns nil once it has told a verdict, whichever. After an error the Job starts another Pod.
func (p *Pod) Run(ctx context.Context) error {
	job, told, err := p.connect(ctx)
	if err == nil && !told.Phase.Ended() { // else an earlier Pod was lost after its verdict
		told.Result, err = p.measure(ctx, job)
	}
	if err != nil {
		return err
	}
	if p.Test.PullRequest.Image == "" || told.Phase != api.Passed || told.Report == "" {
		return p.tell(context.WithoutCancel(ctx), told)
	}
	told.Proposing = time.Now()
	if err := p.tell(context.WithoutCancel(ctx), told); err != nil {
		return err
	}
	report, err := p.archive.Load(ctx, told.Report)
	return cmp.Or(err, os.WriteFile(filepath.Join(p.Shared, reportdir.ReportName), report, 0o644))
}

func (p *Pod) kubectl() *genericclioptions.ConfigFlags {
	flags := kubernetes.Flags()
	flags.Namespace = &p.Namespace
	return flags
}

// connect returns the Job, and what was told to it so far.
func (p *Pod) connect(ctx context.Context) (job metav1.Object, told api.Told, err error) {
	if p.client, err = kubernetes.New(p.kubectl()); err != nil {
		return nil, told, err
	}
	p.archive = archive.Archive{Client: p.client, Namespace: p.Namespace}
	if job, err = kubernetes.Get(ctx, p.client.Typed.BatchV1().Jobs(p.Namespace).Get, p.Job); err == nil {
		told, _ = api.ToldTo(job)
	}
	return job, told, err
}

// measure runs the session and stores its report.
func (p *Pod) measure(ctx context.Context, job metav1.Object) (api.Result, error) {
	progress := p.newProgress(ctx)
	found, err := p.session(ctx, job, progress)
	result := verdict(progress.end(), found, err)
	if p.TemplateHash != "" {
		if result, err = p.gateVerdict(ctx, result, found, err, job.GetCreationTimestamp().Time); err != nil {
			return result, err
		}
	}
	if ctx.Err() != nil && result.Phase != api.Failed {
		return result, errors.New("the Pod was stopped before its verdict")
	}
	if found == nil || result.Phase == api.Refused {
		return result, nil
	}
	saving, cancel := context.WithTimeout(context.WithoutCancel(ctx), saveWithin)
	defer cancel()
	var report bytes.Buffer
	if err = reports.JSON(&report, found.Report); err == nil {
		result.Report, err = p.archive.Save(saving, p.Order.Run, p.Job, report.Bytes())
	}
	if err != nil {
		result.Message += fmt.Sprintf("; the report could not be stored: %v", err)
	}
	return result, nil
}

func (p *Pod) tell(ctx context.Context, told api.Told) error {
	ctx, cancel := context.WithTimeout(ctx, saveWithin)
	defer cancel()
	told.Message = api.Clip(told.Message, api.MessageSize)
	text, err := json.Marshal(told)
	patch, other := json.Marshal(map[string]any{"metadata": map[string]any{"annotations": map[string]string{api.ToldAnnotation: string(text)}}})
	return cmp.Or(err, other, kubernetes.Retry(ctx, func(ctx context.Context) error {
		_, err := p.client.Typed.BatchV1().Jobs(p.Namespace).Patch(ctx, p.Job, types.MergePatchType, patch, metav1.PatchOptions{FieldManager: kubernetes.FieldManager})
		return err
	}))
}
