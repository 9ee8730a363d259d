package gitops

import (
	"cmp"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/sources"
	"github.com/plimsoll/plimsoll/internal/input"
)

// jsonnetBuilds is what a checkout shows of the files that Jsonnet writes. Those files carry no mark themselves.
type jsonnetBuilds struct {
	// outputs are the files and folders that a script fills, each with the path of that script.
	outputs []pathAndText
	// programs are the Jsonnet files that define a workload, each with its text.
	programs []pathAndText
}

type pathAndText struct{ path, text string }

// largestScript is in bytes. A larger file is not read.
const largestScript = 1 << 20

var (
	scriptName = regexp.MustCompile(`(?i)(^|/)(makefile|justfile|taskfile\.ya?ml|\.gitlab-ci\.yml|` +
		`[^/]+\.(sh|bash|mk)|\.github/workflows/[^/]+)$`)
	jsonnetCall   = regexp.MustCompile(`(?im)^[^#\n]*?\b((jsonnet|jrsonnet)\)?\s|kubecfg show|tk (show|export)).*`)
	jsonnetOutput = regexp.MustCompile(`(?:\s(?:-m|--multi|-o|--output-file|--export-dir)[ =]|>|tk export)` +
		`\s*["']?([\w./-]+)`)
	assignment   = regexp.MustCompile(`(?m)^\s*(?:export )?(\w+) *[:?]?= *["']?([\w./-]+)["']?\s*$`)
	variable     = regexp.MustCompile(`\$[({]?(\w+)[)}]?`)
	workloadKind = regexp.MustCompile(`(?i)deployment|statefulset|daemonset|rollout|cronjob`)
)

// findJsonnetBuilds returns a function that reads the checkout at its first call.
func findJsonnetBuilds(root string) func() jsonnetBuilds {
	return sync.OnceValue(func() (b jsonnetBuilds) {
		// What can't be read shows no build.
		_ = fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
			isOfOthers := slices.Contains([]string{".git", "vendor", "node_modules"}, path.Base(name))
			if err != nil || (entry.IsDir() && isOfOthers) {
				return fs.SkipDir
			}
			isProgram := path.Ext(name) == ".jsonnet" || path.Ext(name) == ".libsonnet"
			if !entry.Type().IsRegular() || (!isProgram && !scriptName.MatchString(name)) {
				return nil
			}
			text, _ := input.ReadText(filepath.Join(root, name), nil, largestScript)
			if !isProgram {
				b.addOutputs(name, string(text))
			} else if workloadKind.Match(text) {
				b.programs = append(b.programs, pathAndText{name, string(text)})
			}
			return nil
		})
		return b
	})
}

// addOutputs takes each path as relative to the script, and to the top of the checkout.
func (b *jsonnetBuilds) addOutputs(script, text string) {
	values := map[string]string{}
	for _, m := range assignment.FindAllStringSubmatch(text, -1) {
		values[m[1]] = m[2]
	}
	for _, call := range jsonnetCall.FindAllString(strings.ReplaceAll(text, "\\\n", " "), -1) {
		call = variable.ReplaceAllStringFunc(call, func(use string) string {
			return cmp.Or(values[variable.FindStringSubmatch(use)[1]], use)
		})
		for _, m := range jsonnetOutput.FindAllStringSubmatch(call, -1) {
			b.outputs = append(b.outputs,
				pathAndText{path.Join(path.Dir(script), m[1]), script}, pathAndText{path.Clean(m[1]), script})
		}
	}
}

// signOf says why Jsonnet seems to write the file of a workload. It is empty if nothing suggests that.
func (b jsonnetBuilds) signOf(want sources.Want, file string) string {
	for _, output := range b.outputs {
		if file == output.path || strings.HasPrefix(file, output.path+"/") {
			return output.text + " writes it with Jsonnet"
		}
	}
	names := regexp.MustCompile(`(\bname\W{1,6}|\(\s*)['"]` + regexp.QuoteMeta(want.Name) + `['"]`)
	for _, program := range b.programs {
		importsIt := strings.Contains(program.text, "importstr") && strings.Contains(program.text, path.Base(file))
		if names.MatchString(program.text) && !importsIt {
			return "the Jsonnet file " + program.path + " defines " + want.Name
		}
	}
	return ""
}
