package subject

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/store/savefile"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
)

// This file keeps the arguments of a test in its scenario file, so that a job in CI can repeat the test.

// CommandLine is the name of a command, and the values of the flags that the user has given, by their names.
type CommandLine struct {
	Command string
	Flags   map[string][]string
}

// SavedFlag is a flag that the key ci.flags of a scenario file may have.
type SavedFlag struct {
	Name string
	// IsFile is true if the value is a path.
	IsFile bool
	// IsForCluster is true if the flag fits only the user's own cluster, so that a job in kind leaves it out.
	IsForCluster bool
	// isForCheck is true if the flag has another meaning for other commands than check.
	isForCheck bool
}

// SavedFlags returns the flags that shape a test, and that no other key of a scenario file holds.
func SavedFlags() []SavedFlag {
	all := []SavedFlag{
		{Name: "values", IsFile: true}, {Name: "set"}, {Name: "set-string"}, {Name: "release"}, {Name: "set-image"},
		{Name: "allow"}, {Name: "agents"}, {Name: "ignore-production"},
		{Name: "max-time", isForCheck: true}, {Name: "fail-on", isForCheck: true},
	}
	for _, name := range []string{"pod-template", "prometheus-token-file", "prometheus-user-file"} {
		all = append(all, SavedFlag{Name: name, IsFile: true, IsForCluster: true})
	}
	for _, name := range strings.Fields("image node-selector load-from load-namespace metrics kubelet-insecure-tls " +
		"clone-volumes exec prometheus-url prometheus-header prometheus-selector prometheus-allow-partial abort-when") {
		all = append(all, SavedFlag{Name: name, IsForCluster: true})
	}
	return all
}

// savedFlags returns the key ci.flags for the scenario file at path. It has no secret value.
func (c Config) savedFlags(path string) []string {
	flags := c.Release.SavedSet()
	for _, f := range SavedFlags() {
		values := c.Typed.Flags[f.Name]
		switch {
		case f.Name == "set", f.Name == "set-string", f.isForCheck && c.Typed.Command != "check":
			continue
		case f.IsFile:
			values = lists.Map(values, func(file string) string { return relativeTo(path, file) })
		case f.Name == "set-image": // the job tags the image with its commit
			values = lists.Map(values, deployed.WithoutTag)
		case f.Name == "prometheus-url":
			values = lists.Map(values, withoutUser)
		case f.Name == "prometheus-header":
			values = lists.Map(values, nameOfHeader)
		case f.Name == "release" && c.Next != nil && c.Next.Chart.Release != "" && !c.Next.Chart.NameIsGuess:
			values = []string{c.Next.Chart.Release} // init can't ask the cluster for the installed release
		}
		for _, value := range values {
			flags = append(flags, "--"+f.Name+"="+value)
		}
	}
	return flags
}

// nameOfHeader returns a header without its value, which may be secret.
func nameOfHeader(header string) string {
	name, _, hasValue := strings.Cut(header, ":")
	if !hasValue { // the whole text may be a secret
		return ""
	}
	return strings.TrimSpace(name)
}

// withoutUser returns an address without its user, password and query, which may be secret.
func withoutUser(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return ""
	}
	u.User = nil
	u.RawQuery = ""
	return u.String()
}

// addArguments adds the arguments of this run to the parts of the scenario file at path. The run's flags replace those
// of an earlier run, because the job is to repeat the user's last test.
func (c Config) addArguments(path string, w *scenarios.Workload, ci *scenarios.CI) {
	w.With = lists.AppendNew(slices.Clone(w.With), WithForFile(path, c.Release.With)...)
	if headers, err := c.HeadersWith(*w); err == nil { // addHeaders reports the mistake
		w.HeaderFrom = lists.Map(headers, HeaderSource.inFile)
	}
	if !slices.ContainsFunc(c.Release.Manifests, input.IsPipe) {
		ci.Manifests = lists.Map(c.Release.Manifests, func(file string) string { return relativeTo(path, file) })
		ci.Flags = c.savedFlags(path)
	}
}

