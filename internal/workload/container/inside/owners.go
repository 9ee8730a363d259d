package inside

import (
	"archive/tar"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// CopyOwners gives each file of a copy the owner and group of its original. It follows no link.
func CopyOwners(original, copied string) error {
	return filepath.Walk(copied, func(name string, file fs.FileInfo, err error) error {
		if err != nil {
			return err
		}
		source, err := os.Lstat(original + strings.TrimPrefix(name, copied))
		if os.IsNotExist(err) { // a folder made for a mount, or a file deleted since
			return nil
		} else if err != nil {
			return err
		}
		owner, err := tar.FileInfoHeader(source, "") // unlike syscall.Stat_t, it compiles on every system
		if err == nil {
			err = os.Lchown(name, owner.Uid, owner.Gid)
		}
		if err == nil && file.Mode()&(fs.ModeSetuid|fs.ModeSetgid) != 0 { // a change of owner clears these
			err = os.Chmod(name, file.Mode())
		}
		return err
	})
}
