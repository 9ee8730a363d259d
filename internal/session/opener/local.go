package opener

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/internal/workload/local"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func (o Opener) openLocal(ctx context.Context, file scenarios.File, p Plan) (*testbed.Testbed, error) {
	if q := file.Traffic.Queue; q != nil && slices.ContainsFunc(file.Workload.Containers, q.ReadsAnother) {
		risk := fmt.Errorf("the worker's command names a queue besides %s, so it may take real messages", q.Name)
		if !o.Cluster.AllowsConsumer() {
			return nil, fault.BadInput(fault.WithRemedy(risk, fault.Allow("remove that queue, or", "consumer")))
		}
		o.Tell.Notice("warning: " + risk.Error())
	}
	w, err := local.New(file, local.Options{Notice: o.Tell.Notice})
	if err != nil {
		return nil, err // whole sentences of their own
	}
	goal, err := trial.NewGoal(file).Within(w.Ranges()...)
	if err != nil {
		return nil, errors.Join(err, w.Close(ctx))
	}
	goal.Heaps, goal.FillsHeaps = w.Heaps(), true
	b := o.LoadedFromHere(file, goal, w, local.TrialReader(), p)
	b.Runner, b.Known = patientHere(b.Runner, goal, o.Tell.Status), w.Configured()
	b.WatchBusy = func() func(trial.Observation) *float64 {
		busy := local.WatchBusy()
		return func(o trial.Observation) *float64 { return busy(o.Start.Add(o.Warmup), o.Start.Add(o.Warmup+o.Window)) }
	}
	b.Advise = func(limits trial.Settings) []trial.RuntimeAdvice {
		_, all := o.followed(file, limits)
		return all
	}
	b.Follow = func(ctx context.Context, limits trial.Settings, soak func(*testbed.Testbed) error) error {
		if b.Close() != nil { // the processes must start anew. The run reports that error at its end
			return nil
		}
		changed, _ := o.followed(file, limits)
		with, err := o.Open(ctx, subject.Subject{File: changed}, Plan{})
		if err != nil {
			return err
		}
		return errors.Join(soak(with), with.Close())
	}
	return b, nil
}

// followed returns the file of a local workload with all advice followed.
func (o Opener) followed(file scenarios.File, settings trial.Settings) (scenarios.File, []trial.RuntimeAdvice) {
	var all []trial.RuntimeAdvice
	file.Workload.Containers = slices.Clone(file.Workload.Containers)
	for i := range file.Workload.Containers {
		c := &file.Workload.Containers[i]
		limits, found := settings.Of(c.Name)
		advice := runtimes.Advise(limits, c.Runtime, c.Command)
		if !found || len(advice) == 0 {
			continue
		}
		all = append(all, advice...)
		var env map[string]string
		env, c.Command = runtimes.Follow(advice, o.runtimeOptions(*c), c.Command)
		c.Env = slices.Clone(c.Env)
		for name, text := range env {
			value := scenarios.NewSecret(text)
			i := slices.IndexFunc(c.Env, func(v scenarios.Variable) bool { return v.Name == name })
			if i < 0 {
				c.Env = append(c.Env, scenarios.Variable{Name: name, Value: value})
			} else {
				c.Env[i].Value = value
			}
		}
	}
	return file, all
}

// runtimeOptions has the whole variables of which Runtime has only the sizes.
func (o Opener) runtimeOptions(c scenarios.Container) map[string]string {
	options := map[string]string{}
	for name := range c.Runtime {
		options[name], _ = o.LookupEnv(name)
		for _, v := range c.Env {
			if v.Name == name {
				options[name] = v.Value.Reveal()
			}
		}
	}
	return options
}
