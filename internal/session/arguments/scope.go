package arguments

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/session/fleet"
	"github.com/plimsoll/plimsoll/internal/session/subject"
)

// Scope is what decides whether check or tune tests one workload, an application, or a fleet.
type Scope struct {
	// Arguments are Meaning.OtherArguments, and Folder is Meaning.Folder.
	Arguments []string
	Folder    string
	// Tunes is true for tune, and false for check.
	Tunes bool
	// Has reports whether the user has passed the flag with this name.
	Has func(flag string) bool
}

// Choose reports whether the command tests a fleet, and completes the config of a fleet or of an application. Each
// error is a mistake of the user.
func (s Scope) Choose(each *subject.Config, several *fleet.Config) (isFleet bool, _ error) {
	isApplication := s.Has("entry") || s.Has("keep")
	switch {
	case several.AllNamespaces && (each.Docker.Given() || isApplication || s.Has("namespace")):
		return false, errors.New("-A tests each workload of all namespaces; leave it out, or -n, --entry and Compose")
	case each.Docker.Given():
		return false, nil
	case each.Release.Given() && !s.Has("entry"):
		if s.Has("selector") || several.AllNamespaces || s.Folder != "" {
			return false, errors.New("manifests, --set-image and --with are for one workload; leave out -l, -A " +
				"and folders of scenario files")
		}
		return false, nil
	case isApplication: // a check has nothing to resume, and starts over
		each.Selector = several.Selector
		return false, s.checkApplication(*each)
	}
	return s.chooseFleet(each.File, several)
}

// checkApplication checks the flags of a run with --entry, which c has as its Object.
func (s Scope) checkApplication(c subject.Config) error {
	if c.Selector == "" || c.Object == "" {
		return errors.New("an application needs both -l and --entry, as in: " +
			"-l app.kubernetes.io/part-of=shop --entry deploy/frontend")
	}
	if len(s.Arguments) > 0 {
		return fmt.Errorf("%q and --entry given; name the entry's scenario file with --file", s.Arguments[0])
	}
	if name, found := lists.Find([]string{"before", "from", "coexistence"}, s.Has); found {
		return fmt.Errorf("--%s is for one workload; leave out it or --entry", name)
	}
	return nil
}

// chooseFleet reports whether a folder or a flag names several workloads. file is the value of --file.
func (s Scope) chooseFleet(file string, several *fleet.Config) (isFleet bool, _ error) {
	named := lists.AppendNew([]string{file}, s.Arguments...)
	named = slices.DeleteFunc(named, func(name string) bool { return name == "" })
	several.WholeNamespace = s.Tunes && s.Has("namespace") && len(named) == 0 && !input.Exists(subject.DefaultFile)
	isFleet = s.Folder != "" || s.Has("selector") || several.WholeNamespace || several.AllNamespaces
	switch {
	case !isFleet && several.Resume && !s.Tunes:
		return false, errors.New("--resume continues a run of several workloads; " +
			"name their folder or -l, or leave it out")
	case !isFleet:
		return false, nil
	case s.Has("selector") && several.Selector == "":
		return true, errors.New("--selector is empty; write it like team=shop")
	case len(named) > 1 || (len(named) == 1 && s.Folder == ""):
		return true, fmt.Errorf("%s given; several workloads are named by one folder of scenario files, by -l, "+
			"or by both", strings.Join(named, " and "))
	case len(named) == 1:
		several.Folder = named[0]
	}
	if name := FlagForOneWorkload(s.Has); name != "" {
		return true, fmt.Errorf("--%s is for one workload; leave it out, or name one file", name)
	}
	return true, nil
}

// FlagForOneWorkload returns a flag that the user has passed and that a fleet refuses, or "" if there is none.
func FlagForOneWorkload(has func(flag string) bool) string {
	name, _ := lists.Find([]string{"path", "rate", "baseline", "before", "from", "apply", "clone-volumes"}, has)
	return name
}
