package scenarios

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/input"
)

// readSample makes the messages of a file the rows of h. A Celery task that was saved with its name keeps that name.
func (r *reader) readSample(h *Hit, q *Queue, n node) {
	h.Body, h.Data = NewSecret("{{raw .message}}"), &Data{File: r.env.path(n.Value), Columns: []string{"message", "task"}}
	text, err := r.env.readText(n.Value, input.MaxDataFile)
	if err != nil {
		r.problem(n, "%s", err)
		return
	}
	header, given := slices.IndexFunc(h.Headers, func(v Variable) bool { return v.Name == "task" }), ""
	if header >= 0 {
		given = h.Headers[header].Value.Reveal()
	}
	unit, all := savedMessages(string(text), q.Broker)
	named := false
	for i, saved := range all {
		if saved == "" {
			continue
		}
		body, task, err := unpacked(saved, q)
		if err == nil && q.Framework == Celery && task+given == "" {
			err = errors.New("does not name its task; write headers: {task: NAME}")
		}
		if err != nil {
			r.problem(n, "%s %d of %s %s", unit, i+1, n.Value, err)
			return
		}
		h.Data.Rows, named = append(h.Data.Rows, []string{body, cmp.Or(task, given)}), named || task != ""
	}
	if len(h.Data.Rows) == 0 {
		r.problem(n, "%s holds no message", n.Value)
	} else if named && q.Framework == Celery {
		h.Headers = append(slices.DeleteFunc(h.Headers, func(v Variable) bool { return v.Name == "task" }), NewHeader("task", "{{raw .task}}"))
	}
}

var (
	// numbered is how redis-cli begins a line in a terminal.
	numbered    = regexp.MustCompile(`^\d+\) `)
	streamEntry = regexp.MustCompile(`^\[[\s\[]*"\d+-\d+"\s*,\s*\[`)
)

// savedMessages splits a list of RabbitMQ's management API or of "redis-cli --json". Any other text has one message a line.
func savedMessages(text string, broker Broker) (unit string, all []string) {
	var list []json.RawMessage
	if json.Unmarshal([]byte(text), &list) == nil && !slices.ContainsFunc(list, func(m json.RawMessage) bool {
		return envelopeOf(string(m)).PayloadEncoding == "" && (m[0] != '"' || broker != RedisList) && !streamEntry.Match(m)
	}) {
		for _, m := range list {
			all = append(all, string(m))
		}
		return "message", all
	}
	for line := range strings.Lines(text) {
		all = append(all, strings.TrimSpace(line))
	}
	return "line", all
}

// envelope has the fields in which RabbitMQ's management API, or Celery at Redis, wraps a message.
type envelope struct {
	Payload         string
	PayloadEncoding string `json:"payload_encoding"`
	PayloadBytes    int    `json:"payload_bytes"`
	Body            string
	Headers         struct{ Task string }
	Properties      struct {
		Headers      struct{ Task string }
		BodyEncoding string `json:"body_encoding"`
	}
}

func envelopeOf(text string) (e envelope) {
	_ = json.Unmarshal([]byte(text), &e) // the fields that fit tell whether it is one
	return e
}

// unpacked returns what the worker got. Its errors quote no message.
func unpacked(saved string, q *Queue) (body, task string, err error) {
	if quoted := numbered.ReplaceAllLiteralString(saved, ""); q.Broker == RedisList && strings.HasPrefix(quoted, `"`) {
		if json.Unmarshal([]byte(quoted), &saved) != nil {
			if saved, err = strconv.Unquote(quoted); err != nil { // redis-cli writes \xc3
				return "", "", errors.New("is not quoted as redis-cli does it; save the list with redis-cli --json lrange")
			}
		}
	} else if !json.Valid([]byte(saved)) {
		return "", "", errors.New("is not JSON; save one message a line, or write body: {file: NAME, raw: true}")
	} else if streamEntry.MatchString(saved) {
		return "", "", errors.New("is an entry of a Redis stream; save only its body, or put its fields into a data file and name them in headers")
	}
	e, encoding := envelopeOf(saved), ""
	switch {
	case e.PayloadEncoding != "":
		saved, encoding, task = e.Payload, e.PayloadEncoding, e.Properties.Headers.Task
	case e.Properties.BodyEncoding != "" && q.Framework == Celery:
		saved, encoding, task = e.Body, e.Properties.BodyEncoding, e.Headers.Task
	}
	if encoding == "base64" {
		plain, err := base64.StdEncoding.DecodeString(saved)
		if saved = string(plain); err != nil {
			return "", "", errors.New("has a body that is not valid Base64; save it again")
		}
	}
	if len(saved) < e.PayloadBytes {
		return "", "", fmt.Errorf("has only %d of its %d bytes; save it again without truncate", len(saved), e.PayloadBytes)
	}
	return saved, task, nil
}
