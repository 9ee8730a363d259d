package main

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
)

func TestLoadUploadsAForm(t *testing.T) {
	const content = "\x00{{.hit}}\r\n"
	path := filepath.Join(t.TempDir(), "scan.bin")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	var uploaded atomic.Value
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		file, header, err := r.FormFile("scan")
		if err != nil {
			uploaded.Store(err.Error())
			return
		}
		got, err := io.ReadAll(file)
		uploaded.Store(fmt.Sprintln(r.Method, strings.TrimRight(r.FormValue("title"), "0123456789"), header.Filename,
			header.Header.Get("Content-Type"), string(got) == content, err))
	}))
	defer server.Close()
	plimsoll(t, nil, "load", "--rate", "50", "--duration", "300ms", "--slo", "hit p50 < 5s",
		"-F", "title=a;b{{.hit}}", "-F", "scan=@"+path+";type=image/png;filename=a.png", server.URL)
	if got, want := uploaded.Load(), "POST a;b a.png image/png true <nil>\n"; got != want {
		t.Errorf("the server got %q, want %q", got, want)
	}
	for want, args := range map[string][]string{
		"NAME=VALUE":           {"-F", "title", server.URL},
		"remove --data":        {"-F", "a=b", "-d", "c", server.URL},
		"missing.png":          {"-F", "a=@missing.png", server.URL},
		"no request is called": {"--slo", "checkout p99 < 1s", server.URL},
		"traffic.command":      {strings.Replace(server.URL, "http", "ws", 1)},
	} {
		got := plimsoll(t, nil, append([]string{"load"}, args...)...)
		if got.Code != 2 || !strings.Contains(got.Err, want) {
			t.Errorf("%v: %+v, want %q", args, got, want)
		}
	}
}
