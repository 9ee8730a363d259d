package ci

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"strings"
	"time"
)

// Project is a repository on GitHub or GitLab that takes pull requests.
type Project struct {
	api
	onGitLab bool
	pulls    string
}

// scpLike is git@host:path.
var scpLike = regexp.MustCompile(`^(?:[^/@]+@)?([^/:]{2,}):([^/].*)$`)

// ProjectOf finds the API for the address of a Git remote. github.com and gitlab.com are known by their names; for another
// server, or a remote that is a folder, the variables of a CI job say where it is.
func ProjectOf(remote string, lookupEnv func(string) (string, bool)) (Project, error) {
	env := func(name string) string { value, _ := lookupEnv(name); return value }
	var server, path string
	if m := scpLike.FindStringSubmatch(remote); m != nil {
		server, path = m[1], m[2]
	} else if u, err := url.Parse(remote); err == nil && u.Host != "" {
		server, path = u.Hostname(), u.Path
	}
	path = strings.TrimSuffix(strings.Trim(path, "/"), ".git")
	hub, lab := env("GITHUB_API_URL"), env("CI_API_V4_URL")
	switch server {
	case "github.com", "ssh.github.com":
		hub, lab = "https://api.github.com", ""
	case "gitlab.com", "altssh.gitlab.com":
		hub, lab = "", "https://gitlab.com/api/v4"
	}
	if u, err := url.Parse(lab); err == nil && server != "" && u.Hostname() == server {
		if hub = ""; strings.HasPrefix(remote, "http") { // GitLab may live under a path, which is no part of a project's
			path = strings.TrimPrefix(path, strings.TrimSuffix(strings.Trim(u.Path, "/"), "api/v4"))
		}
	}
	switch {
	case hub != "" && cmp.Or(path, env("GITHUB_REPOSITORY")) != "":
		token := cmp.Or(env("GITHUB_TOKEN"), env("GH_TOKEN"))
		if token == "" {
			return Project{}, errors.New("set GITHUB_TOKEN to a token that may write pull requests")
		}
		return Project{gitHub(token), false, strings.TrimSuffix(hub, "/") + "/repos/" + cmp.Or(path, env("GITHUB_REPOSITORY")) + "/pulls"}, nil
	case lab != "" && cmp.Or(path, env("CI_PROJECT_ID")) != "":
		if env("GITLAB_TOKEN") == "" {
			return Project{}, errors.New("set GITLAB_TOKEN to a token with the scope api")
		}
		return Project{gitLab(env("GITLAB_TOKEN")), true,
			strings.TrimSuffix(lab, "/") + "/projects/" + url.PathEscape(cmp.Or(path, env("CI_PROJECT_ID"))) + "/merge_requests"}, nil
	}
	return Project{}, fmt.Errorf("the remote is on %s, whose API is not known; set GITHUB_API_URL or CI_API_V4_URL, "+
		"and for a folder also GITHUB_REPOSITORY or CI_PROJECT_ID", cmp.Or(server, "this machine"))
}

// PullRequest asks to merge Branch into Base. Body is Markdown.
type PullRequest struct{ Branch, Base, Title, Body string }

// pull is a pull request of GitHub, or a merge request of GitLab.
type pull struct {
	Number   json.Number `json:"number"`
	URL      string      `json:"html_url"`
	Head     side        `json:"head"`
	Base     side        `json:"base"`
	Title    string      `json:"title"`
	State    string      `json:"state"`
	Body     string      `json:"body"`
	MergedAt string      `json:"merged_at"`

	IID           json.Number `json:"iid"`
	SHA           string      `json:"sha"`
	Description   string      `json:"description"`
	WebURL        string      `json:"web_url"`
	SourceBranch  string      `json:"source_branch"`
	SourceProject json.Number `json:"source_project_id"`
	TargetProject json.Number `json:"target_project_id"`
}

type side struct {
	Ref  string `json:"ref"`
	SHA  string `json:"sha"`
	Repo struct {
		ID json.Number `json:"id"`
	} `json:"repo"`
}

// isFrom is false of a fork's branch with the same name.
func (p pull) isFrom(branch string) bool {
	return cmp.Or(p.Head.Ref, p.SourceBranch) == branch && p.Head.Repo == p.Base.Repo && p.SourceProject == p.TargetProject
}

// Pull is a pull request that exists.
type Pull struct {
	Page, Title, Body string
	// Commit is its last one; empty if the host does not say.
	Commit       string
	Open, Merged bool

	number string
}

