package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// The log is beside the summary, and the library of the format reads it.
func TestLoadHDRLog(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer server.Close()
	file := filepath.Join(t.TempDir(), "load.hlog")
	got := plimsoll(t, nil, "load", "--rate", "100", "--duration", "200ms", "--hdr-log", file, server.URL)
	if !strings.Contains(got.Out, "p99") {
		t.Errorf("no summary: %+v", got)
	}
	written, err := os.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	defer written.Close()
	first, err := hdrhistogram.NewHistogramLogReader(written).NextIntervalHistogram()
	if err != nil || first == nil || first.Tag() != "response" || first.TotalCount() == 0 {
		t.Errorf("the log begins with %v, %v; want response times", first, err)
	}
	bad := plimsoll(t, nil, "load", "--rate", "100", "--duration", "100ms", "--hdr-log", t.TempDir(), server.URL)
	if bad.Code != 3 || !strings.Contains(bad.Err, "--hdr-log") || !strings.Contains(bad.Out, "p99") {
		t.Errorf("a log that cannot be written: %+v", bad)
	}
}

// A result that cannot be written costs no summary.
func TestLoadOutputUnwritable(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer server.Close()
	got := plimsoll(t, nil, "load", "--rate", "100", "--duration", "100ms", "-o", t.TempDir(), server.URL)
	if got.Code != 3 || !strings.Contains(got.Err, "write the result") || !strings.Contains(got.Out, "p99") {
		t.Errorf("%+v", got)
	}
}

// One line is enough for a hit with headers and a body, as with hey or curl.
func TestLoadQuickHit(t *testing.T) {
	file := filepath.Join(t.TempDir(), "body.json")
	if err := os.WriteFile(file, []byte(`{"user": "u{{.hit}}"}`), 0o600); err != nil {
		t.Fatal(err)
	}
	type hit struct{ method, path, kind, token, body string }
	for name, test := range map[string]struct {
		args []string
		want hit
	}{
		"plain":    {nil, hit{method: "GET", path: "/a?b=c"}},
		"form":     {[]string{"-d", "a=b"}, hit{"POST", "/a?b=c", "application/x-www-form-urlencoded", "", "a=b"}},
		"file":     {[]string{"-X", "PUT", "-H", "Authorization: Bearer x", "-d", "@" + file}, hit{"PUT", "/a?b=c", "application/json", "Bearer x", `{"user": "u0"}`}},
		"twice":    {[]string{"-d", "a=1", "--data-binary", "b={{2}}", "-d", "c=3"}, hit{"POST", "/a?b=c", "application/x-www-form-urlencoded", "", "a=1&b={{2}}&c=3"}},
		"as it is": {[]string{"--data-binary", "@" + file}, hit{"POST", "/a?b=c", "application/json", "", `{"user": "u{{.hit}}"}`}},
		"typed":    {[]string{"-d", "{}", "-H", "content-type: text/x"}, hit{"POST", "/a?b=c", "text/x", "", "{}"}},
		"http/2":   {[]string{"--protocol", "http/2", "--insecure", "--timeout", "5s"}, hit{method: "GET", path: "/a?b=c"}},
	} {
		t.Run(name, func(t *testing.T) {
			got := make(chan hit, 1000)
			server := httptest.NewUnstartedServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				body, _ := io.ReadAll(r.Body)
				got <- hit{r.Method, r.RequestURI, r.Header.Get("Content-Type"), r.Header.Get("Authorization"), string(body)}
			}))
			server.EnableHTTP2 = true
			if name == "http/2" {
				server.StartTLS()
			} else {
				server.Start()
			}
			defer server.Close()
			address := strings.TrimPrefix(server.URL, "http://") + "/a?b=c"
			run := plimsoll(t, nil, append([]string{"load", "--duration", "100ms", address}, test.args...)...)
			if run.Code != 0 && run.Code != 3 || len(got) == 0 { // 3: a busy machine makes hits late
				t.Fatalf("%+v", run)
			}
			one := <-got
			one.body = regexp.MustCompile(`u\d+`).ReplaceAllString(one.body, "u0") // hits may arrive in another order
			if one != test.want {
				t.Errorf("sent %+v, want %+v", one, test.want)
			}
		})
	}
}

// Each mistake is named, with what is allowed, before anything is sent. Secrets are not repeated.
func TestLoadUsage(t *testing.T) {
	const url = "http://127.0.0.1:1/"
	for says, args := range map[string][]string{
		"--rate":                              {"--rate", "Inf", url},
		"--timeout: 0s given":                 {"--timeout", "0", url},
		"--duration is for a load without":    {"-f", "testdata/simulated.yaml", "--duration", "5s", url},
		"--header is for a load without":      {"-f", "testdata/simulated.yaml", "-H", "A: b", url},
		"allowed: http/1.1, http/2, grpc":     {"--protocol", "h2", url},
		`"Authorization" has no colon`:        {"-H", "Authorization hunter2", url},
		`"GE T" is not an HTTP method`:        {"-X", "GE T", url},
		"--data-binary sends a body as it is": {"-d", "Hello {{name}}", url},
		"--data: open ":                       {"-d", "@no-such-file", url},
		"/package.Service/Method":             {"--protocol", "grpc", url},
		"begin with http:// or https://":      {"ftp://127.0.0.1/"},
		"user or password":                    {"http://me:hunter2@127.0.0.1:1/"},
	} {
		got := plimsoll(t, nil, append([]string{"load"}, args...)...)
		if got.Code != 2 || !strings.Contains(got.Err, says) || strings.Contains(got.Err, "hunter2") {
			t.Errorf("%v: want %q, got %+v", args, says, got)
		}
	}
}
