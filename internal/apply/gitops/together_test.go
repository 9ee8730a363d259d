package gitops

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/trial"
)

// cloneOfOverlay has web, api and mail in a base.
func cloneOfOverlay(t *testing.T, overlay string) *clone {
	c := cloneOfThree(t)
	for _, folder := range []string{"base", "prod"} {
		must(t, os.Mkdir(filepath.Join(c.Path, folder), 0o700))
	}
	c.write("base/kustomization.yaml", "resources: [web.yaml]\n")
	c.write("prod/kustomization.yaml", overlay)
	c.run("mv web.yaml base", "add .", "commit -qm overlay")
	return c
}

func scanOfThree() []trial.Proposal {
	return []trial.Proposal{proposalOf("web", 200), proposalOf("api", 200), proposalOf("mail", 200)}
}

func TestEachAppendedPatchIsRevertedAlone(t *testing.T) {
	const labelled = "patches:\n  - target: {kind: Service}\n    patch: |-\n      - {op: remove, path: /spec/type}\n"
	for name, overlay := range map[string]string{
		"no patches":         "resources:\n- ../base\n",
		"an empty list":      "patches: []\nresources:\n- ../base\n",
		"other patches":      labelled + "\nresources: [../base]\n",
		"no last line break": "resources:\r\n- ../base",
	} {
		t.Run(name, func(t *testing.T) {
			c := cloneOfOverlay(t, overlay)
			c.week("the edits of 3 workloads together", scanOfThree()...)
			for commit, workload := range map[string]string{"sizes~2": "web", "sizes~1": "api", "sizes": "mail"} {
				c.run("reset -q --hard sizes", "revert --no-edit "+commit)
				file := c.git("show HEAD:prod/kustomization.yaml")
				if strings.Count(file, "200Mi") != 4 || strings.Contains(file, "name: "+workload) {
					t.Errorf("without %s:\n%s", workload, file)
				}
			}
			c.run("reset -q --hard sizes", "revert --no-edit sizes~2 sizes sizes~1")
			c.week("was undone or not merged", scanOfThree()...)
		})
	}
}

func TestADraftThatFailsItsProofIsPlannedAlone(t *testing.T) {
	c := cloneOfOverlay(t, `resources: [../base]
patchesJson6902:
- target: {kind: Deployment, name: "a.*"}
  patch: |
    - {op: replace, path: /spec/template/spec/containers/0/resources/limits/memory, value: 1000Mi}
`)
	c.week("[3/3] Rendering Deployment api", scanOfThree()...)
	c.run("merge -q sizes")
	if c.week("No branch is made", scanOfThree()...); strings.Count(c.said.String(), "has these values already") != 3 {
		t.Error(c.said.String())
	}
}
