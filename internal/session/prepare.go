package session

import (
	"context"
	"errors"
	"os"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/learn"
	"github.com/plimsoll/plimsoll/internal/store/newfile"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Prepared is a search whose plan the caller shows, together with those of other workloads.
type Prepared struct {
	File scenarios.File
	Text []byte
	// Plan has the lines that differ between workloads.
	Plan []string
}

// ErrNoRequests means that only the user can say what to send.
var ErrNoRequests = errors.New("its logs and metrics show no request that a test can send")

// Prepare learns the traffic of c.Object into c.File, unless that file exists. It changes nothing in the cluster, and
// asks nothing. The error says why an unattended search would not begin.
func Prepare(ctx context.Context, c Config) (Prepared, error) {
	c.Yes, c.Learn = true, len(c.Paths) == 0
	s := newSession(c, nil, func(event.Event) error { return nil })
	if _, err := os.Stat(c.File); err != nil { // the logs of a workload that is refused are not read
		if err := s.previewGuess(ctx); err != nil {
			return Prepared{}, err
		}
	}
	subject, err := s.readSubject(ctx)
	if err != nil {
		return Prepared{}, err
	}
	if subject.unsaved && s.learned == nil {
		if c.Learn {
			return Prepared{}, lackingError{ErrNoRequests, s.loggedLack(subject.file.Traffic)}
		}
		if err := newfile.Write(c.File, subject.text); err != nil {
			return Prepared{}, err
		}
	}
	c.overrideMemory(subject.tunings())
	lines, err := cluster.Preview(ctx, s.request((&search{pods: subject.pods}).plan()), subject.file.ForSearch())
	if err != nil {
		return Prepared{}, s.secrets.Error(err)
	}
	if subject.file.Traffic.RateAccepted {
		lines = append(lines, cluster.PlanLine("rate", "the highest that was seen; the real peak may be far higher"))
	}
	if subject.file.Traffic.Learned && !subject.unsaved {
		origin := learn.DescribeOrigin(subject.path, subject.text, c.Cluster.Name())
		lines = append(lines, cluster.PlanLine("learned", origin))
	}
	if s.learned != nil {
		lines = append(lines, cluster.PlanLine("learned", "now, from "+reports.Clean(s.learned.Seen.Source)))
		if busier := s.learned.Seen.Busier; busier != "" {
			lines = append(lines, cluster.PlanLine("peak", busier))
		}
		for _, doubt := range s.learned.Seen.Doubts {
			lines = append(lines, cluster.PlanLine("WARNING", doubt))
		}
	}
	text, err := input.ReadBytes(c.File, nil, input.MaxScenarioFile)
	return Prepared{subject.file, text, redact.Value(s.secrets, lines)}, err
}

func (s *session) previewGuess(ctx context.Context) error {
	w, guess, err := s.Cluster.Describe(ctx, s.Object)
	if err != nil {
		return err
	}
	if w.Port == 0 {
		return errors.New("it has no port that requests could go to")
	}
	file, err := s.files().parse(s.File, scenarios.InitObject(w, guess))
	if err != nil {
		return err
	}
	_, err = cluster.Preview(ctx, s.request((&search{pods: w.Replicas}).plan()), file.OnePod())
	return err
}
