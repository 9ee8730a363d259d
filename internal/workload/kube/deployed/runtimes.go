package deployed

import (
	"slices"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/trial"
)

// Advise returns advice on each runtime setting in the Pod template, such as a heap size, that conflicts with the given
// limits.
func (r *Reader) Advise(settings trial.Settings) []trial.RuntimeAdvice {
	t := r.Template()
	var all []trial.RuntimeAdvice
	for _, c := range kubernetes.LongRunning(t.Spec) {
		if limits, ok := settings.Of(c.Name); ok {
			all = append(all, runtimes.Advise(limits, kubernetes.RuntimeSizes(c), slices.Concat(c.Command, c.Args))...)
		}
	}
	return all
}

// Heaps returns the heap of each container in the Pod template whose maximum heap size is known.
func (r *Reader) Heaps(read ConfigMaps) (all []trial.Heap) {
	for _, c := range kubernetes.LongRunning(r.Template().Spec) {
		if h, known := ProgramOf(read.Inline(c)).Heap(c.Name); known {
			all = append(all, h)
		}
	}
	return all
}

// HeapsThatFollow returns the names of the containers whose heap size probably follows their memory limit, judged by
// their settings and images.
func (p Present) HeapsThatFollow() (containers []string) {
	for _, c := range kubernetes.LongRunning(p.Template.Spec) {
		if h, known := ProgramOf(c).Heap(c.Name); h.Share > 0 || (!known && LooksLikeJVM(c)) {
			containers = append(containers, c.Name)
		}
	}
	return containers
}

// ProgramOf returns the image, the command and the variables of a container. A variable that comes from valueFrom has
// the value runtimes.Unread.
func ProgramOf(c core.Container) runtimes.Program {
	p := runtimes.Program{Image: c.Image, Command: slices.Concat(c.Command, c.Args), Env: map[string]string{}}
	for _, v := range c.Env {
		if p.Env[v.Name] = v.Value; v.ValueFrom != nil {
			p.Env[v.Name] = runtimes.Unread
		}
	}
	return p
}

// LooksLikeJVM reports whether the container's image, its command or the names of its variables suggest a JVM.
func LooksLikeJVM(c core.Container) bool {
	variables := lists.Map(c.Env, func(v core.EnvVar) string { return v.Name })
	return runtimes.LooksLikeJVM(c.Image, slices.Concat(c.Command, c.Args, variables)...)
}
