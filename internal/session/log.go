package session

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/reports"
)

func (r *run) newHeader(command runlog.Command) runlog.Header {
	h := runlog.Header{
		Command:    command,
		Plimsoll:   r.Version,
		RunID:      rand.Text()[:12],
		Started:    time.Now().UTC(),
		Simulated:  r.bed.simulated,
		Machine:    r.bed.machine(),
		File:       r.bed.file,
		FileSHA256: r.subject.hash(),
		Build:      r.bed.build,
		Goal:       r.bed.goal,
	}
	if d := r.bed.deployed; d != nil {
		h.Build, h.Goal.Pods = d.Build(), d.Replicas()
	}
	if around := r.bed.around; around != nil {
		r.bed.goal, h.Goal = autoscaling.WithPod(r.bed.goal, *around), autoscaling.WithPod(h.Goal, *around)
		if command == runlog.Tune {
			h.Goal = autoscaling.WithScalers(h.Goal, *around)
		}
		h.Around, _ = json.Marshal(redact.Value(r.secrets, around)) // if that fails, the report says that autoscalers are not known
	}
	return h
}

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

// showLog may fail, as Windows does while another run writes the log at the top. That is no reason to end this run.
func (r *run) showLog() {
	if err := r.Reports.ShowLog(r.folder, r.contents.Header.Command); err != nil {
		r.tell.Notice(fmt.Sprintf("the log of this run is only in %s: %v", r.folder, err))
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
		var report bytes.Buffer
		if err := reports.JSON(&report, e.Report); err != nil {
			return err
		}
		return r.log.AppendReport(report.Bytes())
	}
	return nil
}
