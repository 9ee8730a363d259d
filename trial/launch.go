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
	// HPA is absent if no HPA scales the workload, and in the results of earlier versions.
	HPA *LaunchHPA `json:"hpa,omitempty"`
}

// LaunchHPA is what an HPA or a ScaledObject would do under the load of a launch.
type LaunchHPA struct {
	// Object is like "HorizontalPodAutoscaler web", and MinimumField is like "minReplicas".
	Object       string `json:"object"`
	MinimumField string `json:"minimum_field"`
	// Pods is the number of Pods that the metrics of CPU and memory lead to, if the maximum allows the launch.
	Pods int `json:"pods"`
	// Unknown names the metrics whose values the test can't know. Each of them may add more Pods.
	Unknown []string `json:"unknown_metrics,omitempty"`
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

// Verdict returns Fail if something keeps the workload from carrying the launch. It returns Inconclusive if the Pods
// depend on a metric that the test can't know, and else the Judgement of the load.
func (l LaunchResult) Verdict() Judgement {
	addsTooFew := l.HPA != nil && l.HPA.Pods < l.Pods
	switch {
	case len(l.TooLow()) > 0, addsTooFew && len(l.HPA.Unknown) == 0:
		return Fail
	case addsTooFew && l.Judgement == Pass:
		return Inconclusive
	}
	return l.Judgement
}
