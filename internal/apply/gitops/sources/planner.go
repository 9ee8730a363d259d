package sources

import (
	"bytes"
	"context"
	"maps"
	"os"
)

// Planner plans the edits of one checkout. It renders a root again only if its files have changed, and pulls each
// chart once. Nothing but its own edits may change the checkout meanwhile.
type Planner struct {
	where Where
	// scratch is the folder of the copies of charts.
	scratch    string
	copies     map[string]*chartCopy
	pulled     map[remoteChart]pulledChart
	renderings map[digest]rendering
	// offline are the folders that build only without their remote parts.
	offline map[string]error
	// searches counts those that have begun.
	searches int

	// originals are the files of its edits as they first were, and written those of them that differ on the disk.
	originals, written edits
	// lastRead is the checkout with these.
	lastRead *checkout

	batch batch
}

// NewPlanner returns one that has to be closed.
func NewPlanner(where Where) (p *Planner, err error) {
	p = &Planner{where: where, pulled: map[remoteChart]pulledChart{}, renderings: map[digest]rendering{},
		offline: map[string]error{}, originals: edits{}, copies: map[string]*chartCopy{}}
	p.scratch, err = os.MkdirTemp("", "plimsoll-helm-")
	return p, err
}

// Close removes its files.
func (p *Planner) Close() { _ = os.RemoveAll(p.scratch) } // the system cleans up what stays

// Root is the folder of the checkout.
func (p *Planner) Root() string { return p.where.Root }

// Plan returns the edit that gives the workload what it wants, and changes no file.
func (p *Planner) Plan(ctx context.Context, want Want) (Edit, error) {
	s, err := p.newSearch(ctx, want)
	if err != nil {
		return Edit{}, err
	}
	return s.run()
}

func (p *Planner) newSearch(ctx context.Context, want Want) (*search, error) {
	if err := p.readAgain(ctx); err != nil {
		return nil, err
	}
	maps.DeleteFunc(p.renderings, func(_ digest, r rendering) bool { return r.expires && r.usedBy < p.searches })
	p.searches++
	s := &search{Planner: p, checkout: p.lastRead, ctx: ctx, want: want, holders: map[id][]*root{},
		lookedUp: map[string]bool{}, random: map[string]bool{}}
	s.facts = map[string]*chartFacts{"": {}} // a remote chart has no folder
	return s, nil
}

// readAgain reads the checkout if an edit was written or undone since the last time.
func (p *Planner) readAgain(ctx context.Context) error {
	written := edits{}
	for path, original := range p.originals {
		now, err := edits(nil).read(path)
		if err != nil {
			return err
		}
		if !bytes.Equal(now, original) {
			written[path] = now
		}
	}
	if p.lastRead != nil && maps.EqualFunc(written, p.written, bytes.Equal) {
		return nil
	}
	c, err := readCheckout(ctx, p.where.Root)
	if err == nil {
		p.lastRead, p.written = c, written
	}
	return err
}

// sinceStart are the written edits, and e on top of them.
func (p *Planner) sinceStart(e edits) edits {
	all := edits{}
	maps.Copy(all, p.written)
	maps.Copy(all, e)
	return all
}
