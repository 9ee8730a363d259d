package replay

import "time"

// Over is what the replay takes f to answer for rates that are 15 s apart.
func (f Forecast) Over(rates []float64) []float64 {
	return f.over(rates, clock{tick: 15 * time.Second})
}
