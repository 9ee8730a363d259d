package scenarios

// CheckRules say which changes of a new version fail a check. The zero value has the defaults.
type CheckRules struct {
	// FailOnChange is true if a version fails that is clearly worse than the version before, even though it fits.
	FailOnChange bool `json:"fail_on_change,omitempty"`
	// AcceptedGrowth is by how much memory may grow in an hour without being called a leak.
	AcceptedGrowth Bytes `json:"accepted_growth_bytes_per_hour,omitempty"`
	// MaxSpeedup is the factor by which a leak test may exceed the soak's rate. It is 0 if the file leaves that open.
	MaxSpeedup int `json:"max_speedup,omitempty"`
}

// checkField returns the section "check" of a scenario file.
func checkField(c *CheckRules) field {
	fields := func() []field {
		return []field{
			{key: "fail_on_change", value: scalar(&c.FailOnChange, yesNo()),
				doc: "Fails a version that needs significantly more CPU, memory or time than the base version, " +
					"even if it fits its requests and limits."},
			{key: "accepted_growth", value: scalar(&c.AcceptedGrowth, memory(0, mostMemory)),
				doc: "By how much memory may grow in an hour without being called a leak, as while a cache " +
					"fills slowly. `tune` then waits until that memory has settled."},
			{key: "max_speedup", value: scalar(&c.MaxSpeedup, whole(1, 20)),
				doc: "How many times the soak's rate [the leak test](releases.md#leaks) may send, also to shared " +
					"dependencies. By default that is 20 if the copy talks only to Pods of the test, and else 1."},
		}
	}
	return field{key: "check", value: object(nil, "check", fields),
		doc: "What makes [the check of a pull request](ci.md#what-makes-the-job-red) red."}
}
