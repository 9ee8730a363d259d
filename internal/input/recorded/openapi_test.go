package recorded

import (
	"os"
	"path/filepath"
	"testing"
)

func TestOpenAPIWritesAreOff(t *testing.T) {
	text, err := os.ReadFile("testdata/openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}
	r := initFrom(t, Options{}, string(text))
	r.wantRequests(t, "GET /v1/items?since=2026-03-02&tag=tea&tag=R%26D", "GET /v1/items/10", "GET /v1/users/ann%20lee")
	r.wantNotes(t, "3 of 7 calls are left out: they change something", "made-up values where the file has none: id")
}

func TestSwagger(t *testing.T) {
	r := initFrom(t, Options{Writes: true}, `{"basePath": "/api", "definitions": {"Item": {"properties": {"n": {"type": "integer", "example": 7}}}},
		"paths": {"/items/{id}": {"put": {"consumes": ["application/json"], "parameters": [{"in": "path", "name": "id", "type": "string", "x-example": "a1"},
		{"in": "body", "name": "b", "schema": {"$ref": "#/definitions/Item"}}]}}}, "swagger": 2.0}`)
	if s := r.sent(t)[0]; s.request != "PUT /api/items/a1" || s.body != `{"n":7}` || r.URL != "" || r.AssumedPath {
		t.Errorf("%+v to %q", s, r.URL)
	}
}

func TestOpenAPIOverSeveralFiles(t *testing.T) {
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "api.yaml"), "openapi: 3.1.0\npaths:\n  /a/{id}: {$ref: a.yaml}\n")
	writeFile(t, filepath.Join(dir, "a.yaml"), "get:\n  parameters: [{in: path, name: id, schema: {type: [integer, 'null'], examples: [12345678]}}]\n")
	traffic, err := Read([]string{filepath.Join(dir, "api.yaml")}, nil, Options{})
	if err != nil {
		t.Fatal(err)
	}
	r, err := readBack(t, traffic)
	if err != nil {
		t.Fatal(err)
	}
	r.wantRequests(t, "GET /a/12345678")
}
