package input

import (
	"testing"
	"time"
)

func TestTimes(t *testing.T) {
	want := time.Date(2026, 3, 2, 10, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		log, table bool
		texts      []string
	}{
		{true, true, []string{"02/Mar/2026:11:00:00 +0100", "2026-03-02t10:00:00z", "20260302T100000Z", "2026/03/02 - 10:00:00", "2026.03.02 10:00:00",
			"Mon Mar  2 10:00:00 2026", "2-Mar-2026 10:00:00", "3/2/2026, 10:00:00 AM", "02.03.2026 10:00:00", "1772445600000",
			"2026-03-02 07:00:00 -0300 -03", "2026-03-02 11:00:00 GMT+1"}},
		{false, true, []string{"2026-03-02 10:00", "March 2, 2026 at 10:00 AM", "46083.41666667"}},
		{false, false, []string{"", "10:00:00", "2026-13-02 10:00:00", "2026-03-02 10:00:61", "2026-03-02 10:00:00 CET", "NaN", "250"}},
	} {
		for _, text := range c.texts {
			for table, readable := range map[bool]bool{false: c.log, true: c.table} {
				if at, ok := (&Times{Table: table}).Read(text); ok != readable || ok && !at.Equal(want) {
					t.Errorf("%q, in a table: %v: read as %v, %v", text, table, at, ok)
				}
			}
		}
	}
}

// What was read before makes reading quicker, and changes no result.
func FuzzTimes(f *testing.F) {
	f.Add("2026-03-02T10:00:00.25+01:00", "2026-03-02T10:00:59,5+01:00")
	f.Add("02/Mar/2026:20:26:20 +0100", "02/Mar/2026:20:26:21 +0100")
	f.Add("Mar 2 10:00:00", "Mar 2 10:00:01 2026")
	f.Fuzz(func(t *testing.T, first, second string) {
		var used, fresh Times
		used.Read(first)
		got, gotOK := used.Read(second)
		if want, ok := fresh.Read(second); gotOK != ok || ok && !got.Equal(want) {
			t.Errorf("after %q, %q is read as %v, %v; alone as %v, %v", first, second, got, gotOK, want, ok)
		}
	})
}
