package production

import (
	"cmp"
	"slices"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/trial"
)

// Raise is a verdict of batches alone: memory ran out, but the change did not lower that limit.
const Raise Verdict = "raise"

// Lately is how old a change may be, so that a batch still finds it by itself.
const Lately = lookBack

// Batch has the verdicts on the last changes of many workloads, the worst first.
type Batch struct {
	SchemaVersion int        `json:"schema_version"`
	Workloads     []Verified `json:"workloads"`
	// NotRolledOut are like shop/deployment/web: the named result has values for them, and they have not changed since.
	NotRolledOut []string `json:"not_rolled_out"`
	// Unread says which workloads could not be looked at.
	Unread []string `json:"unread"`
	// Untraced are named like NotRolledOut: neither their revisions nor Git show whether they have changed lately.
	Untraced []string `json:"untraced,omitempty"`
	// Saved is the sum of all savings that are known; null if none is.
	Saved *Saved `json:"saved"`
}

// Verified is one workload of a batch.
type Verified struct {
	Namespace string `json:"namespace"`
	// Object is like deployment/web.
	Object string `json:"object"`
	Verification
	// Revert is the command that undoes its commit; empty if the checkout has none for this change alone.
	Revert string `json:"revert_command,omitempty"`
	// Place is what that commit has edited.
	Place string `json:"place,omitempty"`
}

// NewBatch has no workload yet.
func NewBatch() Batch {
	return Batch{SchemaVersion: 1, Workloads: []Verified{}, NotRolledOut: []string{}, Unread: []string{}}
}

// Unverified is for a change whose history could not be read.
func Unverified(c Change, why string) Verification {
	if c.OOMKills > 0 {
		why = "its Pods show " + units.Count(c.OOMKills, "OOM kill") + "; " + why
	}
	return Verification{SchemaVersion: schemaVersion, Verdict: Unknown, Changed: c.At.UTC(), Why: []string{why},
		headline: why}
}

func worstFirst() []Verdict { return []Verdict{Undo, Raise, Unknown, TooEarly, Holds} }

// Add keeps the order and the sum.
func (b *Batch) Add(v Verified) {
	b.Workloads = append(b.Workloads, v)
	slices.SortStableFunc(b.Workloads, func(x, y Verified) int {
		return cmp.Or(slices.Index(worstFirst(), x.Verdict)-slices.Index(worstFirst(), y.Verdict),
			cmp.Compare(x.Namespace, y.Namespace), cmp.Compare(x.Object, y.Object))
	})
	if s := v.Saved; s != nil {
		b.Saved = cmp.Or(b.Saved, &Saved{Currency: s.Currency})
		b.Saved.Month, b.Saved.SoFar = b.Saved.Month+s.Month, b.Saved.SoFar+s.SoFar
	}
}

// Judgement is that of the worst. A batch without changes passes.
func (b Batch) Judgement() trial.Judgement {
	worst := trial.Pass
	if len(b.Workloads) > 0 {
		worst = b.Workloads[0].Judgement()
	}
	if worst == trial.Pass && (len(b.Unread) > 0 || len(b.Workloads) == 0 && len(b.NotRolledOut) > 0) {
		return trial.Inconclusive
	}
	return worst
}

// needsMoreMemory is true if only memory has run out, and undoing the change would bring no higher limit back
// for the containers that were killed.
func (v *Verification) needsMoreMemory(c Change) bool {
	ranOut := false
	heapRanOut := false
	for _, f := range v.Figures {
		switch {
		case !f.Worse, f.Name == restartsName:
		case f.Name == killsName, f.Name == heapErrorsName:
			ranOut = true
			heapRanOut = heapRanOut || f.Name == heapErrorsName
		default:
			return false
		}
	}
	return ranOut && !slices.ContainsFunc(c.After, func(now trial.ContainerSettings) bool {
		if len(v.killed) > 0 && !heapRanOut && !slices.Contains(v.killed, now.Container) {
			return false
		}
		was, _ := c.Before.Of(now.Container)
		if now.MemoryLimit == 0 { // its node has run out, and kills by the requests
			return now.MemoryRequest < was.MemoryRequest
		}
		return was.MemoryLimit == 0 || now.MemoryLimit < was.MemoryLimit
	})
}
