package baseline

import "time"

// Expect guesses how many trials a check needs, and the time of their loads: one for a first answer, else each scenario twice.
func Expect(g Goal) (trials int, load time.Duration) {
	if g.First {
		return 1, LeastTime(g)
	}
	return 4, 2 * LeastTime(g)
}
