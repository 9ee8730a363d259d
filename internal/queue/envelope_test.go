package queue

import (
	"encoding/json"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
)

func TestIDField(t *testing.T) {
	q := scenarios.Queue{IDField: "order.id"}
	m, err := Envelop(q, Message{ID: "new", Body: []byte(`{"id": 1, "order": {"id": 7}}`)})
	if string(m.Body) != `{"id": 1, "order": {"id": "new"}}` {
		t.Errorf("got %s, %v", m.Body, err)
	}
	if _, err := Envelop(q, Message{Body: []byte(`{"id": 1}`)}); err == nil {
		t.Error("a missing field is accepted")
	}
}

func TestOnlyTheClassOfAnExceptionStandsOutsideQuotes(t *testing.T) {
	for text, want := range map[string]string{
		"KeyError('Ann')":                    `KeyError "KeyError('Ann')"`,
		"gaierror('Ann')":                    `gaierror "gaierror('Ann')"`,
		"#<Net::ReadTimeout: Ann>":           `Net::ReadTimeout "#<Net::ReadTimeout: Ann>"`,
		"discard.active_job #<IOError: Ann>": `discard.active_job IOError "discard.active_job #<IOError: Ann>"`,
	} {
		if got := describeException(text); got != want {
			t.Errorf("%s gives %s, want %s", text, got, want)
		}
	}
}

func FuzzEnvelopesAndEvents(f *testing.F) {
	f.Add(`{"class": "A", "args": [], "a": {"b": 1}}`, "a.b")
	f.Add(`[{"type": "task-failed", "uuid": "x"}, {"body": "e30="}, {}]`, "")
	f.Fuzz(func(t *testing.T, text, field string) {
		for _, framework := range []scenarios.Framework{scenarios.Celery, scenarios.Sidekiq} {
			readEvent(framework, []byte(text), func(string, error) {})
			m, err := Envelop(scenarios.Queue{Framework: framework, IDField: field}, Message{Body: []byte(text), Headers: map[string]string{}})
			if err == nil && !json.Valid(m.Body) {
				t.Errorf("%s gets %q", framework, m.Body)
			}
		}
	})
}

func TestCeleryChainNeedsItsOwnBroker(t *testing.T) {
	for _, inPod := range []bool{false, true} {
		for next, harmless := range map[string]bool{`{"chain": null, "chord": null}`: true, `{"chain": [{"task": "bill"}]}`: false} {
			m := Message{Body: []byte("[[], {}, " + next + "]"), Headers: map[string]string{}}
			if _, err := Envelop(scenarios.Queue{Framework: scenarios.Celery, InPod: inPod}, m); (err == nil) != (harmless || inPod) {
				t.Errorf("%s, broker in the Pod %v: %v", next, inPod, err)
			}
		}
	}
}
