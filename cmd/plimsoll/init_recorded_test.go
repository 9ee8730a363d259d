package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"testing"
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
	from := []string{"init", "--from", "A.har", "--from", "B.har", server.URL, "-o", "s.yaml"}
	if r := plimsoll(t, nil, from...); r.Code != 0 || !strings.Contains(r.Err, "2 of 2 calls") || !strings.Contains(r.Err, "personal data") {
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
	r := plimsoll(t, nil, "load", "-f", "short.yaml") // too short for its SLOs
	for _, name := range []string{"A", "B"} {
		want := strings.ReplaceAll("/notes?q=a+@%26 multipart/form-data; boundary=@ --@\r\n\r\n{{@}}\r\n--@--\r\n", "@", name)
		if _, sent := got.Load(want); !sent {
			t.Errorf("%q was not sent: %+v", want, r)
		}
	}

	// The data file is still there, so nothing is written.
	if err := os.Remove("s.yaml"); err != nil {
		t.Fatal(err)
	}
	if r := plimsoll(t, nil, from...); r.Code != 2 || !strings.Contains(r.Err, "s-post-notes.jsonl exists") || notThere("s.yaml") != nil {
		t.Errorf("%+v", r)
	}
}
