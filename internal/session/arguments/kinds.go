package arguments

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/kubernetes/manifest"
	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/internal/session/release"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// kind is what one argument holds.
type kind int

const (
	// missing is a path that does not exist.
	missing kind = iota
	manifests
	scenarioFile
	// otherFile has neither objects nor scenarios. The reader of scenario files says what is wrong with it.
	otherFile
	// unclearFile is empty or not YAML. It counts as a manifest beside manifests, and else as a scenario file.
	unclearFile
	// folder is any folder, until the other arguments have told what it stands for.
	folder
	scenarioFolder
	workload
	url
	// container is an image or a Compose file.
	container
)

// argument is an argument or a value of -f, with what it holds.
type argument struct {
	text   string
	kind   kind
	isFlag bool
}

// classifyAll returns what each text holds, regardless of the other texts.
func (in *interpreter) classifyAll(texts []string, areFlags bool) ([]*argument, error) {
	var all []*argument
	for _, text := range texts {
		a := &argument{text: text, isFlag: areFlags}
		if err := in.classify(a); err != nil {
			return nil, err
		}
		all = append(all, a)
	}
	return all, nil
}

// classify sets the kind of an argument.
func (in *interpreter) classify(a *argument) (err error) {
	_, isPipe := in.meaning.Piped[a.text]
	_, isContainer := subject.ParseDocker(a.text)
	info, absent := os.Stat(a.text)
	switch {
	case isPipe || (absent == nil && !info.IsDir()):
		a.kind, err = in.kindOfFile(a, isContainer)
	case absent == nil:
		a.kind = folder
	case isContainer:
		a.kind = container
	case a.isFlag:
		a.kind = missing
	case strings.Contains(a.text, "://"):
		a.kind = url
	case isMissingFolder(a.text):
		err = fmt.Errorf("there is no folder %s; name manifests, or a workload such as deploy/web", a.text)
	case looksLikeWorkload(a.text):
		a.kind = workload
	}
	return err
}

// kindOfFile returns what a file or a pipe holds, by its content.
func (in *interpreter) kindOfFile(a *argument, isCompose bool) (kind, error) {
	if render.IsRendered(a.text) {
		return manifests, nil
	}
	saved, err := in.meaning.Piped.ReadBytes(a.text, nil, input.MaxManifests)
	outline := manifest.OutlineOf(saved)
	switch {
	case outline.HasObjects:
		return manifests, nil
	case isCompose:
		return container, nil
	case in.Command == Init && isWorkloadName(a.text): // such as a program deploy/web
		return workload, nil
	case errors.Is(err, fs.ErrPermission):
		return unclearFile, nil
	case err != nil:
		return missing, explainLimits(err)
	case release.IsScenario(outline):
		return scenarioFile, nil
	case a.text == input.Stdin && !a.isFlag:
		return manifests, nil
	case outline.IsMalformed || outline.IsEmpty():
		return unclearFile, nil
	}
	return otherFile, nil
}

// explainLimits adds the limit of a scenario file to an error about the limit of manifests. The file may be either.
func explainLimits(err error) error {
	if !errors.As(err, new(input.TooLargeError)) {
		return err
	}
	return fmt.Errorf("%w\n  That is the limit of manifests; a scenario file has the limit of %d MiB",
		err, input.MaxScenarioFile>>20)
}

// isWorkloadName reports whether text is the name of a workload in a cluster, such as deploy/web.
func isWorkloadName(text string) bool {
	target, err := deployed.ParseTarget("", text)
	return err == nil && len(validation.IsDNS1123Subdomain(target.Object)) == 0
}

// isMissingFolder reports whether a path that does not exist is meant as a folder, like k8s/ or k8s/prod. "deploy/" is
// a workload without its name, and has an error of its own.
func isMissingFolder(path string) bool {
	first, _, hasSlash := strings.Cut(path, "/")
	if !hasSlash || isWorkloadName(first+"/name") {
		return false
	}
	parent, err := os.Stat(filepath.Dir(path))
	return strings.HasSuffix(path, "/") || (err == nil && parent.IsDir() && filepath.Ext(path) == "")
}

// looksLikeWorkload reports whether text is written like KIND/NAME. The kind may be wrong: the error about that lists
// the right kinds.
func looksLikeWorkload(text string) bool {
	kind, name, hasSlash := strings.Cut(text, "/")
	isPath := slices.Contains([]string{"", ".", ".."}, kind) || strings.Contains(name, "/")
	isJSON := filepath.Ext(name) == ".json" && !isWorkloadName(text)
	return hasSlash && !isPath && !isJSON && !slices.Contains([]string{".yaml", ".yml"}, filepath.Ext(name))
}
