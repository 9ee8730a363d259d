package api

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/display/redact"
)

// What a namespace sets aside for runs. No field can name another ServiceAccount or Secret.
const (
	Account      = "plimsoll-run"
	ValuesSecret = "plimsoll-env"
	GitSecret    = "plimsoll-git"
)

// ValuesPrefix comes before the keys of ValuesSecret in the Pod's environment. A scenario file sees no other variable.
const ValuesPrefix = "PLIMSOLL_VALUE_"

// Shared is the folder by which the containers of a Pod pass on the report for a pull request.
const Shared = "/shared"

// Order is the argument of a run's Pod. It stands in the template of the Job, which nobody can change.
type Order struct {
	Namespace, Job string
	Run            metav1.OwnerReference
	Test           TestSpec
	TemplateHash   string `json:",omitempty"`
	// Unapproved is true if a gate or a new image has started the run, so that nobody has approved the revision yet.
	Unapproved bool `json:",omitempty"`
	// Baseline is the ConfigMap with the report to compare with.
	Baseline string `json:",omitempty"`
	// Allowed, Image and PodTemplate are the administrator's.
	Allowed     []string
	Image       string
	PodTemplate []byte `json:",omitempty"`
}

// ToldAnnotation of a Job has the newest Told of its Pod, in JSON.
const ToldAnnotation = "plimsoll.dev/told"

// Told is what the Pod tells the operator.
type Told struct {
	Result
	// Proposing is when it had its verdict and went on to a pull request; zero before and after.
	Proposing time.Time `json:"proposing,omitzero"`
}

// ToldTo reads that annotation. heard is false without one.
func ToldTo(job metav1.Object) (told Told, heard bool) {
	heard = json.Unmarshal([]byte(job.GetAnnotations()[ToldAnnotation]), &told) == nil
	return told, heard
}

// Superseded is the message of a run whose Pod template is gone.
const Superseded = "the workload has got another Pod template since the gate asked for this run"

// MaxTime limits the trials of a run.
func (s TestSpec) MaxTime() time.Duration {
	return time.Duration(cmp.Or(s.MaxMinutes, map[Mode]int{Check: 10, Capacity: 40, Tune: 90}[s.Mode])) * time.Minute
}

// Hash is short enough for a name.
func Hash(parts ...any) string {
	return fmt.Sprintf("%.5x", sha256.Sum256(fmt.Appendln(nil, parts...)))
}

// MessageSize is the most bytes of a message in a status.
const MessageSize = 4000

// Clip makes a text fit for a status or an event: it hides secrets, and shortens it to so many bytes.
func Clip(text string, size int) string {
	if text = redact.New(nil).Text(text); len(text) <= size {
		return text
	}
	return strings.ToValidUTF8(text[:size-len("…")], "") + "…"
}
