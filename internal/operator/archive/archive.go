// Package archive keeps the result and the report of a run in ConfigMaps that the run owns, so that they outlast its Pod.
package archive

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/operator/api"
	"github.com/plimsoll/plimsoll/reports"
)

const (
	partSize  = 900 << 10 // a ConfigMap holds 1 MiB
	mostParts = 16

	resultKey = "result.json"
	partKey   = "report.json.gz"
	moreKey   = "more" // the names of the ConfigMaps with the rest
)

// Place is the first ConfigMap of a run.
type Place struct {
	Client          *kubernetes.Client
	Namespace, Name string
}

// Save writes the first ConfigMap last: if that exists, all is there. report is a report.json, or empty.
func (p Place) Save(ctx context.Context, owner metav1.OwnerReference, result api.Result, report []byte) error {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, err := w.Write(report)
	text, other := json.Marshal(result)
	if err := errors.Join(err, other, w.Close()); err != nil {
		return err
	}
	parts := slices.Collect(slices.Chunk(packed.Bytes(), partSize))
	if len(parts) > mostParts {
		return fmt.Errorf("it is larger than %d MiB, packed", mostParts*partSize>>20)
	}
	create := func(name string, part []byte, data map[string]string) error {
		return kubernetes.Retry(ctx, func(ctx context.Context) error {
			_, err := p.Client.Typed.CoreV1().ConfigMaps(p.Namespace).Create(ctx, &corev1.ConfigMap{
				ObjectMeta: metav1.ObjectMeta{Name: name, OwnerReferences: []metav1.OwnerReference{owner}},
				Immutable:  new(true), Data: data, BinaryData: map[string][]byte{partKey: part},
			}, metav1.CreateOptions{FieldManager: kubernetes.FieldManager})
			if apierrors.IsAlreadyExists(err) { // the reply to an earlier try was lost
				return nil
			}
			return err
		})
	}
	var more []string
	for _, part := range parts[1:] {
		name := p.Name + "-" + api.Hash(string(part))
		if err := create(name, part, nil); err != nil {
			return err
		}
		more = append(more, name)
	}
	return create(p.Name, parts[0], map[string]string{resultKey: string(text), moreKey: strings.Join(more, " ")})
}

// Load returns what Save got.
func (p Place) Load(ctx context.Context) (result api.Result, report []byte, err error) {
	var packed bytes.Buffer
	get := func(name string) (m *corev1.ConfigMap, err error) {
		err = kubernetes.Retry(ctx, func(ctx context.Context) error {
			m, err = p.Client.Typed.CoreV1().ConfigMaps(p.Namespace).Get(ctx, name, metav1.GetOptions{})
			return err
		})
		if err == nil {
			packed.Write(m.BinaryData[partKey])
		}
		return m, err
	}
	first, err := get(p.Name)
	if err != nil {
		return result, nil, err
	}
	more := strings.Fields(first.Data[moreKey])
	for _, name := range more[:min(len(more), mostParts)] {
		if _, err := get(name); err != nil {
			return result, nil, err
		}
	}
	r, err := gzip.NewReader(&packed)
	if err == nil {
		report, err = io.ReadAll(io.LimitReader(r, input.MaxReport))
	}
	if err := errors.Join(err, json.Unmarshal([]byte(first.Data[resultKey]), &result)); err != nil {
		return result, nil, fmt.Errorf("ConfigMap %s holds no report: %w", p.Name, err)
	}
	return result, report, nil
}

// Report is that of a LoadTestRun in the namespace of c.
func Report(ctx context.Context, c *kubernetes.Client, name string) (reports.Run, error) {
	var run api.LoadTestRun
	o, err := c.Dynamic.Resource(api.Version().WithResource("loadtestruns")).Namespace(c.Namespace).Get(ctx, name, metav1.GetOptions{})
	if err == nil {
		err = kubernetes.Convert(o.Object, &run)
	}
	if err != nil {
		return reports.Run{}, fault.BadInput(fmt.Errorf("read run/%s in namespace %s: %w", name, c.Namespace, err))
	}
	if run.Status.Report == "" {
		return reports.Run{}, fmt.Errorf("run/%s has no report. It is %s: %s", name, run.Status.Phase, run.Status.Message)
	}
	_, text, err := Place{c, c.Namespace, run.Status.Report}.Load(ctx)
	if err != nil {
		return reports.Run{}, fmt.Errorf("read the report of run/%s: %w", name, err)
	}
	return reports.ReadJSON(text)
}
