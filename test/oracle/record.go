package main

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/trial"
)

// record is what is known of a service. It is saved after every step, and begun anew on another machine or for a changed file.
type record struct {
	Service    string        `json:"service"`
	Machine    trial.Machine `json:"machine"`
	FileSHA256 string        `json:"scenario_file_sha256"`
	// Least limits by the sweep. NoLimit says why nothing passes; then there are none.
	Least    []least   `json:"least,omitempty"`
	NoLimit  string    `json:"no_limit,omitempty"`
	Tuned    *tuned    `json:"tuned,omitempty"`
	Soaks    []soak    `json:"later_soaks,omitempty"`
	Capacity *capacity `json:"capacity,omitempty"`
}

type least struct {
	trial.Limit
	Value int64 `json:"value"`
}

type tuned struct {
	At     time.Time     `json:"at"`
	Took   time.Duration `json:"took_ns"`
	Trials int           `json:"trials"`
	Result trial.Result  `json:"result"`
	// Cores that the containers used in the last trial, together.
	Cores float64 `json:"cores"`
}

// soak ran later, at the settings that tune printed.
type soak struct {
	At     time.Time `json:"at"`
	Passed bool      `json:"passed"`
	Why    string    `json:"why,omitempty"`
	Cores  float64   `json:"cores"`
	// Failed shows what happened in each second, if it did not pass.
	Failed *trial.Observation `json:"failed,omitempty"`
}

// cores that all containers used together, on average; 0: not known.
func cores(o trial.Observation) (sum float64) {
	for _, c := range o.Containers {
		if c.CPU == nil {
			return 0
		}
		sum += *c.CPU
	}
	return sum
}

func scenarioFile(service string) string {
	return filepath.Join("test", "oracle", "services", service, "scenarios.yaml")
}

func recordFile(service string) string {
	return filepath.Join(".cache", "oracle", service+".json")
}

// recordOf returns the saved record if it still holds, or an empty one.
func recordOf(service string) (record, error) {
	text, err := os.ReadFile(scenarioFile(service))
	if err != nil {
		return record{}, err
	}
	sum := sha256.Sum256(text)
	now := record{Service: service, Machine: runlog.ThisMachine(), FileSHA256: hex.EncodeToString(sum[:])}
	saved, err := os.ReadFile(recordFile(service))
	if errors.Is(err, fs.ErrNotExist) {
		return now, nil
	}
	var old record
	if err := errors.Join(err, json.Unmarshal(saved, &old)); err != nil {
		return record{}, err
	}
	if old.Machine != now.Machine || old.FileSHA256 != now.FileSHA256 {
		return now, nil
	}
	return old, nil
}

func (r record) save() error {
	text, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(recordFile(r.Service)), 0o755); err != nil {
		return err
	}
	return os.WriteFile(recordFile(r.Service), append(text, '\n'), 0o644)
}

// needOf a limit that tune found, or the largest value allowed.
func (r record) needOf(limit trial.Searched) int64 {
	for _, e := range r.Tuned.Result.Evidence {
		if e.Limit == limit.Limit && e.Need > 0 {
			return max(e.Need, limit.Min)
		}
	}
	return limit.Max
}
