package reference

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/yaml"
)

const rolesHead = `
## Roles

With the built-in role ` + "`edit`" + ` in a namespace, you need none of these ClusterRoles to test a copy there.
[deploy/rbac.yaml](../deploy/rbac.yaml) has their rules, and says how to grant them and which rules you may leave out.
The roles of [the operator](operator.md) come last, and are in [deploy/operator.yaml](../deploy/operator.yaml).
[deploy/copy-only.yaml](../deploy/copy-only.yaml) has a narrower Role, for the copy of one workload.

`

// rolesSection returns the purpose of each ClusterRole that Plimsoll ships.
func rolesSection(t *testing.T) string {
	var b strings.Builder
	b.WriteString(rolesHead)
	for _, name := range []string{"rbac.yaml", "operator.yaml"} {
		file, err := os.ReadFile(filepath.Join(root, "deploy", name))
		if err != nil {
			t.Fatal(err)
		}
		for document := range strings.SplitSeq(string(file), "\n---\n") {
			var role rbacv1.ClusterRole
			if err := yaml.Unmarshal([]byte(document), &role); err != nil {
				t.Fatalf("deploy/%s: %v", name, err)
			}
			if role.Kind != "ClusterRole" {
				continue
			}
			if purpose := purposeOf(role.Name, string(file), document); purpose != "" {
				fmt.Fprintf(&b, "- `%s`: %s.\n", role.Name, strings.TrimSuffix(purpose, "."))
			}
		}
	}
	return b.String()
}

// purposeOf returns the line about a role in the list at the top of its file, or else the comment with which the
// role's YAML document begins. The result is empty if the role has neither.
func purposeOf(role, file, document string) string {
	listed := regexp.MustCompile(`(?m)^#   ` + regexp.QuoteMeta(role) + ` +(.+)$`)
	if found := listed.FindStringSubmatch(file); found != nil {
		return found[1]
	}
	var words []string
	for line := range strings.Lines(document) {
		text, isComment := strings.CutPrefix(line, "#")
		if !isComment {
			break
		}
		words = append(words, strings.Fields(text)...)
	}
	return strings.Join(words, " ")
}
