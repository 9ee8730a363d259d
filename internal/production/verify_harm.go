package production

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/trial"
)

// Release is a revision of a workload.
type Release struct {
	// Name is that of its ReplicaSet, with which the names of its Pods begin.
	Name   string
	At     time.Time
	Images []string
	// Runs: it is the current revision.
	Runs bool
}

// lengthRatio returns how many times longer the period after a change is than the one before it, and 1 at least.
func lengthRatio(before, after *period) float64 {
	length := func(p *period) time.Duration { return p.span.To.Sub(p.span.From) }
	return max(1, float64(length(after))/float64(max(length(before), time.Minute)))
}

// addKills adds the OOM kills and the restarts. It counts from the change on: a Pod may be killed as it starts.
func (v *Verification) addKills(ctx context.Context, before, after *period, c Change, predicted *Prediction) {
	none := math.NaN()
	if predicted != nil {
		none = 0
	}
	longer := lengthRatio(before, after)
	was, _ := before.oomKills(ctx)
	is, killed := after.oomKills(ctx)
	is = larger(is, float64(c.OOMKills))
	v.killed = lists.AppendNew(killed, c.Killed...)
	v.add(killsName, "count", was, is, none)
	hasMoreKills := is > larger(was, 0)*longer*notablyWorse
	if hasMoreKills {
		v.blame()
	}

	restarts := after.restarts(ctx)
	was = before.restarts(ctx).count()
	is = larger(restarts.count(), float64(c.Restarts))
	figure := v.add(restartsName, "count", was, is, none)
	if is < 2*larger(was, 0)*longer+2 { // one may have any cause
		return
	}
	count := figure.text(figure.After) + " restarts"
	releases := c.releasesWithAll(restarts, after.span)
	if len(releases) > 0 {
		v.ofRelease = fmt.Sprintf("all %s were in Pods of a later release (%s)", count, c.describe(releases))
	}
	switch {
	case hasMoreKills: // whatever has made the memory grow, a higher limit would have helped
		v.blame()
	case slices.ContainsFunc(releases, func(r Release) bool { return r.Runs }):
		v.unexplained = v.ofRelease
		v.ofRelease = ""
	case len(releases) > 0: // another release has replaced them
	case !c.lowersAny():
		v.unexplained = count + " since the change, which lowered no request and no limit"
	default:
		v.blame()
	}
}

// releasesWithAll returns the releases that explain all restarts, or nil. They do if they came after the change, and if
// the new values have run for a day without a restart in the others. Several releases have to follow each other, and
// to have run for less time than the others.
func (c Change) releasesWithAll(restarts restartSeries, span prometheus.Span) []Release {
	var harmed []int
	var harmedPods, cleanPods []prometheus.Series
	for i, release := range c.Releases {
		own := restarts.where(func(s prometheus.Series) bool { return c.releaseOf(s, span) == i })
		if own.count() > 0 || (release.Runs && c.Restarts > 0) {
			harmed = append(harmed, i)
			harmedPods = slices.Concat(harmedPods, own.starts, own.counters)
		} else {
			cleanPods = slices.Concat(cleanPods, own.starts, own.counters)
		}
	}
	timeOf := func(pods []prometheus.Series) time.Duration {
		return time.Duration(lists.Known(prometheus.Max(pods, span))) * span.Step
	}
	if len(harmed) == 0 || harmed[0] == 0 || timeOf(cleanPods) < day {
		return nil
	}
	followEachOther := harmed[len(harmed)-1]-harmed[0] < len(harmed)
	if len(harmed) > 1 && (!followEachOther || timeOf(harmedPods) > timeOf(cleanPods)) {
		return nil
	}
	return c.Releases[harmed[0]:][:len(harmed)]
}

// releaseOf returns the index of the release of a Pod's series. If the name of the Pod does not tell, as in a
// StatefulSet, it is the newest release when the series began.
func (c Change) releaseOf(s prometheus.Series, span prometheus.Span) (index int) {
	for i, release := range c.Releases {
		if strings.HasPrefix(s.Labels["pod"], release.Name+"-") {
			return i
		}
		if release.At.Before(span.At(s.First)) {
			index = i
		}
	}
	return index
}

// describe names releases by their new images, or else by their time.
func (c Change) describe(releases []Release) string {
	var images []string
	for _, release := range releases {
		for _, image := range release.Images {
			if !slices.Contains(c.Releases[0].Images, image) {
				images = lists.AppendNew(images, image)
			}
		}
	}
	if len(images) == 0 {
		return "rolled out at " + releases[0].At.UTC().Format(minute)
	}
	return strings.Join(images, ", ")
}

// addEvictions blames only a lower memory request: a node that runs out of memory evicts Pods which use more than they
// request.
func (v *Verification) addEvictions(ctx context.Context, before, after *period, c Change) {
	was := before.evictions(ctx)
	is := larger(after.evictions(ctx)-float64(c.OtherEvictions), float64(c.Evictions))
	figure := v.add(evictionsName, "count", was, is, math.NaN())
	switch {
	case is <= larger(was, 0)*lengthRatio(before, after)*notablyWorse:
	case c.lowersRequest(trial.Memory):
		v.blame()
	default:
		v.unexplained = "evictions rose to " + figure.text(figure.After) + ", but the change lowered no memory request"
	}
}

// addUntraced looks at the time between the commit of a change and its oldest revision. Nothing shows which values or
// which release the Pods had then, so harm in that time is not blamed on the change, but keeps it from holding.
func (v *Verification) addUntraced(ctx context.Context, r *Reader, c Change) error {
	if c.Committed.IsZero() || c.At.Sub(c.Committed) < leastAfter {
		return nil
	}
	p := r.between(later(c.Committed, r.span.From), later(c.At, r.span.From), c.After)
	kills, _ := p.oomKills(ctx)
	if p.restarts(ctx).count() > 1 || kills > 0 || p.evictions(ctx) > 0 {
		v.unexplained = "Pods restarted or were evicted after its commit, in revisions that are gone"
	}
	return p.err
}

// lowersRequest reports whether a container requests less of a resource than before. A missing request is the limit.
func (c Change) lowersRequest(r trial.Resource) bool {
	return slices.ContainsFunc(c.After, func(now trial.ContainerSettings) bool {
		l := trial.Limit{Container: now.Container, Resource: r}
		return cmp.Or(c.After.Request(l), c.After.Limit(l)) < cmp.Or(c.Before.Request(l), c.Before.Limit(l))
	})
}

// lowersAny reports whether the change has lowered a request, or has lowered or added a limit.
func (c Change) lowersAny() bool {
	lowersLimit := slices.ContainsFunc(trial.UnchangedValues(c.After, ""), func(v trial.ProposedValue) bool {
		was := c.Before.Limit(v.Limit)
		return v.Setting == trial.LimitSetting && v.Now > 0 && (was == 0 || v.Now < was)
	})
	return lowersLimit || c.lowersRequest(trial.CPU) || c.lowersRequest(trial.Memory)
}
