package operator

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// Users' manifests call these routes, as the manual tells them to.
func TestPromisedRoutes(t *testing.T) {
	mux := new(operator).routes().(*http.ServeMux)
	for _, route := range []string{"POST /argo", "POST /flagger/confirm", "POST /flagger/rollback", "GET /metrics", "GET /healthz"} {
		method, path, _ := strings.Cut(route, " ")
		if _, pattern := mux.Handler(httptest.NewRequest(method, path, nil)); pattern == "" {
			t.Errorf("%q is gone", route)
		}
	}
}
