package render

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// Workload is the workload that is looked for.
type Workload struct {
	Kind, Namespace, Name string
	// AnyObject makes Render return the places without a workload too.
	AnyObject bool
	// HasNamesakes: other namespaces have a workload of this kind and name, so its manifest has to name its own.
	HasNamesakes bool
	// Settings name the containers that the workload must have.
	Settings trial.Settings
	// Images by container are those that were tested; may be nil.
	Images map[string]string
	// Before, DeployedBy and the kubeconfig's Context are those of the tested object, and help to find its root. All are optional.
	Before     trial.Settings
	DeployedBy *trial.Deployer
	Context    string
}

func (w Workload) String() string { return w.Kind + " " + w.Name }

// ID returns the kind, the namespace and the name of the workload.
func (w Workload) ID() ID { return ID{w.Kind, w.Namespace, w.Name} }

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

// Search looks for one workload among the roots of a checkout, and renders these roots.
type Search struct {
	*Renderer
	*Checkout
	ctx  context.Context
	want Workload
	// IsDraft: nothing is rendered with edits.
	IsDraft bool
	// isForTest is true for Render, whose errors need advice that check and tune can follow.
	isForTest bool

	// Roots are all of the checkout, each before those below it.
	Roots []*Root
	// providers are the roots in which LookUp searches, and holders those for each object. lookedUp are the files that it has used.
	// missed is true once it has needed the providers.
	providers []*Root
	holders   map[ID][]*Root
	lookedUp  map[string]bool
	missed    bool

	// givenChart is the name of Where.Chart, and standsFor another name that it replaces.
	givenChart, StandsFor string
	facts                 map[string]*ChartFacts

	// Warnings say what the user has to check.
	Warnings []string
}

// Within is true if path is folder or lies below it.
func Within(folder, path string) bool {
	rest, ok := strings.CutPrefix(path, strings.TrimSuffix(folder, string(os.PathSeparator)))
	return ok && (rest == "" || rest[0] == os.PathSeparator)
}
