package redact

import (
	"reflect"
	"slices"
)

// identifiers are the fields by which records refer to each other, and digests. A password may be "postgres", like a container.
var identifiers = []string{"Name", "Container", "Scenario", "Probe", "Confirm", "Object", "Namespace", "Image", "Images", "Server", "Context", "UID",
	"Kind", "Field", "Histogram"}

// Value returns v with Text applied to every exported string in it, so that a new field is filtered without anybody thinking of it.
// It changes nothing that v points to. Keys of maps, identifiers and named string types, which are enumerations, stay.
func Value[T any](f *Filter, v T) T {
	if out, changed := f.value(reflect.ValueOf(&v).Elem()); changed {
		return out.Interface().(T)
	}
	return v
}

// value copies only what leads to a change.
func (f *Filter) value(v reflect.Value) (out reflect.Value, changed bool) {
	switch v.Kind() {
	case reflect.String:
		if v.Type() == reflect.TypeFor[string]() {
			text := f.Text(v.String())
			return reflect.ValueOf(text), text != v.String()
		}
	case reflect.Interface:
		if !v.IsNil() {
			return f.value(v.Elem())
		}
	case reflect.Pointer:
		if inner, changed := f.value(v.Elem()); changed {
			out = reflect.New(v.Type().Elem())
			out.Elem().Set(inner)
		}
	case reflect.Struct:
		out = f.fields(v)
	case reflect.Slice:
		out = f.elements(v)
	case reflect.Map:
		out = f.entries(v)
	}
	return out, out.IsValid()
}

// fields skips those that are never written out, such as the rows of a data file.
func (f *Filter) fields(v reflect.Value) (out reflect.Value) {
	for i := range v.NumField() {
		field := v.Type().Field(i)
		if !field.IsExported() || field.Tag == `json:"-" msgpack:"-"` || isText(field.Type) && slices.Contains(identifiers, field.Name) {
			continue
		}
		if inner, changed := f.value(v.Field(i)); changed {
			if !out.IsValid() {
				out = reflect.New(v.Type()).Elem()
				out.Set(v)
			}
			out.Field(i).Set(inner)
		}
	}
	return out
}

func isText(t reflect.Type) bool {
	return t.Kind() == reflect.String || t == reflect.TypeFor[map[string]string]()
}

func (f *Filter) elements(v reflect.Value) (out reflect.Value) {
	if v.Type().Elem().Kind() <= reflect.Complex128 { // numbers
		return out
	}
	for i := range v.Len() {
		if inner, changed := f.value(v.Index(i)); changed {
			if !out.IsValid() {
				out = reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v)
			}
			out.Index(i).Set(inner)
		}
	}
	return out
}

func (f *Filter) entries(v reflect.Value) (out reflect.Value) {
	for key, value := range v.Seq2() {
		if inner, changed := f.value(value); changed {
			if !out.IsValid() {
				out = reflect.MakeMap(v.Type())
				for key, value := range v.Seq2() {
					out.SetMapIndex(key, value)
				}
			}
			out.SetMapIndex(key, inner)
		}
	}
	return out
}

// Error has the filtered text of err, and wraps it. nil stays nil.
func (f *Filter) Error(err error) error {
	if err == nil || f.Text(err.Error()) == err.Error() {
		return err
	}
	return filtered{f.Text(err.Error()), err}
}

type filtered struct {
	text  string
	cause error
}

func (e filtered) Error() string { return e.text }
func (e filtered) Unwrap() error { return e.cause }
