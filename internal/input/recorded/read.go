// Package recorded turns access logs, HAR files, OpenAPI documents and curl commands into the traffic of a scenario file.
//
// A reader for each of them adds calls to a Traffic, which takes out secrets, groups the calls by host and path, and
// keeps a sample. Write makes hits and scenarios of one host. Whatever is left out, guessed or changed on the way is a
// remark. The logs of live Pods go through the same reader, and become routes.
//
// For all sources, Refusal decides what is never sent, write_hit.go what may stand in the scenario file, and Save where
// the recorded values go.
package recorded

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/input"
)

// Limits of size; docs/reference.md lists them for users.
const (
	maxLine   = 1 << 20
	maxTarget = 16 << 10
	maxBody   = 8 << 20
	// An entry of maxEntry makes a json.Decoder double its buffer up to 64 MiB.
	maxEntry    = 30 << 20
	maxOpenAPI  = 32 << 20
	maxCommands = input.MaxSmallFile
	maxNesting  = 200
)

// Options are what the user says about the files. Messages name them by their flags.
type Options struct {
	// URL that the load will go to; may be empty. If its host was recorded, that host is taken.
	URL string
	// Host to take the calls of, or AllHosts; empty: that of URL, or else that of the page, or else the busiest.
	Host string
	// Fields name the fields of a log, such as "path=req.target".
	Fields []string
	// Pattern is a regular expression with named groups for the lines of a log.
	Pattern string
	// Writes lets calls with other methods than GET and HEAD become hits, if the recording has their bodies.
	Writes bool
	// NotSecret are names of parameters, fields and headers whose values are kept.
	NotSecret []string
}

// Read reads files, folders, "-" for stdin, and curl commands that stand in place of a name, as one recording.
func Read(names []string, stdin io.Reader, o Options) (*Traffic, error) {
	t, err := newTraffic(o)
	if err != nil {
		return nil, err
	}
	files, err := input.Files(names)
	if err != nil {
		return nil, err
	}
	for _, name := range files {
		if err := t.readFile(name, stdin); err != nil {
			return nil, err
		}
	}
	if t.calls == 0 {
		return nil, t.firstEmpty
	}
	return t, nil
}

func (t *Traffic) readFile(name string, stdin io.Reader) error {
	before := t.calls
	var err error
	if _, missing := os.Stat(name); missing != nil && curlStart.MatchString(name) {
		t.file = "the curl command" // which may hold a token
		err = t.read(strings.NewReader(name), "")
	} else {
		text, wrong := input.Open(name, stdin, input.NoLimit)
		if wrong != nil {
			return wrong
		}
		defer text.Close()
		t.file = input.Name(name)
		err = t.read(text, name)
	}
	if err == nil && t.calls == before {
		err = noCallError{errors.New("it has no call")}
	}
	if errors.As(err, &noCallError{}) { // a log that was just rotated must not stop the others
		t.empty.add(t.file)
		t.firstEmpty = cmp.Or(t.firstEmpty, fmt.Errorf("%s: %w", t.file, err))
		return nil
	}
	if err != nil {
		return fmt.Errorf("%s: %w", t.file, err)
	}
	return nil
}

// readText returns the rest of a file that is read whole, as checked text whose lines end in "\n".
func readText(from io.Reader, limit int64) ([]byte, error) {
	text, err := input.ReadAll(from, limit)
	if err != nil {
		return nil, err
	}
	return input.Decode(text, limit)
}

// noCallError says why a file that was read to its end gave no call.
type noCallError struct{ error }

// read tells the kind of a file by its beginning. References of OpenAPI are relative to path.
func (t *Traffic) read(text io.Reader, path string) error {
	in := bufio.NewReaderSize(text, maxLine+1)
	head, err := in.Peek(maxLine)
	if err != nil && err != io.EOF {
		return err
	}
	head = bytes.TrimSpace(head)
	keys := firstKeys(head)
	has := func(names ...string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return keys[name] })
	}
	start := head[:min(len(head), 16<<10)]
	isOpenAPI := has("openapi", "swagger", "components.schemas", "definitions") || len(keys) == 0 && openAPIStart.Match(start)
	isCurl := len(keys) == 0 && !isOpenAPI && curlStart.Match(start)
	if t.calls > 0 && len(head) > 0 && t.described != (isOpenAPI || isCurl) {
		return errors.New("OpenAPI and curl commands have no shares or rates, so they can't be joined with a log or a HAR file; write a scenario file for each")
	}
	switch {
	case has("log.entries", "log.creator", "log.pages"):
		return t.readHAR(in)
	case has("info._postman_id", "info.schema", "__export_format"):
		return errors.New("it is a collection of Postman or Insomnia, which is not read; export it as OpenAPI, or copy its calls as curl commands")
	case isOpenAPI:
		t.described = true
		return t.readOpenAPI(in, path)
	case isCurl:
		t.described = true
		return t.readCurl(in)
	case t.pattern == nil && jsonOverLines.Match(start):
		return newLog(t).readEntries(in, head[0] == '[')
	}
	return newLog(t).readLines(in)
}

var (
	openAPIStart = regexp.MustCompile(`(?m)^(?:["']?(?:openapi|swagger)["']? *: *["']?\d|(?:paths|components|definitions): *\r?$)`)
	curlStart    = regexp.MustCompile(`(?m)^[ \t]*(?:[$>] +)?curl(?:\.exe)?\s`)
	// jsonOverLines is an array of objects, or objects as jq prints them.
	jsonOverLines = regexp.MustCompile(`^(?:\[\s*\{\s*"|\{[ \t\r]*\n)`)
)

// firstKeys returns the keys in the two upper levels of the JSON object that head begins with, as "a" and "a.b".
func firstKeys(head []byte) map[string]bool {
	keys := map[string]bool{}
	in := json.NewDecoder(bytes.NewReader(head))
	// An error only ends the search: head is seldom a whole object.
	_ = eachMember(in, func(outer string) error {
		keys[outer] = true
		if !bytes.HasPrefix(bytes.TrimLeft(head[in.InputOffset():], ": \t\r\n"), []byte("{")) {
			return skip(in)
		}
		return eachMember(in, func(inner string) error {
			keys[outer+"."+inner] = true
			return skip(in)
		})
	})
	return keys
}
