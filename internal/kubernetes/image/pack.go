// Package image packs a static Go program as a container image, without a container engine, and chooses the image for a run.
//
// Beside the program an image holds CA certificates and /tmp. It runs as a numeric user that is not root, so that the restricted
// Pod Security Standard admits it.
package image

import (
	"archive/tar"
	"bytes"
	"encoding/pem"
	"fmt"
	"io"
	"os"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"golang.org/x/crypto/x509roots/fallback/bundle"
)

// Pack makes the image that starts the program as /name, for the architecture that it was built for. The same program gives the same
// bytes.
func Pack(program Program, name string) (v1.Image, error) {
	if why := program.unfit(); why != "" {
		return nil, fmt.Errorf("%s can't run on a node: %s; build it with CGO_ENABLED=0 GOOS=linux", program.Path, why)
	}
	files, err := layer(program.Path, name)
	if err != nil {
		return nil, err
	}
	content, err := tarball.LayerFromOpener(func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(files)), nil }, tarball.WithCompressedCaching)
	if err != nil {
		return nil, err
	}
	image, err := mutate.AppendLayers(empty.Image, content)
	if err != nil {
		return nil, err
	}
	config, err := image.ConfigFile()
	if err != nil {
		return nil, err
	}
	config.OS, config.Architecture = "linux", program.Arch
	config.Config = v1.Config{
		Entrypoint: []string{"/" + name}, User: "65532:65532",
		Labels: map[string]string{"org.opencontainers.image.source": "https://" + program.Build.Main.Path},
	}
	return mutate.ConfigFile(image, config)
}

// layer is a tar of everything in the image, without times.
func layer(program, name string) ([]byte, error) {
	text, err := os.ReadFile(program)
	if err != nil {
		return nil, err
	}
	var packed bytes.Buffer
	w := tar.NewWriter(&packed)
	if err := w.WriteHeader(&tar.Header{Typeflag: tar.TypeDir, Name: "tmp/", Mode: 0o1777}); err != nil {
		return nil, err
	}
	for _, file := range []struct {
		name string
		mode int64
		text []byte
	}{
		{"etc/ssl/certs/ca-certificates.crt", 0o644, certificates()},
		{name, 0o755, text},
	} {
		if err := w.WriteHeader(&tar.Header{Typeflag: tar.TypeReg, Name: file.name, Mode: file.mode, Size: int64(len(file.text))}); err != nil {
			return nil, err
		}
		if _, err := w.Write(file.text); err != nil {
			return nil, err
		}
	}
	if err := w.Close(); err != nil {
		return nil, err
	}
	return packed.Bytes(), nil
}

// certificates are the roots that Mozilla trusts. Those that it trusts only in part are left out: a file can't say so.
func certificates() []byte {
	var text bytes.Buffer
	for root := range bundle.Roots() {
		if root.Constraint == nil {
			_ = pem.Encode(&text, &pem.Block{Type: "CERTIFICATE", Bytes: root.Certificate}) // a buffer takes everything
		}
	}
	return text.Bytes()
}
