package reports

import (
	"cmp"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sizing/choices"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func (r Run) inEngine() bool { return r.File.Workload.Kind == scenarios.Docker }

// services has a run for each service that gets new values.
func services(r Run) []Run {
	if !r.work().several {
		return []Run{r}
	}
	return slices.DeleteFunc(r.Parts(), Run.Kept)
}

// Compose writes an override file with the recommended values. A service has the name of its workload, and of its container too if
// the workload has several.
func Compose(w io.Writer, r Run) error {
	all := map[string]any{}
	for _, service := range services(r) {
		result, _ := service.ended()
		for _, c := range result.Settings {
			name := service.File.Workload.Name
			if len(result.Settings) > 1 {
				name += "-" + c.Container
			}
			all[name] = composeResources(c)
		}
	}
	if len(all) == 0 {
		return errNothingFound
	}
	return writePatch(w, r, map[string]any{"services": all})
}

// composeResources has both ways to write a value, because Compose refuses files in which they differ.
func composeResources(c trial.ContainerSettings) map[string]any {
	limits, reservations := map[string]any{"cpus": fmt.Sprint(c.CPULimit.Cores())}, map[string]any{"cpus": fmt.Sprint(c.CPURequest.Cores())}
	service := map[string]any{"cpus": limits["cpus"], "deploy": map[string]any{"resources": map[string]any{"limits": limits, "reservations": reservations}}}
	mebibytes := func(b scenarios.Bytes) string { return fmt.Sprintf("%dM", int64((b+scenarios.MiB-1)/scenarios.MiB)) }
	if limit := mebibytes(c.MemoryLimit); c.MemoryLimit > 0 {
		limits["memory"], service["mem_limit"], service["memswap_limit"] = limit, limit, limit
	}
	if request := mebibytes(c.MemoryRequest); c.MemoryRequest > 0 {
		reservations["memory"], service["mem_reservation"] = request, request
	}
	return service
}

// servicePatches writes a YAML document for each service.
func servicePatches(w io.Writer, r Run) error {
	for _, service := range services(r) {
		if _, err := io.WriteString(w, "---\n"); err != nil {
			return err
		}
		if err := Patch(w, service); err != nil {
			return err
		}
	}
	return nil
}

// addDocker says what a result from a container engine means for a cluster.
func addDocker(d *document.Document, r Run) {
	if !slices.ContainsFunc(r.Goal.Before, func(c trial.ContainerSettings) bool { return c.Resources != scenarios.Resources{} }) {
		d.Facts = slices.DeleteFunc(d.Facts, func(text string) bool { return text == Cost(r) }) // there is no cost to compare with
	}
	if trialsTone(r) != document.Good {
		return
	}
	if len(r.File.Workload.Emulated) == 0 {
		d.Facts = append(d.Facts, "Memory carries over to a cluster. CPU does so only roughly, because processors differ.")
	}
	var override strings.Builder
	if r.searches() && Compose(&override, r) == nil {
		d.Detail(document.Section{Title: "Compose", Code: []document.Code{{Label: "An override file", Text: override.String()}}})
	}
}

func emulationCaveat(r Run) caveat {
	names := r.File.Workload.Emulated
	return caveat{"only under emulation", fmt.Sprintf("These values do not carry over to a cluster: the engine emulated %s (%s). Test an image for %s.",
		units.Count(len(names), "container"), clean(strings.Join(names, ", ")), r.Machine.Arch)}
}

func useFromEngine(r Run) []document.Step {
	steps := command(r.Saved.report("compose"), "prints a Compose override; -o patch is for Kubernetes")
	if len(r.File.Workload.Emulated) > 0 {
		return steps
	}
	report := cmp.Or(r.Saved.Folder, path.Join(cmp.Or(r.Saved.Directory, "plimsoll-report"), "report.json"))
	tune := "plimsoll tune " + shell.Word("deploy/"+r.File.Workload.Name) + shell.Flag("from", report).String()
	tune += choices.Of(r.Goal.Tuning).String() // the search in the cluster has another scenario file
	return append(steps, command(tune, "confirms them in a cluster; add --path and --rate")...)
}
