package gitops

import (
	"fmt"
	"path/filepath"
	"slices"

	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/internal/apply"
	"github.com/plimsoll/plimsoll/internal/apply/gitops/sources"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/internal/store/savefile"
)

// bindingsFile says which cluster and namespace each folder is for. It is at the top of the checkout.
const bindingsFile = ".plimsoll-folders"

const (
	bindingsHead    = "# \"plimsoll apply\" lowers values in a folder only with a result from its namespace.\n"
	bindingsVersion = 1
	bindingsTitle   = "Record which cluster a folder is for"
)

// bindings are the content of bindingsFile.
type bindings struct {
	Version int       `json:"version"`
	Folders []binding `json:"folders"`
}

// binding says that a folder, or a single file, is deployed to an environment. Path begins at the top of the checkout.
type binding struct {
	Path string `json:"path"`
	apply.Environment
}

// of returns the environments of the folder at path.
func (b bindings) of(path string) (all []apply.Environment) {
	for _, one := range b.Folders {
		if one.Path == path {
			all = append(all, one.Environment)
		}
	}
	return all
}

// isOtherCluster reports whether a folder has these environments, and none of them is in the cluster of e.
func isOtherCluster(bound []apply.Environment, e apply.Environment) bool {
	return len(bound) > 0 && !slices.ContainsFunc(bound, func(b apply.Environment) bool {
		return b.Is(e) || (b.Server == e.Server && b.Namespace != e.Namespace)
	})
}

// namedPath returns the folder that the user has named, or the file of Helm values that gets the edit.
func (c Config) namedPath() string {
	path, _ := filepath.Rel(c.Root, c.EditedPath()) // both are absolute
	return filepath.ToSlash(path)
}

// readBindings reads the bindings from the files that the planner has. With Bind, it binds the named folder to the
// environments of the results, and sets c.bound to the edit that records them.
func (c *Config) readBindings(all []change) error {
	text, err := readOwnFile(c.planner.Root(), bindingsFile)
	if err != nil {
		return fault.BadInput(err)
	}
	c.bindings.Version = bindingsVersion
	if err := yaml.Unmarshal(text, &c.bindings); err != nil {
		return fault.BadInput(fmt.Errorf("%s is damaged; restore it from Git, or remove it: %w", bindingsFile, err))
	}
	if c.bindings.Version != bindingsVersion {
		return fault.BadInput(fmt.Errorf("%s has version %d, and this release reads version %d; upgrade plimsoll",
			bindingsFile, c.bindings.Version, bindingsVersion))
	}
	if !c.Bind {
		return nil
	}
	path := c.namedPath()
	before, measured := c.bindings.of(path), c.environmentsOf(all)
	isOfFolder := func(e apply.Environment) bool { return !isOtherCluster(before, e) }
	if len(measured) > 0 && !slices.ContainsFunc(measured, isOfFolder) {
		return fault.BadInput(fmt.Errorf("--bind: %s is for %s; if that has changed, remove its entries from %s",
			path, before[0], bindingsFile))
	}
	for _, e := range measured {
		if !slices.ContainsFunc(c.bindings.of(path), e.Is) {
			c.bindings.Folders = append(c.bindings.Folders, binding{path, e})
			c.Say(fmt.Sprintf("%s is now for %s.", path, e))
		}
	}
	if len(c.bindings.of(path)) == len(before) {
		return nil
	}
	after, err := yaml.Marshal(c.bindings)
	c.bound = []sources.File{{Path: bindingsFile, Before: text, After: append([]byte(bindingsHead), after...)}}
	return err
}

// environmentsOf returns the environments that the results have measured, also those in which nothing changes today.
func (c Config) environmentsOf(all []change) (measured []apply.Environment) {
	for _, one := range all {
		for _, r := range one.results {
			if e, err := r.MeasuredIn(); err == nil {
				measured = lists.AppendNew(measured, e)
			}
		}
	}
	for _, p := range c.Judged {
		if p.Origin != nil {
			measured = lists.AppendNew(measured, apply.EnvironmentOf(*p.Origin, p.Namespace))
		}
	}
	return measured
}

// folderOf returns the folder whose binding holds for an edited file: the innermost bound folder around the file that
// lies within the named one, or else the named folder. A folder above that does not count, because it may hold several
// environments.
func (c Config) folderOf(file string) string {
	in := func(folder, path string) bool {
		return render.Within(filepath.Join(c.Root, folder), filepath.Join(c.Root, path))
	}
	folder := c.namedPath()
	for _, b := range c.bindings.Folders {
		if in(folder, b.Path) && in(b.Path, file) {
			folder = b.Path
		}
	}
	return folder
}

// checkBound returns nil if the edited files are for the environment that r has measured, and else why their values
// only rise.
func (c Config) checkBound(r result, e sources.Edit) error {
	measured, err := r.MeasuredIn()
	if err != nil {
		return err
	}
	for _, file := range e.Files {
		folder := c.folderOf(file.Path)
		bound := c.bindings.of(folder)
		if slices.ContainsFunc(bound, measured.Is) {
			continue
		}
		why := fmt.Errorf("%s does not say which cluster %s is for", bindingsFile, folder)
		if len(bound) > 0 {
			why = fmt.Errorf("%s says that %s is for another cluster or namespace", bindingsFile, folder)
		}
		if isOtherCluster(bound, measured) || folder != c.namedPath() {
			return apply.OnlyRaises("%w", why)
		}
		return fault.WithRemedy(why, fault.Remedy{Flag: "--bind", Text: fmt.Sprintf(
			". To lower values, and only if %s is for %s, say so once:\n  %s",
			folder, measured, c.BindCommand)})
	}
	return nil
}

// saveBindings writes the new bindings into the checkout.
func (c Config) saveBindings() error {
	if c.DryRun || len(c.bound) == 0 {
		return nil
	}
	c.Say("Commit " + bindingsFile + ", so that nobody has to say that again.")
	return savefile.Replace(filepath.Join(c.Root, bindingsFile), c.bound[0].After)
}
