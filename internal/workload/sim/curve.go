package sim

import "math"

// Queue is the tail of a queue: stretch (1 − 1/depth)^−g. Bursts use up the quota before the mean does, so 1/depth³ of the periods
// are throttled.
func Queue(g float64) Curve {
	return func(depth float64) (float64, float64) {
		free := 1 - 1/depth
		return math.Pow(free, -g), math.Pow(1/depth, 3)
	}
}
