package queue

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/buger/jsonparser"

	"github.com/plimsoll/plimsoll/scenarios"
)

type object = map[string]any

// Envelop gives m its new identifiers, and what its framework expects. It may change the headers and the body in place.
// Its errors quote no message.
func Envelop(q scenarios.Queue, m Message) (_ Message, err error) {
	if q.IDField != "" {
		path := strings.Split(q.IDField, ".")
		if slices.Contains(path, "") || strings.Contains(q.IDField, "[") || !json.Valid(m.Body) { // the library may panic
			return m, errors.New("id_field needs a JSON body, and a path such as order.id")
		}
		if _, _, _, err = jsonparser.Get(m.Body, path...); err == nil {
			m.Body, err = jsonparser.Set(m.Body, []byte(strconv.Quote(m.ID)), path...)
		}
		if err != nil {
			return m, fmt.Errorf("the body has no JSON field %s, which id_field names", q.IDField)
		}
	}
	switch q.Framework {
	case scenarios.Sidekiq:
		m.Body, err = sidekiqJob(q, m)
	case scenarios.Celery:
		m.Headers["id"], m.Headers["root_id"] = m.ID, m.ID
		m.Body, err = celeryTask(q, m)
	}
	return m, err
}

// sidekiqJob has no retries, which would run in a later trial.
func sidekiqJob(q scenarios.Queue, m Message) ([]byte, error) {
	var job map[string]json.RawMessage
	if json.Unmarshal(m.Body, &job) != nil || job["class"] == nil || job["args"] == nil {
		return nil, errors.New(`the body is not a Sidekiq job; write {"class": "NAME", "args": [...]}`)
	}
	now := fmt.Appendf(nil, "%.6f", float64(time.Now().UnixMicro())/1e6)
	job["jid"], job["queue"], job["retry"] = []byte(strconv.Quote(m.ID)), []byte(strconv.Quote(q.Name)), []byte("false")
	job["created_at"], job["enqueued_at"] = now, now
	return json.Marshal(job)
}

// celeryTask follows version 2 of Celery's protocol. Redis has no headers, so there they wrap the body.
func celeryTask(q scenarios.Queue, m Message) ([]byte, error) {
	var parts []json.RawMessage
	if json.Unmarshal(m.Body, &parts) != nil || len(parts) != 3 {
		return nil, errors.New("the body is not a Celery task; write [[ARGUMENTS], {KEYWORD ARGUMENTS}, {}]")
	}
	var next struct {
		Callbacks, Errbacks, Chain []any
		Chord                      any
	}
	if err := json.Unmarshal(parts[2], &next); !q.InPod && (err != nil || len(next.Callbacks)+len(next.Errbacks)+len(next.Chain) > 0 || next.Chord != nil) {
		return nil, errors.New("the task has callbacks, a chain or a chord, which live workers would run; write {} as its third part")
	}
	if q.Broker == scenarios.RabbitMQ {
		return m.Body, nil
	}
	return json.Marshal(object{"body": m.Body, "headers": m.Headers, "content-type": "application/json", "content-encoding": "utf-8",
		"properties": object{"correlation_id": m.ID, "delivery_tag": m.ID, "body_encoding": "base64",
			"delivery_info": object{"exchange": "", "routing_key": q.Name}}})
}

// exceptionClass finds the first name in a text such as KeyError('id') or #<Net::ReadTimeout: late>. Before the name,
// Active Job says what became of the job, such as "discard.active_job ".
var exceptionClass = regexp.MustCompile(`(\w+\.active_job #<)?\w+(::\w+)*`)

// describeException returns the class of a worker's exception, and then its whole text in quotes. That text may hold
// personal data, and the load generator shows what an error quotes only on a terminal.
func describeException(text string) string {
	if text == "" {
		return ""
	}
	return fmt.Sprintf("%s %.200q", strings.Replace(exceptionClass.FindString(text), "#<", "", 1), text)
}

// readEvent calls end for each message whose end the event reports. A message whose event can't be read runs into its timeout.
func readEvent(framework scenarios.Framework, event []byte, end func(id string, err error)) {
	if framework == scenarios.Sidekiq { // see scenarios.SidekiqHook
		if id, failure, _ := strings.Cut(string(event), " "); failure == "" {
			end(id, nil)
		} else {
			end(id, fmt.Errorf("%w: %s", ErrFailed, describeException(failure)))
		}
		return
	}
	all := make([]struct {
		Type, UUID, Exception string
		// Body is the event itself, at Redis.
		Body []byte
	}, 1)
	if json.Unmarshal(event, &all[0]) != nil && json.Unmarshal(event, &all) != nil {
		return
	}
	for _, e := range all {
		switch e.Type {
		case "":
			readEvent(framework, e.Body, end)
		case "task-succeeded":
			end(e.UUID, nil)
		case "task-failed", "task-retried", "task-rejected", "task-revoked":
			end(e.UUID, fmt.Errorf("%w: %s %s", ErrFailed, e.Type, describeException(e.Exception)))
		}
	}
}
