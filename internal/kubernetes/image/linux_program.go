package image

import (
	"archive/tar"
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"time"
)

// releases has a folder for each version. The variable PLIMSOLL_RELEASES names a mirror, as in a pipeline.
const releases = "https://" + module + "/releases/download"

// PackFor packs this version of plimsoll for Linux on these architectures. If the running program does not fit one, it downloads the
// release, or builds its source.
func PackFor(ctx context.Context, version string, say func(string), architectures ...string) (Own, error) {
	running, err := Running(version)
	if err != nil {
		return Own{}, err
	}
	return packFor(ctx, running, say, architectures...)
}

func packFor(ctx context.Context, running Program, say func(string), architectures ...string) (Own, error) {
	scratch, err := os.MkdirTemp("", "plimsoll-")
	if err != nil {
		return Own{}, err
	}
	defer func() { _ = os.RemoveAll(scratch) }() // the image is in memory by then
	var paths []string
	for _, arch := range architectures {
		path, err := forLinux(ctx, running, arch, scratch, say)
		if err != nil {
			return Own{}, fmt.Errorf("get plimsoll %s for linux/%s: %w", running.Version, arch, err)
		}
		paths = append(paths, path)
	}
	own, err := PackOwn(running, paths...)
	if own.Other != "" && own.Other != "(devel)" && running.Build.Main.Version != "(devel)" {
		return Own{}, fmt.Errorf("the source of plimsoll is now at %s, and this program was built at %s: build it again", own.Other, running.Build.Main.Version)
	}
	own.Other = ""
	return own, err
}

// PackForAll packs the running version of plimsoll for amd64 and arm64. If only the program for this machine's
// architecture can be had, PackForAll warns and packs that one, because most clusters need no other.
func PackForAll(ctx context.Context, running Program, say func(string)) (Own, error) {
	all, failure := packFor(ctx, running, say, "amd64", "arm64")
	if failure == nil || ctx.Err() != nil {
		return all, failure
	}
	own, err := packFor(ctx, running, say, running.Arch)
	if err == nil {
		say(fmt.Sprintf("warning: the image will run only on %s nodes: %v\n"+
			"  If you have no other nodes, add --arch %[1]s. Otherwise give both programs with --binary.",
			running.Arch, failure))
	}
	return own, err
}

func forLinux(ctx context.Context, running Program, arch, scratch string, say func(string)) (path string, err error) {
	if running.unfit() == "" && running.Arch == arch {
		return running.Path, nil
	}
	if Released(running.Version) {
		if path, err = download(ctx, running.Version, arch, say); err == nil {
			return path, nil
		}
	}
	path, unbuilt := compile(ctx, running, arch, scratch, say)
	if unbuilt != nil {
		return "", errors.Join(err, unbuilt)
	}
	return path, nil
}

// download keeps the program of a release in the user's cache.
func download(ctx context.Context, version, arch string, say func(string)) (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	path := filepath.Join(cache, "plimsoll", "linux", version+"-"+arch)
	if _, err := os.Stat(path); err == nil {
		return path, nil
	}
	folder, name := cmp.Or(os.Getenv("PLIMSOLL_RELEASES"), releases)+"/"+version+"/", "plimsoll_linux_"+arch+".tar.gz"
	say("downloading " + name + " of release " + version)
	sums, err := get(ctx, folder+"checksums.txt")
	if err != nil {
		return "", err
	}
	archive, err := get(ctx, folder+name)
	if err != nil {
		return "", err
	}
	if !bytes.Contains(sums, fmt.Appendf(nil, "%x  %s", sha256.Sum256(archive), name)) {
		return "", fmt.Errorf("%s does not match the release's checksums.txt; try again", name)
	}
	return path, unpack(archive, path)
}

func get(ctx context.Context, address string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, err
	}
	reply, err := (&http.Client{Timeout: 10 * time.Minute}).Do(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = reply.Body.Close() }()
	if reply.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("GET %s: %s", request.URL.Redacted(), reply.Status)
	}
	return io.ReadAll(io.LimitReader(reply.Body, largestProgram))
}

// unpack writes the program of an archive to path, whole or not at all.
func unpack(archive []byte, path string) error {
	plain, err := gzip.NewReader(bytes.NewReader(archive))
	files := tar.NewReader(plain)
	for file := (&tar.Header{}); err == nil && file.Name != "plimsoll"; {
		file, err = files.Next()
	}
	if err != nil {
		return fmt.Errorf("find the program in the archive: %w", err)
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return writeWhole(path, func(w io.Writer) error { _, err := io.Copy(w, io.LimitReader(files, largestProgram)); return err })
}

// compile builds the module that the running program was installed from, or its checkout.
func compile(ctx context.Context, running Program, arch, scratch string, say func(string)) (string, error) {
	if _, err := exec.LookPath("go"); err != nil {
		return "", errors.New("it can't be built without Go; install Go, or a release of plimsoll")
	}
	source, err := sourceOf(ctx, running, scratch)
	if err != nil {
		return "", err
	}
	say("building plimsoll for linux/" + arch + "; the first build takes some minutes")
	path := filepath.Join(scratch, arch)
	build := exec.CommandContext(ctx, "go", "build", "-trimpath", "-ldflags", "-s -w -X main.buildVersion="+running.Version, "-o", path, mainPackage)
	build.Dir, build.Env = source, append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux", "GOARCH="+arch)
	if out, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("go build in %s: %w\n%s", source, err, out)
	}
	return path, nil
}

func sourceOf(ctx context.Context, running Program, scratch string) (string, error) {
	var source struct{ Dir, Error string }
	if running.Build.Main.Sum == "" {
		here, _ := os.Getwd() // one place less to look
		source.Dir, source.Error = cmp.Or(checkout(), checkoutAbove(running.Path), checkoutAbove(here)), "use bin/plimsoll of \"make build\" in its checkout"
	} else {
		text, _ := exec.CommandContext(ctx, "go", "-C", scratch, "mod", "download", "-json", module+"@"+running.Build.Main.Version).Output()
		_ = json.Unmarshal(text, &source) // it has the error too
	}
	if source.Dir == "" {
		return "", errors.New("its source code was not found: " + source.Error)
	}
	return source.Dir, nil
}

// checkoutAbove is the folder of plimsoll's source that path lies in; empty if there is none.
func checkoutAbove(path string) string {
	for path, _ = filepath.EvalSymlinks(path); path != filepath.Dir(path); path = filepath.Dir(path) {
		if text, _ := os.ReadFile(filepath.Join(path, "go.mod")); bytes.HasPrefix(text, []byte("module "+module)) {
			return path
		}
	}
	return ""
}
