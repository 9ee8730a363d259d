package input

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Stdin is the name that stands for standard input. A function that is given no standard input takes it for a file.
const Stdin = "-"

// Name is what messages call the file.
func Name(name string) string {
	if name == Stdin {
		return "standard input"
	}
	return name
}

// Open returns the file as a stream that is unpacked and decoded as by Decode. The stream keeps its line ends, and the
// caller passes what it uses to CheckText. Errors of Read do not name the file.
func Open(name string, stdin io.Reader, limit int64) (io.ReadCloser, error) {
	file, err := open(name, stdin, limit)
	if err != nil {
		return nil, named(name, err)
	}
	text, err := stream(file, limit)
	if err != nil {
		return nil, errors.Join(named(name, err), file.Close())
	}
	return struct {
		io.Reader
		io.Closer
	}{text, file}, nil
}

// ReadText returns the whole file as text; see Decode.
func ReadText(name string, stdin io.Reader, limit int64) ([]byte, error) {
	saved, err := ReadBytes(name, stdin, limit)
	if err != nil {
		return nil, err
	}
	text, err := Decode(saved, limit)
	return text, named(name, err)
}

// ReadBytes returns the whole file as it is, byte for byte.
func ReadBytes(name string, stdin io.Reader, limit int64) ([]byte, error) {
	file, err := open(name, stdin, limit)
	if err != nil {
		return nil, named(name, err)
	}
	defer file.Close()
	if f, isFile := file.(*os.File); isFile {
		if info, err := f.Stat(); err == nil && info.Mode().IsRegular() {
			saved, err := readAll(file, limit, int(min(info.Size(), limit)))
			return saved, named(name, err)
		}
	}
	saved, err := ReadAll(file, min(limit, MaxPipe))
	if limit > MaxPipe && errors.As(err, &TooLargeError{}) {
		err = fmt.Errorf("%w for a pipe; save it as a file", err)
	}
	return saved, named(name, err)
}

// ReadAll is io.ReadAll that fails with TooLargeError after limit bytes, and has held no more than those.
func ReadAll(r io.Reader, limit int64) ([]byte, error) { return readAll(r, limit, 0) }

// readAll copies nothing if the size is as expected.
func readAll(r io.Reader, limit int64, expected int) ([]byte, error) {
	r = &limited{from: r, limit: limit}
	var chunks [][]byte
	for size := expected + 4<<10; ; size = min(2*size, 1<<20) {
		chunk, n := make([]byte, size), 0
		var err error
		for n < size && err == nil {
			var more int
			more, err = r.Read(chunk[n:])
			n += more
		}
		chunks = append(chunks, chunk[:n])
		if errors.Is(err, io.EOF) && len(chunks) == 1 {
			return chunks[0], nil
		}
		if errors.Is(err, io.EOF) {
			return bytes.Join(chunks, nil), nil
		}
		if err != nil {
			return nil, err
		}
	}
}

// Files replaces each folder among names by the files in and below it that have one of the extensions, in any letter case and also
// with .gz after it. Without extensions it takes every file. It leaves out hidden files and folders, and repeats no file.
func Files(names []string, extensions ...string) ([]string, error) {
	var files []string
	seen := map[string]bool{}
	add := func(name string) {
		if !seen[filepath.Clean(name)] {
			files, seen[filepath.Clean(name)] = append(files, name), true
		}
	}
	for _, name := range names {
		if info, err := os.Stat(name); name == Stdin || err != nil || !info.IsDir() {
			add(name) // opening it says what is wrong
			continue
		}
		found := false
		err := fs.WalkDir(os.DirFS(name), ".", func(path string, entry fs.DirEntry, err error) error {
			hidden := path != "." && err == nil && strings.HasPrefix(entry.Name(), ".")
			switch extension := filepath.Ext(strings.TrimSuffix(strings.ToLower(path), ".gz")); {
			case err != nil:
				return err
			case hidden && entry.IsDir():
				return fs.SkipDir
			case !hidden && !entry.IsDir() && (len(extensions) == 0 || slices.Contains(extensions, extension)):
				found = true
				add(filepath.Join(name, path))
			}
			return nil
		})
		switch {
		case err != nil:
			return nil, fmt.Errorf("%s: %w", name, err)
		case !found && len(extensions) == 0:
			return nil, fmt.Errorf("%s: the folder is empty", name)
		case !found:
			return nil, fmt.Errorf("%s: the folder has no file that ends in %s", name, strings.Join(extensions, ", "))
		}
	}
	return files, nil
}

// open refuses a file that is too large before it reads any of it.
func open(name string, stdin io.Reader, limit int64) (io.ReadCloser, error) {
	if name == Stdin && stdin != nil {
		return io.NopCloser(stdin), nil
	}
	info, err := os.Stat(name)
	switch {
	case err != nil:
		return nil, err
	case info.IsDir():
		return nil, errors.New("it is a folder; name a file")
	case info.Size() > limit:
		return nil, TooLargeError{limit}
	}
	return os.Open(name)
}

func named(name string, err error) error {
	if err == nil {
		return nil
	}
	if withPath, is := errors.AsType[*fs.PathError](err); is {
		return &fs.PathError{Op: "open", Path: Name(name), Err: withPath.Err}
	}
	return fmt.Errorf("%s: %w", Name(name), err)
}

// limited fails where io.LimitReader would end in silence.
type limited struct {
	from        io.Reader
	limit, read int64
}

func (l *limited) Read(p []byte) (int, error) {
	if l.read > l.limit {
		return 0, TooLargeError{l.limit}
	}
	n, err := l.from.Read(p[:min(int64(len(p)), l.limit-l.read+1)])
	if l.read += int64(n); l.read > l.limit {
		return n - 1, TooLargeError{l.limit}
	}
	return n, err
}

// Exists reports whether path is a file or a folder.
func Exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
