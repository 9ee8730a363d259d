package scenarios

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
)

// parseJSONLines reads one JSON object per line. All have the keys of the first, with plain values.
func (d *dataReader) parseJSONLines(text []byte) {
	var keys []string
	var kept []int
	number := 0
	for line := range bytes.Lines(text) {
		if number++; len(bytes.TrimSpace(line)) == 0 {
			continue
		}
		names, values, err := jsonRow(line)
		if err == nil && keys == nil {
			keys, kept = names, d.setColumns(number, names)
		}
		if err == nil {
			err = sameKeys(keys, names, values)
		}
		if err != nil {
			if d.problem(number, "%s", err); d.full() {
				return
			}
			continue
		}
		row := make([]string, len(kept))
		for to, from := range kept {
			row[to] = values[keys[from]]
		}
		d.data.Rows = append(d.data.Rows, row)
	}
	if len(d.data.Rows) == 0 && len(d.problems) == 0 {
		d.problem(1, "no rows; at least one JSON object is needed")
	}
}

func jsonRow(line []byte) (names []string, values map[string]string, err error) {
	in := json.NewDecoder(bytes.NewReader(line))
	in.UseNumber()
	if token, err := in.Token(); err != nil || token != json.Delim('{') {
		return nil, nil, errors.New(`not a JSON object; each line must be one, as "jq -c '.[]'" prints a list`)
	}
	names, values = []string{}, map[string]string{}
	for in.More() {
		key, err := in.Token()
		if err != nil {
			return nil, nil, brokenRow(err)
		}
		val, err := in.Token()
		if err != nil {
			return nil, nil, brokenRow(err)
		}
		name := key.(string) // the decoder accepts nothing else as a key
		if _, nested := val.(json.Delim); nested || val == nil {
			return nil, nil, fmt.Errorf("%q is not a text, number or boolean", name)
		}
		names, values[name] = append(names, name), fmt.Sprint(val)
	}
	if _, err := in.Token(); err != nil {
		return nil, nil, brokenRow(err)
	}
	if len(bytes.TrimSpace(line[in.InputOffset():])) > 0 {
		return nil, nil, errors.New("more than one JSON value in the line")
	}
	return names, values, nil
}

// brokenRow returns the error for a line that begins as an object, but is not valid JSON.
func brokenRow(err error) error {
	return fmt.Errorf(`not JSON: %w; each line must be a whole object, as "jq -c" prints them`, err)
}

func sameKeys(first, names []string, values map[string]string) error {
	for _, key := range first {
		if _, has := values[key]; !has {
			return fmt.Errorf("%q is missing, which the first row has", key)
		}
	}
	if len(names) != len(first) {
		return fmt.Errorf("has the keys %s; the first row has %s", listed(names), listed(first))
	}
	return nil
}
