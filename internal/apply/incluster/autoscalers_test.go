package incluster

import (
	"encoding/json"
	"testing"
)

func TestInverseRemovesWhatAPatchHasAdded(t *testing.T) {
	type fields = map[string]any
	patch := fields{"triggers": []any{"new"}, "advanced": fields{"config": fields{"behavior": fields{"window": 60}}}}
	was := fields{"triggers": []any{"old"}, "advanced": fields{"config": fields{"name": "web"}}}
	if got, err := json.Marshal(inverse(patch, was)); err != nil || string(got) != `{"advanced":{"config":{"behavior":null}},"triggers":["old"]}` {
		t.Errorf("%s, %v", got, err)
	}
}
