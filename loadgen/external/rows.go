// Package external runs a load test that another program makes, and reads the row that it writes for each hit.
package external

import (
	"encoding/csv"
	"errors"
	"fmt"
	"hash/maphash"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/input"
)

// Hit is one call that the program made.
type Hit struct {
	// Start is its actual start, by the wall clock.
	Start time.Time
	Took  time.Duration
	OK    bool
	Name  string
	// Status is the code of the reply, Error what went wrong; empty: not written.
	Status, Error string
	// thread tells hits of the same millisecond apart.
	thread string
}

// format reads the rows of one kind of program. Its columns are found by their names in the first line.
type format struct {
	needs []string
	// read returns false for a row that completes no hit. The error is for a row that makes no sense.
	read func(r *Reader) (Hit, bool, error)
}

var formats = []format{
	{[]string{"timeStamp", "elapsed", "label", "success"}, (*Reader).jmeter},
	{[]string{"metric_name", "timestamp", "metric_value"}, (*Reader).k6},
	{[]string{"start", "duration", "ok", "name"}, (*Reader).plain},
}

// Reader reads hits from the rows of JMeter (JTL as CSV), k6 (CSV output) or any program with the columns
// start,duration,ok,name.
type Reader struct {
	in     *csv.Reader
	from   *counted
	header []string
	format format
	row    []string
	// half is a hit of k6 whose second row is still to come.
	half *Hit
	// Hashes of the latest hits in two generations; the older one is forgotten when the newer is full.
	seen, before map[uint64]struct{}
	hash         maphash.Seed

	// Repeated rows are equal to an earlier one and were left out; Unreadable ones were left out too. Problem is the
	// first of them.
	Repeated, Unreadable int64
	Problem              error
}

// remembered is how many hits a generation of Reader.seen holds.
const remembered = 1 << 16

// NewReader reads nothing yet.
func NewReader(from io.Reader) *Reader {
	r := &Reader{from: &counted{from: from}, seen: map[uint64]struct{}{}, hash: maphash.MakeSeed()}
	r.in = csv.NewReader(r.from)
	r.in.FieldsPerRecord, r.in.ReuseRecord = -1, true
	return r
}

// Next returns the next hit. The error is io.EOF at the end, that of the source, or that of an unknown first line.
func (r *Reader) Next() (Hit, error) {
	for {
		r.from.rowStart = r.in.InputOffset()
		row, err := r.in.Read()
		var malformed *csv.ParseError
		switch {
		case err != nil && !errors.As(err, &malformed):
			return Hit{}, err
		case r.from.cutOff(r.in.InputOffset()): // its last number may lack digits
			return Hit{}, io.EOF
		case r.header == nil:
			if err := r.recognize(row); err != nil {
				return Hit{}, err
			}
		}
		if slices.Equal(row, r.header) { // also later: several processes may write, each its own header
			continue
		}
		r.row = row
		hit, whole, err := r.parse(err)
		switch {
		case err != nil:
			r.Unreadable++
			if r.Problem == nil {
				r.Problem = fmt.Errorf("line %d: %w", r.line(malformed), err)
			}
		case whole && r.repeats(hit):
			r.Repeated++
		case whole:
			return hit, nil
		}
	}
}

// line is where the last row began. A malformed row may have no field to ask.
func (r *Reader) line(malformed *csv.ParseError) int {
	if malformed != nil {
		return malformed.StartLine
	}
	line, _ := r.in.FieldPos(0)
	return line
}

// jtlColumns come first in every row of JMeter, which names them only in a file that did not exist: never in a pipe.
var jtlColumns = []string{"timeStamp", "elapsed", "label", "responseCode", "responseMessage", "threadName", "dataType", "success"}

func (r *Reader) recognize(row []string) error {
	if len(row) > 0 {
		row[0] = strings.TrimPrefix(row[0], "\ufeff") // .NET begins its text files so
	}
	if len(row) >= len(jtlColumns) && allDigits(row[0]) && allDigits(row[1]) && slices.Contains([]string{"true", "false"}, row[7]) {
		r.header, r.format = append(slices.Clone(jtlColumns), make([]string, len(row)-len(jtlColumns))...), formats[0]
		return nil
	}
	for _, f := range formats {
		if !slices.ContainsFunc(f.needs, func(name string) bool { return !slices.Contains(row, name) }) {
			r.header, r.format = slices.Clone(row), f
			return nil
		}
	}
	return fmt.Errorf("the first line of its rows is %.80q; it must name the columns: those of JMeter's CSV, of k6's, or start,duration,ok,name",
		strings.Join(row, ","))
}

func allDigits(text string) bool { return text != "" && strings.Trim(text, "0123456789") == "" }

func (r *Reader) parse(malformed error) (Hit, bool, error) {
	if malformed != nil {
		return Hit{}, false, malformed
	}
	if len(r.row) != len(r.header) {
		return Hit{}, false, fmt.Errorf("%d values for %d columns", len(r.row), len(r.header))
	}
	return r.format.read(r)
}

