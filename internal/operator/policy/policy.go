// Package policy says what a LoadTest and its scenario file may ask for. The operator asks it to show mistakes at once. The Pod of a
// run asks it again, about the very bytes that it then runs, so nothing is won by changing the ConfigMap in between.
package policy

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"
	corev1 "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/operator/api"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// What the administrator can allow.
const (
	Local        = "local"
	Commands     = "commands"
	Addresses    = "addresses"
	Files        = "files"
	Environment  = "environment"
	Patches      = "patches"
	PullRequests = "pull-requests"
	HighRates    = "high-rates"
)

// IgnoreProduction in spec.allow is the flag --ignore-production.
const IgnoreProduction = "ignore-production"

// Words returns all that the administrator can allow, including the words of a test's spec.allow.
func Words() []string {
	return []string{
		Local, Commands, Addresses, Files, Environment, Patches, PullRequests, HighRates,
		allow.Consumer, allow.Stateful, allow.Volumes, allow.Registry, allow.Scheduler, allow.Broker, allow.Shared,
		IgnoreProduction,
	}
}

// RisksOf returns the words of a test's spec.allow that are words of --allow.
func RisksOf(test api.TestSpec) []string {
	return slices.DeleteFunc(allow.FromStored(test.Allow), func(word string) bool { return word == IgnoreProduction })
}

// FileName is the key of the scenario file. It is fixed, so that no mistake quotes a ConfigMap that is for something else.
const FileName = "scenarios.yaml"

// maxUnpacked limits the files that a scenario file names: the operator reads those of all tests.
const maxUnpacked = 4 << 20

// Allowed are the words that the administrator has given.
type Allowed []string

// FilesOf are the entries of a ConfigMap.
func FilesOf(m *corev1.ConfigMap) map[string][]byte {
	files := map[string][]byte{}
	maps.Copy(files, m.BinaryData)
	for name, text := range m.Data {
		files[name] = []byte(text)
	}
	return files
}

// Check returns the scenario file, or all mistakes and all that is refused. It reads no file and no variable of this process.
func (a Allowed) Check(namespace string, test api.TestSpec, files map[string][]byte) (scenarios.File, error) {
	text, found := files[FileName]
	if !found {
		return scenarios.File{}, fmt.Errorf("ConfigMap %s has no key %s; create it with --from-file=%[2]s=FILE", test.ConfigMap, FileName)
	}
	left := int64(maxUnpacked)
	file, mistakes := scenarios.Read(FileName, text, scenarios.Environment{Unset: func(scenarios.Problem) {}, ReadFile: func(path string) ([]byte, error) {
		content, found := files[path]
		if !found {
			return nil, fmt.Errorf("%s: %w in ConfigMap %s", path, fs.ErrNotExist, test.ConfigMap)
		}
		unpacked, err := input.Decode(content, max(left, 0))
		if left -= int64(max(len(unpacked), len(content))); errors.As(err, &input.TooLargeError{}) {
			left = 0
			return nil, fmt.Errorf("%s: the files of a test may have %d MiB in all, unpacked", path, maxUnpacked>>20)
		}
		return content, nil
	}})
	w := walk{allowed: a, files: files, valid: mistakes == nil}
	var document yaml.Node
	text, err := input.Decode(text, input.MaxScenarioFile)
	if err == nil {
		err = yaml.Unmarshal(text, &document)
	}
	w.node("", &document)
	all := append(w.refusals, cmp.Or(mistakes, err))
	if mistakes == nil {
		all = append(all, a.workload(namespace, test.Workload, file.Workload), a.load(test, file), gate(test.Gate, file))
		all = append(all, pileUp(file.Tuning.PileUp))
	}
	if t := file.Traffic; len(t.Hits) > 0 {
		t.URL = cmp.Or(t.URL, "http://replica") // the copy will tell its address
		all = append(all, loadgen.Check(t))
	}
	for _, word := range allow.FromStored(test.Allow) {
		// The owner of a workload knows its hosts, and gains no access by accepting them.
		if !strings.HasPrefix(word, allow.Host) && word != allow.Unfenced {
			all = append(all, a.need("spec.allow", word))
		}
	}
	if test.PullRequest.Image != "" {
		all = append(all, a.need("spec.pullRequest", PullRequests))
	}
	return file, errors.Join(all...)
}

func (a Allowed) need(what, word string) error {
	switch {
	case word == never:
		return fmt.Errorf("%s is refused: a run of the operator has no Prometheus", what)
	case word == "" || slices.Contains(a, word):
		return nil
	}
	return fmt.Errorf("%s is refused; the administrator can allow it with \"plimsoll operator --allow %s\"", what, word)
}

// MaxRate is the most requests a second that a test may send; 0: no limit. Each load Pod asks for CPU by the rate.
func (a Allowed) MaxRate() float64 {
	if slices.Contains(a, HighRates) {
		return 0
	}
	return 20000
}

