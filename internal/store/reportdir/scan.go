package reportdir

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/reports"
)

// The files in the folder of a scan.
const (
	ScanName     = "scan.json"
	ScanPageName = "scan.html"
)

const scansName = "scan"

// ForgetLatestScan is for the start of a scan. If that one fails, apply must not find an older one under "latest".
func (d Dir) ForgetLatestScan() error {
	latest := filepath.Join(string(d), scansName, latestName)
	if err := os.Remove(latest); err != nil && input.Exists(latest) {
		return fmt.Errorf("%s is still an older scan: %w", latest, err)
	}
	return nil
}

// LatestScan is its folder; empty if there is none.
func (d Dir) LatestScan() string {
	if latest := filepath.Join(string(d), scansName, latestName); input.Exists(latest) {
		return latest
	}
	return ""
}

// CheckLatestScan fails if path stands for the latest scan, and that has saved nothing.
func CheckLatestScan(path string) error {
	folder := strings.TrimSuffix(filepath.ToSlash(filepath.Clean(path)), "/"+ScanName)
	if !strings.HasSuffix(folder, "/"+scansName+"/"+latestName) || input.Exists(folder) {
		return nil
	}
	return fault.BadInput(fmt.Errorf(`%s does not exist: the last scan failed, or had no values; scan again`, path))
}

// SaveScan keeps a scan in a folder of its own, apart from the runs, and sets r.Saved.
func (d Dir) SaveScan(r *ranking.Ranking) (folder string, err error) {
	if folder, err = Dir(filepath.Join(string(d), scansName)).New(); err != nil {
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
