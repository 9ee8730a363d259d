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

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/cli-runtime/pkg/genericclioptions"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/operator/api"
	"github.com/plimsoll/plimsoll/internal/operator/archive"
	"github.com/plimsoll/plimsoll/internal/runs"
	"github.com/plimsoll/plimsoll/internal/session/event"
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

	client *kubernetes.Client
}

// saveWithin outlasts a restart of the API server.
const saveWithin = 5 * time.Minute

// Run returns nil once it has told a verdict, whichever. After an error the Job starts another Pod.
func (p *Pod) Run(ctx context.Context) error {
	if err := p.connect(); err != nil {
		return err
	}
	result, report, err := p.place().Load(ctx) // an earlier Pod may have been lost after its verdict
	if apierrors.IsNotFound(err) {
		result, report, err = p.measure(ctx)
	}
	if err != nil {
		return err
	}
	told := api.Told{Result: result}
	if p.Test.PullRequest.Image != "" && result.Phase == api.Passed {
		told.Proposing = time.Now()
		if err := os.WriteFile(filepath.Join(p.Shared, runs.ReportName), report, 0o644); err != nil {
			return err
		}
	}
	return p.tell(context.WithoutCancel(ctx), told)
}

func (p *Pod) kubectl() *genericclioptions.ConfigFlags {
	flags := kubernetes.Flags()
	flags.Namespace = &p.Namespace
	return flags
}

func (p *Pod) connect() (err error) {
	p.client, err = kubernetes.New(p.kubectl())
	return err
}

func (p *Pod) place() archive.Place {
	return archive.Place{Client: p.client, Namespace: p.Namespace, Name: p.Job}
}

// measure runs the session and stores what it found.
func (p *Pod) measure(ctx context.Context) (api.Result, []byte, error) {
	var job metav1.Object
	if err := kubernetes.Retry(ctx, func(ctx context.Context) (err error) {
		job, err = p.client.Typed.BatchV1().Jobs(p.Namespace).Get(ctx, p.Job, metav1.GetOptions{})
		return err
	}); err != nil {
		return api.Result{}, nil, err
	}
	if told := (api.Told{}); json.Unmarshal([]byte(job.GetAnnotations()[api.ToldAnnotation]), &told) == nil && told.Phase.Ended() {
		return told.Result, nil, nil // it could not be stored
	}
	progress := p.newProgress(ctx)
	found, err := p.session(ctx, job, progress)
	result := verdict(progress.end(), found, err)
	if ctx.Err() != nil && result.Phase != api.Failed {
		return result, nil, errors.New("the Pod was stopped before its verdict")
	}
	var report bytes.Buffer
	if err = nil; found != nil {
		result.Report, err = p.Job, reports.JSON(&report, found.Report)
	}
	saving, cancel := context.WithTimeout(context.WithoutCancel(ctx), saveWithin)
	defer cancel()
	if err = cmp.Or(err, p.place().Save(saving, p.Order.Run, result, report.Bytes())); err != nil {
		result.Report, result.Message = "", fmt.Sprintf("%s; the report could not be stored: %v", result.Message, err)
	}
	return result, report.Bytes(), nil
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
