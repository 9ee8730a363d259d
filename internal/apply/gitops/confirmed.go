package gitops

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/sources"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/internal/store/savefile"
)

// confirmedFile remembers the tests that get no commit of ours. It is at the top of the checkout, and has the lines of
// our trailers.
const confirmedFile = ".plimsoll-confirmed"

const confirmedHead = `# Load tests have confirmed these values, so "plimsoll apply" takes no lower ones from a scan.`

// confirmedFormat is the version of the file. Earlier releases wrote the same format without this line.
const confirmedFormat = "Plimsoll-Format: 2"

// largestConfirmed is in bytes, and has room for 5,000 workloads.
const largestConfirmed = 4 << 20

// readOwnFile returns the text of one of Plimsoll's files at the top of a checkout, or nil if there is no such file.
func readOwnFile(root, name string) ([]byte, error) {
	path := filepath.Join(root, name)
	switch info, err := os.Lstat(path); {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err == nil && !info.Mode().IsRegular():
		return nil, fmt.Errorf("%s has to be a plain file; restore it, or remove it", name)
	}
	return input.ReadText(path, nil, largestConfirmed)
}

func readConfirmed(root string) (memory, error) {
	text, err := readOwnFile(root, confirmedFile)
	if err != nil {
		return nil, err
	}
	return parseConfirmed(string(text))
}

// parseConfirmed reads both sides of a conflict that a merge has left, so that no test is lost. If the sides differ in
// a value, the higher one comes first, and so counts.
func parseConfirmed(text string) (all memory, err error) {
	for _, side := range []string{"<<<<<<<", "======="} {
		records, err := parseSide(text, side)
		if err != nil {
			return nil, err
		}
		all = lists.AppendNew(all, records...)
	}
	slices.SortStableFunc(all, func(a, b record) int {
		return cmp.Or(strings.Compare(a.workload, b.workload), strings.Compare(a.Container, b.Container),
			cmp.Compare(a.Resource, b.Resource), strings.Compare(b.setting, a.setting), cmp.Compare(b.to, a.to))
	})
	return all, nil
}

var (
	conflictMarker  = regexp.MustCompile(`^(<{7}|\|{7}|={7}|>{7})`)
	trailingComment = regexp.MustCompile(`(^|\s)#.*`)
)

// parseSide reads what is outside of conflicts, and the side of each that follows this marker. Workloads that follow
// each other share the values below them: a merge leaves that of equal tests.
func parseSide(text, side string) (all []record, err error) {
	var workloads []string
	hasValues := false
	isOtherSide := false
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(trailingComment.ReplaceAllString(line, ""))
		workload, isWorkload := strings.CutPrefix(line, workloadTrailer)
		var r record
		switch marker := conflictMarker.FindString(line); {
		case marker != "":
			isOtherSide = marker != side && marker != ">>>>>>>"
		case line == "" || isOtherSide || line == confirmedFormat:
		case strings.HasPrefix(line, "Plimsoll-Format:"):
			return nil, fmt.Errorf("%s has %.30q, and this version reads %q; upgrade plimsoll",
				confirmedFile, line, confirmedFormat)
		case isWorkload && strings.Contains(workload, " in "):
			if hasValues {
				workloads = nil
			}
			workloads = append(workloads, strings.TrimSpace(workload))
			hasValues = false
		case r.readValue(line) && r.evidence == ofTest && len(workloads) > 0:
			for _, r.workload = range workloads {
				all = append(all, r)
			}
			hasValues = true
		default:
			return nil, fmt.Errorf("%s:%d is a damaged line; restore it from Git, or remove it", confirmedFile, i+1)
		}
	}
	return all, nil
}

// confirmedText returns the file. Each value names its workload in a comment, so that Git never takes the equal values
// of two workloads for one line.
func confirmedText(all []record) []byte {
	text := []byte(confirmedHead + "\n" + confirmedFormat + "\n")
	for i, r := range all {
		if i == 0 || r.workload != all[i-1].workload {
			text = fmt.Appendln(text, workloadTrailer+r.workload)
		}
		text = fmt.Appendln(text, r.valueLine(), "#", r.workload)
	}
	return text
}

// withConfirmed is the edit by which the file gets these tests. Its After is nil if all are known already.
func (c Config) withConfirmed(tested memory) (sources.File, error) {
	file := sources.File{Path: confirmedFile}
	all, err := readConfirmed(c.planner.Root())
	tested = slices.DeleteFunc(slices.Clone(tested), func(r record) bool {
		known, _ := slices.Concat(all, c.memory).last(r.slot)
		return r.evidence != ofTest || known.evidence == ofTest && near(known.to, r.to, c.Noise) && known.to <= r.to
	})
	if err != nil || len(tested) == 0 {
		return file, err
	}
	all = append(slices.DeleteFunc(all, func(r record) bool {
		_, isReplaced := tested.last(r.slot)
		return isReplaced
	}), tested...)
	slices.SortStableFunc(all, func(a, b record) int { return strings.Compare(a.workload, b.workload) })
	file.Before, _ = os.ReadFile(filepath.Join(c.planner.Root(), confirmedFile)) // it may be new
	file.After = confirmedText(all)
	return file, nil
}

// recordInCheckout only warns if it fails: the values are written by then.
func (c Config) recordInCheckout(tested memory) {
	if c.DryRun || !render.IsCheckout(c.Root) {
		return
	}
	c.Noise = 0 // the user commits anyway
	file, err := c.withConfirmed(tested)
	if file.After != nil {
		err = savefile.Replace(filepath.Join(c.Root, confirmedFile), file.After)
	}
	if err != nil {
		c.Say("warning: a later scan may undo this test: " + err.Error())
	} else if file.After != nil {
		c.Say("Commit " + confirmedFile + ", which keeps a later scan from undoing the test.")
	}
}

const (
	recordTitle = "Record what load tests have confirmed"
	recordText  = "This changes no value, and restarts nothing. It keeps later scans from going below these tests."
)
