package session

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// liveMemory is what the live Pods were seen to use. They may have run for days, and a trial runs for minutes.
type liveMemory struct {
	seen []kube.MemoryUse
	// unread is why a reading failed.
	unread error
}

// liveMemoryTime limits one reading.
const liveMemoryTime = 20 * time.Second

// readLiveMemory is called before the first trial, as --live replaces the Pods, and after the last.
func (r *run) readLiveMemory(ctx context.Context) {
	command := r.contents.Header.Command
	if r.bed.deployed == nil || command != runlog.Tune && command != runlog.Envelope {
		return
	}
	if !r.kindOf(r.bed.file.Workload).onePod && r.live.unread != nil {
		return // the Pods that had run for long are gone
	}
	ctx, cancel := context.WithTimeout(ctx, liveMemoryTime)
	defer cancel()
	seen, err := r.bed.deployed.LiveMemory(ctx)
	r.live.seen, r.live.unread = append(r.live.seen, seen...), cmp.Or(r.live.unread, err)
}

// most is false if no Pod of the container was seen.
func (m liveMemory) most(container string) (most kube.MemoryUse, seen bool) {
	for _, u := range m.seen {
		if u.Container == container && u.Bytes > most.Bytes {
			most, seen = u, true
		}
	}
	return most, seen
}

// judge takes the confirmation from a result with a memory limit below what a live Pod uses, and keeps that container's memory.
func (m liveMemory) judge(goal trial.Goal, ignored bool, result *trial.Result) {
	var against, unseen []string
	for _, c := range result.Settings {
		l := trial.Limit{Container: c.Container, Resource: trial.Memory}
		if !goal.Derives(l) || c.MemoryLimit == 0 {
			continue
		}
		use, seen := m.most(c.Container)
		if before := goal.Before.Limit(l); !seen && (before == 0 || int64(c.MemoryLimit) < before) {
			unseen = append(unseen, c.Container)
		}
		if use.Bytes <= c.MemoryLimit {
			continue
		}
		fact := fmt.Sprintf("live Pod %s uses %s in %s, more than the new memory limit of %s", use.Pod, units.Memory(use.Bytes), c.Container, trial.Memory.Text(int64(c.MemoryLimit)))
		switch heap, _ := goal.HeapOf(c.Container); {
		case heap.Share > 0:
			result.Notes = append(result.Notes, fmt.Sprintf("%s; that does not count, because its heap is sized by the limit (%s)", fact, heap.Source))
		case ignored:
			result.Warnings = append(result.Warnings, fact+"; that does not count, because of --ignore-production. Watch for OOM kills after you apply it")
		default:
			against = append(against, fact)
			keepMemory(goal, use, result)
		}
	}
	if len(unseen) > 0 && !ignored {
		why := "the metrics API has no usage of the live Pods"
		if m.unread != nil {
			why = m.unread.Error()
		}
		result.Warnings = append(result.Warnings, fmt.Sprintf("the memory limit of %s was not compared with what the live Pods use: %s. Compare it with your monitoring before you apply it", strings.Join(unseen, " and "), why))
	}
	if len(against) == 0 {
		return
	}
	why := strings.Join(against, ", and ") + ", so that memory is not lowered. Test with traffic like theirs, or pass --ignore-production"
	if result.Verified {
		unconfirm(result, "the trials passed, but "+why)
	} else {
		result.Warnings = append(result.Warnings, why)
	}
}

// keepMemory raises the memory of a container to what it has today. A limit that is not set stays so.
func keepMemory(goal trial.Goal, use kube.MemoryUse, result *trial.Result) {
	l := trial.Limit{Container: use.Container, Resource: trial.Memory}
	before, _ := goal.Before.Of(use.Container)
	limit := before.MemoryLimit
	if limit > 0 { // a VPA may have given the Pods more than their template has
		limit = max(limit, scenarios.Bytes(goal.Steps.RoundUp(trial.Memory, float64(use.Bytes))))
	}
	request := max(scenarios.Bytes(result.Settings.Request(l)), cmp.Or(before.MemoryRequest, before.MemoryLimit))
	before.Container, before.MemoryRequest, before.MemoryLimit = use.Container, request, limit
	result.KeepMemory(before, fmt.Sprintf("live Pod %s uses %s", use.Pod, units.Memory(use.Bytes)))
}
