package scenarios

import "testing"

func TestRoute(t *testing.T) {
	for path, want := range map[string]string{
		"/orders":                     "GET /orders",
		"/orders/{{.id}}{{.query}}":   "GET /orders/{id}?…",
		"/{{.query}}":                 "GET /?…",
		"/files/{{.path}}":            "GET /files/…",
		"/find?q={{urlquery .query}}": "GET /find?q={query}",
		"/items/{{random 1 9}}":       "GET /items/{random}",
		"/{{broken":                   "GET /{{broken",
		"":                            "GET",
	} {
		if got := (Hit{Method: "GET", Path: path}).Route(); got != want {
			t.Errorf("%s: %q, want %q", path, got, want)
		}
	}
}
