package ci

import "testing"

func TestProjectOf(t *testing.T) {
	env := map[string]string{"GITHUB_TOKEN": "a", "GITLAB_TOKEN": "b", "GITHUB_REPOSITORY": "the/job", "GITHUB_API_URL": "https://git.example.com/api/v3",
		"CI_API_V4_URL": "https://example.com/gitlab/api/v4"}
	for remote, want := range map[string]string{
		"git@github.com:shop/deploy.git":             "https://api.github.com/repos/shop/deploy/pulls",
		"https://user:secret@gitlab.com/a/b/c.git/":  "https://gitlab.com/api/v4/projects/a%2Fb%2Fc/merge_requests",
		"ssh://git@git.example.com:22/shop/deploy":   "https://git.example.com/api/v3/repos/shop/deploy/pulls",
		"https://example.com/gitlab/shop/deploy.git": "https://example.com/gitlab/api/v4/projects/shop%2Fdeploy/merge_requests",
		"git@example.com:gitlab/deploy.git":          "https://example.com/gitlab/api/v4/projects/gitlab%2Fdeploy/merge_requests",
		"/srv/deploy.git":                            "https://git.example.com/api/v3/repos/the/job/pulls",
	} {
		if got, err := ProjectOf(remote, func(name string) (string, bool) { return env[name], true }); err != nil || got.pulls != want {
			t.Errorf("%s: %q, %v", remote, got.pulls, err)
		}
	}
}
