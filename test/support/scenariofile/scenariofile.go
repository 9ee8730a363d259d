// Package scenariofile reads the scenario files of the examples for tests.
package scenariofile

import (
	"os"
	"path/filepath"

	"github.com/plimsoll/plimsoll/scenarios"
)

// Read reads the scenario file at path, with the environment of this process.
func Read(path string) (scenarios.File, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return scenarios.File{}, err
	}
	return scenarios.Read(path, text, scenarios.Environment{Dir: filepath.Dir(path), LookupEnv: os.LookupEnv})
}
