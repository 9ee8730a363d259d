package pulls

import (
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

const (
	maxWords   = 150
	longestJob = 15 * time.Minute
	// marked is in the environment of each service and in each request, and must be in no output.
	marked = "marked-as-private"
)

// result is what the job did with a pull request. Its folder also has job.log, the pipeline and the repository, whose
// plimsoll-report has the reports.
type result struct {
	Exit     int     `json:"exit_code"`
	Seconds  float64 `json:"seconds"`
	MeanLoad float64 `json:"machine_load_mean"`
	MostLoad float64 `json:"machine_load_max"`
	Markdown string  `json:"comment"`
	comment
	// DiffApplies is true if the comment has a diff that "git apply" takes.
	DiffApplies bool `json:"diff_applies"`
	// Leak is the first leak in report.json, without its places.
	Leak trial.Leak `json:"leak"`
	// ShowsSecret is true if the log or a report has the marked text.
	ShowsSecret bool `json:"shows_secret"`
}

// took returns how long the job ran.
func (r result) took() time.Duration {
	return time.Duration(r.Seconds * float64(time.Second)).Round(time.Second)
}

// readResult returns the result in the folder of a case, or nil if the case has not ended yet.
func readResult(t *testing.T, folder string) (r *result) {
	text, err := os.ReadFile(filepath.Join(folder, "result.json"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	must(t, errors.Join(err, json.Unmarshal(text, &r)))
	return r
}

// save ends a case. It renames the file, so that an interrupted run leaves no half of a result.
func (r result) save(t *testing.T, folder string) {
	text, err := json.MarshalIndent(r, "", "  ")
	must(t, err)
	path := filepath.Join(folder, "result.json")
	writeFile(t, path+".new", string(text))
	must(t, os.Rename(path+".new", path))
}

// wrongVerdict returns what is wrong with the exit code or the first line, or "" if both are right.
func (p pullRequest) wrongVerdict(r result) string {
	want := 0
	if p.kind.harmful() {
		want = 1
	}
	switch {
	case r.Exit != want:
		return fmt.Sprintf("the exit code is %d instead of %d", r.Exit, want)
	case !regexp.MustCompile("(?i)" + p.says).MatchString(r.FirstLine):
		return fmt.Sprintf("the first line does not match %q", p.says)
	case r.Leak.Kind != p.truth.of:
		return fmt.Sprintf("the leak is of the kind %q instead of %q", r.Leak.Kind, p.truth.of)
	}
	pace := r.Leak.PerHour
	if r.Leak.Kind.IsMemory() {
		pace /= 1 << 20
	}
	if p.truth.perHour > 0 && math.Abs(pace/p.truth.perHour-1) > 0.3 {
		return fmt.Sprintf("the pace is %.0f an hour instead of %.0f", pace, p.truth.perHour)
	}
	return ""
}

// placeLine matches the line of a comment that names the place of a leak.
var placeLine = regexp.MustCompile(`(?m)^(Most of|Each request leaves) .*`)

// place returns the line that names the place of the leak, or "", and whether that place is the right one.
func (p pullRequest) place(r result) (line string, isRight bool) {
	line = html.UnescapeString(placeLine.FindString(r.Markdown))
	return line, p.truth.where != "" && regexp.MustCompile(p.truth.where).MatchString(line)
}

// faults returns all that the job did wrong with the pull request.
func (p pullRequest) faults(r result) (faults []string) {
	if wrong := p.wrongVerdict(r); wrong != "" {
		faults = append(faults, wrong)
	}
	if line, isRight := p.place(r); !isRight && (line != "" || p.truth.where != "") {
		faults = append(faults, fmt.Sprintf("the place is %q", line))
	}
	if r.ShowsSecret {
		faults = append(faults, "the output has the marked secret")
	}
	if r.Words == 0 || r.Words > maxWords {
		faults = append(faults, fmt.Sprintf("the comment has %d words", r.Words))
	}
	switch {
	case p.kind == tooLarge && r.Diff == "":
		faults = append(faults, "the comment has no diff")
	case p.kind != tooLarge && r.Diff != "":
		faults = append(faults, "the comment has a diff")
	case r.Diff != "" && !r.DiffApplies:
		faults = append(faults, "git apply refuses the diff")
	}
	if r.took() > longestJob {
		faults = append(faults, fmt.Sprint("the job took ", r.took()))
	}
	return faults
}

func TestFaults(t *testing.T) {
	killed := pullRequest{kind: tooLarge, says: "killed"}
	right := comment{FirstLine: "Killed at its start", Words: maxWords, Diff: "+"}
	for name, c := range map[string]struct {
		pull   pullRequest
		result result
		faults int
	}{
		"right":             {killed, result{Exit: 1, comment: right, DiffApplies: true}, 0},
		"undecided":         {killed, result{Exit: 3, comment: right, DiffApplies: true}, 1},
		"refused and slow":  {killed, result{Exit: 1, comment: right, Seconds: 1201}, 2},
		"wrong cause":       {pullRequest{kind: leak, says: "leak"}, result{Exit: 1, comment: comment{Words: 9}}, 1},
		"red and too wordy": {pullRequest{kind: harmless}, result{Exit: 1, comment: comment{Words: maxWords + 1}}, 2},
		"no comment":        {pullRequest{kind: unchanged}, result{}, 1},
	} {
		if got := c.pull.faults(c.result); len(got) != c.faults {
			t.Errorf("%s: got %q, want %d faults", name, got, c.faults)
		}
	}
}
