package gitops

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// confirmedFile remembers the tests whose values the user commits, because those commits have no trailers of ours.
// It is at the top of the checkout, and has the same lines.
const confirmedFile = ".plimsoll-confirmed"

const confirmedHead = `# Load tests have confirmed these values, so "plimsoll apply" takes no lower ones from a scan.`

// largestConfirmed is in bytes, and has room for 10,000 workloads.
const largestConfirmed = 4 << 20

func readConfirmed(root string) (memory, error) {
	path := filepath.Join(root, confirmedFile)
	switch info, err := os.Lstat(path); {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err == nil && (!info.Mode().IsRegular() || info.Size() > largestConfirmed):
		return nil, fmt.Errorf("%s has to be a plain file of 4 MiB at most; restore it, or remove it", confirmedFile)
	}
	text, err := os.ReadFile(path)
	var all memory = commit{message: strings.TrimPrefix(string(text), "\ufeff")}.records()
	if strings.Count(strings.ReplaceAll(string(text), "\x00", ""), "Plimsoll-Value") != len(all) {
		return nil, fmt.Errorf("%s has a damaged line, or is not UTF-8; restore it, or remove it", confirmedFile)
	}
	return all, err
}

// writeConfirmed replaces what the file says of the same values.
func writeConfirmed(root string, tested memory) error {
	all, err := readConfirmed(root)
	if err != nil {
		return err
	}
	all = append(slices.DeleteFunc(all, func(r record) bool {
		_, isReplaced := tested.last(r.slot)
		return isReplaced
	}), tested...)
	slices.SortStableFunc(all, func(a, b record) int { return strings.Compare(a.workload, b.workload) })
	return os.WriteFile(filepath.Join(root, confirmedFile), []byte(confirmedHead+trailersOf(all)+"\n"), 0o644)
}
