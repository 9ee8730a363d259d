// Package archive keeps the report of a run in ConfigMaps that the run owns, so that it outlasts its Pod.
package archive

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/operator/api"
	"github.com/plimsoll/plimsoll/reports"
)

const (
	partSize  = 900 << 10 // a ConfigMap holds 1 MiB
	mostParts = 16

	partKey = "report.json.gz"
	nextKey = "next" // the ConfigMap with the next part
)

// Archive is that of a namespace.
type Archive struct {
	Client    *kubernetes.Client
	Namespace string
}

// Save returns the name of the first ConfigMap. Names follow from the content, so nobody can take one beforehand.
func (a Archive) Save(ctx context.Context, run metav1.OwnerReference, prefix string, report []byte) (name string, err error) {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	if _, err := w.Write(report); errors.Join(err, w.Close()) != nil || packed.Len() > mostParts*partSize {
		return "", fmt.Errorf("it is larger than %d MiB, packed", mostParts*partSize>>20)
	}
	for _, part := range slices.Backward(slices.Collect(slices.Chunk(packed.Bytes(), partSize))) {
		m := &corev1.ConfigMap{
			ObjectMeta: metav1.ObjectMeta{Name: prefix + "-" + api.Hash(name, string(part)), OwnerReferences: []metav1.OwnerReference{run}},
			Immutable:  new(true), Data: map[string]string{nextKey: name}, BinaryData: map[string][]byte{partKey: part},
		}
		if err := kubernetes.Retry(ctx, func(ctx context.Context) error {
			_, err := a.Client.Typed.CoreV1().ConfigMaps(a.Namespace).Create(ctx, m, metav1.CreateOptions{FieldManager: kubernetes.FieldManager})
			return err
		}); err != nil && !apierrors.IsAlreadyExists(err) { // it exists if the reply to an earlier try was lost
			return "", err
		}
		name = m.Name
	}
	return name, nil
}

// Load returns the report.json that Save got.
func (a Archive) Load(ctx context.Context, name string) ([]byte, error) {
	var packed bytes.Buffer
	for next, parts := name, 0; next != "" && parts < mostParts; parts++ {
		if err := kubernetes.Retry(ctx, func(ctx context.Context) error {
			m, err := a.Client.Typed.CoreV1().ConfigMaps(a.Namespace).Get(ctx, next, metav1.GetOptions{})
			if err == nil {
				packed.Write(m.BinaryData[partKey])
				next = m.Data[nextKey]
			}
			return err
		}); err != nil {
			return nil, err
		}
	}
	report, err := input.Decode(packed.Bytes(), input.MaxReport)
	if err != nil {
		return nil, fmt.Errorf("ConfigMap %s holds no report: %w", name, err)
	}
	return report, nil
}

// Report is that of a LoadTestRun in the namespace of c.
func Report(ctx context.Context, c *kubernetes.Client, name string) (reports.Run, error) {
	var run api.LoadTestRun
	o, err := c.Dynamic.Resource(api.Version().WithResource("loadtestruns")).Namespace(c.Namespace).Get(ctx, name, metav1.GetOptions{})
	if err == nil {
		err = kubernetes.Convert(o.Object, &run)
	}
	if err != nil {
		return reports.Run{}, fmt.Errorf("read run/%s in namespace %s: %w", name, c.Namespace, kubernetes.Classified(err))
	}
	if run.Status.Report == "" {
		return reports.Run{}, fmt.Errorf("run/%s has no report. It is %s: %s", name, run.Status.Phase, run.Status.Message)
	}
	text, err := Archive{c, c.Namespace}.Load(ctx, run.Status.Report)
	if err != nil {
		return reports.Run{}, fmt.Errorf("read the report of run/%s: %w", name, err)
	}
	return reports.ReadJSON(text)
}
