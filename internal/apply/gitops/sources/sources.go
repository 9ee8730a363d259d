// Package sources finds where a checkout sets the resources of a workload, edits them there, and proves the edit by rendering.
// Start with Plan: roots.go finds all that the checkout deploys, find.go chooses the root of the workload, changes.go says what must
// change in the rendered objects, write.go tries ways to write that, and proof.go accepts a way.
// The short way is draft.go, which takes the likeliest way, and batch.go, which proves many drafts at once.
package sources

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/yamledit"
	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// Want is a workload and what it shall get.
type Want struct {
	Kind, Namespace, Name string
	// AnyObject makes Render return the places without a workload too.
	AnyObject bool
	// HasNamesakes: other namespaces have a workload of this kind and name, so its manifest has to name its own.
	HasNamesakes bool
	// Settings are written for the Limits that were searched; 0 removes a value.
	Settings    trial.Settings
	Limits      []trial.Limit
	Advice      []trial.RuntimeAdvice
	Autoscalers []trial.AutoscalerChange
	// Replicas are those that Settings were tested with; 0: they stay.
	Replicas int
	// Images by container are those that were tested; may be nil.
	Images map[string]string
	// Before, DeployedBy and the kubeconfig's Context are those of the tested object, and help to find its root. All are optional.
	Before     trial.Settings
	DeployedBy *trial.Deployer
	Context    string
}

func (w Want) String() string { return w.Kind + " " + w.Name }

func (w Want) id() id { return id{w.Kind, w.Namespace, w.Name} }

// Where is the part of a checkout in which the workload is looked for.
type Where struct {
	// Root is the checkout, all of which the proof covers. Path is a folder or a file in it. Both are absolute, without links.
	Root, Path string
	// Chart is a folder that stands for the chart of the release; Values are its files, weakest first; Release is its name. All are optional.
	Chart   string
	Values  []string
	Release string
	// Unseen are those of Values that Git does not see, such as a file of passwords. They are read, and never edited.
	Unseen []string
	// Set, KubeVersion and APIVersions are what Helm is told beside the files, as in trial.Release. All are optional.
	Set         []trial.HelmValue
	KubeVersion string
	APIVersions []string
	// Remotes are the addresses of the repository, and Branch gets the edit. Both are optional.
	Remotes []string
	Branch  string
	// IsBase: a pull request goes into Branch, so the edit ends there.
	IsBase bool
}

// Resolved returns w with absolute paths that have no links, and with its Root.
func (w Where) Resolved() (Where, error) {
	var missing []error
	resolve := func(flag, path string) string {
		if path == "" {
			return ""
		}
		absolute, err := filepath.Abs(path)
		if err == nil {
			absolute, err = filepath.EvalSymlinks(absolute)
		}
		if err != nil {
			missing = append(missing, fmt.Errorf("%s: %w", flag, err))
		}
		return absolute
	}
	w.Path = resolve("--to", w.Path)
	w.Chart = resolve("--chart", w.Chart)
	w.Values = lists.Map(w.Values, func(path string) string { return resolve("--values", path) })
	w.Root = RootOf(w.Path)
	return w, errors.Join(missing...)
}

// Edit is a proven change that is not yet written.
type Edit struct {
	// Place is like "the Kustomize overlay overlays/prod".
	Place string
	// Files are empty if the checkout has the values already.
	Files    []File
	Values   []Value
	Warnings []string
	// Roots is the number of roots that were rendered before and after.
	Roots int
	// Unfollowed are the readers of an edited file for which the effect is not known.
	Unfollowed []error
	// Shared are the resources of init containers that change too; Derived are the other fields that the chart changes.
	Shared, Derived []string
	// Rendered are the objects of the place before the edit, the workload first.
	Rendered []any
	// Containers are those of Want.Settings: with the resources before the edit, and the variables and arguments after it.
	Containers []autoscaling.Container
	// Unwritten says which autoscalers had to change too, and are not in the checkout.
	Unwritten []string

	// draft has made it; nil if it is proven.
	draft *search
}

// Value is one that changes in the rendered objects. From or To is empty if it is not set.
type Value struct{ Name, From, To string }

// search is one call of Plan or Draft.
type search struct {
	*Planner
	*checkout
	ctx  context.Context
	want Want
	// isDraft: nothing is rendered with edits. drafted are then those of the batch, with its own.
	isDraft bool
	drafted edits
	// isForTest is true for Render, whose errors need advice that check and tune can follow.
	isForTest bool

	// roots are all of the checkout, each before those below it.
	roots []*root
	// providers are the roots in which lookUp searches, and holders those for each object. lookedUp are the files that it has used.
	// missed is true once it has needed the providers.
	providers []*root
	holders   map[id][]*root
	lookedUp  map[string]bool
	missed    bool

	// random are the fields that differ without an edit.
	random map[string]bool
	// givenChart is the name of Where.Chart, and standsFor another name that it replaces.
	givenChart, standsFor string
	facts                 map[string]*chartFacts

	workload object
	intended []change
	// lenient accepts readers that can't be followed; blocked is true once such a reader has stopped a way.
	lenient, blocked bool
	warnings         []string
}

