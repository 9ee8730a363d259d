package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/plimsoll/plimsoll/test/support/staged"
)

// What init writes of two HAR files is what load sends, to the byte.
func TestInitFromThenLoad(t *testing.T) {
	var got sync.Map
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		got.Store(r.RequestURI+" "+r.Header.Get("Content-Type")+" "+string(body), true)
	}))
	defer server.Close()
	t.Chdir(t.TempDir())
	for _, name := range []string{"A", "B"} {
		har := `{"log": {"entries": [{"request": {"method": "POST", "url": "http://shop.test/notes?q=a+@%26", "postData":
			{"mimeType": "multipart/form-data; boundary=@", "text": "--@\r\n\r\n{{@}}\r\n--@--\r\n"}}, "response": {"status": 200}}]}}`
		if err := os.WriteFile(name+".har", []byte(strings.ReplaceAll(har, "@", name)), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	from := []string{"init", "--from", "A.har", "--from", "B.har", "--writes", server.URL, "-o", "s.yaml"}
	r := plimsoll(t, nil, from...)
	if r.Code != 0 || !strings.Contains(r.Err, "2 of 2 calls") || !strings.Contains(r.Err, "which Git ignores") {
		t.Fatalf("%+v", r)
	}
	text, err := os.ReadFile("s.yaml")
	if err == nil {
		err = os.WriteFile("short.yaml", []byte(strings.NewReplacer("for: 20s", "for: 1s", "warmup: 5s", "warmup: 0s").Replace(string(text))), 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	if r := plimsoll(t, nil, "validate", "s.yaml"); r.Code != 0 || r.Err != "" {
		t.Errorf("%+v", r)
	}
	r = plimsoll(t, nil, "load", "-f", "short.yaml") // too short for its SLOs
	for _, name := range []string{"A", "B"} {
		want := strings.ReplaceAll("/notes?q=a+@%26 multipart/form-data; boundary=@ --@\r\n\r\n{{@}}\r\n--@--\r\n", "@", name)
		if _, sent := got.Load(want); !sent {
			t.Errorf("%q was not sent: %+v", want, r)
		}
	}

	// The data file is still there, and stays as it is.
	if err := os.Remove("s.yaml"); err != nil {
		t.Fatal(err)
	}
	r = plimsoll(t, nil, from...)
	if data, _ := filepath.Glob("plimsoll-recorded/*.jsonl"); r.Code != 0 || len(data) != 2 {
		t.Errorf("the data files are %q after %+v", data, r)
	}
}

func TestTheRecordedHostIsNoTarget(t *testing.T) {
	t.Chdir(t.TempDir())
	const har = `{"log": {"entries": [{"request": {"method": "GET", "url": "http://127.0.0.1:1/"}}]}}`
	for name, recording := range map[string]string{
		"HAR":     har,
		"log":     `10.0.0.1 - - [02/Mar/2026:10:00:00 +0000] "GET http://127.0.0.1:1/ HTTP/1.1" 200 5`,
		"curl":    "curl http://127.0.0.1:1/",
		"OpenAPI": "openapi: 3.0.0\nservers: [{url: 'http://127.0.0.1:1'}]\npaths: {/: {get: {}}}",
	} {
		r := plimsoll(t, nil, "init", "--from", saveFile(t, name, recording), "-o", "s.yaml")
		if r.Code != 2 || !strings.Contains(r.Err, "needs a target") || notThere("s.yaml") != nil {
			t.Errorf("%s: %+v", name, r)
		}
	}
}

// A job and a fresh clone have only what Git has.
func TestWhoLacksRecordedValuesLearnsTheRemedy(t *testing.T) {
	inServiceFolder(t)
	staged.Files(t, ".")
	if r := plimsoll(t, nil, "init", "--from", "curl shop.test/orders/7", "-o", "s.yaml", "--", "./api"); r.Code != 0 {
		t.Fatalf("%+v", r)
	}
	wantRemedy := func(args ...string) {
		t.Helper()
		if r := plimsoll(t, nil, args...); r.Code != 2 || !strings.Contains(r.Err, "put made-up values") {
			t.Errorf("%q: %+v", args, r)
		}
	}
	onRunner := []string{"init", "--ci", "github", "-f", "s.yaml", "--install-from", "p.tar.gz", "--", "make"}
	wantRemedy(onRunner...)
	wantRemedy("init", "--ci", "github", "api.yaml", "-f", "s.yaml")
	if err := os.RemoveAll("plimsoll-recorded"); err != nil {
		t.Fatal(err)
	}
	wantRemedy("validate", "s.yaml")

	text, err := os.ReadFile("s.yaml")
	if err != nil {
		t.Fatal(err)
	}
	saveFile(t, "s.yaml", strings.ReplaceAll(string(text), "plimsoll-recorded/", ""))
	saveFile(t, "s-orders-id.csv", "id\n1\n")
	for _, args := range [][]string{onRunner, {"validate", "s.yaml"}} {
		if r := plimsoll(t, nil, args...); r.Code != 0 {
			t.Errorf("%q with made-up values: %+v", args, r)
		}
	}
}
