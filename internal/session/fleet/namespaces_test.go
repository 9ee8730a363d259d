package fleet

import (
	"testing"

	"github.com/plimsoll/plimsoll/trial"
)

func TestANamespaceWithoutEvidenceIsNotUpToDate(t *testing.T) {
	scan := Results{seen: []trial.Proposal{{Namespace: "shop"}, {Namespace: "new", Missing: "no history"}}}
	if _, err := scan.In("shop", nil); err != nil {
		t.Error(err)
	}
	if _, err := scan.In("new", nil); err == nil {
		t.Error("it counts as having nothing to change")
	}
}
