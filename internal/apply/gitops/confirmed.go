package gitops

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/sources"
	"github.com/plimsoll/plimsoll/internal/input"
)

// confirmedFile remembers the tests that get no commit of ours. It is at the top of the checkout, and has the lines of
// our trailers.
const confirmedFile = ".plimsoll-confirmed"

const confirmedHead = `# Load tests have confirmed these values, so "plimsoll apply" takes no lower ones from a scan.`

// largestConfirmed is in bytes, and has room for 10,000 workloads.
const largestConfirmed = 4 << 20

func readConfirmed(root string) (memory, error) {
	path := filepath.Join(root, confirmedFile)
	switch info, err := os.Lstat(path); {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err == nil && !info.Mode().IsRegular():
		return nil, fmt.Errorf("%s has to be a plain file; restore it, or remove it", confirmedFile)
	}
	text, err := input.ReadText(path, nil, largestConfirmed)
	all := commit{message: string(text)}.records()
	if strings.Count(string(text), "Plimsoll-Value") != len(all) {
		return nil, fmt.Errorf("%s has a damaged line; restore it, or remove it", confirmedFile)
	}
	return all, err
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
	file.After = []byte(confirmedHead + trailersOf(all) + "\n")
	return file, nil
}

// recordInCheckout only warns if it fails: the values are written by then.
func (c Config) recordInCheckout(tested memory) {
	if c.DryRun || !(repository{root: c.Root}).exists() {
		return
	}
	c.Noise = 0 // the user commits anyway
	file, err := c.withConfirmed(tested)
	if file.After != nil {
		err = os.WriteFile(filepath.Join(c.Root, confirmedFile), file.After, 0o644)
	}
	if err != nil {
		c.Say("warning: a later scan may undo this test: " + err.Error())
	} else if file.After != nil {
		c.Say("Commit " + confirmedFile + ", which keeps a later scan from undoing the test.")
	}
}

// recordOnly is for a change that gets no commit. Where the checkout has a little less, the test stands for that.
func (b *branch) recordOnly(r change) {
	for _, one := range r.records() {
		if one.raises() {
			one.to = one.from
		}
		b.unchanged = append(b.unchanged, one)
	}
}

const (
	recordTitle = "Record what load tests have confirmed"
	recordText  = "This changes no value, and restarts nothing. It keeps later scans from going below these tests."
)
