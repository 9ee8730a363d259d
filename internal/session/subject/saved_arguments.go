package subject

import (
	"cmp"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/session/release"
	"github.com/plimsoll/plimsoll/internal/store/savefile"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
)

// This file keeps the arguments of a test in its scenario file, so that a job in CI can repeat the test.

// These are the flags that the key ci.flags may have. They shape a test, and no other key of the file holds them.
var (
	releaseFlags = []string{"values", "set", "set-string", "release", "set-image"}
	testFlags    = []string{"allow", "agents", "ignore-production", "max-time", "fail-on"}
	// loadFlags are saved only if they change the load of a file that exists already.
	loadFlags = []string{"path", "rate", "slo", "max-duration"}
	// clusterFlags fit only the user's own cluster, so a job in kind leaves them out.
	clusterFlags = slices.Concat(PrometheusFlags, strings.Fields("image pod-template node-selector load-from "+
		"load-namespace metrics kubelet-insecure-tls clone-volumes exec abort-when rate-query request-histogram"))
)

// NamesFile reports whether the value of a saved flag is a path.
func NamesFile(o shell.Option) bool {
	return o.Name == "values" || o.Name == "pod-template" || strings.HasSuffix(o.Name, "-file")
}

// savedFlags returns the key ci.flags for the scenario file at path. It has no secret value.
func (c Config) savedFlags(path string, withLoad bool) (words []string) {
	names := slices.Concat(testFlags, clusterFlags)
	if withLoad {
		names = append(names, loadFlags...)
	} else if factor, _ := c.splitRate(); factor > 0 { // the traffic of a file is never multiplied
		names = append(names, "rate")
	}
	typed := slices.DeleteFunc(slices.Clone(c.Typed.Flags), func(o shell.Option) bool {
		return !slices.Contains(names, o.Name) || (o.Name == "max-time" && c.Typed.Command != "check")
	})
	if c.Next != nil && c.Next.Chart.Release != "" && !c.Next.Chart.NameIsGuess {
		c.Release.HelmRelease = c.Next.Chart.Release // init can't ask the cluster for the installed release
	}
	// The text of the file is part of the run's identity, so the order in which flags were typed must not change it.
	slices.SortStableFunc(typed, func(a, b shell.Option) int { return cmp.Compare(a.Name, b.Name) })
	for _, o := range append(c.Release.Options().Without("with"), typed...) {
		switch {
		case o.Variable != "":
			o.Value += "env:" + o.Variable
		case NamesFile(o):
			o.Value = RelativeTo(path, o.Value)
		case o.Name == "set-image": // the job tags the image with its commit
			o.Value = deployed.WithoutTag(o.Value)
		case o.Name == "prometheus-url" && o.Value != withoutUser(o.Value):
			o.Value = "env:" + withoutSecret(o).Variable
		case o.Name == "prometheus-header":
			o.Value = nameOfHeader(o.Value)
		}
		words = append(words, "--"+o.Name+"="+o.Value)
	}
	return words
}

// ReadSavedFlags returns the flags of the key ci.flags of the scenario file at path, for a job in the current folder.
func ReadSavedFlags(path string, words []string, inKind bool) (flags shell.Options, _ error) {
	names := slices.Concat(releaseFlags, testFlags, loadFlags, clusterFlags)
	for _, word := range words {
		name, value, hasValue := strings.Cut(strings.TrimPrefix(word, "--"), "=")
		o := shell.Option{Name: name, Value: value}
		switch {
		case !hasValue || !slices.Contains(names, name):
			return nil, fmt.Errorf("%s: ci.flags: write each entry as --NAME=VALUE, with one of these names: %s",
				path, strings.Join(names, ", "))
		case inKind && slices.Contains(clusterFlags, name):
			continue
		case inKind && name == "rate" && (Config{Rate: value}).asksForPeak():
			return nil, fmt.Errorf("%s: ci.flags: a job in kind can't read production's peak for %s; "+
				"write that peak there, as in --rate=200/s or --rate=5x200/s", path, word)
		case name == "clone-volumes":
			return nil, fmt.Errorf("%s: ci.flags: check can't clone volumes, so delete %s", path, word)
		case NamesFile(o) && !filepath.IsAbs(value):
			o.Value = filepath.ToSlash(filepath.Join(filepath.Dir(path), value))
		case name == "prometheus-header":
			o.Value += ":"
		case name == "prometheus-url" && strings.HasPrefix(value, "env:"):
			o = shell.Option{Name: name, Variable: release.VariableName(name)}
		}
		flags = append(flags, withoutSecret(o))
	}
	return flags, nil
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
func (c Config) addArguments(path string, w *scenarios.Workload, ci *scenarios.CI, withLoad bool) {
	w.With = lists.AppendNew(slices.Clone(w.With), WithForFile(path, c.Release.With)...)
	if headers, err := c.HeadersWith(*w); err == nil { // addHeaders reports the mistake
		w.HeaderFrom = lists.Map(headers, HeaderSource.inFile)
	}
	if !slices.ContainsFunc(c.Release.Manifests, input.IsPipe) {
		ci.Manifests = lists.Map(c.Release.Manifests, func(file string) string { return RelativeTo(path, file) })
		ci.Flags = c.savedFlags(path, withLoad)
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
	rate, slos, _ := r.parseLoadFlags() // Read has reported a mistake
	flagged := Subject{File: s.File}
	changesLoad := r.overrideTraffic(&flagged, rate, slos) == nil && len(flagged.Text) > 0
	r.addArguments(s.Path, &now.Workload, &now.CI, changesLoad || r.Rate == ProductionRate || r.MaxDuration != 0)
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
	if len(allowed) == len(r.Cluster.Allow) || r.Typed.Command == "" || input.IsPipe(path) {
		return
	}
	file, text, err := Files{Warn: func(string) {}, Lenient: true}.Read(path)
	if err != nil { // the run has said why it saved no file
		return
	}
	answered := NewReader(r.Config, r.Tell)
	answered.Typed.Flags = r.Typed.Flags.Without("allow").With("allow", allowed...)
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
		relative := RelativeTo(path, value)
		if info.IsDir() && !strings.Contains(relative, "/") {
			relative += "/"
		}
		return relative
	})
}

// RelativeTo returns the path that leads from the folder of the scenario file at path to another file.
func RelativeTo(path, file string) string {
	relative, err := filepath.Rel(absolute(filepath.Dir(path)), absolute(file))
	if err != nil { // as on another drive of Windows
		relative = absolute(file)
	}
	return filepath.ToSlash(relative)
}

// withoutFlagged returns the values of workload.with that --with does not name too.
func (c Config) withoutFlagged(values []string) []string {
	flagged := lists.Map(c.Release.With, filepath.Clean)
	isFlagged := func(value string) bool { return slices.Contains(flagged, filepath.Clean(value)) }
	return slices.DeleteFunc(slices.Clone(values), isFlagged)
}
