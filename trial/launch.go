package trial

// Launch is a load of several times production's peak. One Pod is tuned for its share of that load, and then several
// Pods get the whole load.
type Launch struct {
	// Factor is how many times production's peak the load is, and Rate is the load of all Pods together.
	Factor float64 `json:"factor"`
	Rate   float64 `json:"hits_per_second"`
	// Pods is the number of Pods that share the load.
	Pods int `json:"pods"`
}

// LaunchResult says whether the confirmed values can carry a launch.
type LaunchResult struct {
	// Pods is the number of Pods that the launch needs.
	Pods int `json:"pods"`
	// ScaledBy names what decides the number of Pods, such as "HPA web". It is absent if the manifest decides.
	ScaledBy string `json:"scaled_by,omitempty"`
	// Passed is the highest rate that passed, over all Pods.
	Passed float64 `json:"passed_hits_per_second"`
	// Judgement is Pass if the whole load passed, Fail if a rate above Passed failed, and else Inconclusive.
	Judgement Judgement `json:"judgement"`
	// Why says what gave out, or why the whole load could not be tested. It is absent after a pass.
	Why string `json:"why,omitempty"`
	// Caps are the HPA's maximum and the quotas.
	Caps []PodCap `json:"caps,omitempty"`
	// Unread names the kinds of object that may cap the Pods too, and could not be read.
	Unread []string `json:"unread,omitempty"`
}

// PodCap is an upper bound on the number of Pods of a workload.
type PodCap struct {
	// Object is like "HPA web", and Field is like "maxReplicas".
	Object string `json:"object"`
	Field  string `json:"field"`
	// Pods is the most that the object allows.
	Pods int `json:"pods"`
	// Needed is the value of Field that would allow all Pods of the launch.
	Needed string `json:"needed"`
}

// TooLow returns the caps that allow fewer Pods than the launch needs.
func (l LaunchResult) TooLow() []PodCap {
	var low []PodCap
	for _, c := range l.Caps {
		if c.Pods < l.Pods {
			low = append(low, c)
		}
	}
	return low
}

// Verdict returns Fail if something keeps the workload from carrying the launch, and else the Judgement of the load.
func (l LaunchResult) Verdict() Judgement {
	if len(l.TooLow()) > 0 {
		return Fail
	}
	return l.Judgement
}
