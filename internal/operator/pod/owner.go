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

// ownedBy gives the Job to each new object that has no owner, such as the Lease, which owns the copy and the Jobs of the load. So the
// cluster removes them with the Job, also if this Pod was killed, and the Job keeps its slot in the queue until they are gone.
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
	namespace := "/namespaces/" + o.job.GetNamespace()
	creates, renews := r.Method == http.MethodPost && strings.HasSuffix(path.Dir(r.URL.Path), namespace), r.Method == http.MethodPut && strings.HasSuffix(path.Dir(r.URL.Path), namespace+"/leases")
	if !creates && !renews {
		return o.next.RoundTrip(r)
	}
	var object unstructured.Unstructured
	body, err := io.ReadAll(r.Body)
	if err := errors.Join(err, r.Body.Close(), object.UnmarshalJSON(body)); err != nil {
		return nil, err
	}
	owners := object.GetOwnerReferences()
	if len(owners) == 0 {
		owners = []metav1.OwnerReference{{APIVersion: "batch/v1", Kind: "Job", Name: o.job.GetName(), UID: o.job.GetUID(), BlockOwnerDeletion: new(true)}}
	} else if owners[0].Kind == "Lease" {
		owners[0].BlockOwnerDeletion = new(true)
	}
	object.SetOwnerReferences(owners)
	if body, err = object.MarshalJSON(); err != nil {
		return nil, err
	}
	r = r.Clone(r.Context())
	r.GetBody = func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(body)), nil }
	r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
	return o.next.RoundTrip(r)
}
