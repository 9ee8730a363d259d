package session

import (
	"context"
	"errors"

	"github.com/plimsoll/plimsoll/scenarios"
)

// work is what a workload is: a service, a worker, a Job or an application. Where it runs is its kind.
type work struct {
	open func(*session, context.Context, subject, plan) (*testbed, error)
	// override puts the flags over the file that only this work has, and refuses those that are not for it.
	override func(Config, *subject) error
	// runsToEnd: it takes no load, and is judged by its duration. So it has no capacity, no baseline and no earlier values to begin with.
	runsToEnd bool
	// readsQueue: its load is messages, so it can't be a part of an application.
	readsQueue bool
}

// workOf tells from a file what its workload is.
func workOf(file scenarios.File) work {
	switch {
	case file.Job != nil:
		return work{open: (*session).openJob, override: Config.overrideJob, runsToEnd: true}
	case file.Traffic.Queue != nil:
		return work{open: (*session).openWorker, override: Config.overrideLoaded, readsQueue: true}
	}
	return work{open: (*session).openService, override: Config.overrideLoaded}
}

// work is that of the file, unless the file is the entry of an application.
func (s subject) work() work {
	w := workOf(s.file)
	if s.application != nil {
		w.open = (*session).openApplication
	}
	return w
}

func (s *session) openService(ctx context.Context, service subject, p plan) (*testbed, error) {
	return s.kindOf(service.file.Workload).open(s, ctx, service.file, p)
}

func (c Config) overrideLoaded(*subject) error {
	if c.MaxDuration != 0 {
		return errors.New("--max-duration is for a Job or a command that ends; --max-time limits the trials of a service")
	}
	return nil
}