// updateArguments gives a file that Plimsoll has written the arguments of this test of manifests, because a first try
// often lacks a token or a database. A file that Git tracks belongs to the team, and stays as it is.
func (r *Reader) updateArguments(s *Subject) {
	_, isInCI := r.LookupEnv("CI")
	if len(r.Release.Manifests) == 0 || r.Cluster.DryRun || isInCI || !scenarios.IsGenerated(s.Text) {
		return
	}
	was, now := s.File, s.File
	r.addArguments(s.Path, &now.Workload, &now.CI)
	isSame := slices.Equal(was.Workload.With, now.Workload.With) &&
		slices.Equal(was.Workload.HeaderFrom, now.Workload.HeaderFrom) && slices.Equal(was.CI.Flags, now.CI.Flags)
	if isSame || input.IsPipe(s.Path) || exec.Command("git", "ls-files", "--error-unmatch", "--", s.Path).Run() == nil {
		return
	}
	text, err := rewrite(s.Path, s.Text, was, now)
	if err != nil {
		r.Tell.Notice("the flags hold for this run only: " + err.Error())
		return
	}
	s.Text = text
	s.File = now
	r.Tell.Notice("saved the flags of this test in " + s.Path)
}

// SaveRisks adds the risks that the user has accepted with a yes to the saved flags, because nobody answers a job.
func (r *Reader) SaveRisks(path string, risks []string) {
	allowed := lists.AppendNew(slices.Clone(r.Cluster.Allow), risks...)
	if len(allowed) == len(r.Cluster.Allow) || r.Typed.Flags == nil || input.IsPipe(path) {
		return
	}
	file, text, err := Files{Warn: func(string) {}, Lenient: true}.Read(path)
	if err != nil { // the run has said why it saved no file
		return
	}
	answered := NewReader(r.Config, r.Tell)
	answered.Typed.Flags = maps.Clone(r.Typed.Flags)
	answered.Typed.Flags["allow"] = allowed
	answered.updateArguments(&Subject{Path: path, File: file, Text: text})
}

// SavePaths sets the key ci.paths of the scenario file at path.
func (f Files) SavePaths(path string, folders []string) error {
	was, text, err := f.Read(path)
	if err == nil {
		now := was
		now.CI.Paths = folders
		_, err = rewrite(path, text, was, now)
	}
	return fault.BadInput(err)
}

// rewrite replaces the scenario file at path, which has this text and the content was, by one with the arguments of
// now. It returns the new text.
func rewrite(path string, text []byte, was, now scenarios.File) ([]byte, error) {
	text, ok := scenarios.WithArguments(text, was, now)
	if !ok {
		return nil, fmt.Errorf("%s was edited by hand; set workload.with, workload.header_from and ci there", path)
	}
	if _, err := (Files{Warn: func(string) {}, Lenient: true}).Parse(path, text); err != nil {
		return nil, err
	}
	return text, savefile.Replace(path, text)
}

// WithForFile returns the values of --with for the key workload.with of the scenario file at path.
func WithForFile(path string, values []string) []string {
	return lists.Map(values, func(value string) string {
		info, err := os.Stat(value)
		if err != nil || (info.IsDir() && !strings.Contains(value, "/")) { // a folder may be named like a workload
			return value
		}
		relative := relativeTo(path, value)
		if info.IsDir() && !strings.Contains(relative, "/") {
			relative += "/"
		}
		return relative
	})
}

// relativeTo returns the path that leads from the folder of the scenario file at path to another file.
func relativeTo(path, file string) string {
	from, err := filepath.Abs(filepath.Dir(path))
	to, wrong := filepath.Abs(file)
	relative, apart := filepath.Rel(from, to)
	if cmp.Or(err, wrong, apart) != nil { // as on another drive of Windows
		return file
	}
	return filepath.ToSlash(relative)
}

// withoutFlagged returns the values of workload.with that --with does not name too.
func (c Config) withoutFlagged(values []string) []string {
	flagged := lists.Map(c.Release.With, filepath.Clean)
	isFlagged := func(value string) bool { return slices.Contains(flagged, filepath.Clean(value)) }
	return slices.DeleteFunc(slices.Clone(values), isFlagged)
}
