package pod

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"path"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
)

// ownedBy gives the Job to each new object that has no owner: the copy, the Lease, the Jobs of the load. So the cluster removes
// them with the Job, also if this Pod was killed, and the Job keeps its place in the queue until they are gone.
func ownedBy(job metav1.Object) func(*rest.Config) *rest.Config {
	return func(c *rest.Config) *rest.Config {
		c.ContentType = runtime.ContentTypeJSON
		c.Wrap(func(next http.RoundTripper) http.RoundTripper { return owning{next, job} })
		return c
	}
}

type owning struct {
	next http.RoundTripper
	job  metav1.Object
}

func (o owning) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Method != http.MethodPost || !strings.HasSuffix(path.Dir(r.URL.Path), "/namespaces/"+o.job.GetNamespace()) {
		return o.next.RoundTrip(r)
	}
	var object unstructured.Unstructured
	body, err := io.ReadAll(r.Body)
	if err := errors.Join(err, r.Body.Close(), object.UnmarshalJSON(body)); err != nil {
		return nil, err
	}
	if len(object.GetOwnerReferences()) == 0 {
		object.SetOwnerReferences([]metav1.OwnerReference{{APIVersion: "batch/v1", Kind: "Job", Name: o.job.GetName(), UID: o.job.GetUID(), BlockOwnerDeletion: new(true)}})
	}
	if body, err = object.MarshalJSON(); err != nil {
		return nil, err
	}
	r = r.Clone(r.Context())
	r.GetBody = func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(body)), nil }
	r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
	return o.next.RoundTrip(r)
}
