package pods

import (
	"os"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/oracle/apps/catalog"
)

// stallDay is the number of the day on which the database of WordPress waits. Its history has no stall.
const stallDay = "9"

// compareStall judges only kills: nobody meets an SLO in a stall.
func compareStall(t *testing.T, start starter) {
	app := catalog.AllStalled()[0]
	if !chosen(*names, app.Name) {
		return
	}
	site, step := newStallSite(t, start, app), hardDay{id: stallDay}.step
	if site.due(t, step("tune")) {
		site.startDatabase()
		t.Run("tune", func(t *testing.T) { sizeForStall(t, site, step) })
	}
	sized := site.result(t, step("tune"))
	if sized == nil {
		return
	}
	var sides []stallSide
	for _, set := range tools {
		sides = append(sides, stallSide{step: step(set.name), settings: set.values(t, sized)})
	}
	site.stallIfDue(t, sides)
	writeSidesHead(os.Stdout)
	for i, set := range tools {
		r := site.result(t, sides[i].step)
		if writeSide(t, os.Stdout, site.service, set.name, r); i == 0 && r != nil && r.Hold.killed() {
			t.Errorf("day %s: killed with the values of %s", stallDay, set.name)
		}
	}
}

func sizeForStall(t *testing.T, site *stallSite, step func(string) string) {
	prometheus := startPrometheus(t, shared.Start(t))
	p := site.visited(t)
	h := history{t: t, prometheus: prometheus, pod: p.livePod(), began: time.Now()}
	p.wait(historyLength)
	dir := p.begin(step("tune"))
	r := site.tune(p, dir, p.cluster.Aged(t, 2*24*time.Hour))
	r.addFormulas(h, r.Goal.Before)
	r.Scan = p.scan(p.begin(step("scan")), h)
	r.save(t, dir)
}
