package scenarios

// This file reads the keys and values that only old scenario files have. Each gets a warning that says what to write.

// safetyField returns the key tuning.safety, whose value is checked and then ignored.
func safetyField() field {
	v := scalar(new(float64), percent(0.51, 0.999))
	read := v.read
	v.read = func(r *reader, n node) bool {
		r.warn(n, "has no effect any more; remove it. tuning.headroom says what is added to the need")
		return read(r, n)
	}
	return field{key: "safety", value: v, doc: "Only for old files, and has no effect: use headroom."}
}

// startValue also takes "relaxed", the older name of Ample.
func startValue(to *Start) value {
	v := scalar(to, choice(Ample, Current, Conservative))
	read, plain := v.read, v.schema
	v.read = func(r *reader, n node) bool {
		if n.Value != "relaxed" {
			return read(r, n)
		}
		r.warn(n, "relaxed is now called ample; write that")
		*to = Ample
		return true
	}
	v.schema = func() schema {
		s := plain()
		s["enum"] = []string{string(Ample), string(Current), string(Conservative), "relaxed"}
		return s
	}
	return v
}
