package loadgen

import (
	"crypto/rand"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"uuid"

	"github.com/plimsoll/plimsoll/scenarios"
)

// template is a scenarios template, ready for a run.
type template []segment

type segment struct {
	kind segmentKind
	// text of a literal.
	text string
	// column of the data row, of the log-in, or of the saved values.
	column   int
	function scenarios.Function
	// seed of a random value, low the least number, and span how many there are.
	seed    uint64
	low     int64
	span    uint64
	choices []string
}

type segmentKind uint8

const (
	literal segmentKind = iota
	hitNumber
	dataColumn
	loginValue
	savedValue
	uniqueID
	currentTime
	randomNumber
	randomChoice
	// cookieLine is a whole header of HTTP/1.1, or nothing. Only a head has it.
	cookieLine
)

// values fill the templates of one hit.
type values struct {
	number     int64
	row, login []string
	// cookie is the Cookie header of a user; empty: none.
	cookie string
	// visit is nil unless the hit belongs to a user, or is a step.
	visit *visit
}

// user returns the number that chooses the log-in. The cookies and the log-in of a visit are of the same person.
func (v values) user() int64 {
	if v.visit != nil {
		return v.visit.user
	}
	return v.number
}

// vocabulary is what templates may refer to.
type vocabulary struct {
	// columns of the hit's data.
	columns, login []string
	// saved are the names that the earlier steps of the visit save.
	saved []string
	// users is the data of the log-in; nil: none.
	users *scenarios.Data
	// run is {{.run}}; unique makes UUIDs differ between runs.
	run    string
	unique uint64
	// seed makes random values equal in each run. It changes with each use.
	seed uint64
}

// RunID makes the values of a run differ from those of others.
type RunID [12]byte

func newRunID() (id RunID) {
	_, _ = rand.Read(id[:]) // never fails
	return id
}

func newVocabulary(t scenarios.Traffic, run RunID) *vocabulary {
	n := &vocabulary{login: t.Login.Names(), run: hex.EncodeToString(run[:4]), unique: binary.BigEndian.Uint64(run[4:]), seed: t.Seed}
	if t.Login != nil {
		n.users = t.Login.Hit.Data
	}
	return n
}

func (n *vocabulary) parse(text string) (template, error) {
	return n.compile(scenarios.ParseTemplate(text))
}

func (n *vocabulary) compile(pieces []scenarios.Piece, err error) (template, error) {
	if err != nil {
		return nil, err
	}
	columns, logins := positions(n.columns), positions(n.login)
	var t template
	var text strings.Builder // since the last segment
	for _, p := range pieces {
		s := segment{}
		column, isColumn := columns[p.Name]
		login, isLogin := logins[p.Name]
		switch {
		case p.Name == "":
			text.WriteString(p.Text)
			continue
		case p.Function == scenarios.Base64Decode && !isColumn:
			return nil, fmt.Errorf("{{base64decode .%s}} needs a column of the request's data", p.Name)
		case p.Random() && p.Choices == nil:
			n.seed = splitMix64(n.seed + 1)
			s = segment{kind: randomNumber, seed: n.seed, low: p.Low, span: uint64(p.High-p.Low) + 1}
		case p.Random():
			n.seed = splitMix64(n.seed + 1)
			s = segment{kind: randomChoice, seed: n.seed, span: uint64(len(p.Choices))}
			for _, choice := range p.Choices {
				s.choices = append(s.choices, string(p.Function.Append(nil, choice)))
			}
		case slices.Contains(n.saved, p.Name):
			s = segment{kind: savedValue, column: slices.Index(n.saved, p.Name), function: p.Function}
		case isColumn:
			s = segment{kind: dataColumn, column: column, function: p.Function}
		case isLogin:
			s = segment{kind: loginValue, column: login, function: p.Function}
		case p.Name == scenarios.HitNumber:
			s.kind = hitNumber
		case p.Name == scenarios.RunName:
			text.WriteString(n.run)
			continue
		case p.Name == scenarios.UUID:
			s = segment{kind: uniqueID, seed: n.unique}
		case p.Name == scenarios.Now:
			s.kind = currentTime
		default:
			return nil, fmt.Errorf("{{.%s}} is not known", p.Name)
		}
		t = append(t.withText(text.String()), s)
		text.Reset()
	}
	return t.withText(text.String()), nil
}

