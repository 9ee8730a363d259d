package learn

import (
	"bytes"
	"fmt"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/input/recorded"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/store/savefile"
)

// writeFiles writes the scenario file and its data files, and tells the user about them. It runs before the plan is
// shown, so that the user can read all that will be sent. The files stay, however the run ends.
func (t *Traffic) writeFiles(tell event.Listener, confirmsPlan bool) error {
	saved, err := recorded.Save(t.path, func(prefix string) (_ []byte, data map[string][]byte, _ error) {
		t.Text, data = t.Seen.File(t.workload, t.guess, prefix)
		return t.Text, data, nil
	})
	if err != nil {
		return err
	}
	t.prefix = saved.Prefix
	text := "wrote " + t.path + ": the next run reads it, also if you stop now. To start over, delete it"
	if confirmsPlan {
		text += "\nto change what is sent, answer no, edit the files, and run the same command again"
	}
	if saved.Note != "" {
		text += "\n" + saved.Note
	}
	tell.Notice(text)
	return nil
}

// rewriteFile updates t.Text and the scenario file with the routes that are left. The data files stay as they are. If
// somebody has changed the scenario file meanwhile, rewriteFile leaves the file alone and returns an error.
func (t *Traffic) rewriteFile() error {
	before := t.Text
	t.Text, _ = t.Seen.File(t.workload, t.guess, t.prefix)
	saved, err := input.ReadBytes(t.path, nil, input.MaxScenarioFile)
	if err != nil || !bytes.Equal(saved, before) {
		return fmt.Errorf("%s was changed meanwhile, so it does not get these changes", t.path)
	}
	return savefile.Replace(t.path, t.Text)
}
