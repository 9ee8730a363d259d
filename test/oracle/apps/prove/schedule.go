package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"
)

// prove runs the missing stages: one tune or apply at a time, and the holds beside them. A failure ends only the
// stages of its own application.
func (o options) prove(ctx context.Context, records []*record) error {
	todo := slices.DeleteFunc(slices.Clone(records), func(r *record) bool {
		return r.Hold != nil || r.Tune != nil && !o.apply
	})
	if len(todo) == 0 {
		return nil
	}
	held, err := lock(o.results)
	if err != nil {
		return err
	}
	defer held.Close()
	u, err := install(o)
	if err != nil {
		return err
	}
	jobs := make([]*job, len(todo))
	for i, r := range todo {
		jobs[i] = &job{options: o, user: u, record: r}
		jobs[i].start = sync.OnceValue(jobs[i].watch)
	}
	failures := make([]error, len(jobs))
	var holds sync.WaitGroup
	for i, j := range jobs {
		err := j.tuneAndApply(ctx, func() {
			if i+1 < len(jobs) {
				_ = jobs[i+1].start() // its own turn gets the error again
			}
		})
		holds.Go(func() {
			defer j.stop()
			if err == nil && o.apply {
				err = j.runHold(ctx)
			}
			if err != nil && ctx.Err() == nil {
				failures[i] = fmt.Errorf("%s: %w", j.app.Name, err)
				log.Print(failures[i])
			}
		})
	}
	holds.Wait()
	return errors.Join(failures...)
}

// tuneAndApply calls tuning as the tune begins.
func (j *job) tuneAndApply(ctx context.Context, tuning func()) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if err := j.start(); err != nil {
		return err
	}
	if j.Tune == nil {
		if j.visitors {
			log.Printf("%s: tune begins at %s", j.app.Name, j.since.Add(j.before).Format(time.TimeOnly))
			if err := sleep(ctx, time.Until(j.since.Add(j.before))); err != nil {
				return err
			}
		}
		tuning()
		if err := j.runTune(ctx); err != nil {
			return err
		}
	}
	if j.Apply != nil || !j.apply {
		return nil
	}
	return j.runApply(ctx)
}

// lock keeps a second run out until the file is closed.
func lock(folder string) (*os.File, error) {
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return nil, err
	}
	f, err := os.Open(folder)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		f.Close()
		return nil, fmt.Errorf("another run uses %s: %w", folder, err)
	}
	return f, nil
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err()
}
