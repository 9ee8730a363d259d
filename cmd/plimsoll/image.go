package main

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/kubernetes/image"
)

type imageOptions struct {
	Push, Archive           string
	Binaries, Architectures []string
}

func (a *app) imageCommand() *cobra.Command {
	var o imageOptions
	c := &cobra.Command{
		Use:   "image",
		Short: "Build the image for Plimsoll's own Pods, such as the load generator",
		Long: `Packs this program as a container image, without a container engine, and prints the name of the image.
Later runs of this version use it without a flag. You need it if you built plimsoll yourself, or if your cluster
pulls only from your own registry. On kind, a run loads the image by itself.

On macOS and Windows, or for another architecture, it downloads this release for Linux, or builds it with Go.
It pushes for amd64 and arm64, with the credentials of "docker login". If it can get the program only for this
machine's architecture, it pushes that one and warns.`,
		Example: `  plimsoll image --push registry.example.com/tools/plimsoll
  plimsoll image --push registry.example.com/tools/plimsoll --arch amd64
  plimsoll image -o plimsoll.tar && kind load image-archive plimsoll.tar`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return a.makeImage(c.Context(), o) },
	}
	f := c.Flags()
	f.StringVar(&o.Push, "push", "", "push the image to `REGISTRY/NAME`; the tag is the version, unless you add one")
	f.StringVarP(&o.Archive, "output", "o", "", "write the image to this `file`, for \"kind load image-archive\" or \"docker load\"")
	f.StringArrayVar(&o.Binaries, "binary", nil, "`file` to put into the image: a static Linux build of plimsoll. With --push, repeat the flag for each architecture")
	f.StringSliceVar(&o.Architectures, "arch", nil, "`architectures` of the nodes: amd64 or arm64; "+
		"--push accepts both together (default: both with --push, and this machine's with -o)")
	c.MarkFlagsMutuallyExclusive("arch", "binary")
	return c
}

func (a *app) makeImage(ctx context.Context, o imageOptions) error {
	if (o.Push == "") == (o.Archive == "") {
		return usage(errors.New("give either --push REGISTRY/NAME or -o FILE"))
	}
	target, err := image.ParseTarget(o.Push, version())
	if o.Push != "" && err != nil {
		return usage(fmt.Errorf("--push: %w", err))
	}
	own, err := a.pack(ctx, o)
	if err != nil {
		return err
	}
	name, done := "", "Pushed the image"
	if o.Push != "" {
		name, err = own.Push(ctx, target)
	} else {
		name, err = own.Write(o.Archive, version())
		err, done = usage(err), "Wrote the image"
	}
	if err != nil {
		return err
	}
	a.notice(fmt.Sprintf("%s for %s nodes. %s", done, strings.Join(own.Architectures, " and "), rememberImage(name, own)))
	if o.Archive != "" {
		a.notice("Next: kind load image-archive " + o.Archive)
	}
	_, err = fmt.Fprintln(a.Out, name)
	return err
}

func (a *app) pack(ctx context.Context, o imageOptions) (image.Own, error) {
	switch {
	case slices.ContainsFunc(o.Architectures, func(arch string) bool { return arch != "amd64" && arch != "arm64" }), len(o.Architectures) > 1 && o.Push == "":
		return image.Own{}, usage(fmt.Errorf("--arch: %q given; allowed: amd64 or arm64, and with --push both", strings.Join(o.Architectures, ",")))
	case len(o.Architectures) > 0:
		return image.PackFor(ctx, version(), a.notice, o.Architectures...)
	case len(o.Binaries) == 0 && o.Push == "":
		return image.PackFor(ctx, version(), a.notice, runtime.GOARCH)
	}
	running, err := image.Running(version())
	if err != nil {
		return image.Own{}, err
	}
	if len(o.Binaries) == 0 {
		return image.PackForAll(ctx, running, a.notice)
	}
	own, err := image.PackOwn(running, o.Binaries...)
	return own, usage(err)
}

// rememberImage returns a sentence on how runs get the image.
func rememberImage(name string, own image.Own) string {
	if own.Other != "" {
		return fmt.Sprintf("It holds another version (%s), so this plimsoll will not use it. Pass it to that version with --image.", own.Other)
	}
	path, err := image.Remember(name, version())
	if err != nil {
		return fmt.Sprintf("Its name could not be saved (%v), so give it to each run with --image.", err)
	}
	return "Runs of this version will use it, until you delete " + path + "."
}
