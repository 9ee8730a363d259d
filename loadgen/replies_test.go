package loadgen

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/scenarios"
)

// moody answers by path, and repeats the credentials that it got.
func moody(w http.ResponseWriter, r *http.Request) {
	switch r.URL.Path {
	case "/old":
		w.Header().Set("Location", "/login?for="+strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "))
		w.WriteHeader(http.StatusMultipleChoices) // which is not followed
	case "/closed":
		w.WriteHeader(http.StatusUnauthorized)
		fmt.Fprintf(w, "no access for %s\n%s", r.Header.Get("Authorization"), strings.Repeat("x", 1000))
	}
}

func TestRepliesAreCounted(t *testing.T) {
	check := func(t *testing.T, plan Plan) {
		plan.Traffic.Hits = nil
		for _, path := range []string{"/", "/old", "/closed"} {
			plan.Traffic.Hits = append(plan.Traffic.Hits, scenarios.Hit{Name: path, Weight: 1, Path: path,
				Headers: []scenarios.Variable{{Name: "Authorization", Value: scenarios.NewSecret("Bearer hunter2"), Marked: true}}})
		}
		quoted := quotesOf(&plan)
		r, err := Run(t.Context(), plan)
		if err != nil {
			t.Fatal(err)
		}
		for i, want := range []struct {
			status       int
			reply, quote string
		}{
			{200, "", ""},
			{300, "300 to /login", "300 to /login?for=(secret)"},
			{401, "401", "401 no access for (secret) " + strings.Repeat("x", 171)},
		} {
			k := r.Kinds[i]
			if got := quoted.of(k.Name); got != want.quote {
				t.Errorf("%s: the quote is %q, want %q", k.Name, got, want.quote)
			}
			if n := sumOf(k.Outcomes) - k.Outcomes[Late]; len(k.Statuses) != 1 || k.Statuses[want.status] != n || n == 0 {
				t.Errorf("%s: %d requests, replies %v, want all %d", k.Name, n, k.Statuses, want.status)
			}
			if got := k.Unexpected; (got == nil) != (want.reply == "") || got != nil && got.String() != want.reply {
				t.Errorf("%s: first unexpected reply %q, want %q", k.Name, got, want.reply)
			}
		}
		if r.Errors[UnexpectedStatus] == "" {
			t.Error("unexpected_status has no first error")
		}
	}
	forEngines(t, func(t *testing.T, choose func(*Plan)) {
		server := httptest.NewServer(http.HandlerFunc(moody))
		defer server.Close()
		plan := planFor(server.URL, 100, 300*time.Millisecond)
		choose(&plan)
		check(t, plan)
	})
	t.Run("HTTP/2", func(t *testing.T) {
		url, _ := h2cServer(t, moody)
		check(t, http2Plan(url))
	})
}

func TestGRPCRepliesAreCounted(t *testing.T) {
	r, err := Run(t.Context(), grpcPlan("http://"+grpcServer(t, true), "unknown"))
	if err != nil {
		t.Fatal(err)
	}
	k := r.Kinds[0]
	if len(k.Statuses) != 1 || k.Statuses[int(codes.NotFound)] == 0 || fmt.Sprint(k.Unexpected) != "5 NOT_FOUND" {
		t.Errorf("replies %v, the first is %v", k.Statuses, k.Unexpected)
	}
}

func TestCompressedRepliesAreRead(t *testing.T) {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	for i := range 100 {
		fmt.Fprintf(w, "error %d, ", i)
	}
	_ = w.Close()
	body := replyBody{bytes: packed.Bytes()[:keptBody]}
	if got := body.beginning(nil); !strings.HasPrefix(got, "error 0, error 1, ") {
		t.Errorf("%q", got)
	}
}

func TestSecretsAreCutOut(t *testing.T) {
	secrets := redact.New([]string{"abcdefghij", "abcd"})
	for text, want := range map[string]string{
		"a=abcdefghij b=abcd": "a=(secret) b=(secret)",
		"token abcdefg":       "token (secret)", // cut off by the end of what is kept
		"token abc":           "token abc",
		"caf\xc3":             "caf",
		"\xff.":               "?.",
	} {
		if got := without(secrets, text); got != want {
			t.Errorf("%q becomes %q, want %q", text, got, want)
		}
	}
}
