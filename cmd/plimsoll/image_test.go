package main

import (
	"strings"
	"testing"
)

func TestImageUsage(t *testing.T) {
	for args, want := range map[string]string{
		"image":                               "either --push REGISTRY/NAME or -o FILE",
		"image --push 127.0.0.1:1/a -o a.tar": "either --push REGISTRY/NAME or -o FILE",
		"image --push plimsoll":               `--push: "plimsoll" given`,
		"image -o a.tar --binary image.go":    "image.go is not a program",
	} {
		if got := plimsoll(t, nil, strings.Fields(args)...); got.Code != 2 || !strings.Contains(got.Err, want) {
			t.Errorf("%s: %+v", args, got)
		}
	}
}
