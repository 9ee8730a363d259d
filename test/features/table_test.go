package features

import (
	"os/exec"
	"testing"
)

func TestTheOtherTestsExist(t *testing.T) {
	for _, f := range table() {
		for place, cell := range f.cells {
			declaration := "func " + cell.testedBy + "("
			search := exec.CommandContext(t.Context(), "grep", "-rqF", "--include=*_test.go", declaration, "..")
			if cell.testedBy != "" && search.Run() != nil {
				t.Errorf("%s, %s: there is no %s", f.Name, place, cell.testedBy)
			}
		}
	}
}
