// Apidiff fails if a public package of Plimsoll has lost or changed something that it exported. The folder promised holds the
// export data of each package as of the last promise, so no Git history is needed.
//
//	go -C test/tools run ./apidiff ../..            compare
//	go -C test/tools run ./apidiff -write ../..     promise what is exported today, at a release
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

const module = "github.com/plimsoll/plimsoll/"

var public = []string{"./loadgen", "./observer", "./scenarios", "./trial", "./trial/metric", "./tuner", "./reports"}

func main() {
	write := flag.Bool("write", false, "save today's API instead of comparing it")
	flag.Parse()
	if err := run(flag.Arg(0), *write); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(repository string, write bool) error {
	all, err := packages.Load(&packages.Config{Mode: packages.NeedName | packages.NeedTypes, Dir: repository}, public...)
	if err != nil {
		return err
	}
	if packages.PrintErrors(all) > 0 {
		return errors.New("the public packages do not compile")
	}
	do := compare
	if write {
		do = save
	}
	var errs []error
	for _, p := range all {
		name := strings.ReplaceAll(strings.TrimPrefix(p.PkgPath, module), "/", "-")
		errs = append(errs, do(filepath.Join("apidiff", "promised", name+".export"), p.Types))
	}
	return errors.Join(errs...)
}

// save leaves out positions: they hold paths of the machine.
func save(path string, today *types.Package) error {
	var b bytes.Buffer
	if err := gcexportdata.Write(&b, nil, today); err != nil {
		return err
	}
	return os.WriteFile(path, b.Bytes(), 0o644)
}

func compare(path string, today *types.Package) error {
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
			errs = append(errs, fmt.Errorf("%s.%s; keep it, and add the new one beside it (docs/upgrade.md)", today.Name(), c.Message))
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
