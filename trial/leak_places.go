package trial

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// This file finds the place of a leak from the inventories of both versions, and words it.

// mostPlaces is how many places a Leak keeps.
const mostPlaces = 40

// lineNumber matches what differs between two versions of the same place.
var lineNumber = regexp.MustCompile(`:\d+(\)|,|$)`)

// placesIn returns the places that grow with each hit in the trials, less their growth in the version before.
func (w watched) placesIn(trials, before []Trial) (all []LeakPlace) {
	shared := map[string]float64{}
	for _, p := range w.growthOfPlaces(before) {
		shared[lineNumber.ReplaceAllString(p.Name, "")] += max(p.Amount, 0)
	}
	for _, p := range w.growthOfPlaces(trials) {
		// A place with less than a hundredth of the growth is noise.
		if p.Amount -= shared[lineNumber.ReplaceAllString(p.Name, "")]; p.Amount > w.PerHit/100 {
			all = append(all, p)
		}
	}
	slices.SortFunc(all, func(a, b LeakPlace) int {
		return cmp.Or(cmp.Compare(b.Amount, a.Amount), cmp.Compare(a.Name, b.Name))
	})
	return all[:min(len(all), mostPlaces)]
}

// growthOfPlaces returns by how much each place grew with each hit, in the later half of the last run that has read
// the places. That slope needs several readings, so objects that die soon, and a cache that is full, have none.
func (w watched) growthOfPlaces(trials []Trial) (all []LeakPlace) {
	kind := w.Kind
	if kind.IsMemory() {
		kind = HeapLeak
	}
	for _, run := range podRunsOf(trials) {
		var at []float64
		var readings []map[LeakPlace]float64
		run.each(w.Container, func(hits float64, c ContainerSecond) {
			if c.Inventory == nil || c.Inventory.Places[kind] == nil {
				return
			}
			reading := map[LeakPlace]float64{}
			for _, p := range c.Inventory.Places[kind] {
				reading[LeakPlace{Name: p.Name, Group: p.Group}] = p.Amount
			}
			at = append(at, hits)
			readings = append(readings, reading)
		})
		from := max(min(len(at)/2, len(at)-leastReadings), 0)
		if len(at)-from < 3 {
			continue
		}
		all = nil
		for place := range readings[len(at)-1] {
			var amounts []float64
			for _, reading := range readings[from:] {
				amounts = append(amounts, reading[place])
			}
			place.Amount = theilSen(at[from:], amounts)
			all = append(all, place)
		}
	}
	if n := len(trials); n > 0 && trials[n-1].Step.DumpsGoroutines {
		hits, _ := podRun{trials[n-1]}.load()
		for _, place := range trials[n-1].Observation.Goroutines[w.Container] {
			place.Amount /= max(hits, 1)
			all = append(all, place)
		}
	}
	return all
}

// databases has the connections that a server allows by default, by the port at which that server listens.
var databases = map[string]struct {
	name        string
	connections float64
}{"3306": {"MySQL or MariaDB", 151}, "5432": {"PostgreSQL", 100}}

// database returns the name and the default limit of the database to which most of the leaked connections go. The
// limit is 0 for any other leak.
func (l Leak) database() (name string, connections float64) {
	if peer := l.largestPlace(); l.Kind == ConnectionLeak {
		_, port, _ := strings.CutLast(peer, ":")
		return databases[port].name, databases[port].connections
	}
	return "", 0
}

// withLimitOfDatabase returns the leak with the time at which one Pod would hold all the connections that its database
// allows by default, if nothing runs out sooner. Plimsoll does not log in to a database, so the real limit is unknown.
func (w watched) withLimitOfDatabase(soak podRun) watched {
	_, most := w.database()
	inSoak := soak.seriesOf(w.Container, w.Kind).values
	if most == 0 || len(inSoak) == 0 || inSoak[0] >= most {
		return w
	}
	perHour := w.PerHour * w.After / w.PerHit
	left := time.Duration((most - inSoak[0]) / perHour * float64(time.Hour))
	if w.RunsOut == "" || left < w.TimeToLimit {
		w.RunsOut = ConnectionLeak
		w.TimeToLimit = left
	}
	return w
}

// Where returns a sentence that names the place of the leak, or else says what may find that place.
func (l Leak) Where() string {
	if place := l.place(); place != "" {
		return place + "."
	}
	var seen float64
	for _, p := range l.Places {
		seen += p.Amount
	}
	if seen > 0 && seen >= l.PerHit/2 {
		return "No single place has half of it. The HTML report lists the largest places."
	}
	steps := map[string]string{
		Java:     "Compare two heap dumps from \"jcmd PID GC.heap_dump\"",
		NodeJS:   "Compare two heap snapshots from \"node --heapsnapshot-signal=SIGUSR2\"",
		Go:       "Serve net/http/pprof, and the next check reads the heap profile",
		"Python": "Compare two snapshots of tracemalloc, or run it with memray",
	}
	if l.Kind == NativeLeak {
		steps[Java] = "Run it with -XX:NativeMemoryTracking=summary, and ask \"jcmd PID VM.native_memory\""
		steps[NodeJS] = "Look at the native addons that have changed, or run it with heaptrack"
	}
	step := cmp.Or(steps[l.Language], "Compare two heap profiles from the start and the end of a soak")
	if !l.Kind.IsMemory() {
		step = "Compare /proc/PID/fd and /proc/PID/task at the start and the end of a soak"
	}
	return "Plimsoll can't see the place. " + step + "."
}

// place returns a clause that names the place, or "" if no place explains half of the growth.
func (l Leak) place() string {
	switch name := l.largestPlace(); {
	case l.Kind.IsMemory() && l.Language == Java:
		return l.classes()
	case name == "":
		return ""
	case l.Kind.IsMemory():
		return "Most of it is allocated in " + name
	default:
		return "Most of them are " + name
	}
}

// largestPlace returns the name of the place whose group has half of the growth, or "". A wrong place is worse than
// none.
func (l Leak) largestPlace() string {
	groups := map[string]float64{}
	for _, p := range l.Places {
		groups[cmp.Or(p.Group, p.Name)] += p.Amount
	}
	found, _ := lists.Find(l.Places, func(p LeakPlace) bool { return groups[cmp.Or(p.Group, p.Name)] >= l.PerHit/2 })
	return found.Name
}

// classOfJDK matches the arrays of primitive types, and the classes that come with Java.
var classOfJDK = regexp.MustCompile(`^([a-z]+\[|(java|jdk|sun)\.)`)

// classes returns a clause that names up to three classes with half of the growth, or "" if there are none. It adds the
// largest class from outside the JDK, because arrays and strings alone say little.
func (l Leak) classes() string {
	var names []string
	var explained float64
	hasOwnClass := false
	for _, p := range l.Places {
		isOwn := !classOfJDK.MatchString(p.Name)
		if isNeeded := len(names) < 3 && explained < 0.8*l.PerHit; isNeeded || (isOwn && !hasOwnClass) {
			names = append(names, p.Name)
			explained += p.Amount
			hasOwnClass = hasOwnClass || isOwn
		}
	}
	if explained < l.PerHit/2 {
		return ""
	}
	return "Each request leaves objects of these classes behind: " + strings.Join(names, ", ")
}
