package scenarios

// CheckRules say which changes of a new version fail a check. The zero value has the defaults.
type CheckRules struct {
	// FailOnChange is true if a version fails that is clearly worse than the version before, even though it fits.
	FailOnChange bool `json:"fail_on_change,omitempty"`
	// AcceptedGrowth is by how much memory may grow in an hour without being called a leak.
	AcceptedGrowth Bytes `json:"accepted_growth_bytes_per_hour,omitempty"`
}

// checkField returns the section "check" of a scenario file.
func checkField(c *CheckRules) field {
	fields := func() []field {
		return []field{
			{key: "fail_on_change", value: scalar(&c.FailOnChange, yesNo()),
				doc: "Fails a version that clearly needs more CPU, memory or time than the version before, " +
					"even if it fits its requests and limits."},
			{key: "accepted_growth", value: scalar(&c.AcceptedGrowth, memory(0, mostMemory)),
				doc: "By how much memory may grow in an hour without being called a leak, as while a cache " +
					"fills slowly. `tune` then waits until that memory has settled."},
		}
	}
	return field{key: "check", value: object(nil, "check", fields),
		doc: "What makes [the check of a pull request](ci.md#what-makes-the-job-red) red."}
}
