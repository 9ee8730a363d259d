package recorded

import (
	"fmt"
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
	r.wantNotes(t, "3 of 7 calls are left out: they may change something", "made-up values where the file has none: id")
}

func TestSwagger(t *testing.T) {
	r := initFrom(t, Options{Writes: true}, `{"basePath": "/api", "definitions": {"Item": {"properties": {"n": {"type": "integer", "example": 7}}}},
		"paths": {"/items/{id}": {"put": {"consumes": ["application/json"], "parameters": [{"in": "path", "name": "id", "type": "string", "x-example": "a1"},
		{"in": "body", "name": "b", "schema": {"$ref": "#/definitions/Item"}}]}}}, "swagger": 2.0}`)
	if s := r.sent(t)[0]; s.request != "PUT /api/items/a1" || s.body != `{"n":7}` || r.AssumedPath {
		t.Errorf("%+v", s)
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

func TestAnIDIsSpreadOverItsRange(t *testing.T) {
	const tickets = "{type: integer, minimum: 1, maximum: 20000}"
	for _, c := range []struct{ path, parameter, want string }{
		{"/t/{id}", "in: path, name: id, schema: " + tickets, "/t/[1..20000]"},
		{"/t/{id}", "in: path, name: id, example: 7, schema: " + tickets, "/t/[1..20000]"},
		{"/t/{id}.json", "in: path, name: id, schema: " + tickets, "/t/[1..20000].json"},
		{"/t", "in: query, name: ticketId, required: true, schema: " + tickets, "/t?ticketId=[1..20000]"},
		{"/t?a=b", "in: query, name: id, required: true, schema: " + tickets, "/t?a=b&id=[1..20000]"},
		{"/t/{n}", "in: path, name: n, schema: {type: integer, maximum: 9}", "/t/[1..9]"},
		{"/t/{n}", "in: path, name: n, schema: {type: integer, exclusiveMinimum: 2, exclusiveMaximum: 9}", "/t/[3..8]"},
		{"/t/{n}", "in: path, name: n, schema: {type: integer, minimum: 2, exclusiveMinimum: true, maximum: 9}",
			"/t/[3..9]"},
		// These are no ranges of IDs.
		{"/t", "in: query, name: limit, required: true, example: 7, schema: " + tickets, "/t?limit=7"},
		{"/t/{id}", "in: path, name: id, example: 7, schema: {type: integer, maximum: 2147483647}", "/t/7"},
		{"/t/{id}", "in: path, name: id, schema: {type: integer, maximum: 9, enum: [4, 6]}", "/t/4"},
	} {
		const document = "openapi: 3.1.0\npaths:\n  '%s': {get: {parameters: [{%s}]}}\n"
		initFrom(t, Options{}, fmt.Sprintf(document, c.path, c.parameter)).wantRequests(t, "GET "+c.want)
	}
}
