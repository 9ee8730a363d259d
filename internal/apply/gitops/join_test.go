package gitops

import (
	"fmt"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/sources"
)

// stepsOf has a step from each text to the next.
func stepsOf(texts ...string) (all []step) {
	for i, text := range texts[1:] {
		name, file := fmt.Sprint("workload ", i), sources.File{Path: "a.yaml", Before: []byte(texts[i]), After: []byte(text)}
		all = append(all, step{workload: name, message: name, files: []sources.File{file}})
	}
	return all
}

func TestValuesThatShareANewKeyShareACommit(t *testing.T) {
	const old, changed, web, api = "mail: 1\ntag: x\n", "mail: 2\ntag: x\n", "parts:\n  web: 1\n", "  api: 1\n"
	got, err := joinEntangled(t.Context(), setApart(stepsOf(old, old+web, changed+web, changed+web+api)))
	want := stepsOf(old, changed, changed+web+api)
	if err != nil || len(got) != 2 || !strings.HasSuffix(got[1].message, "workload 0\n\nworkload 2") {
		t.Fatalf("%v in %+v", err, got)
	}
	for i := range got {
		if fmt.Sprint(got[i].files) != fmt.Sprint(want[i].files) {
			t.Errorf("commit %d has %q", i, got[i].files)
		}
	}
}

func TestThePatchesOfFluxKeepTheirOwnCommits(t *testing.T) {
	const old, web = "kind: Kustomization\nspec:\n  path: .\n", "  patches:\n  - patch: web\n"
	got, err := joinEntangled(t.Context(), setApart(stepsOf(old, old+web, old+web+"  - patch: api\n")))
	if err != nil || len(got) != 3 || got[0].message != apartMessage {
		t.Errorf("%v in %+v", err, got)
	}
}
