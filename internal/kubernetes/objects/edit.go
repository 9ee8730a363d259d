package objects

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/runtime"
)

// Op is an operation of a JSON Patch (RFC 6902).
type Op struct {
	Op    string `json:"op"`
	Path  string `json:"path"`
	Value any    `json:"value"`
}

// Edit builds a JSON Patch that tests each old value: the server refuses it if the object has changed.
type Edit struct {
	// Object has all operations applied.
	Object map[string]any
	Ops    []Op
}

func NewEdit(object map[string]any) *Edit { return &Edit{Object: runtime.DeepCopyJSON(object)} }

// Patch returns nil if nothing changes.
func (e *Edit) Patch() ([]byte, error) {
	if !slices.ContainsFunc(e.Ops, func(o Op) bool { return o.Op != "test" }) {
		return nil, nil
	}
	return json.Marshal(e.Ops)
}

func (e *Edit) Add(kind, path string, value any) {
	if value != nil {
		value = runtime.DeepCopyJSONValue(value)
	}
	e.Ops = append(e.Ops, Op{kind, path, value})
}

// walk returns the innermost existing map on the way to p. path is the JSON Pointer of the next key, missing[0];
// missing has one key if only the value itself can be missing.
func (e *Edit) walk(p Path) (in map[string]any, path string, missing Path, value any, err error) {
	var at any = e.Object
	for i, k := range p {
		next, index, ok := step(at, k)
		if index >= 0 {
			path += "/" + strconv.Itoa(index)
			e.Add("test", path+"/name", next.(map[string]any)["name"])
			at = next
			continue
		}
		if _, listed := Entry(k); listed {
			return nil, "", nil, nil, fmt.Errorf("there is no %s", p[:i+1])
		}
		path += Path{k}.String()
		in, _ = at.(map[string]any)
		if in == nil {
			return nil, "", nil, nil, fmt.Errorf("%s is not a map", p[:i])
		}
		if !ok || i == len(p)-1 {
			return in, path, p[i:], next, nil
		}
		at = next
	}
	return nil, "", nil, nil, fmt.Errorf("%s is an entry of a list", p)
}

// Set returns how many maps it had to create.
func (e *Edit) Set(p Path, value any) (made int, err error) {
	in, path, missing, was, err := e.walk(p)
	if err != nil {
		return 0, err
	}
	for _, k := range slices.Backward(missing[1:]) {
		value = map[string]any{k: value}
		made++
	}
	if made == 0 && reflect.DeepEqual(was, value) {
		return 0, nil
	}
	e.Add("test", path, was)
	e.Add("add", path, value)
	in[missing[0]] = runtime.DeepCopyJSONValue(value)
	return made, nil
}

// Remove deletes the value at p and up to made of the maps around it, if they are empty then.
func (e *Edit) Remove(p Path, made int) error {
	in, path, missing, was, err := e.walk(p)
	if err != nil {
		return err
	}
	if len(missing) > 1 || was == nil {
		return nil
	}
	e.Add("test", path, was)
	e.Add("remove", path, nil)
	delete(in, missing[0])
	if holder := p[:len(p)-1]; made > 0 && len(in) == 0 {
		return e.Remove(holder, made-1)
	}
	return nil
}

// Put removes the value if value is nil.
func (e *Edit) Put(p Path, value any, made int) error {
	if value == nil {
		return e.Remove(p, made)
	}
	_, err := e.Set(p, value)
	return err
}
