package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"strings"
	"time"
	"unicode/utf8"
)

// applyLimit is far above the time after which apply gives up a rollout by itself.
const applyLimit = 30 * time.Minute

// job takes one application through its stages.
type job struct {
	options
	*record
	user user
	// start calls watch once.
	start func() error
	pods  *pods
	// crowd is nil without visitors.
	crowd *crowd
	// since is when the present stage began.
	since time.Time
}

// watch begins to count kills and visits.
func (j *job) watch() error {
	uid, err := j.deployment("{.metadata.uid}")
	if err != nil {
		return err
	}
	if j.Tune == nil {
		j.Deployment = uid
		if err := j.user.moveIn(j.folder); err != nil {
			return err
		}
	} else if uid != j.Deployment {
		return fmt.Errorf("another Deployment was tuned; remove %s.json to begin again", j.folder)
	}
	if j.pods, err = watchPods(j.app.Name); err != nil {
		return err
	}
	if j.visitors {
		// They also wait for the application before this one. The bound ends them if this program is killed.
		j.crowd, err = startCrowd(j.app.Name, j.folder,
			j.before+2*(j.limit+applyLimit+2*grace)+j.hold+j.further+lookFor)
	}
	j.since = time.Now()
	return err
}

func (j *job) stop() {
	if j.crowd != nil {
		j.crowd.stop()
	}
	if j.pods != nil {
		j.pods.stop()
	}
}

// endStage returns what has happened since the last one ended.
func (j *job) endStage() (s stage, err error) {
	s = stage{Commit: j.user.commit, Version: j.user.version, Began: j.since, Seconds: time.Since(j.since).Seconds()}
	if j.crowd != nil {
		if s.Visits, err = j.crowd.take(); err != nil {
			return s, err
		}
	}
	s.kills, err = j.pods.take()
	j.since = time.Now()
	return s, err
}

func (j *job) runTune(ctx context.Context) error {
	before, err := j.endStage()
	if err != nil {
		return err
	}
	log.Printf("%s: tuning; see %s", j.app.Name, filepath.Join(j.folder, "tune.log"))
	var t tuned
	endLoad := sampleLoad()
	t.ending, t.Remedy, err = j.tuneAsTold(ctx)
	t.Load = endLoad()
	if err := errors.Join(err, ctx.Err()); err != nil {
		return err
	}
	if t.stage, err = j.endStage(); err != nil {
		return err
	}
	if t.values, err = readValues(filepath.Join(j.folder, "work"), j.app.Name); err != nil {
		return err
	}
	result, err := os.ReadFile(filepath.Join(j.folder, "tune.txt"))
	if err != nil {
		return err
	}
	for line := range strings.Lines(string(result)) {
		t.Lines++
		t.Widest = max(t.Widest, utf8.RuneCountInString(strings.TrimSuffix(line, "\n")))
	}
	j.Before, j.Tune = &before, &t
	log.Printf("%s: %s, exit code %d", j.app.Name, t.Outcome, t.Exit)
	return j.save()
}

func (j *job) runApply(ctx context.Context) error {
	const resources = "{.spec.template.spec.containers[*].resources}"
	today, err := j.deployment(resources)
	if err := errors.Join(err, ctx.Err()); err != nil {
		return err
	}
	a := applied{AllowUntested: j.Tune.Outcome == fromProduction}
	args := []string{"apply"}
	if a.AllowUntested {
		args = append(args, "--allow", "untested")
	}
	// Ctrl-C waits for it: a second apply would find nothing to change, and the rollout would be lost.
	if a.ending, err = j.user.run(context.WithoutCancel(ctx), j.folder, applyLimit, args...); err != nil {
		return err
	}
	if a.stage, err = j.endStage(); err != nil {
		return err
	}
	now, err := j.deployment(resources)
	if err != nil {
		return err
	}
	a.Changed, j.Apply = now != today, &a
	log.Printf("%s: apply ended with exit code %d; changed: %t", j.app.Name, a.Exit, a.Changed)
	return j.save()
}

func (j *job) runHold(ctx context.Context) error {
	log.Printf("%s: holding for %s", j.app.Name, j.hold)
	if err := sleep(ctx, j.hold); err != nil {
		return err
	}
	if err := j.checkForecast(ctx); err != nil {
		return err
	}
	s, err := j.endStage()
	if err != nil {
		return err
	}
	j.Hold = &s
	log.Printf("%s: finished", j.app.Name)
	if err := j.save(); err != nil {
		return err
	}
	// The node has no room for the new requests of all applications, and for a copy beside them.
	_, err = kubectl("delete", "deploy/"+j.app.Name)
	return err
}

func (j *job) deployment(jsonPath string) (string, error) {
	return kubectl("get", "deploy/"+j.app.Name, "-o", "jsonpath="+jsonPath)
}
