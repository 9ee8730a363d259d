package render

import (
	"bytes"
	"context"
	"maps"
	"os"
)

// Renderer renders the roots of one checkout. It renders a root again only if its files have changed, and pulls each
// chart once. Only the files in Originals may change meanwhile.
type Renderer struct {
	Where Where
	// scratch is the folder of the copies of charts.
	scratch    string
	copies     map[string]*ChartCopy
	pulled     map[remoteChart]pulledChart
	renderings map[digest]Rendering
	// offline are the folders that build only without their remote parts.
	offline map[string]error
	// searches counts those that have begun.
	searches int

	// Originals are the edited files as they first were, and written those of them that differ on the disk.
	Originals, written Edits
	// lastRead is the checkout with these.
	lastRead *Checkout
}

// NewRenderer returns one that has to be closed.
func NewRenderer(where Where) (r *Renderer, err error) {
	r = &Renderer{Where: where, pulled: map[remoteChart]pulledChart{}, renderings: map[digest]Rendering{},
		offline: map[string]error{}, Originals: Edits{}, copies: map[string]*ChartCopy{}}
	r.scratch, err = os.MkdirTemp("", "plimsoll-helm-")
	return r, err
}

// Close removes its files.
func (r *Renderer) Close() { _ = os.RemoveAll(r.scratch) } // the system cleans up what stays

// Root is the folder of the checkout.
func (r *Renderer) Root() string { return r.Where.Root }

// NewSearch begins a search for want in the checkout as it is now.
func (r *Renderer) NewSearch(ctx context.Context, want Workload) (*Search, error) {
	if err := r.readAgain(ctx); err != nil {
		return nil, err
	}
	maps.DeleteFunc(r.renderings, func(_ digest, m Rendering) bool { return m.expires && m.usedBy < r.searches })
	r.searches++
	s := &Search{Renderer: r, Checkout: r.lastRead, ctx: ctx, want: want, holders: map[ID][]*Root{},
		lookedUp: map[string]bool{}}
	s.facts = map[string]*ChartFacts{"": {}} // a remote chart has no folder
	return s, nil
}

// readAgain reads the checkout if an edit was written or undone since the last time.
func (r *Renderer) readAgain(ctx context.Context) error {
	written := Edits{}
	for path, original := range r.Originals {
		now, err := Edits(nil).Read(path)
		if err != nil {
			return err
		}
		if !bytes.Equal(now, original) {
			written[path] = now
		}
	}
	if r.lastRead != nil && maps.EqualFunc(written, r.written, bytes.Equal) {
		return nil
	}
	c, err := readCheckout(ctx, r.Where.Root)
	if err == nil {
		r.lastRead, r.written = c, written
	}
	return err
}

// sinceStart are the written edits, and e on top of them.
func (r *Renderer) sinceStart(e Edits) Edits {
	all := Edits{}
	maps.Copy(all, r.written)
	maps.Copy(all, e)
	return all
}
