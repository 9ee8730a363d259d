package kubernetes

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

func TestRetrySaysThatItWaitsAndGivesUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began, said := time.Now(), []time.Duration{}
		forAnHour := func(context.Context) error {
			if time.Since(began) > time.Hour {
				return nil
			}
			return apierrors.NewServiceUnavailable("etcd is away")
		}
		err := Retry(WithNotice(t.Context(), func(string) { said = append(said, time.Since(began)) }), forAnHour)
		if !apierrors.IsServiceUnavailable(err) || time.Since(began) > giveUpAfter+10*time.Second || len(said) != 4 || said[0] > 15*time.Second {
			t.Errorf("%v after %v; it spoke at %v", err, time.Since(began), said)
		}
		if err := Retry(Persistent(t.Context()), forAnHour); err != nil {
			t.Errorf("a guard gave up: %v", err)
		}
	})
}

func TestRetryWaitsForTheRolesOfARestartedServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		forbidden := apierrors.NewForbidden(schema.GroupResource{Resource: "pods"}, "", io.EOF)
		answers := func(all ...error) error {
			return Retry(t.Context(), func(context.Context) (err error) {
				err, all = all[0], all[1:]
				return err
			})
		}
		if err := answers(syscall.ECONNREFUSED, forbidden, nil); err != nil {
			t.Errorf("after a restart: %v", err)
		}
		if err := answers(forbidden, nil); !apierrors.IsForbidden(err) {
			t.Errorf("a missing right: %v", err)
		}
	})
}

// silent never answers, unless the call is a watch.
type silent struct{}

func (silent) RoundTrip(call *http.Request) (*http.Response, error) {
	if call.URL.Query().Has("watch") {
		return &http.Response{Request: call, Body: http.NoBody}, nil
	}
	<-call.Context().Done()
	return nil, call.Context().Err()
}

func TestACallWithoutAnAnswerEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		said := make(chan string, 1)
		ctx := WithNotice(t.Context(), func(text string) { said <- text })
		watch, err := bounded{silent{}}.RoundTrip(httptest.NewRequestWithContext(ctx, http.MethodGet, "/pods?watch=true", nil))
		if err != nil {
			t.Fatal(err)
		}
		defer watch.Body.Close()
		_, err = bounded{silent{}}.RoundTrip(httptest.NewRequestWithContext(ctx, http.MethodGet, "/nodes", nil))
		if text := <-said; err == nil || !strings.Contains(err.Error(), "no answer within") || !strings.Contains(text, "GET /nodes") {
			t.Errorf("%v; it said %q", err, text)
		}
		if synctest.Wait(); watch.Request.Context().Err() != nil {
			t.Error("the watch was ended too")
		}
	})
}
