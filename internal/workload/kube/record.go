package kube

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"

	apijson "k8s.io/apimachinery/pkg/util/json"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

const recordAnnotation = "plimsoll.dev/record"

const recordVersion = 1

// record holds the values that an object had before Plimsoll changed it, and the values that Plimsoll wrote. The record
// is kept in an annotation of the object until all changes are undone.
type record struct {
	Version int    `json:"version"`
	Run     string `json:"run"`
	// For is the workload that an autoscaler belongs to, e.g. deploy/web; empty on a workload.
	For string `json:"for,omitempty"`
	// Whole: Plimsoll created the object, so restoring deletes it.
	Whole bool `json:"whole,omitempty"`
	// Unready: the workload was not Ready before and need not be afterwards.
	Unready bool `json:"unready,omitempty"`
	// Fields are in the order of the changes and restored in reverse.
	Fields []field `json:"fields"`
}

// field is the entry of a record for one changed value. A nil Was or Set means that the value is absent.
type field struct {
	At  objects.Path `json:"at"`
	Was any          `json:"was,omitempty"`
	Set any          `json:"set,omitempty"`
	// Noted: an autoscaler writes Set, not Plimsoll; until then another value is no conflict.
	Noted bool `json:"noted,omitempty"`
	// Free: others may change it; it is restored whatever it holds.
	Free bool `json:"free,omitempty"`
	// Made is the number of maps created around it.
	Made int `json:"made,omitempty"`
	// Owners are its earlier field managers, see fieldOwners.
	Owners []string `json:"owners,omitempty"`
}

// decodeRecord parses the text of a record annotation. It accepts only fields that Plimsoll changes, because the author
// of the annotation may have fewer rights than the user who restores the object.
func decodeRecord(text string) (record, error) {
	var r record
	if err := apijson.Unmarshal([]byte(text), &r); err != nil {
		return record{}, fmt.Errorf("annotation %s: %w", recordAnnotation, err)
	}
	switch {
	case r.Version != recordVersion:
		return record{}, fmt.Errorf("annotation %s has version %d; this plimsoll reads version %d", recordAnnotation,
			r.Version, recordVersion)
	case r.Run == "":
		return record{}, fmt.Errorf("annotation %s has no run", recordAnnotation)
	}
	for i, f := range r.Fields {
		if err := f.check(); err != nil {
			return record{}, fmt.Errorf("annotation %s, entry %d: %w", recordAnnotation, i, err)
		}
		if slices.ContainsFunc(r.Fields[:i], func(g field) bool { return slices.Equal(f.At, g.At) }) {
			return record{}, fmt.Errorf("annotation %s has %s twice", recordAnnotation, f.At)
		}
	}
	return r, nil
}

var recorded = regexp.MustCompile(
	`^(/spec/(replicas|revisionHistoryLimit|minReplicas|maxReplicas|minReplicaCount|maxReplicaCount` +
		`|updatePolicy/updateMode|metrics|triggers|resourcePolicy/containerPolicies` +
		`|startupBoost/cpu/(factor|quantity)|template/spec/resources/requests/(cpu|memory)` +
		`|template/spec/(containers|initContainers)/\[[a-z0-9-]+\]/resources/(limits|requests)/(cpu|memory)` +
		`|template/metadata/annotations/(plimsoll\.dev~1trial|karpenter\.sh~1do-not-disrupt` +
		`|cluster-autoscaler\.kubernetes\.io~1safe-to-evict))` +
		`|/metadata/annotations/autoscaling\.keda\.sh~1paused)$`)

// listed matches the paths of the recorded fields that hold lists.
var listed = regexp.MustCompile(`^/spec/(metrics|triggers|resourcePolicy/containerPolicies)$`)

func (f field) check() error {
	if !recorded.MatchString(f.At.String()) {
		return fmt.Errorf("plimsoll never changes %s", f.At)
	}
	if (f.Free || f.Noted) && !slices.Equal(f.At, replicasPath) {
		return fmt.Errorf("%s can't be free", f.At)
	}
	if f.Made < 0 || f.Made > 2 {
		return fmt.Errorf("%d maps created around %s", f.Made, f.At)
	}
	for _, v := range []any{f.Was, f.Set} {
		switch v.(type) {
		case nil, string, int64, float64:
			continue
		case []any:
			if listed.MatchString(f.At.String()) {
				continue
			}
		}
		return fmt.Errorf("%s has a value of the wrong type", f.At)
	}
	return nil
}

func (r record) encode() (string, error) {
	text, err := json.Marshal(r)
	return string(text), err
}

// recordOf returns the record in the object's annotation, or nil if the object has no record.
func recordOf(object map[string]any) (*record, error) {
	text, _ := objects.Path{"metadata", "annotations", recordAnnotation}.At(object).(string)
	if text == "" {
		return nil, nil
	}
	r, err := decodeRecord(text)
	if err != nil {
		return nil, err
	}
	return &r, nil
}

