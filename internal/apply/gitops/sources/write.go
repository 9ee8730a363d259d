package sources

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/yamledit"
)

// write adds the edits for all steps. A value that an alias repeats waits until the others have replaced that alias.
func (s *search) write(e edits, steps [][]change) (_ edits, err error) {
	var waiting []change
	for _, step := range steps {
		var together error
		if chart := step[0].of.root.chart; chart != nil && step[0].resources != nil {
			next, err := s.setResources(e, step)
			if together = err; err == nil {
				e = next
				continue
			} else if s.isDraft || s.blocked && !s.lenient && chart.after == nil { // single values go to the same files
				return nil, err
			}
		}
		for _, c := range step {
			switch next, err := s.setField(e, c); {
			case errors.Is(err, yamledit.ErrShared):
				waiting = append(waiting, c)
			case err != nil:
				return nil, cmp.Or(together, fmt.Errorf("%s: %w", c.name, err))
			default:
				e = next
			}
		}
	}
	for _, c := range waiting {
		if e, err = s.setField(e, c); err != nil {
			return nil, fmt.Errorf("%s: %w", c.name, err)
		}
	}
	return e, nil
}

// way makes edits that may give the intended result.
type way func() (edits, error)

func (s *search) fieldWay(e edits, o object, p yamledit.Path, value any) way {
	return func() (edits, error) { return s.setField(e, change{of: o, path: p, old: p.Get(o.value), value: value}) }
}

// setField changes a field of a rendered object in whatever its root is made of. That may be a field of the root's carrier in turn.
func (s *search) setField(e edits, c change) (edits, error) {
	rendered, err := s.renderNow(c.of.root, e)
	at := slices.IndexFunc(rendered, func(o object) bool { return o.id == c.of.id })
	if at < 0 {
		return nil, cmp.Or(err, fmt.Errorf("%s is no longer rendered", c.of))
	}
	if !s.isDraft { // c.of has the earlier changes of a draft, and its rendering has not
		c.of = rendered[at]
	}
	var ways []way
	switch {
	case s.isDraft && isCarrier(c.of) && !c.isPlain():
		return nil, ErrNoDraft
	case c.of.root.isSet():
		ways = s.setWays(e, c)
	case c.of.root.overlay != nil:
		ways = s.overlayWays(e, c)
	case c.of.root.chart != nil && isCarrier(c.of):
		ways = s.makerWays(e, c)
	case c.of.root.chart != nil:
		if c.resources != nil {
			ways = append(ways, func() (edits, error) { return s.setResources(e, []change{c}) })
		}
		ways = slices.Concat(ways, s.valueWays(e, c), s.postRendererWays(e, c))
	default:
		ways = []way{func() (edits, error) { return s.set(e, c.of.at, c.path, c.value) }}
	}
	return s.firstProven(e, []change{c}, ways)
}

// firstProven returns the edits of the first way that makes the changes and leaves other roots alone. If the chart
// derives other fields from every way, the way with the fewest such fields wins. So a chart that drops its preset when
// one value is set gets all values, and keeps its limits. firstProven does not go around an encrypted file.
func (s *search) firstProven(e edits, changes []change, ways []way) (second edits, failure error) {
	if s.isDraft {
		return s.firstLikely(e, changes[0].of.root, ways)
	}
	fewest := 0
	for _, try := range ways {
		var derived []difference
		next, err := try()
		if err == nil {
			derived, err = s.proveStep(e, next, changes)
		}
		switch {
		case err == nil && len(derived) == 0, s.ctx.Err() != nil, errors.Is(err, errIsEncrypted):
			return next, cmp.Or(s.ctx.Err(), err)
		case err == nil && (second == nil || s.countRefused(derived) < fewest):
			second = next
			fewest = s.countRefused(derived)
		}
		failure = cmp.Or(failure, err)
	}
	if second != nil {
		return second, nil
	}
	return nil, cmp.Or(failure, errNoKey)
}

// countRefused returns how many of the derived fields the user would have to allow. The resources of an init container
// only get a warning.
func (s *search) countRefused(derived []difference) int {
	return len(slices.DeleteFunc(slices.Clone(derived), s.inInitContainer))
}
