package container

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
	"github.com/containerd/errdefs"
	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/moby/moby/api/pkg/authconfig"
	"github.com/moby/moby/api/types/registry"
	"github.com/moby/moby/client"
	"github.com/moby/moby/client/pkg/jsonmessage"
	oci "github.com/opencontainers/image-spec/specs-go/v1"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes/image"
	"github.com/plimsoll/plimsoll/internal/workload/container/compose"
)

// imageOf pulls an image that the engine lacks. It builds none: a test is of the image that the user ships.
func (e *Engine) imageOf(ctx context.Context, p *types.Project, s types.ServiceConfig, say func(string)) (found client.ImageInspectResult, err error) {
	names := compose.ImageNames(p, s)
	var platforms []oci.Platform
	if s.Platform != "" {
		parts := strings.Split(strings.NewReplacer("x86_64", "amd64", "aarch64", "arm64").Replace("linux/"+strings.TrimPrefix(s.Platform, "linux/"))+"/", "/")
		platforms = []oci.Platform{{OS: parts[0], Architecture: strings.Replace(parts[1], "linux", e.arch, 1), Variant: parts[2]}}
	}
	for _, name := range names {
		found, err = e.inspectImage(ctx, name, platforms)
		if err == nil && platforms != nil && platforms[0].Architecture != found.Architecture {
			say(fmt.Sprintf("warning: service %s asks for %s, and the engine's image is for %s. That image is tested", s.Name, s.Platform, found.Architecture))
		}
		if !errdefs.IsNotFound(err) {
			return found, err
		}
	}
	if s.Build != nil || s.PullPolicy == types.PullPolicyNever {
		return found, fault.BadInput(fmt.Errorf("the engine has no image %s; make it with: docker compose build %s", names[0], s.Name))
	}
	say("pulling " + s.Image)
	options := client.ImagePullOptions{RegistryAuth: credentials(ctx, s.Image), Platforms: platforms}
	if err := finished(e.api.ImagePull(ctx, s.Image, options)); err != nil {
		return found, fault.BadInput(fmt.Errorf("the engine has no image %s, and can't pull it: %w\n  Check its name, build it first, or run \"docker login\"", s.Image, err))
	}
	return e.inspectImage(ctx, s.Image, platforms)
}

// inspectImage prefers the platform, if one is given. The containerd image store describes a variant that it lacks as an empty image.
func (e *Engine) inspectImage(ctx context.Context, name string, platforms []oci.Platform) (found client.ImageInspectResult, err error) {
	if found, err = e.api.ImageInspect(ctx, name); err == nil && platforms != nil {
		// Engines before Docker 28 refuse that. No container can be made from the ID of a variant.
		if variant, err := e.api.ImageInspect(ctx, name, client.ImageInspectWithPlatform(&platforms[0])); err == nil && variant.Architecture != "" {
			found.Config, found.Os, found.Architecture, found.Variant = variant.Config, variant.Os, variant.Architecture, variant.Variant
		}
	}
	if err == nil && found.Architecture == "" {
		err = fmt.Errorf("the engine has %s only for other platforms, so give the service one: %w", name, errdefs.ErrNotFound)
	}
	return found, err
}

// credentials are those of "docker login"; empty if there are none, which is enough for a public image.
func credentials(ctx context.Context, image string) string {
	reference, err := name.ParseReference(image)
	if err != nil {
		return ""
	}
	user, err := authn.Resolve(ctx, authn.DefaultKeychain, reference.Context())
	if err != nil {
		return ""
	}
	a, err := authn.Authorization(ctx, user)
	if err != nil {
		return ""
	}
	text, _ := authconfig.Encode(registry.AuthConfig{Username: a.Username, Password: a.Password, IdentityToken: a.IdentityToken}) // only strings
	return text
}

// finished waits for the end of a call that reports its progress, and its error, in a stream.
func finished(progress io.ReadCloser, err error) error {
	if err != nil {
		return err
	}
	return errors.Join(jsonmessage.DisplayStream(progress, io.Discard), progress.Close())
}

func (e *Engine) load(ctx context.Context, own image.Own, as string) error {
	archive, packing := io.Pipe()
	defer func() { _ = archive.Close() }() // ends the packing if the engine stops reading
	go func() { _ = packing.CloseWithError(own.WriteAs(packing, as)) }()
	if err := finished(e.api.ImageLoad(ctx, archive, client.ImageLoadWithQuiet(true))); err != nil {
		return fmt.Errorf("load plimsoll's own image into the engine: %w", err)
	}
	return nil
}