// set changes the value at p and records the original value. A nil value removes the field.
func (r *record) set(e *objects.Edit, p objects.Path, value any) error {
	was := p.At(e.Object)
	at := r.find(p)
	if at >= 0 {
		r.Fields[at].Noted = false
	}
	if reflect.DeepEqual(was, value) {
		return nil
	}
	if at >= 0 {
		if err := e.Put(p, value, r.Fields[at].Made); err != nil {
			return err
		}
		r.Fields[at].Set = value
		return nil
	}
	f := field{At: p, Was: was, Set: value, Owners: fieldOwners(e.Object, p)}
	if value == nil {
		if err := e.Remove(p, 0); err != nil {
			return err
		}
	} else {
		made, err := e.Set(p, value)
		if err != nil {
			return err
		}
		f.Made = made
	}
	r.Fields = append(r.Fields, f)
	return nil
}

// note records the original value at p, and the value that an autoscaler is about to write there because Plimsoll pins
// the autoscaler. It does not change the object.
func (r *record) note(e *objects.Edit, p objects.Path, value any) {
	if was := p.At(e.Object); !reflect.DeepEqual(was, value) {
		r.Fields = append(r.Fields, field{At: p, Was: was, Set: value, Noted: true, Owners: fieldOwners(e.Object, p)})
	}
}

// freed reports whether the record allows others to change the value at p.
func (r record) freed(p objects.Path) bool {
	at := r.find(p)
	return at >= 0 && r.Fields[at].Free
}

// renew updates the original value that the record holds for the field at p, if somebody else has changed that field in
// e.Object since it was recorded. A restore then keeps the other party's change. It only reads e.
func (r *record) renew(e *objects.Edit, p objects.Path) {
	at := r.find(p)
	if at < 0 {
		return
	}
	f := &r.Fields[at]
	if now := p.At(e.Object); !reflect.DeepEqual(now, f.Was) && !reflect.DeepEqual(now, f.Set) {
		f.Was = now
		f.Owners = fieldOwners(e.Object, p)
	}
}

// find returns the index in r.Fields of the field at p, or −1 if that field is not recorded.
func (r record) find(p objects.Path) int {
	return slices.IndexFunc(r.Fields, func(f field) bool { return slices.Equal(f.At, p) })
}

// free notes in the record that others may change the value at p, so that such a change is not a conflict.
func (r *record) free(e *objects.Edit, p objects.Path) {
	at := r.find(p)
	if at < 0 {
		now := p.At(e.Object)
		r.Fields = append(r.Fields, field{At: p, Was: now, Set: now, Owners: fieldOwners(e.Object, p)})
		at = len(r.Fields) - 1
	}
	r.Fields[at].Free = true
}

func (r record) save(e *objects.Edit) error {
	text, err := r.encode()
	if err != nil {
		return err
	}
	_, err = e.Set(objects.Path{"metadata", "annotations", recordAnnotation}, text)
	return err
}

// Difference describes a field that somebody else has changed after Plimsoll did. A nil value means that the field is
// absent.
type Difference struct {
	At            string
	Set, Now, Was any
	By            string
}

func (d Difference) String() string {
	text := fmt.Sprintf("%s is %s, plimsoll set %s (before: %s)", d.At, shown(d.Now), shown(d.Set), shown(d.Was))
	if d.By != "" {
		text += ", changed by " + d.By
	}
	return text
}

func shown(v any) string {
	if v == nil {
		return "absent"
	}
	return fmt.Sprint(v)
}

// differences returns the recorded fields that no longer hold the value that Plimsoll wrote. It skips the fields that
// others may change.
func (r record) differences(object map[string]any) []Difference {
	var all []Difference
	for _, f := range r.Fields {
		if now := f.At.At(object); !f.Free && !f.Noted && !reflect.DeepEqual(now, f.Set) {
			all = append(all, Difference{
				At: f.At.String(), Set: f.Set, Now: now, Was: f.Was, By: changedBy(object, f.At),
			})
		}
	}
	return all
}

// restore adds to e the changes that put the original values back, except at the paths for which keep returns true.
// Fields that somebody else has changed are left as they are, and are returned.
func (r record) restore(e *objects.Edit, keep func(objects.Path) bool) ([]Difference, error) {
	var foreign []Difference
	var errs []error
	for _, f := range slices.Backward(r.Fields) {
		now := f.At.At(e.Object)
		switch {
		case keep(f.At):
		case reflect.DeepEqual(now, f.Was):
		case f.Free || reflect.DeepEqual(now, f.Set):
			errs = append(errs, e.Put(f.At, f.Was, f.Made))
		case f.Noted: // somebody's, and never Plimsoll's
		default:
			foreign = append(foreign, Difference{
				At: f.At.String(), Set: f.Set, Now: now, Was: f.Was, By: changedBy(e.Object, f.At),
			})
		}
	}
	slices.Reverse(foreign)
	return foreign, errors.Join(errs...)
}
