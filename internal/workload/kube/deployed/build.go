package deployed

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

// ErrDeployed means that another version was deployed during the run, so earlier trials say nothing about what the Pods
// run now.
var ErrDeployed = errors.New("another version was deployed")

// Build returns a hash that identifies what the Pods of the workload ran when the run began.
func (r *Reader) Build() string { return BuildOf(r.Initial) }

// BuildOf returns a hash of the Pod template of o. The hash leaves out the fields that trials and restarts change, so
// it differs only after a deploy.
func BuildOf(o objects.Object) string {
	template, _ := objects.Path{"spec", "template"}.At(runtime.DeepCopyJSON(o.Object)).(map[string]any)
	if notes, ok := (objects.Path{"metadata", "annotations"}).At(template).(map[string]any); ok {
		for _, key := range passingAnnotations {
			delete(notes, key)
		}
		if len(notes) == 0 {
			delete(template["metadata"].(map[string]any), "annotations")
		}
	}
	if pod, ok := (objects.Path{"spec", "resources"}).At(template).(map[string]any); ok {
		if delete(pod, "requests"); len(pod) == 0 {
			delete(template["spec"].(map[string]any), "resources")
		}
	}
	for _, c := range objects.ContainersAt(template, "spec") {
		delete(c, "resources")
	}
	text, _ := json.Marshal(template) // it came out of JSON
	hash := sha256.Sum256(text)
	return hex.EncodeToString(hash[:])
}

// Redeployed returns an error that wraps ErrDeployed and says what has changed, if the workload's Pod template has
// changed since the run began. It returns nil if the workload can't be read, because the next trial will report that.
func (r *Reader) Redeployed(ctx context.Context) error {
	if r.next != nil { // the copy runs the next version, whatever is deployed
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	o, err := r.readObject(ctx)
	if err != nil || BuildOf(o) == BuildOf(r.Initial) {
		return nil
	}
	how := "its Pod template is not the same"
	now, err1 := o.Template()
	before, err2 := r.Initial.Template()
	if errors.Join(err1, err2) == nil {
		for _, c := range kubernetes.LongRunning(now.Spec) {
			for _, was := range kubernetes.LongRunning(before.Spec) {
				if c.Name == was.Name && c.Image != was.Image {
					how = fmt.Sprintf("container %s runs %s, before %s", c.Name, c.Image, was.Image)
				}
			}
		}
	}
	return fmt.Errorf("%s: %w: %s", r.original, ErrDeployed, how)
}
