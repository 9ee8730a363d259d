package kube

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

// ErrDeployed means that earlier trials say nothing of what the Pods run now.
var ErrDeployed = errors.New("another version was deployed")

// Build identifies what the Pods of the user's object ran when the run began.
func (k *deployed) Build() string { return BuildOf(k.live) }

// BuildOf is the hash of the Pod template without what trials and restarts change.
func BuildOf(o objects.Object) string {
	template, _ := objects.Path{"spec", "template"}.At(runtime.DeepCopyJSON(o.Object)).(map[string]any)
	if metadata, ok := template["metadata"].(map[string]any); ok {
		if notes, ok := metadata["annotations"].(map[string]any); ok {
			delete(notes, trialAnnotation)
			delete(notes, "kubectl.kubernetes.io/restartedAt")
			delete(notes, kubernetes.SafeToEvict)
			delete(notes, kubernetes.DoNotDisrupt)
			if len(notes) == 0 {
				delete(metadata, "annotations")
			}
		}
	}
	if pod, ok := (objects.Path{"spec", "resources"}).At(template).(map[string]any); ok {
		if delete(pod, "requests"); len(pod) == 0 {
			delete(template["spec"].(map[string]any), "resources")
		}
	}
	for _, c := range containersIn(template, "spec") {
		delete(c, "resources")
	}
	text, _ := json.Marshal(template) // it came out of JSON
	hash := sha256.Sum256(text)
	return hex.EncodeToString(hash[:])
}

// Redeployed returns ErrDeployed with what has changed since Open. An object that can't be read has not: the next trial
// will tell.
func (k *deployed) Redeployed(ctx context.Context) error {
	if k.next != nil { // the copy runs the next version, whatever is deployed
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	o, err := k.read(ctx)
	if err != nil || BuildOf(o) == BuildOf(k.live) {
		return nil
	}
	how := "its Pod template is not the same"
	now, err1 := o.Template()
	before, err2 := k.live.Template()
	if errors.Join(err1, err2) == nil {
		for _, c := range kubernetes.LongRunning(now.Spec) {
			for _, was := range kubernetes.LongRunning(before.Spec) {
				if c.Name == was.Name && c.Image != was.Image {
					how = fmt.Sprintf("container %s runs %s, before %s", c.Name, c.Image, was.Image)
				}
			}
		}
	}
	return fmt.Errorf("%s: %w: %s", k.original, ErrDeployed, how)
}
