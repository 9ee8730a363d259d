package image

import (
	"debug/buildinfo"
	"debug/elf"
	"fmt"
	"os"
	"runtime/debug"
	"slices"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// largestProgram is several times the size of plimsoll with its debug information.
const largestProgram = 1 << 30

// Program is a file that Go has built.
type Program struct {
	Path     string
	OS, Arch string
	// Dynamic: it needs a loader and libraries, which an image of ours does not hold.
	Dynamic bool
	Build   *debug.BuildInfo
	// Version as the program prints it; known of the running one only.
	Version string
}

// ReadProgram reads how the file at path was built.
func ReadProgram(path string) (Program, error) {
	switch file, err := os.Stat(path); {
	case err != nil:
		return Program{}, err
	case !file.Mode().IsRegular() || file.Size() > largestProgram:
		return Program{}, fmt.Errorf("%s is not a program: give a file of 1Gi at most", path)
	}
	info, err := buildinfo.ReadFile(path)
	if err != nil {
		return Program{}, fmt.Errorf("%s is not a program that Go has built; if it is an archive, unpack it first", path)
	}
	p := Program{Path: path, Build: info, OS: setting(info, "GOOS"), Arch: setting(info, "GOARCH")}
	if p.OS != "linux" {
		return p, nil
	}
	file, err := elf.Open(path)
	if err != nil {
		return Program{}, fmt.Errorf("read %s: %w", path, err)
	}
	p.Dynamic = slices.ContainsFunc(file.Progs, func(segment *elf.Prog) bool { return segment.Type == elf.PT_INTERP })
	return p, file.Close()
}

func setting(info *debug.BuildInfo, key string) string {
	found, _ := lists.Find(info.Settings, func(s debug.BuildSetting) bool { return s.Key == key })
	return found.Value
}

// unfit says why the program can't run on a node; "" if it can.
func (p Program) unfit() string {
	switch {
	case p.OS != "linux":
		return "it is built for " + p.OS + ", and nodes run Linux"
	case p.Dynamic:
		return "it is linked dynamically, and the image holds no C library"
	}
	return ""
}
