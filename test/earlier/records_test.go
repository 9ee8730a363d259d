package earlier

import (
	"bytes"
	"encoding/json"
	"testing"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/plimsoll/plimsoll/internal/input/packed"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
)

// untyped returns a MessagePack map as maps, slices and plain values.
func untyped(t *testing.T, encoded []byte) map[string]any {
	t.Helper()
	value, err := packed.DecodeUntyped(encoded)
	if err != nil {
		t.Fatal(err)
	}
	return value.(map[string]any)
}

// asReport returns JSON that has the values of a log's records at the paths of a report.
func asReport(t *testing.T, records []map[string]any) []byte {
	t.Helper()
	report := records[0]["header"].(map[string]any)
	var trials, extra []any
	for _, record := range records[1:] {
		for kind, value := range record {
			switch kind {
			case "trial":
				trials = append(trials, value)
			case "extra":
				extra = append(extra, value)
			case "result":
				report["result"] = value.(map[string]any)["result"]
				delete(value.(map[string]any), "result")
				report["last_step"] = value
			default:
				report[kind] = value
			}
		}
	}
	report["trials"] = trials
	report["extra_trials"] = extra
	text, err := json.Marshal(report)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// storedRecords returns the records of a log as they are in the file.
func storedRecords(t *testing.T, log []byte) (records []map[string]any) {
	t.Helper()
	for file := bytes.NewReader(log); file.Len() > 0; {
		var frame []any
		if err := msgpack.NewDecoder(file).Decode(&frame); err != nil {
			t.Fatal(err)
		}
		records = append(records, untyped(t, frame[3].([]byte)))
	}
	return records
}

// openedRecords returns the records that give these contents, and one more for the retired values.
func openedRecords(t *testing.T, c runlog.Contents) (records []map[string]any) {
	t.Helper()
	add := func(kind string, value any) {
		encoded, err := packed.Encode(map[string]any{kind: value})
		if err != nil {
			t.Fatal(err)
		}
		records = append(records, untyped(t, encoded))
	}
	add("header", c.Header)
	for _, one := range c.Trials {
		add("trial", one)
	}
	for _, one := range c.Extra {
		add("extra", one)
	}
	if c.Result != nil {
		add("result", c.Result)
	}
	add("beside", c.Coexistence)
	add("report", c.Report)
	add("retired", c.Retired)
	return records
}

// A log has values that no report shows, and the log of the version before has no report of its own.
func TestEveryValueOfALogIsRead(t *testing.T) {
	for _, file := range []string{"run.plimsoll", "before.plimsoll"} {
		for _, name := range RunsWith(t, file) {
			t.Run(name+"/"+file, func(t *testing.T) {
				stored := Read(t, name, file)
				contents, err := runlog.Parse(stored)
				if err != nil || contents.Repair != nil {
					t.Fatalf("error %v, repair %v", err, contents.Repair)
				}
				wantAllValues(t, asReport(t, storedRecords(t, stored)), asReport(t, openedRecords(t, contents)))
			})
		}
	}
}
