package ci

import (
	"fmt"
	"slices"
	"strings"
)

// NextSteps returns the numbered list of what the user has to do before the job can pass and block a merge. It names
// each secret and each required check.
func (r Release) NextSteps(host string) string {
	inCluster := r.KindNamespace == ""
	secrets := slices.Clone(r.Secrets)
	if inCluster {
		kubeconfig := `KUBECONFIG, with the role "edit" in the namespace of the test (docs/ci.md#the-credential)`
		if host == "gitlab" {
			kubeconfig += ", of the type File"
		}
		secrets = slices.Insert(secrets, 0, kubeconfig)
	}
	if r.pushes() {
		secrets = append(secrets, "REGISTRY_USER and REGISTRY_PASSWORD, unless the build needs no log-in to push")
	}
	add := "Add these secrets to the repository:"
	require := "Make limits" + r.suffix() + " a required check."
	switch {
	case host == "gitlab" && inCluster:
		add = "Add these CI/CD variables, not protected, with the environment scope plimsoll-test:"
	case host == "gitlab":
		add = "Add these CI/CD variables, not protected:"
	case inCluster:
		require = fmt.Sprintf("Make limits%s and fork%[1]s required checks.", r.suffix())
	}
	var steps []string
	if len(secrets) > 0 {
		steps = append(steps, strings.Join(append([]string{add}, secrets...), "\n   - "))
	}
	if inCluster && r.OwnImage == "" {
		steps = append(steps, `Set PLIMSOLL_IMAGE in the pipeline to the image that "plimsoll image --push" makes.`)
	}
	if host == "gitlab" {
		steps = append(steps, "For the note, add GITLAB_TOKEN with the environment scope plimsoll-publish:\n"+
			"   an access token with the role Developer and the scope api.", "Include the pipeline in .gitlab-ci.yml.")
		require = `Turn on "Pipelines must succeed", so that limits` + r.suffix() + " blocks a merge."
	}
	commit := "Commit the pipeline and " + r.File + ". Commit a file that it names only if the values there are made up."
	steps = append(steps, commit, require)
	for i := range steps {
		steps[i] = fmt.Sprintf("%d. %s", i+1, steps[i])
	}
	return strings.Join(steps, "\n")
}
