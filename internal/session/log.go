package session

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/reports"
)

// newLog begins a log in a folder of its own.
func (r *run) newLog() (err error) {
	if r.folder, err = r.Reports.New(); err != nil {
		return err
	}
	if r.log, err = runlog.Create(filepath.Join(r.folder, reportdir.LogName), r.contents.Header); err == nil {
		r.showLog()
	}
	return err
}

// rewriteHeader saves a header that has changed since the log was begun.
func (r *run) rewriteHeader() error {
	if r.log == nil {
		return nil
	}
	if err := r.log.Replace(r.contents.Header, r.contents.Trials); err != nil {
		return err
	}
	r.showLog()
	return nil
}

// record tells an event that the log keeps. The event is on the disk before any other listener hears of it.
func (r *run) record(e event.Event) error { return event.All(r.WithoutSecrets(r.writeLog), r.Tell)(e) }

// showLog may fail, as Windows does while another run writes the log at the top. That is no reason to end this run.
func (r *run) showLog() {
	if err := r.Reports.ShowLog(r.folder, r.contents.Header.Command); err != nil {
		r.Tell.Notice(fmt.Sprintf("the log of this run is only in %s: %v", r.folder, err))
	}
}

// writeLog is the listener that keeps the run log, and contents the same as the log.
func (r *run) writeLog(e event.Event) error {
	c := &r.contents
	switch e := e.(type) {
	case event.TrialEnded:
		if e.Extra {
			c.Extra = append(c.Extra, e.Trial)
			return r.log.AppendExtra(e.Trial)
		}
		if err := r.log.Append(e.Trial); err != nil {
			return err
		}
		c.Trials, c.Extra, c.Coexistence = append(slices.Clip(c.Trials), e.Trial), nil, nil // these were about other limits
	case event.TrialsEnded:
		if c.Result = e.Result; e.Result != nil {
			return r.log.AppendResult(*e.Result)
		}
	case event.Coexisted:
		text, err := json.Marshal(e.Verdict)
		if err != nil {
			return err
		}
		c.Coexistence = text
		return r.log.AppendCoexistence(text)
	case event.Finished:
		if c.Header.Command == runlog.Tune {
			return nil // its report follows from the records before
		}
		return appendReport(r.log, e.Report)
	}
	return nil
}

// appendReport ends a log with its report. The last report of a log counts.
func appendReport(log *runlog.Log, report reports.Run) error {
	var text bytes.Buffer
	if err := reports.JSON(&text, report); err != nil {
		return err
	}
	return log.AppendReport(text.Bytes())
}

// replaceReport gives the closed log in this folder a newer report.
func replaceReport(folder string, report reports.Run) error {
	log, _, err := runlog.Resume(filepath.Join(folder, reportdir.LogName))
	if err != nil {
		return err
	}
	return errors.Join(appendReport(log, report), log.Close())
}
