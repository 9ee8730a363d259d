package process

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/prometheus/procfs"

	"github.com/plimsoll/plimsoll/internal/process/proc"
)

var (
	// inspectorOption matches the options of Node.js that may set the address of its inspector, with their values.
	inspectorOption = regexp.MustCompile(`(?:--|[\s{,])(?:inspect|debug-port)[\w-]*(?:[=:\s]+(\S*))?`)
	// optionFile matches the options that make Node.js read more options from a file.
	optionFile = regexp.MustCompile(`--(?:env.file[\w-]*|experimental.config.file)[=\s]+(\S+)|default.config.file`)
	// plainOptions removes the differences in spelling that Node.js accepts in its options.
	plainOptions = strings.NewReplacer("_", "-", `"`, "", `'`, "", `\`, "")
)

// namesOtherAddress reports whether the visible options of the Node.js process in this folder of /proc may open its
// inspector elsewhere than at inspectorAddress. An inspector asks for no password, so an unreadable file counts too.
func namesOtherAddress(dir string) bool {
	command, _ := nodeCommand(dir) // sendSignal deals with hidden options
	options := strings.Join(command, " ") + " " + variablesOf(dir)["NODE_OPTIONS"]
	for _, m := range optionFile.FindAllStringSubmatch(options, -1) {
		path := dir + "/cwd/" + cmp.Or(m[1], "node.config.json")
		if filepath.IsAbs(m[1]) {
			path = dir + "/root" + m[1]
		}
		text := content(path)
		if text == "" {
			return true
		}
		options += " " + text
	}
	isElsewhere := func(m []string) bool { return m[1] != inspectorAddress.String() && m[1] != "9229" }
	return slices.ContainsFunc(inspectorOption.FindAllStringSubmatch(plainOptions.Replace(options), -1), isElsewhere)
}

// isClusterPrimary reports whether the process has workers of node:cluster. It would pass the signal on to all of them,
// whatever their options are.
func isClusterPrimary(dir string) bool {
	others, _ := procfs.AllProcs() // the process itself has just been read there
	return slices.ContainsFunc(others, func(p procfs.Proc) bool {
		other := proc.Folder(p.PID)
		return parentOf(other) == dir && variablesOf(other)["NODE_UNIQUE_ID"] != ""
	})
}

// parentOf returns the folder in /proc of the parent of the process in this folder.
func parentOf(dir string) string {
	stat, _ := proc.Read(dir, procfs.Proc.Stat) // a process that has ended gets the parent 0, which has no files
	return proc.Folder(stat.PPID)
}

// variablesOf returns the environment with which the process in this folder of /proc was started.
func variablesOf(dir string) map[string]string {
	all := map[string]string{}
	entries, _ := proc.Read(dir, procfs.Proc.Environ) // the process may have ended
	for _, entry := range entries {
		name, value, _ := strings.Cut(entry, "=")
		all[name] = value
	}
	return all
}
