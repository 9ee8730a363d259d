package image

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// Push pushes the images, one for each architecture, under one tag, as the user that "docker login" knows. It returns their digest.
func Push(ctx context.Context, tag name.Tag, images ...v1.Image) (digest string, err error) {
	// Pack makes Docker manifests, and some registries refuse an OCI index of those.
	all := mutate.IndexMediaType(empty.Index, types.DockerManifestList)
	for _, image := range images {
		config, err := image.ConfigFile()
		if err != nil {
			return "", err
		}
		all = mutate.AppendManifests(all, mutate.IndexAddendum{Add: image, Descriptor: v1.Descriptor{Platform: config.Platform()}})
	}
	err = remote.WriteIndex(tag, all, remote.WithContext(ctx), remote.WithAuthFromKeychain(authn.DefaultKeychain))
	if reply, is := errors.AsType[*transport.Error](err); is && (reply.StatusCode == http.StatusUnauthorized || reply.StatusCode == http.StatusForbidden) {
		err = fmt.Errorf("%w\n  Log in as a user who may push there: docker login %s", err, tag.RegistryStr())
	}
	if err != nil {
		return "", fmt.Errorf("push %s: %w", tag, err)
	}
	hash, err := all.Digest()
	return hash.String(), err
}

// WriteArchive writes a file for "kind load image-archive", "docker load" or "ctr images import". A file that is there stays as it
// is until the new one is whole.
func WriteArchive(path string, tag name.Tag, image v1.Image) error {
	if file, err := os.Stat(path); err == nil && !file.Mode().IsRegular() {
		return fmt.Errorf("%s is not a file; name one, such as plimsoll.tar", path)
	}
	return writeWhole(path, func(w io.Writer) error { return tarball.Write(tag, image, w) })
}

func writeWhole(path string, write func(io.Writer) error) error {
	part, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+"-*")
	if err != nil {
		return fmt.Errorf("write %s: %w", path, errors.Unwrap(err))
	}
	err = errors.Join(write(part), part.Chmod(0o644), part.Close())
	if err == nil {
		err = os.Rename(part.Name(), path)
	}
	if err != nil {
		return errors.Join(fmt.Errorf("write %s: %w", path, err), os.Remove(part.Name()))
	}
	return nil
}
