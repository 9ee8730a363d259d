package container

import (
	"archive/tar"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/mount"
	"github.com/moby/moby/client"

	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/workload/container/compose"
)

// mostCopied limits one copy, which is written anew for every trial. A file counts as at least one block.
const mostCopied, block = 1 << 30, 4 << 10

// locks are files that PostgreSQL, MongoDB, MySQL and SQLite have while they run.
var locks = regexp.MustCompile(`(^|/)(postmaster\.pid|mongod\.lock|ibtmp1|[^/]*\.(db|sqlite3?)-wal)$`)

// save reads an original once, so that all trials start from the same state whatever happens to it. The engine reads it: only that may
// open the files of a database, and only that knows the paths of its virtual machine.
func (p *Project) save(ctx context.Context, o *compose.Original, to string) error {
	from := []mount.Mount{{Type: mount.TypeBind, Source: o.Source, Target: "/data", ReadOnly: true}}
	if o.IsVolume {
		from[0].Type = mount.TypeVolume
		if found, err := p.api.VolumeInspect(ctx, o.Source, client.VolumeInspectOptions{}); err != nil { // a mount would make it
			return fault.BadInput(fmt.Errorf("%w: make it, or add --empty %s", err, shell.Word(o.Name)))
		} else if v := found.Volume; p.podman && v.Driver == "local" && len(v.Options) == 0 { // Podman gives an unused volume to its first user
			from[0].Type, from[0].Source = mount.TypeBind, v.Mountpoint
		}
	} else if _, missing := os.Stat(o.Source); p.podman && runtime.GOOS == "linux" && errors.Is(missing, os.ErrNotExist) {
		from = nil // Podman would make the folder. Without the mount, the copy fails as with Docker.
	}
	for _, part := range slices.DeleteFunc(slices.Clone(o.Empty), func(part string) bool { return part == "." }) { // an empty volume hides it
		from = append(from, p.data(ctx, "nothing", part))
	}
	size, remedy := int64(0), "add --empty "+shell.Word(o.Name)+" to start with an empty volume there"
	check := func(h *tar.Header) error {
		_, part, _ := strings.Cut(path.Clean(h.Name), "/") // Docker begins a name with data/, and Podman with /
		if slices.ContainsFunc(o.Empty, func(empty string) bool { return strings.HasPrefix(part, empty+"/") }) {
			return filepath.SkipDir // Podman reads through the volume that hides it
		}
		if size == 0 && h.Typeflag != tar.TypeDir {
			h.Name, o.IsFile, part = "data/file", true, filepath.Base(o.Source)
		}
		if o.IsFile && len(o.Empty) > 0 {
			h.Size = 0
		}
		if h.Size > 0 && locks.MatchString(part) {
			p.Say(fmt.Sprintf("warning: %s holds %s, so a database may be running there, and its copy may be damaged. Stop it first, or %s", o.Name, part, remedy))
		}
		// All may write a folder that a virtual machine shares. MySQL ignores settings that all may write.
		if slices.Contains(o.Empty, part) || runtime.GOOS != "linux" && !o.IsVolume && path.Ext(part) != ".cnf" {
			h.Mode |= h.Mode&0o700>>3 | h.Mode&0o700>>6
		}
		if h.Typeflag == tar.TypeSymlink && slices.ContainsFunc(o.Mounted, func(m string) bool { return strings.HasPrefix(m+"/", part+"/") }) {
			return fmt.Errorf("a mount would follow the link %s out of the copy", part)
		}
		if size += max(h.Size, block); size > mostCopied {
			return fmt.Errorf("%w, which was reached at %s", input.TooLargeError{Limit: mostCopied}, part)
		}
		return nil
	}
	err := p.copy(ctx, from, "/data", to, o.Mounted, check)
	if info, missing := os.Stat(o.Source); err != nil && size == 0 && errors.Is(missing, os.ErrNotExist) && !o.IsVolume {
		p.Say(o.Name + " does not exist, so the test has an empty folder there")
		err = p.copy(ctx, []mount.Mount{p.data(ctx, "nothing", "")}, "/data", to, o.Mounted, check)
	} else if file, _ := filepath.EvalSymlinks(o.Source); err != nil && size == 0 && missing == nil && !info.IsDir() {
		from[0].Source = filepath.Dir(file) // Podman reads a file only through its folder
		err = p.copy(ctx, from, "/data/"+filepath.Base(file), to, nil, check)
	}
	if err != nil && ctx.Err() == nil {
		return fault.BadInput(fmt.Errorf("can't copy %s for the test: %w\n  Instead, %s; --empty also takes a folder in it. "+
			"With --allow volumes, the trials write to your own files", o.Name, err, remedy))
	}
	return err
}

