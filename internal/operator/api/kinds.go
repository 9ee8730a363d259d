// Package api has the two kinds, LoadTest and LoadTestRun, and what the operator and the Pod of a run tell each other. Their schema,
// with the meaning of each field, is in deploy/chart/templates/operator-kinds.yaml.
package api

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Version is that of both kinds.
func Version() schema.GroupVersion {
	return schema.GroupVersion{Group: "plimsoll.dev", Version: "v1alpha1"}
}

// AddTo makes the kinds known to a scheme.
func AddTo(s *runtime.Scheme) {
	s.AddKnownTypes(Version(), &LoadTest{}, &LoadTestList{}, &LoadTestRun{}, &LoadTestRunList{})
	metav1.AddToGroupVersion(s, Version())
}

// LoadTest declares a test of one workload.
type LoadTest struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`
	Spec              TestSpec   `json:"spec"`
	Status            TestStatus `json:"status,omitzero"`
}

// TestSpec has only texts and numbers: one value that can't be decoded would stop the watch of all tests.
type TestSpec struct {
	Workload    string      `json:"workload"`
	ConfigMap   string      `json:"configMap"`
	Mode        Mode        `json:"mode,omitempty"`
	MaxMinutes  int         `json:"maxMinutes,omitempty"`
	Schedule    string      `json:"schedule,omitempty"`
	TimeZone    string      `json:"timeZone,omitempty"`
	OnNewImage  bool        `json:"onNewImage,omitempty"`
	Groups      []string    `json:"groups,omitempty"`
	History     int         `json:"history,omitempty"`
	Allow       []string    `json:"allow,omitempty"`
	Gate        Gate        `json:"gate,omitzero"`
	PullRequest PullRequest `json:"pullRequest,omitzero"`
}

// Mode is the command of a run.
type Mode string

// The modes.
const (
	Check    Mode = "check"
	Tune     Mode = "tune"
	Capacity Mode = "capacity"
)

// Gate lets the webhook start a test.
type Gate struct {
	TokenSHA256 string `json:"tokenSHA256"`
	NotMeasured string `json:"notMeasured,omitempty"`
	AnyCaller   bool   `json:"anyCaller,omitempty"`
}

// PullRequest says where the result of a tune goes.
type PullRequest struct {
	Image      string   `json:"image"`
	Repository string   `json:"repository"`
	Path       string   `json:"path,omitempty"`
	Base       string   `json:"base,omitempty"`
	Chart      string   `json:"chart,omitempty"`
	Values     []string `json:"values,omitempty"`
	Release    string   `json:"release,omitempty"`
}

// TestStatus has what the triggers remember, and how the last run ended.
type TestStatus struct {
	NextRun     metav1.Time        `json:"nextRun,omitzero"`
	Images      []string           `json:"images,omitempty"`
	ImagesSeen  int                `json:"imagesSeen,omitempty"`
	LastRun     string             `json:"lastRun,omitempty"`
	LastVerdict Phase              `json:"lastVerdict,omitempty"`
	LastEnded   metav1.Time        `json:"lastEnded,omitzero"`
	Conditions  []metav1.Condition `json:"conditions,omitempty"`
}

// LoadTestRun is one run of a LoadTest. It only names the test, so who may create one chooses nothing else.
type LoadTestRun struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`
	Spec              RunSpec   `json:"spec"`
	Status            RunStatus `json:"status,omitzero"`
}

// RunSpec never changes.
type RunSpec struct {
	LoadTest     string `json:"loadTest"`
	Trigger      string `json:"trigger,omitempty"`
	TemplateHash string `json:"templateHash,omitempty"`
}

// RunStatus is written by the operator alone.
type RunStatus struct {
	Result     `json:",inline"`
	Mode       Mode               `json:"mode,omitempty"`
	Job        string             `json:"job,omitempty"`
	JobUID     string             `json:"jobUID,omitempty"`
	Baseline   string             `json:"baseline,omitempty"`
	Started    metav1.Time        `json:"started,omitzero"`
	Ended      metav1.Time        `json:"ended,omitzero"`
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// Result is what a session has found so far.
type Result struct {
	Phase         Phase    `json:"phase,omitempty"`
	Message       string   `json:"message,omitempty"`
	Warnings      []string `json:"warnings,omitempty"`
	Images        []string `json:"images,omitempty"`
	Trials        int      `json:"trials,omitempty"`
	Values        []Values `json:"values,omitempty"`
	HitsPerSecond string   `json:"hitsPerSecond,omitempty"`
	Report        string   `json:"report,omitempty"`
	PullRequest   string   `json:"pullRequest,omitempty"`
}

// Values are the requests and limits of one container.
type Values struct {
	Container     string `json:"container"`
	CPURequest    string `json:"cpuRequest,omitempty"`
	CPULimit      string `json:"cpuLimit,omitempty"`
	MemoryRequest string `json:"memoryRequest,omitempty"`
	MemoryLimit   string `json:"memoryLimit,omitempty"`
}

// Phase is where a run stands.
type Phase string

// The last four are verdicts, as the exit codes 0, 1, 3 and 2 are.
const (
	Queued      Phase = "Queued"
	Running     Phase = "Running"
	Passed      Phase = "Passed"
	Failed      Phase = "Failed"
	NotMeasured Phase = "NotMeasured"
	Refused     Phase = "Refused"
)

// Ended is true for a verdict, which never changes.
func (p Phase) Ended() bool { return p == Passed || p == Failed || p == NotMeasured || p == Refused }

// LoadTestList is a list of tests.
type LoadTestList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata"`
	Items           []LoadTest `json:"items"`
}

// LoadTestRunList is a list of runs.
type LoadTestRunList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata"`
	Items           []LoadTestRun `json:"items"`
}

// DeepCopy shares no memory with t.
func (t LoadTest) DeepCopy() *LoadTest {
	t.ObjectMeta = *t.ObjectMeta.DeepCopy()
	for _, list := range []*[]string{&t.Spec.Groups, &t.Spec.Allow, &t.Spec.PullRequest.Values, &t.Status.Images} {
		*list = slices.Clone(*list)
	}
	t.Status.Conditions = slices.Clone(t.Status.Conditions)
	return &t
}

// DeepCopy shares no memory with r.
func (r LoadTestRun) DeepCopy() *LoadTestRun {
	r.ObjectMeta = *r.ObjectMeta.DeepCopy()
	s := &r.Status
	s.Images, s.Values, s.Conditions = slices.Clone(s.Images), slices.Clone(s.Values), slices.Clone(s.Conditions)
	s.Warnings = slices.Clone(s.Warnings)
	return &r
}

// DeepCopyObject implements runtime.Object.
func (t *LoadTest) DeepCopyObject() runtime.Object { return t.DeepCopy() }

// DeepCopyObject implements runtime.Object.
func (r *LoadTestRun) DeepCopyObject() runtime.Object { return r.DeepCopy() }

// DeepCopyObject implements runtime.Object.
func (l *LoadTestList) DeepCopyObject() runtime.Object {
	return &LoadTestList{l.TypeMeta, *l.ListMeta.DeepCopy(), copies(l.Items)}
}

// DeepCopyObject implements runtime.Object.
func (l *LoadTestRunList) DeepCopyObject() runtime.Object {
	return &LoadTestRunList{l.TypeMeta, *l.ListMeta.DeepCopy(), copies(l.Items)}
}

func copies[T interface{ DeepCopy() *T }](items []T) (all []T) {
	for _, item := range items {
		all = append(all, *item.DeepCopy())
	}
	return all
}
