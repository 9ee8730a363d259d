package recorded

import (
	"cmp"
	"errors"
	"slices"

	"github.com/plimsoll/plimsoll/internal/display/units"
)

// Counts are the calls to one service over time.
type Counts struct {
	// Calls by the second since 1970 at which their interval begins. Intervals without a call are left out.
	Calls map[int64]int64
	// Interval is in seconds.
	Interval int64
	// Notes say what was left out.
	Notes []string
}

// Counts has every call that users made to the service, also those that failed. It takes the same host as Write.
func (t *Traffic) Counts() (Counts, error) {
	chosen, err := t.choose()
	if err != nil {
		return Counts{}, err
	}
	l := t.timelineOf(chosen.hosts)
	probes := t.remarksOn(chosen)[monitoring]
	hasUntimed := slices.ContainsFunc(chosen.hosts, func(h *host) bool { return h.untimed > 0 })
	if len(l.starts) == 0 && probes != nil && !hasUntimed {
		return Counts{}, errors.New("it has only probes, health checks and scrapes, which do not show the demand; " +
			"give a log with requests of users")
	}
	if len(l.starts) == 0 {
		return Counts{}, errors.New("no call has a time that can be read; name its field with --field time=NAME or --pattern")
	}
	c := Counts{Calls: l.calls, Interval: l.interval, Notes: t.unread()}
	if chosen.main != nil && len(chosen.hosts) < len(t.hosts) {
		c.Notes = append(c.Notes, "only the calls to "+printable(chosen.main.name)+" count, "+chosen.why+"; --host takes others")
	}
	if probes != nil {
		c.Notes = append(c.Notes, "probes, health checks and scrapes do not count: "+units.Count(probes.total, "call"))
	}
	if most := slices.MaxFunc(chosen.hosts, func(a, b *host) int { return cmp.Compare(a.untimed, b.untimed) }); most.untimed > 0 {
		c.Notes = append(c.Notes, "no time can be read in "+units.Count(most.untimed, "call")+", so the rate is too low")
	}
	return c, nil
}
