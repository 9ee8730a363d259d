package brokers

import (
	"slices"
	"testing"

	"go.yaml.in/yaml/v4"
)

func TestEveryRowIsComplete(t *testing.T) {
	strict := table()
	strict.Queues, strict.Frameworks = nil, nil
	if err := yaml.Load(text, &strict, yaml.WithKnownFields()); err != nil || len(strict.Queues) == 0 {
		t.Fatal(err)
	}
	for name, k := range strict.Queues {
		if len(k.Ports) < 2 || slices.Contains([]string{k.Scheme, k.Words, k.Schemes, k.Crowded, k.Container, k.User, k.Trigger.Type, k.Trigger.Threshold}, "") ||
			!slices.ContainsFunc(Servers(), func(s Server) bool { return s.Scheme == k.Scheme }) {
			t.Errorf("%s: %+v", name, k)
		}
	}
	if unknown := Of("nats"); unknown.Scheme != "" || unknown.Trigger.Type != "" {
		t.Errorf("a broker that is not known has the row %+v", unknown)
	}
}
