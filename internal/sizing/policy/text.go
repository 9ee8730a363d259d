package policy

import (
	"fmt"
	"math"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/trial"
)

// AmountText returns an amount in whole millicores or Mi, such as "250m" or "64Mi".
func AmountText(r trial.Resource, amount float64) string {
	unit := float64(r.RoundUp(1))
	return r.Text(int64(max(math.Round(amount/unit), 1) * unit))
}

// text formats an amount of the container's resource in whole millicores or Mi, such as "250m" or "64Mi".
func (c container) text(amount float64) string { return AmountText(c.Resource, amount) }

// Since returns words such as " 3 days ago", to append to a sentence about a past event. It returns "" if the event is
// less than two days old.
func Since(ago time.Duration) string {
	if ago >= 48*time.Hour {
		return " " + units.Ago(ago)
	}
	return ""
}

// inTrial returns words such as "in trial 3", which name the load test that has measured f.
func inTrial(f Figure) string { return fmt.Sprintf("in trial %d", f.Trial) }

// plus returns the words for a headroom, such as ", plus 20%". It returns "" for no headroom.
func plus(headroom float64) string {
	if headroom == 0 {
		return ""
	}
	return ", plus " + units.Percent(headroom)
}

// needText returns the sentence that says where the tested amount comes from: a limit that passed in a trial, the usage
// in a trial, or a guess.
func (c container) needText() string {
	amount := c.text(c.Need.Amount)
	switch {
	case c.Passed:
		return amount + " passed " + inTrial(c.Need)
	case c.Measured:
		return "it used " + amount + " " + inTrial(c.Need)
	}
	return amount + " is a guess from its usage"
}

// marginsText returns words such as ", plus 20%, and 25Mi for program files", which list the margins that are added to
// a measured amount: headroom, program files, and the memory that forked workers will copy.
func (c container) marginsText() string { return c.headroomAndFilesText() + c.workersText() }

// headroomAndFilesText returns words such as ", plus 20%, and 25Mi for program files".
func (c container) headroomAndFilesText() string {
	return ", plus " + units.Percent(c.headroom) + c.filesText()
}

// growthText returns words such as "12Mi for an hour of slow growth".
func (c container) growthText(amount float64, period string) string {
	return c.text(amount) + " for " + period + " of slow growth"
}

// filesText returns the words for the program files that the container was not charged for, or "" if there are none.
func (c container) filesText() string {
	return when(c.Files > 0, ", and "+c.text(c.Files)+" for program files")
}

// workersText returns the words for the memory that forked workers will copy, or "" if they share none.
func (c container) workersText() string {
	if c.Shared == 0 {
		return ""
	}
	return ", and " + c.text(c.Shared) + " that its workers will copy"
}
