// Command image packs any static Go program as a container image. The release and the test cluster use it; users have "plimsoll image".
//
//	go run ./deploy/image -name localhost/plimsoll:v1 -out image.tar bin/plimsoll
//	go run ./deploy/image -name ghcr.io/plimsoll/plimsoll:v1 -push amd64/plimsoll arm64/plimsoll
//
// The first writes an archive. The second pushes one image for all architectures, and prints its digest.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes/image"
)

func main() {
	reference := flag.String("name", "", "name of the image with its tag")
	out := flag.String("out", "", "write an archive to this file")
	push := flag.Bool("push", false, "push to the registry in the name")
	flag.Parse()
	if err := run(*reference, *out, *push, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "image:", err)
		os.Exit(1)
	}
}

func run(reference, out string, push bool, paths []string) error {
	if push == (out != "") || len(paths) == 0 || !push && len(paths) > 1 {
		return errors.New("give -out FILE and one program, or -push and a program for each architecture")
	}
	tag, err := name.NewTag(reference)
	if err != nil {
		return err
	}
	var images []v1.Image
	for _, path := range paths {
		program, err := image.ReadProgram(path)
		if err != nil {
			return err
		}
		packed, err := image.Pack(program, filepath.Base(path))
		if err != nil {
			return err
		}
		images = append(images, packed)
	}
	if push {
		digest, err := image.Push(context.Background(), tag, images...)
		if err == nil {
			fmt.Println(tag.Digest(digest))
		}
		return err
	}
	if err := image.WriteArchive(out, tag, images[0]); err != nil {
		return err
	}
	fmt.Println(out, "holds", reference)
	return nil
}