func (r *Reader) repeats(h Hit) bool {
	key := maphash.Comparable(r.hash, h)
	if _, known := r.seen[key]; known {
		return true
	}
	if _, known := r.before[key]; known {
		return true
	}
	if len(r.seen) == remembered {
		r.seen, r.before = make(map[uint64]struct{}, remembered), r.seen
	}
	r.seen[key] = struct{}{}
	return false
}

// value is "" without such a column.
func (r *Reader) value(column string) string {
	if i := slices.Index(r.header, column); i >= 0 {
		return r.row[i]
	}
	return ""
}

// number reads a column in units, as a duration. Whole units are exact: a float has no digits left for the microseconds of
// today's date.
func (r *Reader) number(column string, unit time.Duration) (time.Duration, error) {
	text := r.value(column)
	whole, part, _ := strings.Cut(text, ".")
	units, err := strconv.ParseUint(whole, 10, 63)
	share, err2 := strconv.ParseFloat("0."+part+"0", 64)
	if err != nil || err2 != nil || units > math.MaxInt64/uint64(unit)-1 {
		return 0, fmt.Errorf("%s is %.40q, not a number from 0", column, text)
	}
	return time.Duration(units)*unit + time.Duration(math.Round(share*float64(unit))), nil
}

func (r *Reader) yesNo(column string) (bool, error) {
	switch text := r.value(column); strings.ToLower(text) {
	case "true", "1":
		return true, nil
	case "false", "0":
		return false, nil
	default:
		return false, fmt.Errorf("%s is %.40q, neither true nor false", column, text)
	}
}

// ofTransaction begins the message of a row in which JMeter adds up hits that have rows of their own.
const ofTransaction = "Number of samples in transaction : "

func (r *Reader) jmeter() (Hit, bool, error) {
	if strings.HasPrefix(r.value("responseMessage"), ofTransaction) {
		return Hit{}, false, nil
	}
	start, err := r.number("timeStamp", time.Millisecond)
	took, err2 := r.number("elapsed", time.Millisecond)
	ok, err3 := r.yesNo("success")
	h := Hit{Start: time.Unix(0, int64(start)), Took: took, OK: ok, Name: r.value("label"), Status: r.value("responseCode"), thread: r.value("threadName")}
	if !ok {
		h.Error = r.value("responseMessage")
	}
	return h, true, errors.Join(err, err2, err3)
}

// k6 stamps the end of a hit, and leaves the wait for a connection out of its duration. That has the next row.
func (r *Reader) k6() (Hit, bool, error) {
	metric := r.value("metric_name")
	if metric != "http_req_duration" && metric != "http_req_blocked" && metric != "grpc_req_duration" {
		return Hit{}, false, nil
	}
	end, err := r.number("timestamp", time.Nanosecond)
	if err == nil && end < time.Duration(time.Hour)*24*365 { // seconds since 1970 read as nanoseconds
		err = errors.New("timestamp is not in nanoseconds; K6_CSV_TIME_FORMAT must be unix_nano")
	}
	took, err2 := r.number("metric_value", time.Millisecond)
	if err = errors.Join(err, err2); err != nil {
		return Hit{}, false, err
	}
	if metric == "grpc_req_duration" { // one row; status 0 is OK
		return Hit{Start: time.Unix(0, int64(end-took)), Took: took, OK: r.value("status") == "0", Name: r.value("name"), Status: r.value("status")}, true, nil
	}
	half := r.half
	if metric == "http_req_duration" {
		r.half = &Hit{Start: time.Unix(0, int64(end-took)), Took: took, OK: r.value("error_code") == "", Name: r.value("name"), Status: r.value("status"), Error: r.value("error")}
		if expected := r.value("expected_response"); expected != "" {
			r.half.OK = expected == "true"
		}
		if half != nil {
			return Hit{}, false, errors.New("http_req_duration without http_req_blocked")
		}
		return Hit{}, false, nil
	}
	r.half = nil
	if half == nil {
		return Hit{}, false, errors.New("http_req_blocked without http_req_duration")
	}
	half.Start, half.Took = half.Start.Add(-took), half.Took+took
	return *half, true, nil
}

func (r *Reader) plain() (Hit, bool, error) {
	start, err := r.number("start", time.Second)
	took, err2 := r.number("duration", time.Second)
	ok, err3 := r.yesNo("ok")
	return Hit{Start: time.Unix(0, int64(start)), Took: took, OK: ok, Name: r.value("name"), Status: r.value("status"), Error: r.value("error")},
		true, errors.Join(err, err2, err3)
}

// counted knows whether its source ended within a line.
type counted struct {
	from io.Reader
	// rowStart is the offset of the row that is being read.
	total, rowStart int64
	last            byte
	over            bool
}

func (c *counted) Read(p []byte) (int, error) {
	if c.total-c.rowStart > input.MaxRow {
		return 0, fmt.Errorf("a row of its requests: %w; is a line end or a closing quote missing?", input.TooLargeError{Limit: input.MaxRow})
	}
	n, err := c.from.Read(p)
	if n > 0 {
		c.total, c.last = c.total+int64(n), p[n-1]
	}
	c.over = c.over || err != nil
	return n, err
}

// cutOff reports whether the row that ends at offset is the last one, and has no end.
func (c *counted) cutOff(offset int64) bool { return c.over && offset == c.total && c.last != '\n' }
