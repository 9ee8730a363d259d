package recorded

import "testing"

func TestARecordedPathShowsOnlyCommonWords(t *testing.T) {
	for path, want := range map[string]string{
		"/":                           "/",
		"/api/v2/widgets/7/comments/": "/api/v2/widgets/{id}/comments/",
		"/order-items/search.json":    "/order-items/search.json",
		"/customers/anna/orders":      "/customers/{name}/orders",
		"/anna/shop":                  "/{name}/shop",
		"/users/7/anna-jones":         "/users/{id}/{name}",
		"/search/jones":               "/search/{name}",
		"/invoices/Jones.pdf":         "/invoices/{name}",
		"/users/%E7%8E%8B":            "/users/{id}",
	} {
		if got := (&kind{shape: shapeOf(path)}).route(); got != want {
			t.Errorf("%s is shown as %s, want %s", path, got, want)
		}
	}
}
