package trial

// leastPileUp is the least value of tuning.pile_up.requests that does not turn stalls off.
const leastPileUp = 4

// PileUpRequests is the most that may reach a dependency at once after a stall; 0: a search makes no stall.
func (g Goal) PileUpRequests() int {
	asked := g.Tuning.PileUp
	if !g.Tuning.Memory || asked.Stall == 0 || asked.Requests < leastPileUp {
		return 0
	}
	return asked.Requests
}
