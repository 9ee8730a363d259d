package runlog

import (
	"errors"
	"fmt"
	"time"

	"github.com/plimsoll/plimsoll/internal/store/oldkeys"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// formatVersion is the format of new logs. Older logs are converted when they are read, and newer ones are refused.
const formatVersion = 3

// Command is the command that wrote a log. It says what the trials were for.
type Command string

// The commands that write logs. A demo is a Tune.
const (
	Tune     Command = "tune"
	Check    Command = "check"
	Capacity Command = "capacity"
	Envelope Command = "envelope"
)

// Header is the first record: all that is needed to continue the run or to report on it.
type Header struct {
	// Format is set by Create. In Contents it is that of the last record.
	Format int `json:"format_version"`
	// Command is Tune in a log that names none.
	Command  Command `json:"command"`
	Plimsoll string  `json:"plimsoll_version"`
	// ProgramSHA256 is the hash of the program that began the run. It is empty if that program is not known.
	ProgramSHA256 string    `json:"plimsoll_sha256,omitempty"`
	RunID         string    `json:"run_id"`
	Started       time.Time `json:"started"`
	// Simulated: no real service was measured.
	Simulated bool `json:"simulated"`
	// Machine that ran the service, or what the nodes of a cluster have in common.
	Machine trial.Machine `json:"machine"`
	// File without its secrets. FileSHA256 is the hash of its text: a resume notices that the file has changed.
	File       scenarios.File `json:"scenario_file"`
	FileSHA256 string         `json:"scenario_file_sha256"`
	Goal       trial.Goal     `json:"goal"`
	// Around is the autoscaling.Snapshot before the first change, as JSON; empty outside a cluster, or if it could not be read.
	Around []byte `json:"around,omitempty"`
	// Plan is the envelope.Plan as JSON; empty for other commands.
	Plan []byte `json:"plan,omitempty"`
	// Build identifies what the Pods run; empty outside a cluster.
	Build string `json:"build,omitempty"`
	// Members are the workloads of Goal.Application.
	Members []Member `json:"members,omitempty"`
}

// Member has for one workload of an application what a Header has for a single one.
type Member struct {
	Workload scenarios.Workload `json:"workload"`
	Around   []byte             `json:"around,omitempty"`
}

// Contents are all that a log holds.
type Contents struct {
	Header Header
	// Trials are those that the command decides on, numbered from 1.
	Trials []trial.Trial
	// Extra trials are no part of the search, such as a soak with advice for a runtime. They test the result of Trials, so only those
	// after the last of Trials are here.
	Extra []trial.Trial
	// Result is the step that ended the search; nil if it has not ended, or went on.
	Result *trial.Step
	// Coexistence is the autoscaling.Coexistence as JSON; empty if that trial was not run, or if others came after it.
	Coexistence []byte
	// Report is the finished report.json; empty if the run did not get so far, or went on.
	Report []byte
	// Retired are the values of an older log whose keys have no successor.
	Retired oldkeys.Retired
	// Repair says what is wrong with the last record.
	Repair *Repair
}

// Repair is a damaged last record: left out of Contents, and cut off the file by Resume.
type Repair struct {
	Offset  int64
	Dropped int64
	Reason  string
}

func (r Repair) String() string {
	return fmt.Sprintf("dropped the last %d bytes at offset %d: %s", r.Dropped, r.Offset, r.Reason)
}

var (
	// ErrExists is returned by Create.
	ErrExists = errors.New("the run log already exists")
	// ErrLocked is returned by Resume while another process writes the log.
	ErrLocked = errors.New("another plimsoll is writing this run log")
	// errNewerFormat is returned by Open and Resume for a newer format.
	errNewerFormat = errors.New("the run log was written by a newer plimsoll")
	// ErrEmpty is returned by Open and Resume if not even the header is whole.
	ErrEmpty = errors.New("this is not a run log, or its run ended before it recorded anything; name the folder of a run, its report.json, or its run.plimsoll (unpacked)")
)

// damageError is damage before the last record. Open and Resume return it and leave the file as it is.
type damageError struct {
	Offset int64
	Reason string
}

func (e *damageError) Error() string {
	return fmt.Sprintf("the run log is damaged at offset %d: %s", e.Offset, e.Reason)
}
