package arguments

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/input"
)

// startOfCommand returns the index at which the arguments of init become a command to run. With --ci, the build command
// may also come without "--".
func (in *interpreter) startOfCommand() int {
	dash := len(in.Arguments) - in.AfterDash
	if in.Command != InitPipeline || len(in.Arguments) == 0 {
		return dash
	}
	first := in.Arguments[0]
	if dash == 0 && isAbsentWorkload(first) {
		in.notice("%s is taken as the build command; if it is a workload, write it before the --", first)
	}
	if dash > 0 && len(in.Files) == 0 && !in.IsForOne && in.isProgram(first) {
		return 0
	}
	return dash
}

// isProgram reports whether the first argument of "init --ci" begins a build command, such as make or deploy/build.sh.
func (in *interpreter) isProgram(text string) bool {
	if input.IsPipe(text) || isAbsentWorkload(text) {
		return false
	}
	if !input.Exists(text) { // the pipeline may run in another folder
		return !strings.HasSuffix(text, "/") && !slices.Contains([]string{".yaml", ".yml"}, filepath.Ext(text))
	}
	a := &argument{text: text}
	return in.classify(a) == nil && a.kind != manifests && a.kind != folder
}

// isAbsentWorkload reports whether text is written like a workload, and neither like a script nor as an existing path.
func isAbsentWorkload(text string) bool {
	return !input.Exists(text) && isWorkloadName(text) && filepath.Ext(text) == ""
}

// takeForInit finds the workload among the arguments of init. Without manifests, a workload or --set-image, init reads
// its arguments itself: they are a URL, a Compose file or a command.
func (in *interpreter) takeForInit(words []*argument) error {
	m := &in.meaning
	if in.Command == Init && len(m.Manifests) == 0 && !in.IsForOne {
		return nil
	}
	for _, a := range words {
		var err error
		switch {
		case a.kind == manifests:
		case a.kind == workload:
			err = setOnce(&m.Workload, a.text, "name one workload")
		case in.Command == InitPipeline:
			err = fmt.Errorf("%s given; name manifests and one workload, and write the build command after --", a.text)
		case a.kind == missing:
			err = errMissing(a.text)
		default:
			err = fmt.Errorf("%s holds no Kubernetes objects; name manifests, and one workload such as deploy/web",
				input.Name(a.text))
		}
		if err != nil {
			return err
		}
	}
	if in.Command == Init && in.AfterDash > 0 {
		return errors.New("manifests and --set-image do not go with a command; leave out either")
	}
	return nil
}
