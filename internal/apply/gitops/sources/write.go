package sources

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/internal/yamledit"
)

// write adds the edits for all steps. A value that an alias repeats waits until the others have replaced that alias.
func (s *search) write(e render.Edits, steps [][]change) (_ render.Edits, err error) {
	var waiting []change
	for _, step := range steps {
		var together error
		if chart := step[0].of.Root.Chart; chart != nil && step[0].resources != nil {
			next, err := s.setResources(e, step)
			if together = err; err == nil {
				e = next
				continue
			} else if s.IsDraft || s.blocked && !s.lenient && chart.After == nil { // single values go to the same files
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
type way func() (render.Edits, error)

func (s *search) fieldWay(e render.Edits, o render.Object, p yamledit.Path, value any) way {
	return func() (render.Edits, error) {
		return s.setField(e, change{of: o, path: p, old: p.Get(o.Value), value: value})
	}
}

// setField changes a field of a rendered object in whatever its root is made of. That may be a field of the root's carrier in turn.
func (s *search) setField(e render.Edits, c change) (render.Edits, error) {
	rendered, err := s.RenderNow(c.of.Root, e)
	at := slices.IndexFunc(rendered, func(o render.Object) bool { return o.ID == c.of.ID })
	if at < 0 {
		return nil, cmp.Or(err, fmt.Errorf("%s is no longer rendered", c.of))
	}
	if !s.IsDraft { // c.of has the earlier changes of a draft, and its rendering has not
		c.of = rendered[at]
	}
	var ways []way
	switch {
	case s.IsDraft && render.IsCarrier(c.of) && !c.isPlain():
		return nil, ErrNoDraft
	case c.of.Root.IsSet():
		ways = s.setWays(e, c)
	case c.of.Root.Overlay != nil:
		ways = s.overlayWays(e, c)
	case c.of.Root.Chart != nil && render.IsCarrier(c.of):
		ways = s.makerWays(e, c)
	case c.of.Root.Chart != nil:
		if c.resources != nil {
			ways = append(ways, func() (render.Edits, error) { return s.setResources(e, []change{c}) })
		}
		ways = slices.Concat(ways, s.valueWays(e, c), s.postRendererWays(e, c))
	default:
		ways = []way{func() (render.Edits, error) { return s.set(e, c.of.At, c.path, c.value) }}
	}
	return s.firstProven(e, []change{c}, ways)
}

// firstProven returns the edits of the first way that makes the changes and leaves other roots alone. If the chart
// derives other fields from every way, the way with the fewest such fields wins. So a chart that drops its preset when
// one value is set gets all values, and keeps its limits. firstProven does not go around an encrypted file.
func (s *search) firstProven(e render.Edits, changes []change, ways []way) (second render.Edits, failure error) {
	if s.IsDraft {
		return s.firstLikely(e, changes[0].of.Root, ways)
	}
	fewest := 0
	for _, try := range ways {
		var derived []difference
		next, err := try()
		if err == nil {
			derived, err = s.proveStep(e, next, changes)
		}
		switch {
		case err == nil && len(derived) == 0, s.ctx.Err() != nil, errors.Is(err, render.ErrEncrypted):
			return next, cmp.Or(s.ctx.Err(), err)
		case err == nil && (second == nil || len(derived) < fewest):
			second = next
			fewest = len(derived)
		}
		failure = cmp.Or(failure, err)
	}
	if second != nil {
		return second, nil
	}
	return nil, cmp.Or(failure, errNoKey)
}

// set returns e with one more edit.
func (s *search) set(e render.Edits, at render.Spot, p yamledit.Path, value any) (render.Edits, error) {
	if at.File = s.Real(at.File); !render.Within(s.Folder, at.File) {
		return nil, fmt.Errorf("%s would have to change, which lies outside of %s", at.File, s.Folder)
	}
	text, err := e.Read(at.File)
	if err != nil {
		return nil, err
	}
	if render.IsEncrypted(text) {
		return nil, render.EncryptedError(s.Name(at.File))
	}
	edited, err := yamledit.Set(text, at.Document, at.Path.To(p...), value)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", s.Name(at.File), err)
	}
	next := render.Edits{}
	maps.Copy(next, e)
	if string(edited) != string(text) {
		next[at.File] = edited
	}
	return next, nil
}

// setWays change a field of a generated Application: in a parameter that has its value, or in the template.
func (s *search) setWays(e render.Edits, c change) (ways []way) {
	set := c.of.Root.Carrier
	old := c.path.Get(c.of.Value)
	documents, _ := e.Documents(c.of.At.File) // only the generator of files has one
	render.Visit(render.First(documents), nil, func(p yamledit.Path, v any) {
		if old != nil && sameAmount(v, old) {
			ways = append(ways, func() (render.Edits, error) {
				return s.set(e, render.Spot{File: c.of.At.File}, p, c.value)
			})
		}
	})
	generators := yamledit.Keys("spec.generators")
	render.Visit(generators.Get(set.Value), generators, func(p yamledit.Path, v any) {
		if old != nil && sameAmount(v, old) {
			ways = append(ways, s.fieldWay(e, set, p, c.value))
		}
	})
	return append(ways, s.fieldWay(e, set, yamledit.Keys("spec.template").To(c.path...), c.value))
}

// withUncommitted adds to the error of an edit the flags and the files outside Git that set resources, because these
// may override the edited file.
func (s *search) withUncommitted(err error) error {
	r := s.workload.Root
	if !r.Guessed() {
		return err
	}
	var overrides []string
	for _, l := range r.Chart.Layers {
		if l.Unseen && strings.Contains(strings.ToLower(render.Text(l.Values(nil))), "resources") {
			overrides = append(overrides, s.Name(l.File)+", which Git ignores or does not have")
		}
	}
	for _, v := range r.Chart.Set {
		if render.SetsResources(v) {
			overrides = append(overrides, render.SetFlagOf(v)+" "+v.Key)
		}
	}
	if len(overrides) == 0 {
		return err
	}
	return fault.WithDetails(err, "\nMove the resources into a committed file of values, out of:"+render.Lines(overrides))
}