// data mounts a volume of the run at /data or below it, and makes the volume if it is missing: Podman would do that without the label.
func (p *Project) data(ctx context.Context, key, below string) mount.Mount {
	_, _ = p.api.VolumeCreate(context.WithoutCancel(ctx), client.VolumeCreateOptions{Name: p.named(key), Labels: p.labels()}) // else the mount fails too
	return mount.Mount{Type: mount.TypeVolume, Source: p.named(key), Target: path.Join("/data", below), VolumeOptions: &mount.VolumeOptions{NoCopy: true}}
}

// copy fills a volume with what is mounted at a path, between two containers that never start. folders are made if they are missing.
func (p *Project) copy(ctx context.Context, from []mount.Mount, at, to string, folders []string, check func(*tar.Header) error) (err error) {
	var ids [2]string
	for i, mounts := range [][]mount.Mount{from, {p.data(ctx, to, "")}} {
		ids[i], err = p.create(ctx, fmt.Sprint("copy-", i), &container.Config{Image: p.ownImage(), User: "0:0"}, &container.HostConfig{Mounts: mounts}, map[string][]string{"none": nil})
		defer func() { err = errors.Join(err, p.remove(context.WithoutCancel(ctx), ids[i])) }()
		if err != nil {
			return err
		}
	}
	read, err := p.api.CopyFromContainer(ctx, ids[0], client.CopyFromContainerOptions{SourcePath: at})
	if err != nil {
		return err
	}
	defer func() { _ = read.Content.Close() }()
	archive, packing := io.Pipe()
	// Podman unpacks into a volume only from its own path on, and Docker sets the owner of a volume only from above it.
	into, written := map[bool]string{true: "data"}[p.podman], make(chan error, 1)
	go func() {
		_, err := p.api.CopyToContainer(ctx, ids[1], client.CopyToContainerOptions{DestinationPath: "/" + into, Content: archive, AllowOverwriteDirWithFile: true})
		written <- errors.Join(err, archive.Close())
	}()
	err = repack(tar.NewReader(read.Content), tar.NewWriter(packing), into, folders, check)
	if unwritten := errors.Join(packing.Close(), <-written); err == nil || errors.Is(err, io.ErrClosedPipe) {
		err = unwritten
	}
	if err == nil && p.podman {
		return p.copyOwners(ctx, from[0], at, to, read.Stat.Mode.IsDir())
	}
	return err
}

// copyOwners corrects a copy of Podman, whose archives give all files to root. PostgreSQL would refuse them.
func (p *Project) copyOwners(ctx context.Context, from mount.Mount, at, to string, isFolder bool) (err error) {
	from.Target = "/original/data"
	config := &container.Config{Image: p.ownImage(), User: "0:0", Cmd: []string{"agent", "owners", "/original" + at, "/data" + map[bool]string{false: "/file"}[isFolder]}}
	host := &container.HostConfig{Mounts: []mount.Mount{from, p.data(ctx, to, "")}, SecurityOpt: []string{"label=disable"}} // SELinux would hide the user's files
	id, err := p.create(ctx, "owners", config, host, map[string][]string{"none": nil})
	defer func() { err = errors.Join(err, p.remove(context.WithoutCancel(ctx), id)) }()
	if err == nil {
		_, err = p.api.ContainerStart(ctx, id, client.ContainerStartOptions{})
	}
	if err != nil {
		return err
	}
	exit, err := p.awaitExit(ctx, &service{}, id)
	if err == nil && exit.Code != 0 {
		return fmt.Errorf("the copy did not get the owners of its files: exit code %d: %s", exit.Code, strings.Join(exit.Output, " "))
	}
	return err
}

func repack(in *tar.Reader, out *tar.Writer, into string, folders []string, check func(*tar.Header) error) error {
	for _, folder := range folders {
		_ = out.WriteHeader(&tar.Header{Typeflag: tar.TypeDir, Name: strings.TrimPrefix("data/"+folder, into), Mode: 0o755}) // the next write fails too
	}
	for {
		h, err := in.Next()
		if errors.Is(err, io.EOF) {
			return out.Close()
		} else if err != nil {
			return err
		}
		if err = check(h); errors.Is(err, filepath.SkipDir) {
			continue
		}
		if h.Name, h.Format = strings.TrimPrefix(h.Name, into), tar.FormatPAX; h.Typeflag == tar.TypeLink {
			h.Linkname = strings.TrimPrefix(h.Linkname, into)
		}
		if err := cmp.Or(err, out.WriteHeader(h)); err != nil {
			return err
		} else if _, err := io.CopyN(out, in, h.Size); err != nil {
			return err
		}
	}
}