func positions(names []string) map[string]int {
	at := make(map[string]int, len(names))
	for i, name := range slices.Backward(names) {
		at[name] = i
	}
	return at
}

func (t template) withText(text string) template {
	if text == "" {
		return t
	}
	if n := len(t); n > 0 && t[n-1].kind == literal {
		t[n-1].text += text
		return t
	}
	return append(t, segment{kind: literal, text: text})
}

func (t template) with(other template) template {
	for _, s := range other {
		if s.kind == literal {
			t = t.withText(s.text)
		} else {
			t = append(t, s)
		}
	}
	return t
}

// fixed reports whether t is the same for every hit.
func (t template) fixed() bool {
	return !slices.ContainsFunc(t, func(s segment) bool { return s.kind != literal })
}

// timeLayout has a fixed width, so that the length is known before the time.
const timeLayout = "2006-01-02T15:04:05.000Z"

const uuidLength = 36

// append allocates only if dst must grow.
func (t template) append(dst []byte, v values) []byte {
	for i := range t {
		switch s := &t[i]; s.kind {
		case literal:
			dst = append(dst, s.text...)
		case hitNumber:
			dst = strconv.AppendInt(dst, v.number, 10)
		case dataColumn:
			dst = s.function.Append(dst, v.row[s.column])
		case loginValue:
			dst = s.function.Append(dst, v.login[s.column])
		case savedValue:
			dst = s.function.Append(dst, v.visit.value(s.column))
		case uniqueID:
			dst = appendUUID(dst, s.random(v), splitMix64(s.random(v)))
		case currentTime:
			dst = time.Now().UTC().AppendFormat(dst, timeLayout)
		case randomNumber:
			dst = strconv.AppendInt(dst, s.number(v), 10)
		case randomChoice:
			dst = append(dst, s.choices[s.random(v)%s.span]...)
		case cookieLine:
			if v.cookie != "" {
				dst = append(append(append(dst, "Cookie: "...), v.cookie...), "\r\n"...)
			}
		}
	}
	return dst
}

// text allocates only if t depends on the hit.
func (t template) text(v values) string {
	if len(t) == 1 && t[0].kind == literal {
		return t[0].text
	}
	return string(t.append(nil, v))
}

func (s *segment) random(v values) uint64 {
	return splitMix64(s.seed + uint64(v.number+1)*0x9e3779b97f4a7c15)
}

func (s *segment) number(v values) int64 { return s.low + int64(s.random(v)%s.span) }

// appendUUID writes version 4 (RFC 9562).
func appendUUID(dst []byte, high, low uint64) []byte {
	var b uuid.UUID
	binary.BigEndian.PutUint64(b[:8], high&^0xf000|0x4000)
	binary.BigEndian.PutUint64(b[8:], low&^(3<<62)|2<<62)
	dst, _ = b.AppendText(dst) // it never fails
	return dst
}

func (t template) length(v values) int {
	n := 0
	var digits [20]byte
	for i := range t {
		switch s := &t[i]; s.kind {
		case literal:
			n += len(s.text)
		case hitNumber:
			n += len(strconv.AppendInt(digits[:0], v.number, 10))
		case dataColumn:
			n += s.function.Length(v.row[s.column])
		case loginValue:
			n += s.function.Length(v.login[s.column])
		case savedValue:
			n += s.function.Length(v.visit.value(s.column))
		case uniqueID:
			n += uuidLength
		case currentTime:
			n += len(timeLayout)
		case randomNumber:
			n += len(strconv.AppendInt(digits[:0], s.number(v), 10))
		case randomChoice:
			n += len(s.choices[s.random(v)%s.span])
		}
	}
	return n
}
