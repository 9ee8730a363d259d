package container

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/kubernetes/image"
	"github.com/plimsoll/plimsoll/internal/kubernetes/sidecar"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/internal/workload/container/compose"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// OwnImage stands for Plimsoll's own image, which holds the demo service.
const OwnImage = "(plimsoll)"

// Options say what a project tests.
type Options struct {
	// Workload has the port and the probe of the entry. Its containers are the services that are measured, and begin with the entry.
	Workload scenarios.Workload
	// Originals are those that compose.Isolate has replaced, by the volume that holds their copy.
	Originals map[string]*compose.Original
	// NameOf is the name that trials give to the container of a service.
	NameOf func(service string) string
	// Version is that of this program.
	Version string
	Say     func(string)
}

// Project is a Compose project under other names, with networks and volumes of its own. It implements workload.Workload.
type Project struct {
	*Engine
	Options
	// Machine is the engine's.
	Machine trial.Machine
	// Logs has the rows of the sidecars.
	Logs sidecar.Logs

	source *types.Project
	// services begin with those that are measured.
	services []*service
	secrets  *redact.Filter
	volumeAt map[string]string // the path of each volume in the engine

	run, keeper string
	lifeline    *stream

	settings         trial.Settings
	heaps, nextHeaps runtimes.HeapChanges
	advice           []trial.RuntimeAdvice
	mu               sync.Mutex
}

var (
	_ workload.Workload    = (*Project)(nil)
	_ workload.HeapChanger = (*Project)(nil)
)

// Open removes what killed runs left, and makes all that outlasts a trial. It starts no service. The caller closes the project.
func (e *Engine) Open(ctx context.Context, source *types.Project, options Options) (*Project, error) {
	own, err := image.PackFor(ctx, options.Version, options.Say, e.arch)
	if err != nil {
		return nil, err
	}
	p := &Project{Engine: e, Options: options, source: source, run: newRunID(), volumeAt: map[string]string{}}
	p.Logs.Follow, p.Logs.SidecarOf = p.follow, func(string) string { return "" }
	p.removeDead(ctx)
	if err = p.createNetworks(ctx); err == nil { // first, so that a restore sees a run whose image is still being loaded
		err = p.load(context.WithoutCancel(ctx), own, p.ownImage())
	}
	if err == nil {
		err = p.startKeeper(ctx)
	}
	if err == nil {
		err = p.inspectAll(ctx)
	}
	if err == nil {
		err = p.refuseConflicts(ctx)
	}
	for key, o := range p.Originals {
		if err == nil {
			err = p.save(ctx, o, "saved-"+key)
		}
	}
	if err != nil {
		return nil, errors.Join(err, p.Close(context.WithoutCancel(ctx)))
	}
	return p, nil
}

// removeDead only tells of a failure, which is not this run's.
func (p *Project) removeDead(ctx context.Context) {
	removed, err := p.removeRuns(ctx, isDead)
	for _, run := range removed {
		p.Say(removedText(run))
	}
	if err != nil && ctx.Err() == nil {
		p.Say(err.Error())
	}
}

func (p *Project) inspectAll(ctx context.Context) error {
	var secrets []string
	measured := lists.Map(p.Workload.Containers, func(c scenarios.Container) string { return c.Name })
	others := slices.DeleteFunc(p.source.ServiceNames(), func(name string) bool { return slices.Contains(measured, name) })
	for i, name := range slices.Concat(measured, others) {
		if config := p.source.Services[name]; config.Image == OwnImage {
			config.Image = p.ownImage()
			p.source.Services[name] = config
		}
		s, err := p.inspect(ctx, p.source, name, p.Say)
		if err != nil {
			return err
		}
		if p.services = append(p.services, s); i < len(measured) {
			s.measuredAs = p.NameOf(name)
		}
		secrets = append(secrets, scenarios.SecretsOfProgram(s.program().Command, s.program().Env)...)
		for _, f := range compose.Files(p.source, s.ServiceConfig) {
			secrets = append(secrets, f.Content)
		}
	}
	p.secrets = redact.New(secrets)
	return nil
}

func (p *Project) measured() []*service { return p.services[:len(p.Workload.Containers)] }

// Build identifies the images and settings of all services, but not the files that they mount.
func (p *Project) Build() string {
	hash := sha256.New()
	for _, s := range p.services {
		fmt.Fprintln(hash, s.Name, s.image.ID, s.program().Command, s.program().Env, s.resources, s.Volumes, compose.Files(p.source, s.ServiceConfig))
	}
	return fmt.Sprintf("%x", hash.Sum(nil)[:8])
}

// Ranges keep limits within the engine's machine. Docker refuses less memory than 6Mi.
func (p *Project) Ranges() []trial.Range {
	return []trial.Range{{Resource: trial.CPU, Max: int64(p.whole().CPULimit)},
		{Resource: trial.Memory, Min: int64(6 * scenarios.MiB), Max: int64(p.whole().MemoryLimit)}}
}

// Emulated names the measured services whose image is for another architecture than the engine's.
func (p *Project) Emulated() (names []string) {
	for _, s := range p.measured() {
		if s.image.Architecture != p.arch {
			names = append(names, s.Name)
		}
	}
	return names
}

// MaySwap is true if the engine can't keep a container from using swap.
func (p *Project) MaySwap() bool { return !p.info.SwapLimit }

// Apply replaces all services and volumes if anything has to change, because a kill may have left a database half written. AwaitReady
// starts the new containers. With copies of the user's files, every trial gets new ones, so that all start from the same state.
func (p *Project) Apply(ctx context.Context, settings trial.Settings, fresh bool) (restarted bool, err error) {
	unready := func(s *service) bool { return !p.instanceOf(s).ready }
	if !fresh && len(p.Originals) == 0 && slices.Equal(p.settings, settings) && p.heaps.Equal(p.nextHeaps) && len(p.Exits()) == 0 && !slices.ContainsFunc(p.services, unready) {
		return false, nil
	}
	p.settings, p.heaps = slices.Clone(settings), p.nextHeaps
	if err := each(p.services, func(s *service) error { return p.discard(ctx, s) }); err != nil {
		return false, err
	}
	return true, p.renewVolumes(ctx)
}

// each calls do for all services at once.
func each(services []*service, do func(*service) error) error {
	errs := lists.Each(services, len(services), func(_ int, s *service) error {
		if err := do(s); err != nil {
			return fmt.Errorf("service %s: %w", s.Name, err)
		}
		return nil
	})
	return errors.Join(errs...)
}

// closeWithin is many times what an engine takes to remove a project.
const closeWithin = 2 * time.Minute

// Close removes all that the run has made.
func (p *Project) Close(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, closeWithin)
	defer cancel()
	p.Logs.Close()
	_ = each(p.services, func(s *service) error { return p.discard(ctx, s) }) // what is left is listed next
	_, err := p.removeRuns(ctx, func(run string, _ *holdings) bool { return run == p.run })
	if p.lifeline != nil {
		p.lifeline.end()
	}
	if err == nil {
		p.removeDead(ctx) // those that were too young at the start
	}
	return err
}
