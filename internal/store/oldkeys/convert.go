// Package oldkeys converts the stored files of earlier releases into today's shape, once, when they are read. So no
// other package has to know an old key. A value moves to the successor of its key, or else into Retired.
//
// The package works on documents without types, so the same rules serve JSON and the MessagePack of a run log.
package oldkeys

import (
	"bytes"
	"encoding/json"
	"fmt"
)

// object is a JSON object or a MessagePack map.
type object = map[string]any

// ConvertJSON returns a report.json, fleet.json or scan.json, or the JSON of compat, in today's shape. If the text has
// values without a successor, they stand under the key "retired".
func ConvertJSON(text []byte) ([]byte, error) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber() // a float64 would round large integers
	var document object
	if err := decoder.Decode(&document); err != nil {
		return nil, err
	}
	convertDocument(document)
	return json.Marshal(document)
}

// convertDocument converts a whole JSON document in place.
func convertDocument(document object) {
	retired := Retired{}
	retired.convert("", "", document)
	retired.takeAdvice(document)
	if len(retired) > 0 {
		document["retired"] = object(retired)
	}
}

// convert converts value in place, and adds what has no successor to r. path leads to value, and name is the key of
// value, or that of its list.
func (r Retired) convert(path, name string, value any) {
	switch value := value.(type) {
	case []any:
		for i, item := range value {
			r.convert(fmt.Sprintf("%s[%d]", path, i), name, item)
		}
	case object:
		for key, member := range value {
			r.convert(path+"."+key, key, member)
		}
		moveToSuccessors(name, value)
		r.take(path, value)
	}
}
