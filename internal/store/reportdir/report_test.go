package reportdir

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/internal/store/savefile"
)

// dirWith has a stored run of each command, in this order.
func dirWith(t *testing.T, commands []runlog.Command) Dir {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	d := Dir(t.TempDir())
	for i, command := range commands {
		folder := filepath.Join(string(d), strconv.Itoa(i))
		must(os.Mkdir(folder, 0o755))
		for _, file := range []string{LogName, ReportName} {
			packed, err := os.ReadFile(filepath.Join("../../../test/earlier/testdata/1aff9347", string(command), file+".gz"))
			must(err)
			unpacked, err := gzip.NewReader(bytes.NewReader(packed))
			must(err)
			data, err := io.ReadAll(unpacked)
			must(err)
			must(savefile.Replace(filepath.Join(folder, file), data))
		}
		must(d.PointLatest(folder))
		must(d.ShowLog(folder, command))
		must(copyFile(filepath.Join(folder, ReportName), filepath.Join(string(d), ReportName)))
	}
	return d
}

func TestADirectoryStandsForItsNewestSearch(t *testing.T) {
	for _, c := range []struct {
		runs []runlog.Command
		want runlog.Command
	}{
		{[]runlog.Command{runlog.Tune, runlog.Check}, runlog.Tune},
		{[]runlog.Command{runlog.Tune, runlog.Capacity}, runlog.Tune},
		{[]runlog.Command{runlog.Tune, runlog.Envelope, runlog.Check}, runlog.Envelope},
		{[]runlog.Command{runlog.Check}, runlog.Check},
	} {
		dir := string(dirWith(t, c.runs))
		for path, want := range map[string]runlog.Command{dir: c.want, filepath.Join(dir, ReportName): c.runs[len(c.runs)-1]} {
			run, err := ReadReport(path)
			if got := (Saved{Run: run}).Command(); err != nil || got != want {
				t.Errorf("after %v, %s is a run of %s, not of %s: %v", c.runs, path, got, want, err)
			}
		}
	}
}
