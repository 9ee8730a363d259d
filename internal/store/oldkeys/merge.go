package oldkeys

import (
	"bytes"
	"encoding/json"
	"slices"
)

// Merge returns today's JSON document with the keys that only old has, each at the end of its object. Arrays are matched by index.
// A value of today is never changed, so a null stays one.
func Merge(today, old json.RawMessage) (json.RawMessage, error) {
	switch {
	case bytes.HasPrefix(today, []byte("{")) && bytes.HasPrefix(old, []byte("{")):
		return mergeObjects(today, old)
	case bytes.HasPrefix(today, []byte("[")) && bytes.HasPrefix(old, []byte("[")):
		return mergeArrays(today, old)
	}
	return today, nil
}

func mergeArrays(today, old json.RawMessage) (json.RawMessage, error) {
	var items, more []json.RawMessage
	if err := json.Unmarshal(today, &items); err != nil {
		return nil, err
	}
	if err := json.Unmarshal(old, &more); err != nil {
		return nil, err
	}
	var parts [][]byte
	for i, item := range items {
		merged, err := Merge(item, at(more, i))
		if err != nil {
			return nil, err
		}
		parts = append(parts, merged)
	}
	return joined("[", parts, "]"), nil
}

func mergeObjects(today, old json.RawMessage) (json.RawMessage, error) {
	all, err := members(today)
	if err != nil {
		return nil, err
	}
	more, err := members(old)
	if err != nil {
		return nil, err
	}
	for _, m := range more {
		i := slices.IndexFunc(all, func(a member) bool { return a.key == m.key })
		if i < 0 {
			all = append(all, m)
		} else if all[i].value, err = Merge(all[i].value, m.value); err != nil {
			return nil, err
		}
	}
	var parts [][]byte
	for _, m := range all {
		key, err := json.Marshal(m.key)
		if err != nil {
			return nil, err
		}
		parts = append(parts, slices.Concat(key, []byte(":"), m.value))
	}
	return joined("{", parts, "}"), nil
}

func joined(opening string, parts [][]byte, closing string) []byte {
	return slices.Concat([]byte(opening), bytes.Join(parts, []byte(",")), []byte(closing))
}

type member struct {
	key   string
	value json.RawMessage
}

// members keeps their order, which a map would lose.
func members(object json.RawMessage) ([]member, error) {
	d := json.NewDecoder(bytes.NewReader(object))
	if _, err := d.Token(); err != nil {
		return nil, err
	}
	var all []member
	for d.More() {
		key, err := d.Token()
		if err != nil {
			return nil, err
		}
		var m member
		m.key, _ = key.(string) // the decoder allows nothing else here
		if err := d.Decode(&m.value); err != nil {
			return nil, err
		}
		all = append(all, m)
	}
	return all, nil
}
