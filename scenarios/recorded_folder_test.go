package scenarios

import (
	"io/fs"
	"path/filepath"
	"strings"
	"testing"
)

func TestAnotherCheckoutLacksRecordedValues(t *testing.T) {
	text := Recorded{Hits: "    - {name: a, path: '/{{.id}}', data: plimsoll-recorded/a.csv}"}.In(InitURL("http://web"))
	env := Environment{Dir: "base", ReadFile: func(path string) ([]byte, error) {
		if path != filepath.Join("tested", RecordedFolder, "a.csv") {
			return nil, fs.ErrNotExist
		}
		return []byte("id\n7\n"), nil
	}}
	if _, err := Read("a.yaml", text, env); err == nil || !strings.Contains(err.Error(), "as in a fresh clone") {
		t.Errorf("without the folder: %v", err)
	}
	env.RecordedDir = "tested"
	if _, err := Read("a.yaml", text, env); err != nil {
		t.Errorf("with the folder of the tested version: %v", err)
	}
}
