package scenarios

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// CI is the section "ci" of a scenario file, which describes the job that tests each pull request.
type CI struct {
	// Manifests and Flags are the arguments of the user's own test. Each flag is one word, such as --release=shop.
	// Their paths start at the folder of the scenario file.
	Manifests, Flags []string
	// Paths are the folders of the service, from the top of the repository. If it is empty, all folders are.
	Paths []string
}

// folderShape has no wildcard and no space, because the job takes each entry for the name of a folder.
var folderShape = regexp.MustCompile(`^[\w.@+-][\w.@+/-]*$`)

// ciField returns the section "ci" of a scenario file.
func ciField(c *CI) field {
	plain := func(s *string) value { return scalar(s, anyText()) }
	folder := func(s *string) value {
		return scalar(s, matching("a folder such as services/api, without wildcards and spaces", folderShape))
	}
	fields := func() []field {
		return []field{
			{key: "manifests", value: list(&c.Manifests, 0, plain),
				doc: "The manifests that `init --ci` gives to the job, relative to the scenario file."},
			{key: "flags", value: list(&c.Flags, 0, plain),
				doc: "The flags that `init --ci` gives to the job. After a change, write the pipeline again."},
			{key: "paths", value: list(&c.Paths, 0, folder),
				doc: "The folders of the service and of its libraries, from the top of the repository. The job " +
					"[skips a pull request](ci.md#what-the-job-skips) that changes only other folders."},
		}
	}
	return field{key: "ci", value: object(nil, "ci", fields), doc: "[The job for each pull request](ci.md)."}
}

// IsGenerated reports whether text began as a file that Plimsoll has written.
func IsGenerated(text []byte) bool {
	firstLine, _, _ := strings.Cut(initHead, "\n")
	return strings.HasPrefix(string(text), firstLine)
}

// ciComment begins the section "ci" of a generated file.
const ciComment = "# The job that \"plimsoll init --ci\" writes repeats these arguments of your test.\n"

// Section returns the text of the section "ci" for a generated file, or "" if c is empty.
func (c CI) Section() string {
	if len(c.Manifests)+len(c.Flags)+len(c.Paths) == 0 {
		return ""
	}
	paths := "\n  # In a large repository, the job skips a pull request that changes none of these folders." +
		"\n  # paths: [services/api, libraries]"
	if len(c.Paths) > 0 {
		paths = listKey("paths", c.Paths)
	}
	return "\n" + ciComment + "ci:" + listKey("manifests", c.Manifests) + listKey("flags", c.Flags) + paths + "\n"
}

// broughtKeys returns the keys workload.with and workload.header_from of a generated file. Each line follows a line
// break.
func broughtKeys(w Workload) (text string) {
	if len(w.With) > 0 {
		text += "\n  # What each test brings along, such as a throwaway database." + listKey("with", w.With)
	}
	if len(w.HeaderFrom) > 0 {
		text += "\n  # Where the secret headers are." + listKey("header_from", w.HeaderFrom)
	}
	return text
}

// listKey returns a key of a section with its list, or "" if the list is empty. Each line follows a line break.
func listKey(key string, values []string) string {
	if len(values) == 0 {
		return ""
	}
	return fmt.Sprintf("\n  %s:\n    - %s", key, strings.Join(lists.Map(values, strconv.Quote), "\n    - "))
}

// WithArguments returns the text of the file was, with the keys workload.with and workload.header_from of now, and
// with its section "ci". ok is false if the user has changed these parts since InitObject has written them.
func WithArguments(text []byte, was, now File) (_ []byte, ok bool) {
	const next = "\n  # A replica that is not Ready" // the line after the keys of broughtKeys
	written, ok := strings.CutSuffix(string(text), was.CI.Section())
	if old, keys := broughtKeys(was.Workload), broughtKeys(now.Workload); keys != old {
		ok = ok && strings.Contains(written, old+next)
		written = strings.Replace(written, old+next, keys+next, 1)
	}
	return []byte(written + now.CI.Section()), ok
}
