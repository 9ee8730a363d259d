package screen

import (
	"time"

	"charm.land/lipgloss/v2"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/display/watch"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

// shown is the time that charts cover.
const shown = 10 * time.Minute

// minutes draws the last ten of one container: CPU and memory up to their limits, and throttling.
func (w Watch) minutes(c watch.Container) []string {
	lines := append(w.figures(c), "")
	height := (w.height - len(w.head()) - len(lines) - 6) / 3
	plain := lipgloss.NewStyle().Foreground(lipgloss.Cyan)
	draw := func(title string, values []value, top float64, text string, colour lipgloss.Style) {
		lines = append(lines, strong.Render(title)+faint.Render("  up to "+text))
		lines = append(lines, chart(values, w.reading.At, shown, top, w.width, height, colour)...)
	}
	cpu, memory := cpuValues(c), valuesOf(c, memoryOf)
	cpuTop, memoryTop := top(c.CPULimit.Cores(), cpu), top(float64(c.MemoryLimit), memory)
	draw("CPU", cpu, cpuTop, limitOr(units.Cores(cpuTop), c.CPULimit > 0), plain)
	draw("Throttled periods", valuesOf(c, func(p watch.Point) *float64 { return p.Throttled }), 1, "100%", doubt)
	draw("Memory", memory, memoryTop, limitOr(units.Memory(scenarios.Bytes(memoryTop)), c.MemoryLimit > 0), plain)
	return append(lines, faint.Render(apart("10 minutes ago", "now", w.width)))
}

func limitOr(text string, limited bool) string {
	if limited {
		return text + ", its limit"
	}
	return text + "; it has no limit"
}

func valuesOf(c watch.Container, pick func(watch.Point) *float64) []value {
	return lists.Map(c.Points, func(p watch.Point) value { return value{p.At, pick(p)} })
}

func cpuValues(c watch.Container) []value {
	return valuesOf(c, func(p watch.Point) *float64 { return p.CPU })
}

// top of a chart is the limit, or the largest value if there is none.
func top(limit float64, values []value) float64 {
	if limit > 0 {
		return limit
	}
	most := 0.0
	for _, v := range values {
		if v.of != nil {
			most = max(most, *v.of)
		}
	}
	return most
}
