// Package executable identifies the build of the running program. The version can't do that: many builds are called
// "development" or "unknown", and all builds of an edited checkout end in "-dirty".
package executable

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"sync"
)

// SHA256 returns the hash of the running program's file, in hexadecimal. The file is read only once, because it is
// large.
var SHA256 = sync.OnceValues(func() (string, error) {
	path, err := os.Executable()
	if err != nil {
		return "", fmt.Errorf("find the running program: %w", err)
	}
	program, err := os.Open(path)
	if err != nil {
		return "", fmt.Errorf("read the running program: %w", err)
	}
	defer program.Close()
	hash := sha256.New()
	if _, err := io.Copy(hash, program); err != nil {
		return "", fmt.Errorf("read the running program: %w", err)
	}
	return hex.EncodeToString(hash.Sum(nil)), nil
})
