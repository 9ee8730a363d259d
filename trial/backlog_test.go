package trial

import "testing"

func TestBacklog(t *testing.T) {
	o := Observation{Seconds: []Second{{Warmup: true, InFlight: 900}, {InFlight: 30}, {InFlight: 10}}}
	if r := readBacklog(o, 2); r.value != nil {
		t.Errorf("without a load: %v", *r.value)
	}
	o.Load = &Load{Outcomes: map[string]int64{"timeout": 4}}
	if r := readBacklog(o, 2); *r.value != 17 { // (30 + 4) ÷ 2
		t.Errorf("got %v", *r.value)
	}
}

func TestBacklogOfACommand(t *testing.T) {
	o := Observation{Seconds: []Second{{}, {}}, Load: &Load{MaxInFlight: 40}}
	if r := readBacklog(o, 2); *r.value != 20 {
		t.Errorf("got %v", *r.value)
	}
}
