// Package forge stands in for the pull requests of GitHub and the merge requests of GitLab, on loopback. It follows their REST
// APIs as far as Plimsoll uses them: tokens, pages, rate limits, and one open request for a branch. git itself serves the repository.
package forge

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/cgi"
	"net/http/httptest"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

// Kind is GitHub or GitLab.
type Kind string

// The kinds.
const (
	GitHub Kind = "GitHub"
	GitLab Kind = "GitLab"
)

const (
	token = "stand-in-token"
	// strangers is the number of open requests from forks, which come first in a list and fill more than a page.
	strangers = 130
	// limitedEvery: each call with such a number meets the rate limit.
	limitedEvery = 4
)

// Repository is the path to clone.
const Repository = "/shop/deploy.git"

// Pull is a pull request or a merge request.
type Pull struct {
	Number                    int
	Branch, Base, Title, Body string
	Updates                   int
	Closed                    bool
	// commit is the last one before it was closed.
	commit string
}

// Forge has one repository, shop/deploy.
type Forge struct {
	// Env are the variables that lead Plimsoll here.
	Env map[string]string

	kind       Kind
	url, bare  string
	mutex      sync.Mutex
	pulls      []Pull
	calls      int
	refused    int
	laterPages int
}

// Start serves the bare Git repository in a folder until the test ends.
func Start(t testing.TB, kind Kind, bare string) *Forge {
	f := &Forge{kind: kind, bare: bare}
	pulls, edit := "/repos/shop/deploy/pulls", "PATCH "
	if kind == GitLab {
		pulls, edit = "/api/v4/projects/1/merge_requests", "PUT "
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /api/v4/projects/shop%2Fdeploy", f.guarded(func(*http.Request) (int, any) { return http.StatusOK, map[string]int{"id": 1} }))
	mux.HandleFunc("GET "+pulls, f.guarded(f.list))
	mux.HandleFunc("POST "+pulls, f.guarded(f.write))
	mux.HandleFunc(edit+pulls+"/{number}", f.guarded(f.write))
	mux.HandleFunc(Repository+"/", f.serveGit)
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	f.url = server.URL
	f.Env = map[string]string{"GITHUB_API_URL": f.url, "GITHUB_REPOSITORY": "shop/deploy", "GITHUB_TOKEN": token}
	if kind == GitLab {
		f.Env = map[string]string{"GITHUB_API_URL": "", "CI_API_V4_URL": f.url + "/api/v4", "CI_PROJECT_ID": "shop/deploy", "GITLAB_TOKEN": token}
	}
	return f
}

// URL is the address of the API and of Repository.
func (f *Forge) URL() string { return f.url }

// serveGit wants the token as the password.
func (f *Forge) serveGit(w http.ResponseWriter, r *http.Request) {
	if _, password, _ := r.BasicAuth(); password != token {
		w.Header().Set("WWW-Authenticate", "Basic")
		w.WriteHeader(http.StatusUnauthorized)
		return
	}
	backend := cgi.Handler{Root: Repository, Path: "/usr/bin/env", Args: []string{"git", "http-backend"},
		Env: []string{"GIT_PROJECT_ROOT=" + f.bare, "GIT_HTTP_EXPORT_ALL=1", "REMOTE_USER=a"}}
	backend.ServeHTTP(w, r)
}

// Pulls are those that were opened here.
func (f *Forge) Pulls() []Pull {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	return slices.Clone(f.pulls)
}

// Close closes a request, as a reviewer does.
func (f *Forge) Close(number int) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	f.close(&f.pulls[number-1])
}

func (f *Forge) close(p *Pull) {
	commit, _ := exec.Command("git", "-C", f.bare, "rev-parse", "refs/heads/"+p.Branch).Output() // write has found it
	p.Closed, p.commit = true, strings.TrimSpace(string(commit))
}

// Met counts the calls that met the rate limit, and those for a page after the first.
func (f *Forge) Met() (refused, laterPages int) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	return f.refused, f.laterPages
}

func (f *Forge) guarded(handle func(*http.Request) (int, any)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		f.mutex.Lock()
		defer f.mutex.Unlock()
		f.calls++
		status, reply := http.StatusTooManyRequests, any(message("rate limit exceeded"))
		switch {
		case f.kind == GitHub && r.Header.Get("Authorization") != "Bearer "+token, f.kind == GitLab && r.Header.Get("PRIVATE-TOKEN") != token:
			status, reply = http.StatusUnauthorized, message("Bad credentials")
		case f.calls%limitedEvery != 0:
			status, reply = handle(r)
		case f.kind == GitHub:
			status, f.refused = http.StatusForbidden, f.refused+1
			w.Header().Set("X-RateLimit-Remaining", "0")
			w.Header().Set("X-RateLimit-Reset", fmt.Sprint(time.Now().Unix()+1))
		default:
			f.refused++
			w.Header().Set("Retry-After", "1")
		}
		w.WriteHeader(status)
		_ = json.NewEncoder(w).Encode(reply) // the client reports a broken reply
	}
}

