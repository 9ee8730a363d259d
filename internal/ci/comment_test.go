package ci

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
)

// host is a stand-in for the comments of one pull request or merge request: what was said before, and each call.
type host struct {
	comments []map[string]any
	calls    []string
	token    string
	// limited is how many calls it refuses for their rate.
	limited int
}

func (h *host) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h.calls = append(h.calls, r.Method+" "+r.URL.Path)
	if r.Header.Get("Authorization")+r.Header.Get("PRIVATE-TOKEN") != h.token {
		http.Error(w, `{"message": "no access"}`, http.StatusForbidden)
		return
	}
	if h.limited > 0 {
		h.limited--
		w.Header().Set("Retry-After", "0")
		http.Error(w, `{"message": "secondary rate limit"}`, http.StatusForbidden)
		return
	}
	var sent struct{ Body string }
	switch r.Method {
	case http.MethodGet:
		var page int
		fmt.Sscan(r.FormValue("page"), &page) //nolint:errcheck // 0 fails below
		rest := h.comments[min(len(h.comments), 100*(page-1)):]
		if len(rest) > 100 { // GitLab hides some after paging
			w.Header().Set("Link", `<next>; rel="next"`)
			rest = rest[1:100]
		}
		_ = json.NewEncoder(w).Encode(rest)
		return
	case http.MethodPost:
		_ = json.NewDecoder(r.Body).Decode(&sent)
		h.comments = append(h.comments, map[string]any{"id": 9007199254740993 + len(h.comments), "body": sent.Body})
		w.WriteHeader(http.StatusCreated)
	case http.MethodPatch, http.MethodPut:
		_ = json.NewDecoder(r.Body).Decode(&sent)
		for _, c := range h.comments {
			if strings.HasSuffix(r.URL.Path, "/"+fmt.Sprint(c["id"])) {
				if c["author"] != nil {
					http.Error(w, `{"message": "403 Forbidden"}`, http.StatusForbidden)
					return
				}
				c["body"] = sent.Body
			}
		}
	}
	_, _ = w.Write([]byte("{}"))
}

// The second comment of a job replaces its first, also behind a hundred others; another job has its own.
func TestCommentIsUpdated(t *testing.T) {
	for name, c := range map[string]struct {
		token string
		env   map[string]string
		calls []string
	}{
		"github": {"Bearer t", map[string]string{"GITHUB_REF": "refs/pull/7/merge", "GITHUB_REPOSITORY": "o/r", "GITHUB_TOKEN": "t", "GITHUB_JOB": "limits"},
			[]string{"POST /repos/o/r/issues/7/comments", "PATCH /repos/o/r/issues/comments/9007199254741113"}},
		"gitlab": {"t", map[string]string{"CI_MERGE_REQUEST_IID": "7", "CI_PROJECT_ID": "44", "CI_MERGE_REQUEST_PROJECT_ID": "3", "GITLAB_TOKEN": "t", "CI_JOB_NAME": "limits"},
			[]string{"POST /projects/3/merge_requests/7/notes", "PUT /projects/3/merge_requests/7/notes/9007199254741113"}},
	} {
		t.Run(name, func(t *testing.T) {
			h := &host{token: c.token}
			for i := range 120 {
				h.comments = append(h.comments, map[string]any{"id": i, "body": "somebody quotes <!-- plimsoll limits -->"})
			}
			server := httptest.NewServer(h)
			defer server.Close()
			env := func(name string) (string, bool) {
				if strings.HasSuffix(name, "_URL") {
					return server.URL, true
				}
				value, ok := c.env[name]
				return value, ok
			}
			if err := Comment(t.Context(), env, "", "writes nothing, as there is no comment yet", false); err != nil {
				t.Fatal(err)
			}
			for _, text := range []string{"first", "second"} {
				if err := Comment(t.Context(), env, "", text, true); err != nil {
					t.Fatal(err)
				}
			}
			writes := slices.DeleteFunc(h.calls, func(call string) bool { return strings.HasPrefix(call, "GET ") })
			if !slices.Equal(writes, c.calls) {
				t.Errorf("%q, want %q", writes, c.calls)
			}
			if text := fmt.Sprint(h.comments[120]["body"]); len(h.comments) != 121 || !strings.Contains(text, "\nsecond\n") || strings.Contains(text, "first") {
				t.Errorf("%d comments, the last %q", len(h.comments), text)
			}
			c.env["GITHUB_JOB"], c.env["CI_JOB_NAME"] = "other", "other"
			if err := Comment(t.Context(), env, "", "of another job", true); err != nil || len(h.comments) != 122 {
				t.Errorf("another job: %d comments, %v", len(h.comments), err)
			}
			h.limited = 2
			if err := Comment(t.Context(), env, "web", strings.Repeat("a long report\n", 9000), true); err != nil || len(h.comments) != 123 {
				t.Fatalf("another key, after a rate limit: %d comments, %v", len(h.comments), err)
			}
			if text := fmt.Sprint(h.comments[122]["body"]); len(text) > 65536 || !strings.Contains(text, "cut short") || !strings.Contains(text, "[Report and log]") {
				t.Errorf("a long comment has %d bytes", len(text))
			}
			h.limited = 3
			if err := Comment(t.Context(), env, "web", "again", true); err == nil || !strings.Contains(err.Error(), "rate limit") {
				t.Errorf("a rate limit that lasts: %v", err)
			}
			h.token = "another"
			if err := Comment(t.Context(), env, "", "third", true); err == nil || !strings.Contains(err.Error(), "403") {
				t.Errorf("without access: %v", err)
			}
		})
	}
	if err := Comment(t.Context(), func(string) (string, bool) { return "", false }, "", "", true); !errors.Is(err, ErrNoChange) {
		t.Errorf("outside of a pipeline: %v", err)
	}
}

