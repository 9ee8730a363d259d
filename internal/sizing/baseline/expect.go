package baseline

import "time"

// Expect guesses how many trials a check needs, and the time of their loads: one for a first answer, else the short scenario and the soak twice, and the others once.
func Expect(g Goal) (trials int, load time.Duration) {
	g.Goal = g.fitted(nil)
	if g.First {
		return 1, LeastTime(g)
	}
	trials, load = 4, 2*LeastTime(g)
	for _, s := range g.Further() {
		trials, load = trials+1, load+s.Duration()
	}
	return trials, load
}
