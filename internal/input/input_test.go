package input

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
)

func gzipped(t testing.TB, text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	if _, err := io.WriteString(w, text); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func write(t *testing.T, path, text string) string {
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644)); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestEveryWayToSaveGivesTheSameText(t *testing.T) {
	clean := strings.Repeat("id,name\n1,Zoë 🚢\n", 1000)
	windows := strings.ReplaceAll(clean, "\n", "\r\n")
	in := func(e encoding.Encoding) string {
		saved, err := e.NewEncoder().String(windows)
		if err != nil {
			t.Fatal(err)
		}
		return saved
	}
	for name, saved := range map[string]string{
		"clean":               clean,
		"CRLF":                windows,
		"UTF-8 with a mark":   "\ufeff" + windows,
		"mixed":               strings.Replace(clean, "\n", "\r\n", 7),
		"marks of many files": strings.ReplaceAll(clean, "id", "\ufeffid"),
		"UTF-16LE":            in(unicode.UTF16(unicode.LittleEndian, unicode.UseBOM)),
		"UTF-16BE":            in(unicode.UTF16(unicode.BigEndian, unicode.UseBOM)),
		"gzip":                gzipped(t, clean),
		"gzip, joined":        gzipped(t, clean[:99]) + gzipped(t, clean[99:]),
		"gzip of UTF-16":      gzipped(t, in(unicode.UTF16(unicode.LittleEndian, unicode.UseBOM))),
	} {
		path := write(t, filepath.Join(t.TempDir(), "file"), saved)
		if got, err := ReadText(path, nil, 1<<20); err != nil || string(got) != clean {
			t.Errorf("%s: %.40q, %v", name, got, err)
		}
		if got, err := ReadBytes(path, nil, 1<<20); err != nil || string(got) != saved {
			t.Errorf("%s, as it is: %.40q, %v", name, got, err)
		}
		stream, err := Open(Stdin, iotest.OneByteReader(strings.NewReader(saved)), NoLimit)
		if err != nil {
			t.Fatal(name, err)
		}
		got, err := io.ReadAll(stream)
		// A stream keeps its line ends.
		lines := strings.NewReplacer("\r\n", "\n", "\n\ufeff", "\n").Replace(string(got))
		if errors.Join(err, stream.Close()) != nil || lines != clean {
			t.Errorf("%s, as a stream: %.40q, %v", name, got, err)
		}
	}
}

func TestValuesStayWhole(t *testing.T) {
	for _, text := range []string{"", "a", "a\nb\rc\n", "a\ufeffb", "a\ufffdb"} {
		if got, err := Decode([]byte(text), 100); err != nil || string(got) != text {
			t.Errorf("%q became %q, %v", text, got, err)
		}
	}
}

func TestWhatIsNoTextIsRefusedAtItsPlace(t *testing.T) {
	for name, c := range map[string]struct {
		saved        string
		line, column int
		reason       string
	}{
		"Windows-1252":          {"id\r\nZoë, Zo\xeb\r\n", 2, 8, "not UTF-8"},
		"invalid after a mark":  {"\ufeffid\nZo\xeb\n", 2, 3, "not UTF-8"},
		"invalid in gzip":       {gzipped(t, "Zo\xeb"), 1, 3, "not UTF-8"},
		"UTF-16 without a mark": {"i\x00d\x00\n\x00", 1, 2, "NUL byte"},
		"UTF-32":                {"\xff\xfe\x00\x00i\x00\x00\x00", 1, 1, "NUL byte"},
		"zip":                   {"PK\x03\x04\x14\x00\x08\xb5", 1, 6, "unpack an archive"},
		"CR":                    {"id\r1\r2\r", 1, 3, "CR alone"},
		"CR, and LF at the end": {"id\r1\r2\n", 1, 3, "CR alone"},
	} {
		text, err := Decode([]byte(c.saved), 100)
		got, _ := errors.AsType[NotTextError](err)
		if got.Line != c.line || got.Column != c.column || !strings.Contains(got.Reason, c.reason) || len(text) == 0 {
			t.Errorf("%s: %q, %#v", name, text, err)
		}
	}
}

