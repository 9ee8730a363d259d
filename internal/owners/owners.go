// Package owners reads what the owners of a workload have decided about its requests and limits, in annotations on it
// or on its namespace. docs/weekly.md has the rules for users. The package is pure.
package owners

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// These keys are in users' manifests: never change them.
const (
	skipKey        = "plimsoll.dev/skip"
	minRequestsKey = "plimsoll.dev/min-requests"
)

// ownKeys are the annotations that Plimsoll puts on a workload, on its copy, or on its own operator.
var ownKeys = []string{
	"plimsoll.dev/record", "plimsoll.dev/trial", "plimsoll.dev/copy-of", "plimsoll.dev/hook", "plimsoll.dev/pod-template",
	ConfirmedKey,
}

// Place is the metadata of one object.
type Place struct {
	// Name is like "Deployment web".
	Name                string
	Annotations, Labels map[string]string
}

// Workload has the places where its owners may decide. The first one that has an annotation counts.
type Workload struct {
	Object, PodTemplate, Namespace Place
	Containers                     []string
	// Today are the requests and limits of the containers.
	Today trial.Settings
}

// Decision is what the annotations of a workload say.
type Decision struct {
	// SkippedBy names the annotation that leaves the workload alone; empty if none does.
	SkippedBy string
	// Invited: the workload itself says that it is not to be skipped.
	Invited bool
	// Confirmed are the values that apply has taken from a load test. It may be empty.
	Confirmed trial.Settings

	minimums []minimum
	// minimumsBy names their annotation.
	minimumsBy string
}

// ErrSkipped is in the error for a workload that its owners want left alone.
var ErrSkipped = errors.New("says to leave it alone")

// Refusal is nil unless the workload is skipped.
func (d Decision) Refusal() error {
	if d.SkippedBy == "" {
		return nil
	}
	return fmt.Errorf("%s %w", d.SkippedBy, ErrSkipped)
}

// Read fails on a mistyped annotation, and names its place. Nobody knows then what the owners want.
func Read(w Workload) (d Decision, err error) {
	if err := d.read(w.Namespace, nil); err != nil {
		return Decision{}, err
	}
	d.Invited = false // a namespace can't speak for what an operator owns
	if err := cmp.Or(d.read(w.PodTemplate, w.Containers), d.read(w.Object, w.Containers)); err != nil {
		return Decision{}, err
	}
	if err := d.checkCores(w.Today); err != nil {
		return Decision{}, err
	}
	d.Confirmed, err = confirmedOn(w.Object)
	return d, err
}

// read replaces what an earlier place has said. Without containers, any name of a container is allowed.
func (d *Decision) read(p Place, containers []string) (err error) {
	if err := p.checkKeys(); err != nil {
		return err
	}
	if text, has := p.Annotations[skipKey]; has {
		switch by := skipKey + " on " + p.Name; strings.ToLower(strings.Trim(text, " \t\r\n\"'")) {
		case "true", "yes", "on", "1":
			d.SkippedBy, d.Invited = by, false
		case "false", "no", "off", "0":
			d.SkippedBy, d.Invited = "", true
		default:
			return fmt.Errorf(`%s: %.40q given; write "true" or "false"`, by, text)
		}
	}
	if text, has := p.Annotations[minRequestsKey]; has {
		d.minimumsBy = minRequestsKey + " on " + p.Name
		if d.minimums, err = parseMinimums(text, containers); err != nil {
			return fmt.Errorf("%s: %w", d.minimumsBy, err)
		}
	}
	return nil
}

// checkKeys fails on a key that was meant for Plimsoll, and would have no effect.
func (p Place) checkKeys() error {
	known := []string{skipKey, minRequestsKey}
	for _, key := range known {
		if _, has := p.Labels[key]; has {
			return fmt.Errorf("%s on %s is a label; make it an annotation", key, p.Name)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(p.Annotations)) {
		if isForPlimsoll(key) && !slices.Contains(known, key) && !slices.Contains(ownKeys, key) {
			return fmt.Errorf("the annotation %q on %s is not known; write %s or %s",
				key, p.Name, skipKey, minRequestsKey)
		}
	}
	return nil
}

// isForPlimsoll is true also of a key such as plimsol.io/skip. A team's own key, such as plimsoll.example.com/owner,
// has a longer domain and another name.
func isForPlimsoll(key string) bool {
	prefix, name, _ := strings.Cut(key, "/")
	product, domain, _ := strings.Cut(prefix, ".")
	_, isNearProduct := scenarios.Nearest(product, []string{"plimsoll"})
	_, isNearName := scenarios.Nearest(name, []string{"skip", "min-requests"})
	return isNearProduct && (isNearName || !strings.Contains(domain, "."))
}
