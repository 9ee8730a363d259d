package subject

import "testing"

func TestAScriptLooksForPrometheusToo(t *testing.T) {
	if script := (Config{Yes: true, FindsPrometheus: true}); !script.Production().MayDiscover {
		t.Error("a run with --yes would have less evidence than one without")
	}
}
