package baseline

import "time"

// Expect guesses how many trials a check needs, and the time of their loads: one for a first answer, else the short scenario and the soak twice, and the others once.
func Expect(g Goal) (trials int, load time.Duration) { return checkerOf(g).expect(g) }

func (loaded) expect(g Goal) (int, time.Duration) {
	g.Goal = g.fitted(nil)
	if g.First {
		return 1, LeastTime(g)
	}
	if g.checksRelease() {
		return 2 + len(g.Further()), LeastTime(g)
	}
	repeated := g.Scenario(g.Tuning.Probe).Duration() + g.Scenario(g.Tuning.Confirm).Duration()
	return mostTrials + len(g.Further()), LeastTime(g) + repeated
}

// LeastTime is the load time of the trials without which a check can't pass.
func LeastTime(g Goal) time.Duration {
	least := g.Scenario(g.Tuning.Probe).Duration()
	if g.First {
		return least
	}
	for _, s := range g.Further() {
		least += s.Duration()
	}
	return least + g.Scenario(g.Tuning.Confirm).Duration()
}

const defaultTime = 10 * time.Minute

// DefaultTime is the time limit of a check if the user gives none, in whole minutes. Each scenario may have to run twice.
func DefaultTime(g Goal) time.Duration { return checkerOf(g).defaultTime(g) }

func (loaded) defaultTime(g Goal) time.Duration {
	g.Goal = g.fitted(nil)
	starts := aroundTrials + time.Duration(len(g.Scenarios))*time.Minute
	least := defaultTime
	if g.checksRelease() || g.BaselineFollows {
		least = releaseTime
	}
	return max(least, (2*LeastTime(g) + starts).Round(time.Minute))
}
