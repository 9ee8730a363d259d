package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/production/traffic"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// learned is the traffic of the live workload, until its scenario file is written.
type learned struct {
	traffic.Seen
	workload scenarios.Workload
	guess    scenarios.Guess
	// files are the data files, by path.
	files map[string][]byte
	// changes are what the copy has shown of the routes, in so many attempts. refitted is the file with them, unless it is stale.
	changes  []string
	refitted []byte
	attempts int
	stale    bool
	saved    bool
}

// mostAttempts to fit the routes to the copy: its first answers, its first load, and one to spare.
const mostAttempts = 3

// learns is true if the run looks at the requests of the live Pods. Nobody would see the plan of an unattended run.
func (c Config) learns() bool {
	return c.Object != "" && c.Path == "" && !c.Cluster.Live && (c.Learn || !c.Yes)
}

func (s *session) look(ctx context.Context, w scenarios.Workload, secure bool) (traffic.Seen, *production.Reader, error) {
	ctx, cancel := context.WithTimeout(ctx, historyTime)
	defer cancel()
	d, err := s.Cluster.ReadDeployed(ctx, w)
	if err != nil {
		return traffic.Seen{}, nil, err
	}
	live := d.Traffic(w.Port, secure)
	if live.NoHistory = cmp.Or(s.noPrometheus, "not asked"); s.Prometheus.URL != "" {
		if live.History, err = production.Open(ctx, s.metrics(), d.Live, time.Now()); fault.KindOf(err) == fault.Input && !s.foundPrometheus {
			return traffic.Seen{}, nil, err
		} else if err != nil {
			live.History, live.NoHistory = nil, err.Error()
		}
	}
	return live.Look(ctx), live.History, nil
}

// learn makes the file at path from the live traffic. It returns no text if no source has a request that can be sent.
func (s *session) learn(ctx context.Context, path string, w scenarios.Workload, g scenarios.Guess) ([]byte, error) {
	w.Port = cmp.Or(g.ServedPort, w.Port)
	s.tell.Notice("looking at the requests that " + w.Object + " gets")
	s.findPrometheus(ctx, w)
	seen, history, err := s.look(ctx, w, g.HTTPS)
	if err != nil {
		return nil, err
	}
	if len(seen.Routes) > 0 {
		s.tell.Notice(seen.Text(w.Object))
	}
	if seen.Covered() == 0 {
		s.tell.Notice(strings.Join(append([]string{"no request was found that a test can send, so give one with --path"}, seen.Looked...), "\n  "))
		return nil, nil
	}
	if slices.Contains(g.Assumed, scenarios.AssumedRate) {
		if seen.IsPeak && seen.Peak != nil {
			w.Replicas = history.Sharing(*seen.Peak, w.Replicas)
		}
		if err := s.choosePeak(ctx, seen, &g); err != nil {
			return nil, err
		}
	}
	s.learned = &learned{Seen: seen, workload: w, guess: g}
	return s.learned.text(path), nil
}

// choosePeak leaves the rate assumed unless a day was seen, or the user answers.
func (s *session) choosePeak(ctx context.Context, seen traffic.Seen, g *scenarios.Guess) error {
	if seen.Highest > 0 {
		g.Rate = production.Peak{Rate: seen.Highest}.Tested()
	}
	if seen.IsPeak {
		s.tell.Notice("their peak was " + units.Rate(seen.Highest))
		g.Assumed = without(g.Assumed, scenarios.AssumedRate)
		return nil
	}
	s.tell.Notice("the highest rate that was seen is " + units.Rate(seen.Highest) + ", but that is not the peak of a whole day")
	for {
		answer, err := s.prompt(ctx, fmt.Sprintf("What is the peak rate of all replicas together? [%s] ", units.Rate(g.Rate)))
		if errors.Is(err, ErrNobodyToAsk) {
			return nil
		} else if err != nil {
			return err
		}
		if answer != "" && !strings.Contains(answer, "/") {
			answer += "/s"
		}
		if rate, err := scenarios.ParseRate(answer); answer == "" || err == nil && rate > 0 {
			g.Rate, g.Assumed = cmp.Or(rate, g.Rate), without(g.Assumed, scenarios.AssumedRate)
			return nil
		}
		s.tell.Notice("write it like 200/s or 90/m")
	}
}

// text also sets the data files. Their names are new, as those of a deleted scenario file may still be there.
func (l *learned) text(path string) []byte {
	stem := strings.TrimSuffix(filepath.Base(path), filepath.Ext(path))
	for n, prefix := 2, stem; ; n, prefix = n+1, fmt.Sprint(stem, "-", n) {
		text, files := l.File(l.workload, l.guess, prefix)
		l.files = map[string][]byte{}
		for name, content := range files {
			l.files[filepath.Join(filepath.Dir(path), name)] = content
		}
		if !slices.ContainsFunc(slices.Collect(maps.Keys(l.files)), func(name string) bool { _, err := os.Lstat(name); return err == nil }) {
			return text
		}
	}
}

// fitting ends the run after its first trial, if that shows routes that don't work in the copy. Otherwise it saves the scenario file.
type fitting struct {
	trial.Runner
	run *run
}

var errRoutesChanged = errors.New("some routes don't work in the copy")

func (f fitting) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	o, err := f.Runner.RunTrial(ctx, step)
	l := f.run.learned
	if err != nil || l.saved {
		return o, err
	}
	switch after, changes := l.After(o, f.run.contents.Header.Goal.AllAtMax(step.Settings)); {
	case ctx.Err() != nil:
		return o, nil
	case after.Covered() == 0:
		return o, fmt.Errorf("none of the live requests works in the copy. Give one with --path, or write a scenario file with \"plimsoll init\"\n  %s", strings.Join(changes, "\n  "))
	case len(changes) > 0 && l.attempts < mostAttempts:
		l.Seen, l.changes, l.attempts, l.stale = after, append(l.changes, changes...), l.attempts+1, true
		f.run.tell.Notice(fmt.Sprintf("%s\nthe test starts over, with the routes of %s of production's requests", strings.Join(changes, "\n"), units.Percent(l.Covered())))
		return o, errRoutesChanged
	}
	for _, path := range slices.Sorted(maps.Keys(l.files)) {
		if err := WriteNew(path, l.files[path]); err != nil {
			return o, err
		}
	}
	if (subject{path: f.run.subject.path, text: f.run.subject.text, unsaved: true}).save(f.run.tell); len(l.files) > 0 {
		f.run.tell.Notice("its data files have real paths, which may hold personal data: read them before you commit them")
	}
	l.saved = true
	return o, nil
}

// refit gives a subject the routes that are left.
func (s *session) refit(subject *subject) error {
	l := s.learned
	if l == nil || l.attempts == 0 {
		return nil
	}
	if l.stale {
		l.refitted, l.stale, s.again = l.text(subject.path), false, true
	}
	subject.text = l.refitted
	file, err := s.files().parse(subject.path, subject.text)
	if !slices.Contains(subject.file.Traffic.Assumed, scenarios.AssumedRate) { // a flag of the command may have given it
		file.Traffic.Assumed = without(file.Traffic.Assumed, scenarios.AssumedRate)
	}
	subject.file.Traffic = file.Traffic
	if a := subject.application; a != nil {
		for i := range a.files {
			a.files[i].Traffic = file.Traffic
		}
	}
	return err
}
