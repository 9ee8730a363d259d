package cluster

import (
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
)

// The live Pods of a copy get no hit that may write. Pods that are under test themselves get all.
func TestWhichHitsLivePodsGet(t *testing.T) {
	file := scenarios.File{Traffic: scenarios.Traffic{Hits: []scenarios.Hit{{Name: "look", Method: "GET"}, {Name: "buy", Method: "POST"}}}}
	mesh := connection{template: []byte(`{"metadata":{"labels":{"sidecar.istio.io/inject":"true"}}}`)}
	for name, c := range map[string]struct {
		subject
		now int
	}{
		"a copy":                   {&copied{file: file}, 1},
		"a mesh may refuse them":   {&copied{file: file, connection: mesh}, 0},
		"the operator allows none": {&copied{file: file, connection: connection{Request: Request{Config: Config{OnlyCopy: true}}}}, 0},
		"the live object":          {&live{file: file}, 2},
	} {
		got := c.traits()
		if now := got.rehearsed.Hits; len(now) != c.now || len(got.waiting) != 2-c.now || c.now > 0 && now[0].Name != "look" {
			t.Errorf("%s: they get %+v, and %+v wait", name, now, got.waiting)
		}
	}
}
