package local

import (
	"os"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

var _ workload.HeapChanger = (*Local)(nil)

// Heaps are those whose ceiling is known.
func (l *Local) Heaps() (all []trial.Heap) {
	for _, c := range l.file.Workload.Containers {
		if h, known := programOf(c).Heap(c.Name); known {
			all = append(all, h)
		}
	}
	return all
}

// Configured are the sizes of caches in the commands of the containers.
func (l *Local) Configured() (all []trial.LiveUse) {
	for _, c := range l.file.Workload.Containers {
		all = append(all, programOf(c).Configured(c.Name)...)
	}
	return all
}

// ChangeHeaps implements workload.HeapChanger.
func (l *Local) ChangeHeaps(changes runtimes.HeapChanges) error {
	l.nextHeaps = changes
	return nil
}

// withChangedHeaps is the file by which the next replicas start.
func (l *Local) withChangedHeaps(settings trial.Settings) scenarios.File {
	file := l.file
	file.Workload.Containers = slices.Clone(file.Workload.Containers)
	for i, c := range file.Workload.Containers {
		want, _ := settings.Of(c.Name)
		p := programOf(c)
		more := l.nextHeaps.Options(c.Name, p, want.MemoryLimit)
		if more == "" {
			continue
		}
		own, set := p.Env[runtimes.FillVariable]
		if !set {
			own = p.Inherited[runtimes.FillVariable]
		}
		options := strings.TrimSpace(own + " " + more)
		file.Workload.Containers[i].Env = append(slices.Clip(c.Env), scenarios.Variable{Name: runtimes.FillVariable, Value: scenarios.NewSecret(options)})
		for _, v := range l.nextHeaps.Variables(c.Name) {
			env := &file.Workload.Containers[i].Env
			*env = append(*env, scenarios.Variable{Name: v[0], Value: scenarios.NewSecret(v[1])})
		}
	}
	return file
}

func programOf(c scenarios.Container) runtimes.Program {
	p := runtimes.Program{Command: c.Command, Env: map[string]string{}, Inherited: map[string]string{}}
	for _, entry := range os.Environ() {
		name, value, _ := strings.Cut(entry, "=")
		p.Inherited[name] = value
	}
	for _, v := range c.Env {
		p.Env[v.Name] = v.Value.Reveal()
	}
	return p
}
