package operator

import (
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/plimsoll/plimsoll/internal/operator/api"
)

// question has the shape that Flagger sends. The template for Argo Rollouts sends the same.
type question struct {
	Namespace string `json:"namespace"`
	// Name is that of the Canary. Argo Rollouts sends none.
	Name string `json:"name"`
	// Checksum names the revision.
	Checksum string `json:"checksum"`
	Metadata struct {
		Test  string `json:"test"`
		Token string `json:"token"`
	} `json:"metadata"`
}

const maxQuestion = 16 << 10

// answer is always JSON: Argo Rollouts takes any other text for a success.
type answer struct {
	Answer string `json:"answer"`
	Run    string `json:"run,omitempty"`
	Why    string `json:"why"`
}

// The answers. They are also the values of spec.gate.notMeasured.
const (
	pass = "pass"
	fail = "fail"
	wait = "wait"
)

// errUnknown is the same for a wrong token and a missing test, so that a caller learns no names.
var errUnknown = errors.New("no LoadTest has this namespace, this name and a spec.gate with this token")

func (o *operator) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("POST /argo", o.gate(o.checkRollout, true, func(string) bool { return true }))
	mux.Handle("POST /flagger/confirm", o.gate(o.checkCanary, true, func(a string) bool { return a == pass }))
	mux.Handle("POST /flagger/rollback", o.gate(o.checkCanary, false, func(a string) bool { return a == fail }))
	mux.Handle("GET /metrics", o.metrics())
	mux.HandleFunc("GET /healthz", func(http.ResponseWriter, *http.Request) {})
	return mux
}

// gate replies 200 to the answers that ok chooses, as Flagger reads only the status.
func (o *operator) gate(check callerCheck, starts bool, ok func(answer string) bool) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var q question
		if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxQuestion)).Decode(&q); err != nil {
			http.Error(w, "JSON with namespace, checksum, metadata.test and metadata.token is needed: "+err.Error(), http.StatusBadRequest)
			return
		}
		a, err := o.answer(r.Context(), q, check, starts)
		switch {
		case errors.Is(err, errUnknown):
			http.Error(w, err.Error(), http.StatusForbidden)
		case errors.Is(err, errOtherRevision):
			http.Error(w, err.Error(), http.StatusUnprocessableEntity)
		case err != nil:
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		default:
			if w.Header().Set("Content-Type", "application/json"); !ok(a.Answer) {
				w.WriteHeader(http.StatusConflict)
			}
			_ = json.NewEncoder(w).Encode(a) // the caller asks again
		}
	}
}

// answer has one run for each revision and Pod template.
func (o *operator) answer(ctx context.Context, q question, check callerCheck, starts bool) (answer, error) {
	test := &api.LoadTest{}
	err := o.Get(ctx, client.ObjectKey{Namespace: q.Namespace, Name: q.Metadata.Test}, test)
	sum := fmt.Appendf(nil, "%x", sha256.Sum256([]byte(q.Metadata.Token)))
	if err != nil || q.Metadata.Token == "" || subtle.ConstantTimeCompare(sum, []byte(test.Spec.Gate.TokenSHA256)) != 1 {
		return answer{}, errUnknown
	}
	deployed, err := test.Spec.ReadWorkload(ctx, o.cluster, test.Namespace)
	if err != nil {
		return answer{}, err
	}
	if !test.Spec.Gate.AnyCaller {
		if a, err := check(ctx, q, test, deployed); a.Answer != "" || err != nil {
			return a, err
		}
	}
	run := newRun(test, byGate, q.Checksum, deployed.TemplateHash)
	run.Spec.TemplateHash = deployed.TemplateHash
	found := &api.LoadTestRun{}
	switch err := o.Get(ctx, client.ObjectKeyFromObject(run), found); {
	case apierrors.IsNotFound(err):
	case err != nil:
		return answer{}, err
	case found.Spec != run.Spec || found.Status.Message == api.Superseded: // it says nothing about this template
		err := o.Delete(ctx, found, client.Preconditions{UID: &found.UID})
		return answer{Answer: wait, Why: "this revision gets a new run"}, client.IgnoreNotFound(err)
	default:
		return answerOf(found, test.Spec.Gate), nil
	}
	runs, err := o.runsOf(ctx, test)
	if err != nil || !starts || waits(runs, byGate) { // no caller can fill the queue
		return answer{Answer: wait, Why: "this revision has no run yet"}, err
	}
	return answer{wait, run.Name, "it has just been created"}, client.IgnoreAlreadyExists(o.Create(ctx, run))
}

func answerOf(run *api.LoadTestRun, g api.Gate) answer {
	a := answer{wait, run.Name, run.Status.Message}
	switch run.Status.Phase {
	case api.Passed:
		a.Answer = pass
	case api.Failed, api.Refused:
		a.Answer = fail
	case api.NotMeasured:
		a.Answer = g.NotMeasured
	}
	return a
}
