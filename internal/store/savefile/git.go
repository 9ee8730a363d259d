package savefile

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/plimsoll/plimsoll/internal/fault"
)

// GitIgnore is the name of the file that tells Git which files of a folder to ignore.
const GitIgnore = ".gitignore"

// KeepOutOfGit makes the folder, and a .gitignore in it that hides the whole folder from Git. The folder has to be one
// of Plimsoll's own, because an existing .gitignore is replaced.
func KeepOutOfGit(folder string) error {
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return fault.BadInput(fmt.Errorf("write the file: %w", err))
	}
	return Replace(filepath.Join(folder, GitIgnore), []byte("*\n"))
}
