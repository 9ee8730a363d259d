package agent

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/fake"
	clienttest "k8s.io/client-go/testing"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/observer/kube"
)

// A reader that ended is started again, but not at once.
func TestReaderIsRestarted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		started := 0
		client := fake.NewSimpleClientset()
		client.PrependReactor("create", "jobs", func(clienttest.Action) (bool, runtime.Object, error) {
			started++
			return true, nil, apierrors.NewForbidden(schema.GroupResource{Resource: "jobs"}, "", errors.New("a quota"))
		})
		r := NewReader(ReadJob{Client: &kubernetes.Client{Typed: client}}, kube.Filter{Namespace: "shop"}, false)
		defer r.Close()
		read := func(want int) {
			t.Helper()
			_, _ = r.Read(t.Context(), []observer.Target{{Pod: observer.Pod{Node: "a", NodeIP: "10.0.0.1"}}})
			synctest.Wait()
			if started != want {
				t.Errorf("started %d times, want %d", started, want)
			}
		}
		read(1)
		read(1)
		time.Sleep(readerPause + time.Second)
		read(2)
		if _, err := r.Read(t.Context(), nil); err == nil || !strings.Contains(err.Error(), "a quota") {
			t.Errorf("error %v, want why there is no reader", err)
		}
	})
}
