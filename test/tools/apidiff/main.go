// Apidiff fails if a public package of Plimsoll has lost or changed something that it exported. The folder promised holds the
// export data of earlier commits, so no Git history is needed.
//
//	go -C test/tools run ./apidiff ../..                   compare with all of them
//	go -C test/tools run ./apidiff -write COMMIT ../..     add what this checkout exports, at a release
package main

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/gcexportdata"
	"golang.org/x/tools/go/packages"
)

const (
	module      = "github.com/plimsoll/plimsoll/"
	promisedDir = "apidiff/promised"
)

var public = []string{"./loadgen/...", "./observer/...", "./scenarios/...", "./trial/...", "./tuner/...", "./reports/..."}

func main() {
	write := flag.String("write", "", "save the API as that of this `commit`, instead of comparing it")
	flag.Parse()
	if err := run(flag.Arg(0), *write); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(repository, write string) error {
	all, err := packages.Load(&packages.Config{Mode: packages.NeedName | packages.NeedTypes, Dir: repository}, public...)
	if err != nil {
		return err
	}
	if packages.PrintErrors(all) > 0 {
		return errors.New("the public packages do not compile")
	}
	today := map[string]*types.Package{}
	for _, p := range all {
		today[strings.ReplaceAll(strings.TrimPrefix(p.PkgPath, module), "/", "-")+".export"] = p.Types
	}
	var errs []error
	if write != "" {
		for name, p := range today {
			errs = append(errs, save(filepath.Join(promisedDir, write, name), p))
		}
		return errors.Join(errs...)
	}
	paths, _ := filepath.Glob(promisedDir + "/*/*.export") // the pattern is well-formed
	if len(paths) == 0 {
		return errors.New(promisedDir + " has no export data; run this in test/tools")
	}
	for _, path := range paths {
		errs = append(errs, compare(path, today[filepath.Base(path)]))
	}
	return errors.Join(errs...)
}

// save leaves out positions: they hold paths of the machine.
func save(path string, today *types.Package) error {
	var b bytes.Buffer
	if err := gcexportdata.Write(&b, nil, today); err != nil {
		return err
	}
	return errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, b.Bytes(), 0o644))
}

func compare(path string, today *types.Package) error {
	if today == nil {
		return fmt.Errorf("%s: the package is gone; keep it (docs/upgrade.md)", path)
	}
	saved, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	promised, err := gcexportdata.Read(bytes.NewReader(saved), token.NewFileSet(), map[string]*types.Package{}, today.Path())
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	var errs []error
	for _, c := range apidiff.Changes(promised, today).Changes {
		if !c.Compatible && !onlyMoved(c.Message, today) {
			errs = append(errs, fmt.Errorf("%s: %s; keep it, and add the new one beside it (docs/upgrade.md)", path, c.Message))
		}
	}
	return errors.Join(errs...)
}

var (
	changed      = regexp.MustCompile(`: changed from (.+) to (.+)$`)
	internalType = regexp.MustCompile(regexp.QuoteMeta(module) + `internal/[\w/]+\.\w+`)
	typeName     = regexp.MustCompile(`[\w./]*\w`)
)

// onlyMoved is true if a change is one of the package or name of an internal type, which no other module can spell.
// A public alias counts as the type that it names.
func onlyMoved(message string, today *types.Package) bool {
	m := changed.FindStringSubmatch(message)
	if m == nil || !internalType.MatchString(m[1]) {
		return false
	}
	now := typeName.ReplaceAllStringFunc(m[2], func(name string) string {
		if named, ok := today.Scope().Lookup(name).(*types.TypeName); ok && named.IsAlias() {
			return types.Unalias(named.Type()).String()
		}
		return name
	})
	return internalType.ReplaceAllString(m[1], "") == internalType.ReplaceAllString(now, "")
}
