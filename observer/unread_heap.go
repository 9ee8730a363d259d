package observer

import (
	"cmp"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

// longestShutdown is how long a service may take to end after a signal.
const longestShutdown = time.Minute

// UnreadHeap returns why no sample of the series has live data, or "" if one has. The times of the kills count from
// start. A container that ended by itself soon after a signal that opened no inspector was ended by that signal.
func UnreadHeap(series Series, kills []trial.Kill, start time.Time) trial.UnreadHeap {
	cause, isRead := trial.ProcessesUnseen, false
	var signalled time.Time
	for _, s := range series.Samples {
		switch {
		case s.Runtime == nil:
			continue
		case s.Runtime.UnreadHeap == trial.EndedBySignal:
			return trial.EndedBySignal
		case s.Runtime.UnreadHeap == trial.SignalIgnored:
			signalled = cmp.Or(signalled, s.At)
		case s.Runtime.UnreadHeap != "" && s.Runtime.UnreadHeap != trial.RuntimeSilent:
			signalled = time.Time{} // the signal was not sent after all
		}
		if s.Runtime.UnreadHeap != "" || cause == trial.ProcessesUnseen { // a start script may outlive its runtime
			cause = s.Runtime.UnreadHeap
		}
		isRead = isRead || s.Runtime.LiveData != nil
	}
	followsSignal := func(k trial.Kill) bool {
		endedByItself := k.Kind == trial.Crash || k.Kind == trial.LivenessKill || k.Kind == trial.UnknownKill
		isOwn := k.Container == series.Container && k.Replica == series.Replica
		return endedByItself && isOwn && start.Add(k.At).Sub(signalled).Abs() < longestShutdown
	}
	switch {
	case isRead:
		return ""
	case !signalled.IsZero() && slices.ContainsFunc(kills, followsSignal):
		return trial.EndedBySignal
	}
	return cause
}
