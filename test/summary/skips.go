package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/test/support/tier"
)

const skipsFile = "test/skips.txt"

// These are the headings of the sections of skipsFile.
const (
	anywhere    = "[anywhere]"
	withoutRoot = "[without root]"
	timed       = "[measures time]"
)

// allowedSkip is a line of skipsFile. The line also covers the subtests of its test.
type allowedSkip struct {
	section, folder string
	// test is "*" for all tests of the package.
	test string
	// reason is a part of the message with which the test skips.
	reason string
}

// skipList holds the skips that do not fail a run in CI.
type skipList []allowedSkip

// parseSkips returns the lines of skipsFile, or an error that names a malformed line.
func parseSkips(text string) (skipList, error) {
	var list skipList
	section := ""
	for i, line := range strings.Split(text, "\n") {
		words := strings.Fields(line)
		switch {
		case len(words) == 0 || strings.HasPrefix(line, "#"):
		case slices.Contains([]string{anywhere, withoutRoot, timed}, line):
			section = line
		case section == timed && len(words) == 2 && words[1] != "*":
			list = append(list, allowedSkip{section, words[0], words[1], tier.TooBusy})
		case (section == anywhere || section == withoutRoot) && len(words) > 2:
			list = append(list, allowedSkip{section, words[0], words[1], strings.Join(words[2:], " ")})
		default:
			return nil, fmt.Errorf("%s:%d: write FOLDER TEST below %s, or FOLDER TEST REASON below %s or %s",
				skipsFile, i+1, timed, anywhere, withoutRoot)
		}
	}
	return list, nil
}

// covers reports whether the line names this test or one of its parents.
func (s allowedSkip) covers(id testID) bool {
	return s.folder == id.folder() && (s.test == "*" || strings.HasPrefix(id.name+"/", s.test+"/"))
}

// allows reports whether a test may skip for this reason.
func (list skipList) allows(id testID, reason string, isRoot bool) bool {
	return slices.ContainsFunc(list, func(s allowedSkip) bool {
		applies := s.section != withoutRoot || !isRoot
		return applies && s.covers(id) && strings.Contains(reason, s.reason)
	})
}

// measuresTime reports whether the result of a test depends on how busy the machine is.
func (list skipList) measuresTime(id testID) bool {
	return slices.ContainsFunc(list, func(s allowedSkip) bool { return s.section == timed && s.covers(id) })
}