func (s *search) run() (_ Edit, err error) {
	where := s.where
	if where.Chart != "" {
		documents, err := edits(nil).documents(filepath.Join(where.Chart, "Chart.yaml"))
		if s.givenChart = word(first(documents), "name"); err != nil {
			return Edit{}, fault.BadInput(fmt.Errorf("--chart needs the folder of a chart: %w", err))
		}
	}
	s.findRoots()
	if s.workload, err = s.find(); err != nil {
		return Edit{}, err
	}
	if s.isDraft && s.isDrafted() {
		return Edit{}, ErrNoDraft
	}
	s.standIn(s.workload.root)
	edit := Edit{Place: s.describe(s.workload.root)}
	if err := s.plan(&edit); err != nil {
		return Edit{}, fmt.Errorf("%s: %w", edit.Place, cmp.Or(s.ctx.Err(), err))
	}
	if edit.Warnings = s.warnings; where.Branch == "" && !isCheckout(where.Root) {
		edit.Warnings = append(edit.Warnings, where.Root+" is not in a Git checkout; check that nothing outside of it reads the edited files")
	}
	return edit, nil
}

func (s *search) plan(edit *Edit) error {
	rendered := s.surroundings()
	for _, o := range rendered {
		edit.Rendered = append(edit.Rendered, o.value)
	}
	steps, err := s.changes(edit, s.workload, rendered)
	if s.intended = slices.Concat(steps...); err != nil || len(steps) == 0 {
		return err
	}
	write := s.writeProven
	if s.isDraft {
		write = s.draft
	}
	e, err := write(edit, steps)
	if err != nil {
		return s.withUncommitted(err)
	}
	for _, c := range s.intended {
		from, to := yamledit.Difference(text(c.old), text(c.value)) // other options in the same text may be secret
		edit.Values = append(edit.Values, Value{c.name, from, to})
	}
	for _, path := range slices.Sorted(maps.Keys(e)) {
		before, err := s.batch.edits.read(path)
		if err != nil {
			return err
		}
		if _, known := s.originals[path]; !known {
			s.originals[path] = before
		}
		edit.Files = append(edit.Files, File{filepath.ToSlash(s.name(path)), before, e[path]})
	}
	for _, r := range s.workload.root.chain() {
		if len(s.edited(r.reads, e)) > 0 && !s.where.reaches(strings.TrimPrefix(r.revision, "refs/heads/")) {
			s.warnings = append(s.warnings, fmt.Sprintf("%s deploys the revision %s; take the edit there", r.carrier, r.revision))
		}
	}
	return nil
}

func (s *search) writeProven(edit *Edit, steps [][]change) (edits, error) {
	s.lenient = s.workload.root.doubted() != nil
	e, err := s.write(nil, steps)
	if err != nil && s.blocked { // the user may allow these readers
		s.lenient = true
		e, err = s.write(nil, steps)
	}
	if err != nil {
		return nil, err
	}
	return e, s.prove(edit, e)
}

// reaches is true if the edit will get to a revision. A branch that is only checked out is on its way into main or master.
func (w Where) reaches(revision string) bool {
	trunk := func(branch string) bool { return branch == "main" || branch == "master" }
	return revision == "" || revision == "HEAD" || revision == w.Branch || trunk(revision) && !trunk(w.Branch) && !w.IsBase
}

// surroundings are the workload, the other objects of its root and those beside its HelmRelease, and its autoscalers elsewhere.
func (s *search) surroundings() []object {
	r := s.workload.root
	all, _ := s.render(r, nil) // it was rendered
	if r.carrier.kind == "HelmRelease" {
		beside, _ := s.render(r.parent, nil) // a failure is a doubt of the proof
		all = append(all, beside...)
	}
	for _, a := range s.want.Autoscalers {
		if wanted := (id{a.Kind, s.want.Namespace, a.Name}); !slices.ContainsFunc(all, func(o object) bool { return o.is(wanted) }) {
			if o, ok := s.lookUp(r, wanted, nil); ok {
				all = append(all, o)
			}
		}
	}
	return append([]object{s.workload}, slices.DeleteFunc(all, func(o object) bool { return o.id == s.workload.id })...)
}

// within is true if path is folder or lies below it.
func within(folder, path string) bool {
	rest, ok := strings.CutPrefix(path, strings.TrimSuffix(folder, string(os.PathSeparator)))
	return ok && (rest == "" || rest[0] == os.PathSeparator)
}