// MaxTime limits the trials of a run. Without spec.maxMinutes, a check gets what its file needs, up to the maximum of that field.
func MaxTime(test api.TestSpec, file scenarios.File) time.Duration {
	if test.Mode != api.Check || test.MaxMinutes > 0 {
		return test.MaxTime()
	}
	return min(baseline.DefaultTime(baseline.NewGoal(trial.NewGoal(file))), 24*time.Hour)
}

// gate refuses a file whose check says nothing about a new version.
func gate(g api.Gate, file scenarios.File) error {
	switch assumed := file.Traffic.Assumed; {
	case g == api.Gate{}:
	case len(assumed) > 0:
		return fmt.Errorf("%s: traffic.assumed: a gate needs real traffic, and plimsoll assumed the %s; set the traffic, and delete this key",
			FileName, strings.Join(assumed, " and "))
	case file.Workload.Kind != scenarios.Kubernetes && !g.AnyCaller:
		return fmt.Errorf("%s: workload.kind %s does not test the version that a gate asks about; write kubernetes, or set spec.gate.anyCaller",
			FileName, file.Workload.Kind)
	}
	return nil
}

// pileUp spares a database that the copy shares with the live Pods.
func pileUp(asked scenarios.PileUp) error {
	if most := scenarios.DefaultPileUp().Requests; asked.Requests > most {
		return fmt.Errorf("%s: tuning.pile_up.requests is %d, and a run of the operator sends at most %d at once",
			FileName, asked.Requests, most)
	}
	return nil
}

// load has what a session would refuse only after the wait, and the limit on the rate.
func (a Allowed) load(test api.TestSpec, file scenarios.File) (err error) {
	if most := a.MaxRate(); most > 0 && file.PeakRate() > most {
		err = a.need(fmt.Sprintf("%s: a rate above %g/s", FileName, most), HighRates)
	}
	least, has := baseline.LeastTime(baseline.NewGoal(trial.NewGoal(file))), MaxTime(test, file)
	if test.Mode == api.Check && least >= has {
		err = errors.Join(err, fmt.Errorf("spec.maxMinutes: a check of this file needs more than %v, and has %v", least, has))
	}
	if strings.HasPrefix(test.Workload, "sts/") && !slices.Contains(test.Allow, allow.Stateful) {
		err = errors.Join(err, errors.New("a copy of a StatefulSet may join the cluster of its live Pods; to test it anyway, add to spec.allow: stateful"))
	}
	return err
}

// workload keeps a run to the object that the queue knows of.
func (a Allowed) workload(namespace, named string, w scenarios.Workload) error {
	if what := FileName + ": workload.kind " + string(w.Kind); w.Kind == scenarios.External {
		return a.need(what, Addresses)
	} else if w.Kind != scenarios.Kubernetes {
		return a.need(what, Local)
	}
	if w.Namespace != "" && w.Namespace != namespace {
		return fmt.Errorf("%s: workload.namespace is %s, and a test stays in its own namespace, %s; delete the key", FileName, w.Namespace, namespace)
	}
	want, err := deployed.ParseTarget("", named)
	if in, other := deployed.ParseTarget("", w.Object); err != nil || other != nil || in.String() != want.String() {
		return fmt.Errorf("%s: workload.object is %s, and spec.workload is %s; make them the same", FileName, w.Object, named)
	}
	return nil
}

type walk struct {
	allowed Allowed
	files   map[string][]byte
	// valid: the reader found no mistake. Otherwise it has named unknown keys and missing files itself.
	valid    bool
	refusals []error
}

func (w *walk) node(in string, n *yaml.Node) {
	if n.Kind != yaml.MappingNode {
		for _, entry := range n.Content {
			w.node(in, entry)
		}
		return
	}
	for pair := range slices.Chunk(n.Content, 2) {
		key, value := pair[0], pair[len(pair)-1]
		needs, path, known := judge(in, key.Value)
		what := fmt.Sprintf("%s:%d: %s", FileName, key.Line, strings.TrimPrefix(in+"."+key.Value, "."))
		switch err := w.allowed.need(what, needs); {
		case !known && w.valid:
			w.refusals = append(w.refusals, fmt.Errorf("%s is refused: the operator does not know this key", what))
		case err != nil && (key.Value != "follow_redirects" || value.Value != "false"):
			w.refusals = append(w.refusals, err)
		case needs == Files && w.valid:
			w.ownFiles(what, value)
		case known && needs != Patches: // a patch has the keys of a Pod
			w.node(path, value)
		}
	}
}

// ownFiles refuses any file but those of the ConfigMap: the Pod also has the token of its ServiceAccount.
func (w *walk) ownFiles(what string, n *yaml.Node) {
	for _, entry := range n.Content {
		w.ownFiles(what, entry)
	}
	if _, found := w.files[n.Value]; n.Kind == yaml.ScalarNode && !found && n.Value != "." {
		w.refusals = append(w.refusals, fmt.Errorf("%s: %q is no key of the ConfigMap, and a run reads no other file", what, n.Value))
	}
}
