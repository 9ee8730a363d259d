package container

import (
	"maps"
	"regexp"

	"github.com/docker/go-units"

	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Heaps has that of the measured service with this index, under the service's name, if its ceiling is known.
func (p *Project) Heaps(service int) []trial.Heap {
	s := p.services[service]
	if h, known := s.program().Heap(s.Name); known {
		return []trial.Heap{h}
	}
	return nil
}

var tmpfsSize = regexp.MustCompile(`[:,]size=(\w+)`)

// Configured are the sizes of the caches and tmpfs of the measured service with this index, under the service's name.
func (p *Project) Configured(service int) []trial.LiveUse {
	s := p.services[service]
	program := s.program()
	for _, text := range s.Tmpfs {
		if found := tmpfsSize.FindStringSubmatch(text); found != nil {
			size, _ := units.RAMInBytes(found[1]) // the engine refuses a wrong one
			program.Tmpfs += max(size, 0)
		}
	}
	for _, v := range s.Volumes {
		if v.Tmpfs != nil {
			program.Tmpfs += int64(v.Tmpfs.Size)
		}
	}
	return program.Configured(s.Name)
}

// ChangeHeaps implements workload.HeapChanger.
func (p *Project) ChangeHeaps(changes runtimes.HeapChanges) error {
	p.nextHeaps = changes
	return nil
}

// Advise says which settings of the runtimes contradict these limits.
func (p *Project) Advise(limits trial.Settings) (all []trial.RuntimeAdvice) {
	for _, s := range p.measured() {
		program, sizes := s.program(), map[string]string{}
		for name, value := range program.Env {
			if size := scenarios.RuntimeSize(name, value); size != "" {
				sizes[name] = size
			}
		}
		if own, found := limits.Of(s.measuredAs); found && own.Resources != s.resources {
			all = append(all, runtimes.Advise(own, sizes, program.Command)...)
		}
	}
	return all
}

// FollowAdvice takes effect with the next fresh containers.
func (p *Project) FollowAdvice(all []trial.RuntimeAdvice) { p.advice = all }

// program is that of s, with the advice followed.
func (p *Project) program(s *service) runtimes.Program {
	program := s.program()
	env, command := runtimes.Follow(runtimes.AdviceOn(s.measuredAs, p.advice), program.Env, program.Command)
	maps.Copy(program.Env, env)
	program.Command = command
	return program
}
