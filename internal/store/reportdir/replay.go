package reportdir

import (
	"fmt"
	"path/filepath"

	"github.com/plimsoll/plimsoll/internal/autoscaling/replay"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
)

// Names of what a replay saves, at the top of the directory.
const (
	ReplayPageName = "replay.html"
	ReplayName     = "replay.json"
)

// ReadCapacity reads the run of `capacity` saved at path. Without a path it takes the newest on the workload of that name.
func (d Dir) ReadCapacity(path, workload string, say func(string)) (*replay.Measured, error) {
	if path == "" {
		log, err := d.latest(LogName, func(path string) bool {
			c, err := runlog.Open(path)
			return err == nil && c.Header.Command == runlog.Capacity && ReportOf(c).File.Workload.Name == workload
		}, say)
		if err != nil {
			return nil, fault.BadInput(fmt.Errorf("%s has no run of \"plimsoll capacity\" on %s; run that first, name its %s with --capacity, or give --per-pod and --start", d, workload, ReportName))
		}
		path = filepath.Join(filepath.Dir(log), ReportName)
	}
	r, err := ReadReport(fileIn(path, ReportName))
	switch {
	case err != nil:
		return nil, err
	case r.Capacity == nil:
		return nil, fault.BadInput(fmt.Errorf("%s is not a report of \"plimsoll capacity\"; run that, or give --per-pod and --start", path))
	case r.Simulated:
		say("warning: " + path + " is of a simulated service")
	case r.File.Workload.Name != workload:
		say(fmt.Sprintf("warning: %s is about %s, not %s", path, r.File.Workload.Name, workload))
	}
	return &replay.Measured{Capacity: *r.Capacity, Trials: r.Trials, Prices: r.File.Tuning.Prices, Reserved: r.Goal.Reserved}, nil
}