func TestShortenedClosesItsCodeBlock(t *testing.T) {
	text := "```\nfirst\n```\n````yaml\n```\n" + strings.Repeat("line\n", 100) + "````"
	if got := shortened(text, 120); len(got) > 120 || !strings.Contains(got, "line\n````\n\nThis comment is cut short") {
		t.Errorf("%q", got)
	}
}

func TestCommentOnGitLab(t *testing.T) {
	h := &host{token: "t", comments: []map[string]any{{"id": 1, "author": "another bot", "body": markOf("limits", "")}}}
	server := httptest.NewServer(h)
	defer server.Close()
	env := map[string]string{"CI_API_V4_URL": server.URL, "CI_MERGE_REQUEST_IID": "7", "CI_PROJECT_ID": "3", "GITLAB_TOKEN": "t", "CI_JOB_NAME": "limits"}
	for range 2 {
		if err := Comment(t.Context(), func(name string) (string, bool) { return env[name], true }, "", "/close\nGET /a\n\r/merge", true); err != nil {
			t.Fatal(err)
		}
	}
	if text := fmt.Sprint(h.comments[len(h.comments)-1]["body"]); len(h.comments) != 2 || !strings.Contains(text, "\n&#47;close\nGET /a\n&#47;merge") {
		t.Errorf("%d comments, the last %q", len(h.comments), text)
	}
}

func TestADiffStaysAsItIsAndNoLineIsAQuickAction(t *testing.T) {
	const diff = "````diff\n--- a/web.yaml\n             /app/start\n /close\n ```\n-\t/a\n+/b\n````\n"
	for markdown, want := range map[string]string{
		diff:                        diff,
		diff + "/merge":             diff + "&#47;merge",
		"```\n/close\n```\n/close":  "```\n /close\n```\n&#47;close",
		"```\nnever closed\n\r/ban": "```\nnever closed\n /ban",
	} {
		if got := asText(markdown); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestSecondaryRateLimitWithoutHeaders(t *testing.T) {
	if _, limited := rateLimit(&http.Response{StatusCode: http.StatusForbidden}, []byte("You have exceeded a secondary rate limit")); !limited {
		t.Error("the call is not repeated")
	}
}
