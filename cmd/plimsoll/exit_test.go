package main

import (
	"errors"
	"fmt"
	"testing"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/trial"
)

func TestCodeOf(t *testing.T) {
	missed, left := judged(trial.Fail), fault.NotRestored(errors.New("a cgroup is left"))
	for name, c := range map[string]struct {
		err  error
		code exitCode
		text string
	}{
		"nothing":                {nil, exitOK, ""},
		"an instrument broke":    {errors.New("fsync"), exitNotMeasured, "fsync"},
		"usage":                  {fmt.Errorf("file: %w", usage(errors.New("bad"))), exitUsage, "file: bad"},
		"silent":                 {missed, exitMissed, ""},
		"not confirmed":          {errors.Join(judged(trial.Inconclusive), usage(errors.New("bad"))), exitNotMeasured, "bad"},
		"silent, joined":         {errors.Join(missed, nil), exitMissed, ""},
		"not restored alone":     {errors.Join(nil, left), exitNotRestored, "a cgroup is left"},
		"not restored dominates": {errors.Join(errors.Join(missed, nil), left), exitNotRestored, "a cgroup is left"},
		"not restored, wrapped":  {fmt.Errorf("tune: %w", errors.Join(usage(errors.New("bad")), left)), exitNotRestored, "tune: bad\na cgroup is left"},
	} {
		t.Run(name, func(t *testing.T) {
			if got := codeOf(c.err); got != c.code {
				t.Errorf("exit code %d, want %d", got, c.code)
			}
			if got := textOf(c.err); got != c.text {
				t.Errorf("text %q, want %q", got, c.text)
			}
		})
	}
}
