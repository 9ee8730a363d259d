package reportdir

import (
	"bytes"
	"errors"
	"path/filepath"

	"github.com/plimsoll/plimsoll/reports"
)

// The files in the folder of a scan.
const (
	ScanName     = "scan.json"
	ScanPageName = "scan.html"
)

// SaveScan keeps a scan in a folder of its own, apart from the runs, and sets r.Saved.
func (d Dir) SaveScan(r *reports.Ranking) (folder string, err error) {
	if folder, err = Dir(filepath.Join(string(d), "scan")).New(); err != nil {
		return "", err
	}
	saved := *r
	saved.Saved = filepath.Join(folder, ScanName)
	var result, page bytes.Buffer
	if err := errors.Join(reports.ScanJSON(&result, saved), reports.ScanHTML(&page, saved)); err != nil {
		return "", err
	}
	if err := (rendered{ScanName: result.Bytes(), ScanPageName: page.Bytes()}).write(folder); err != nil {
		return "", err
	}
	r.Saved = saved.Saved
	return folder, nil
}
