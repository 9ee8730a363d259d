package deployed

import (
	"encoding/json"
	"testing"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

func TestBuildOf(t *testing.T) {
	notes := map[string]string{kubernetes.SafeToEvict: "false", kubernetes.DoNotDisrupt: "true", TrialAnnotation: "x-1"}
	ours, err := json.Marshal(notes)
	if err != nil {
		t.Fatal(err)
	}
	of := func(metadata, container string) string {
		var o objects.Object
		text := `{"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"web"},"spec":{"replicas":2,"template":{"metadata":` + metadata +
			`,"spec":{"containers":[{"name":"app",` + container + `}]}}}}`
		if err := o.UnmarshalJSON([]byte(text)); err != nil {
			t.Fatal(err)
		}
		return BuildOf(o)
	}
	before := of(`{"labels":{"app":"web"}}`, `"image":"web:1","resources":{}`)
	for name, c := range map[string]struct {
		metadata, container string
		same                bool
	}{
		"a trial":       {`{"labels":{"app":"web"},"annotations":` + string(ours) + `}`, `"image":"web:1","resources":{"limits":{"cpu":"1"}}`, true},
		"a restart":     {`{"labels":{"app":"web"},"annotations":{"kubectl.kubernetes.io/restartedAt":"now"}}`, `"image":"web:1"`, true},
		"an image":      {`{"labels":{"app":"web"}}`, `"image":"web:2"`, false},
		"a variable":    {`{"labels":{"app":"web"}}`, `"image":"web:1","env":[{"name":"A","value":"b"}]`, false},
		"an annotation": {`{"labels":{"app":"web"},"annotations":{"config":"2"}}`, `"image":"web:1"`, false},
	} {
		if got := of(c.metadata, c.container) == before; got != c.same {
			t.Errorf("%s: the same build: %v, want %v", name, got, c.same)
		}
	}
}

// Trials remove the requests of the whole Pod, which is no deploy.
func TestBuildWithoutPodLevelRequests(t *testing.T) {
	of := func(resources string) string {
		return BuildOf(objects.Of(parse(t, `{"spec":{"template":{"spec":{`+resources+`"containers":[{"name":"app"}]}}}}`)))
	}
	if of(`"resources":{"requests":{"cpu":"1"},"limits":{"cpu":"2"}},`) != of(`"resources":{"limits":{"cpu":"2"}},`) || of(`"resources":{"requests":{"cpu":"1"}},`) != of("") {
		t.Error("it is taken for another build")
	}
}