func TestErrorsNameFileAndCause(t *testing.T) {
	t.Chdir(t.TempDir())
	packed := gzipped(t, strings.Repeat("line\n", 100))
	for saved, want := range map[string]string{
		"id\nZo\xeb\n":                        "f: line 2 is not UTF-8 text; save the file as UTF-8",
		packed[:len(packed)-9]:                "f: it is gzip, but its end is missing",
		packed + "and more text":              "f: it is gzip, but damaged",
		strings.Repeat("x", 1025):             "f: it is larger than the limit of 1 KiB",
		gzipped(t, strings.Repeat("x", 1025)): "f: it is larger than the limit of 1 KiB",
	} {
		if _, err := ReadText(write(t, "f", saved), nil, 1024); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%.20q: %v, want %s", saved, err, want)
		}
	}
	if got, err := ReadText(Stdin, strings.NewReader(strings.Repeat("x", 1024)), 1024); len(got) != 1024 {
		t.Errorf("exactly the limit: %v", err)
	}
	if _, err := ReadText(Stdin, strings.NewReader(strings.Repeat("x", 1025)), 1024); !errors.As(err, &TooLargeError{}) || !strings.HasPrefix(err.Error(), "standard input: ") {
		t.Errorf("a byte more: %v", err)
	}
	if _, err := Open("missing", nil, 1); !errors.Is(err, fs.ErrNotExist) || !strings.HasPrefix(err.Error(), "open missing: ") {
		t.Errorf("no file: %v", err)
	}
	if _, err := Open(".", nil, 1); err == nil || !strings.Contains(err.Error(), "folder") {
		t.Errorf("a folder: %v", err)
	}
}

func TestTooMuchIsRefusedWithoutTheMemoryForIt(t *testing.T) {
	saved := []byte(strings.Repeat(gzipped(t, strings.Repeat("x", 1<<20)), 17))
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err := Decode(saved, 16<<20)
	runtime.ReadMemStats(&after)
	if used := after.TotalAlloc - before.TotalAlloc; !errors.As(err, &TooLargeError{}) || used > 1<<20 {
		t.Errorf("%v, with %d bytes", err, used)
	}
}

func TestFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{"d/a.yaml", "d/B.YAML", "d/notes.txt", "d/sub/c.yaml.gz", "d/.git/x.yaml", "d/._a.yaml", "e/x.txt"} {
		write(t, name, "")
	}
	got, err := Files([]string{"-", "d", "./d/a.yaml", "missing"}, ".yaml")
	want := []string{"-", filepath.FromSlash("d/B.YAML"), filepath.FromSlash("d/a.yaml"), filepath.FromSlash("d/sub/c.yaml.gz"), "missing"}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("%q, %v", got, err)
	}
	if _, err := Files([]string{"e"}, ".yaml"); err == nil || err.Error() != "e: the folder has no file that ends in .yaml" {
		t.Error(err)
	}
}

// The text does not depend on the pieces in which a file arrives.
func FuzzText(f *testing.F) {
	for _, seed := range []string{"a\r\nb\r", "\ufeffa\rb\r\r\n", "\xff\xfea\x00\r\x00", gzipped(f, "a\r\n")} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, saved []byte) {
		want, wantErr := decodeWhole(saved, 1<<16)
		var got []byte
		text, err := stream(iotest.OneByteReader(bytes.NewReader(saved)), 1<<16)
		if err == nil {
			got, err = io.ReadAll(text)
		}
		if (err == nil) != (wantErr == nil) || err == nil && !bytes.Equal(got, want) {
			t.Errorf("whole: %q, %v; in pieces: %q, %v", want, wantErr, got, err)
		}
	})
}
