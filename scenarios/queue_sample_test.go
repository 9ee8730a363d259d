package scenarios

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
)

func TestSavedMessagesAreUnpacked(t *testing.T) {
	const (
		sidekiq, celery, rabbit = "broker: redis-list, url: redis://r, framework: sidekiq", "broker: redis-list, url: redis://r, framework: celery",
			"broker: rabbitmq, url: amqp://mq, taken_is_done: true"
		job = `{"class":"Mäil","args":[]}`
	)
	task := func(name string) string {
		return fmt.Sprintf(`{"body": %q, "headers": {"task": %q}, "properties": {"body_encoding": "base64"}}`, base64.StdEncoding.EncodeToString([]byte("[[7],{},{}]")), name)
	}
	for name, c := range map[string]struct{ keys, saved, want string }{
		"one a line":              {sidekiq, job + "\r\n\r\n" + job, job + "|" + job},
		"redis-cli --json":        {sidekiq, fmt.Sprintf("[%q,%[1]q]\n", job), job + "|" + job},
		"quoted":                  {sidekiq, fmt.Sprintf("%q\n%[1]q", job), job + "|" + job},
		"redis-cli in a terminal": {sidekiq, ` 9) "{\"class\":\"M\xc3\xa4il\",\"args\":[]}"`, job},
		"Celery at Redis":         {celery, task("a") + "\n" + task("b"), "[[7],{},{}] a|[[7],{},{}] b"},
		"that, by redis-cli":      {celery, fmt.Sprintf("[%q]", task("a")), "[[7],{},{}] a"},
		"a task without a name":   {celery, "[[7],{},{}]", ""},
		"the management API": {rabbit, "[\n" + `{"payload": "one", "payload_encoding": "string", "properties": []},` + "\n" +
			`{"payload": "dHdv", "payload_encoding": "base64", "payload_bytes": 3}]`, "one|two"},
		"Celery at RabbitMQ": {"broker: rabbitmq, url: amqp://mq, framework: celery",
			`[{"payload": "[[],{},{}]", "payload_encoding": "string", "properties": {"headers": {"task": "a"}}}]`, "[[],{},{}] a"},
		"a message that is a list": {rabbit, `["a", "b"]`, `["a", "b"]`},
		"a truncated message":      {rabbit, `[{"payload": "hunter2", "payload_encoding": "string", "payload_bytes": 90}]`, ""},
		"entries of a stream":      {"broker: redis-stream, url: redis://r, group: plimsoll", `[["1-0",["key","hunter2"]]]`, ""},
		"no JSON":                  {rabbit, "hunter2", ""},
		"an empty list":            {sidekiq, "[]", ""},
	} {
		f, err := Read("f", []byte(`
workload: {kind: local, name: w, containers: [{name: w, command: [w, plimsoll]}]}
traffic: {queue: {name: plimsoll, `+c.keys+`, messages: [{name: m, sample: saved}]}}
scenarios: [{name: s, kind: soak, rate: 20/s, for: 1m}]
slos: [p99 < 1s]`), Environment{ReadFile: func(string) ([]byte, error) { return []byte(c.saved), nil }})
		if err != nil {
			if c.want != "" || !strings.Contains(err.Error(), "sample") || strings.Contains(err.Error(), "hunter2") {
				t.Errorf("%s: %v", name, err)
			}
			continue
		}
		var got []string
		for _, row := range f.Traffic.Hits[0].Data.Rows {
			got = append(got, strings.TrimSpace(strings.Join(row, " ")))
		}
		if strings.Join(got, "|") != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
