package tier

import "testing"

func TestATierIncludesTheEarlierOnes(t *testing.T) {
	for name, want := range map[string][3]bool{
		"test":        {false, false, false},
		"integration": {true, false, false},
		"e2e":         {true, true, false},
		"proof":       {true, true, true},
	} {
		t.Setenv("PLIMSOLL_TIER", name)
		if got := [3]bool{RunsIntegration(), RunsE2E(), RunsProofs()}; got != want {
			t.Errorf("%s runs integration, e2e and proofs: %v, want %v", name, got, want)
		}
	}
}

func TestAMisspelledTierStopsTheRun(t *testing.T) {
	t.Setenv("PLIMSOLL_TIER", "unit")
	defer func() {
		if recover() == nil {
			t.Error("the run went on")
		}
	}()
	RunsIntegration()
}