const (
	// pullsTime limits all calls for one step, with the pauses of a rate limit.
	pullsTime = 10 * time.Minute
	// longestOnGitLab is a little below the 1,048,576 characters that it allows a description.
	longestOnGitLab = 1_000_000
)

var commitID = regexp.MustCompile(`^[0-9a-f]{40,64}$`)

// Pulls are those from a branch in any state, the newest first.
func (r Project) Pulls(ctx context.Context, branch string) (all []Pull, err error) {
	ctx, cancel := context.WithTimeout(ctx, pullsTime)
	defer cancel()
	if r, err = r.resolved(ctx); err != nil {
		return nil, err
	}
	filter := "source_branch=" + url.QueryEscape(branch)
	if !r.onGitLab {
		owner := path.Base(path.Dir(path.Dir(r.pulls))) // of …/OWNER/NAME/pulls
		filter = "head=" + url.QueryEscape(owner+":"+branch)
	}
	found, err := matching(ctx, r.api, r.pulls+"?state=all&"+filter+"&", func(p pull) bool { return p.isFrom(branch) })
	if err != nil {
		return nil, fmt.Errorf("read the pull requests: %w", err)
	}
	for _, p := range found {
		all = append(all, Pull{
			Page:   cmp.Or(p.URL, p.WebURL),
			Title:  p.Title,
			Commit: commitID.FindString(cmp.Or(p.Head.SHA, p.SHA)),
			Open:   p.State != "closed" && p.State != "merged",
			Merged: p.State == "merged" || p.MergedAt != "",
			Body:   cmp.Or(p.Body, p.Description),
			number: cmp.Or(p.Number, p.IID).String(),
		})
	}
	return all, nil
}

// Close closes a pull request, and gives it a new title.
func (r Project) Close(ctx context.Context, p Pull, title string) error {
	ctx, cancel := context.WithTimeout(ctx, pullsTime)
	defer cancel()
	r, err := r.resolved(ctx)
	if err != nil {
		return err
	}
	edit, fields := http.MethodPatch, map[string]string{"title": title, "state": "closed"}
	if r.onGitLab {
		edit, fields = http.MethodPut, map[string]string{"title": title, "state_event": "close"}
	}
	if _, err := r.call(ctx, edit, r.pulls+"/"+p.number, fields, nil); err != nil {
		return fmt.Errorf("close the pull request: %w", err)
	}
	return nil
}

// resolved names a project on GitLab by its number: one that was moved takes no writes under its old path.
func (r Project) resolved(ctx context.Context) (Project, error) {
	if !r.onGitLab {
		return r, nil
	}
	var project struct{ ID int64 }
	if _, err := r.call(ctx, http.MethodGet, strings.TrimSuffix(r.pulls, "/merge_requests"), nil, &project); err != nil {
		return r, fmt.Errorf("read the project: %w", err)
	}
	server, _, _ := strings.CutLast(r.pulls, "/projects/")
	r.pulls = fmt.Sprintf("%s/projects/%d/merge_requests", server, project.ID)
	return r, nil
}

// Propose opens the pull request, or updates the one that is open for its branch. It returns the address of its page.
func (r Project) Propose(ctx context.Context, p PullRequest) (page string, updated bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, pullsTime)
	defer cancel()
	if r, err = r.resolved(ctx); err != nil {
		return "", false, err
	}
	body := shortened(asText(p.Body), longestComment)
	query, edit, branchKey := "?state=open&", http.MethodPatch, "head"
	fields := map[string]string{"title": p.Title, "body": body, "base": p.Base}
	if r.onGitLab {
		body = shortened(asText(p.Body), longestOnGitLab)
		query, edit, branchKey = "?state=opened&source_branch="+url.QueryEscape(p.Branch)+"&", http.MethodPut, "source_branch"
		fields = map[string]string{"title": p.Title, "description": body, "target_branch": p.Base}
	}
	all, err := matching(ctx, r.api, r.pulls+query, func(o pull) bool { return o.isFrom(p.Branch) })
	if err != nil {
		return "", false, fmt.Errorf("read the pull requests: %w", err)
	}
	open := cmp.Or(all...)
	number := cmp.Or(open.Number, open.IID).String()
	if number != "" {
		_, err = r.call(ctx, edit, r.pulls+"/"+number, fields, &open)
	} else {
		fields[branchKey] = p.Branch
		_, err = r.call(ctx, http.MethodPost, r.pulls, fields, &open)
	}
	if err != nil {
		return "", false, fmt.Errorf("write the pull request: %w", err)
	}
	return cmp.Or(open.URL, open.WebURL), number != "", nil
}
