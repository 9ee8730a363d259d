package gitops

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/sources"
	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/trial"
)

// Each of our commits records its values in trailers, so that later runs know what was proposed:
//
//	Plimsoll-Workload: shop/Deployment/web in the Kustomize overlay overlays/prod
//	Plimsoll-Value: app memory request 1048576000 209715200 production
const (
	workloadTrailer = "Plimsoll-Workload: "
	valueTrailer    = "Plimsoll-Value: %s %s %s %d %d %s"
)

// evidence is what a proposed value rested on. These words are in commits: never change them.
type evidence string

const (
	ofProduction evidence = "production"
	ofKill       evidence = "kill" // production, with an OOM kill
	ofTest       evidence = "test"
)

// slot is one request or limit in a checkout.
type slot struct {
	// workload has its place too, because two clusters may have the same names.
	workload string
	trial.Limit
	setting string
}

// want returns the workload of the slot, without values.
func (s slot) want() (w sources.Want) {
	name, _, _ := strings.Cut(s.workload, " in ")
	w.Namespace, name, _ = strings.Cut(name, "/")
	w.Kind, w.Name, _ = strings.Cut(name, "/")
	return w
}

// place is like "the manifest web.yaml".
func (s slot) place() string {
	_, place, _ := strings.Cut(s.workload, " in ")
	return place
}

// beforePlace is how the workload of a slot begins.
func beforePlace(namespace, kind, name string) string {
	return namespace + "/" + kind + "/" + name + " in "
}

func (s slot) isOf(p trial.Proposal) bool {
	return strings.HasPrefix(s.workload, beforePlace(p.Namespace, p.Kind, p.Name))
}

// in returns its amount in these settings.
func (s slot) in(settings trial.Settings) int64 {
	if s.setting == trial.LimitSetting {
		return settings.Limit(s.Limit)
	}
	return settings.Request(s.Limit)
}

// height orders amounts: a limit that is not set is above all others.
func (s slot) height(amount int64) int64 {
	const unlimited = 1 << 62
	if s.setting == trial.LimitSetting {
		return cmp.Or(amount, unlimited)
	}
	return amount
}

// record is a proposed value, in millicores or bytes; 0 is "not set".
type record struct {
	slot
	from, to int64
	evidence evidence
	// commit is short; empty if none has the record yet.
	commit string
	// at is the time of that commit. Without one, it is that of the kill.
	at time.Time
	// movedFrom is the place that the record names, if the workload has left that place since.
	movedFrom string
}

func (r record) lowers() bool { return r.height(r.to) < r.height(r.from) }

func (r record) raises() bool { return r.height(r.to) > r.height(r.from) }

func (r record) raisesMemory() bool { return r.Resource == trial.Memory && r.raises() }

// recordsOf are the values that change in a place, and those that a test has confirmed as they are.
func recordsOf(r result, place string, before trial.Settings) (all []record) {
	workload := printable.Line(beforePlace(r.want.Namespace, r.want.Kind, r.want.Name) + place)
	for _, l := range r.want.Limits {
		for _, setting := range []string{trial.RequestSetting, trial.LimitSetting} {
			s := slot{workload, l, setting}
			one := record{slot: s, from: s.in(before), to: s.in(r.Settings), evidence: r.evidenceFor(s)}
			if one.evidence == ofKill {
				one.at = r.Untested().LastKill
			}
			if one.from != one.to || r.Confirms(l, setting) {
				all = append(all, one)
			}
		}
	}
	return all
}

// evidenceFor counts a kill only for the value that it raises.
func (r result) evidenceFor(s slot) evidence {
	p := r.Untested()
	if p == nil {
		return ofTest
	}
	killed := slices.ContainsFunc(p.WorthATest, func(why trial.TestReason) bool { return why.Kind == trial.ForKills })
	if killed && s.Resource == trial.Memory && s.in(p.Settings()) > s.in(p.Today()) {
		return ofKill
	}
	return ofProduction
}

// trailersOf has a line break before each trailer.
func trailersOf(records []record) string {
	var text strings.Builder
	for i, r := range records {
		if i == 0 || r.workload != records[i-1].workload {
			text.WriteString("\n" + workloadTrailer + r.workload)
		}
		text.WriteString("\n" + r.valueLine())
	}
	return text.String()
}

func (r record) valueLine() string {
	return fmt.Sprintf(valueTrailer, r.Container, r.Resource, r.setting, r.from, r.to, r.evidence)
}

// readValue sets the fields that valueLine writes, and reports whether the line has them.
func (r *record) readValue(line string) bool {
	_, err := fmt.Sscanf(line, valueTrailer, &r.Container, &r.Resource, &r.setting, &r.from, &r.to, &r.evidence)
	return err == nil
}

// records reads the trailers anywhere in the message: a squash joins those of many commits, and may indent them.
func (c commit) records() (all []record) {
	r := record{commit: c.short(), at: time.Unix(c.seconds, 0)}
	for line := range strings.Lines(c.message) {
		line = strings.TrimSpace(line)
		if workload, found := strings.CutPrefix(line, workloadTrailer); found {
			r.workload = workload
		}
		if r.readValue(line) && r.workload != "" {
			all = append(all, r)
		}
	}
	return all
}