func message(text string) map[string]string { return map[string]string{"message": text} }

func (f *Forge) encoded(p Pull, repository int) map[string]any {
	page := fmt.Sprintf("%s/shop/deploy/pull/%d", f.url, p.Number)
	fields := map[string]any{"id": 9000 + p.Number, "title": p.Title, "state": f.stateOf(p)}
	if f.kind == GitLab {
		fields["iid"], fields["web_url"], fields["source_branch"], fields["sha"] = p.Number, page, p.Branch, p.commit
		fields["source_project_id"], fields["target_project_id"], fields["description"] = repository, 1, p.Body
		return fields
	}
	fields["number"], fields["html_url"], fields["body"] = p.Number, page, p.Body
	fields["head"] = map[string]any{"ref": p.Branch, "sha": p.commit, "repo": map[string]int{"id": repository}}
	fields["base"] = map[string]any{"ref": p.Base, "repo": map[string]int{"id": 1}}
	return fields
}

func (f *Forge) stateOf(p Pull) string {
	switch {
	case p.Closed:
		return "closed"
	case f.kind == GitLab:
		return "opened"
	}
	return "open"
}

func (f *Forge) list(r *http.Request) (int, any) {
	query, all := r.URL.Query(), []any{}
	branch := cmp.Or(query.Get("source_branch"), strings.TrimPrefix(query.Get("head"), "shop:"))
	for i := range strangers {
		all = append(all, f.encoded(Pull{Number: 1000 + i, Branch: cmp.Or(branch, "fix"), Base: "main"}, 2+i))
	}
	for _, p := range slices.Backward(f.pulls) {
		if state := query.Get("state"); (branch == "" || branch == p.Branch) && (state == "all" || state == f.stateOf(p)) {
			all = append(all, f.encoded(p, 1))
		}
	}
	size, _ := strconv.Atoi(query.Get("per_page")) // else the default
	page, _ := strconv.Atoi(query.Get("page"))
	if size, page = min(100, cmp.Or(size, 20)), max(1, page); page > 1 {
		f.laterPages++
	}
	return http.StatusOK, all[min(len(all), (page-1)*size):min(len(all), page*size)]
}

func (f *Forge) write(r *http.Request) (int, any) {
	var fields map[string]string
	if err := json.NewDecoder(r.Body).Decode(&fields); err != nil {
		return http.StatusBadRequest, message(err.Error())
	}
	p := Pull{Number: len(f.pulls) + 1, Branch: fields["head"], Base: fields["base"]}
	p.Title, p.Body = fields["title"], fields["body"]
	if f.kind == GitLab {
		p.Branch, p.Base, p.Body = fields["source_branch"], fields["target_branch"], fields["description"]
	}
	if r.Method != http.MethodPost {
		n, _ := strconv.Atoi(r.PathValue("number"))
		if n < 1 || n > len(f.pulls) {
			return http.StatusNotFound, message("Not Found")
		}
		old := &f.pulls[n-1]
		old.Title, old.Body, old.Base = p.Title, cmp.Or(p.Body, old.Body), cmp.Or(p.Base, old.Base)
		old.Updates++
		if f.kind == GitHub && fields["state"] == "closed" || f.kind == GitLab && fields["state_event"] == "close" {
			f.close(old)
		}
		return http.StatusOK, f.encoded(*old, 1)
	}
	ahead, err := exec.Command("git", "-C", f.bare, "rev-list", "refs/heads/"+p.Base+"..refs/heads/"+p.Branch).Output()
	switch {
	case err != nil || len(ahead) == 0 || p.Title == "" || len(p.Body) > 65536:
		return http.StatusUnprocessableEntity, message("Validation Failed")
	case slices.ContainsFunc(f.pulls, func(o Pull) bool { return o.Branch == p.Branch && !o.Closed }):
		return http.StatusUnprocessableEntity, message("A pull request already exists")
	}
	f.pulls = append(f.pulls, p)
	return http.StatusCreated, f.encoded(p, 1)
}
