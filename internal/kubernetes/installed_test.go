package kubernetes

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
)

func TestLacksAfterAForbiddenList(t *testing.T) {
	for name, c := range map[string]struct {
		status int
		served string
		lacks  bool
	}{
		"the kind is there":     {http.StatusOK, VPAs.Resource, false},
		"only its group is":     {http.StatusOK, "others", true},
		"its group is not":      {http.StatusNotFound, "", true},
		"discovery is not told": {http.StatusForbidden, "", false},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(c.status)
			_, _ = io.WriteString(w, `{"kind": "APIResourceList", "apiVersion": "v1", "resources": [{"name": "`+c.served+`"}]}`)
		}))
		client := Client{Typed: kubernetes.NewForConfigOrDie(&rest.Config{Host: server.URL})}
		if got := client.Lacks(t.Context(), VPAs, apierrors.NewForbidden(VPAs.GroupResource(), "", errors.New("no"))); got != c.lacks {
			t.Errorf("%s: %v", name, got)
		}
		server.Close()
	}
}
