package fleet

import (
	"context"
	"errors"
	"os"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/learn"
	"github.com/plimsoll/plimsoll/internal/session/opener"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/store/savefile"
	"github.com/plimsoll/plimsoll/scenarios"
)

// preparedSearch is a search whose plan is shown together with those of other workloads.
type preparedSearch struct {
	File scenarios.File
	Text []byte
	// Plan has the lines that differ between workloads.
	Plan []string
}

// errNoRequests means that only the user can say what to send.
var errNoRequests = errors.New("its logs and metrics show no request that a test can send")

// prepareSearch learns the traffic of c.Object into c.File, unless that file exists. It changes nothing in the
// cluster, and asks nothing. The error says why an unattended search would not begin.
func prepareSearch(ctx context.Context, c subject.Config) (preparedSearch, error) {
	c.Yes, c.Learn = true, len(c.Paths) == 0
	s := subject.NewReader(c, nil)
	if _, err := os.Stat(c.File); err != nil { // the logs of a workload that is refused are not read
		if err := previewGuess(ctx, s); err != nil {
			return preparedSearch{}, err
		}
	}
	tested, err := s.Read(ctx)
	if err != nil {
		return preparedSearch{}, err
	}
	if tested.Unsaved && s.Learned == nil {
		if c.Learn {
			return preparedSearch{}, subject.WithLack(errNoRequests, s.LoggedLack(tested.File.Traffic))
		}
		if err := savefile.Create(c.File, tested.Text); err != nil {
			return preparedSearch{}, err
		}
	}
	tested.ForSearch(c.Choices)
	lines, err := cluster.Preview(ctx, searchRequest(s, tested.Pods), tested.File)
	if err != nil {
		return preparedSearch{}, s.Secrets.Error(err)
	}
	if tested.File.Traffic.RateAccepted {
		lines = append(lines, cluster.PlanLine("rate", "the highest that was seen; the real peak may be far higher"))
	}
	if tested.File.Traffic.Learned && !tested.Unsaved {
		origin := learn.DescribeOrigin(tested.Path, tested.Text, c.Cluster.Name())
		lines = append(lines, cluster.PlanLine("learned", origin))
	}
	if s.Learned != nil {
		lines = append(lines, cluster.PlanLine("learned", "now, from "+printable.Line(s.Learned.Seen.Source)))
		if busier := s.Learned.Seen.Busier; busier != "" {
			lines = append(lines, cluster.PlanLine("peak", busier))
		}
		for _, doubt := range s.Learned.Seen.Doubts {
			lines = append(lines, cluster.PlanLine("WARNING", doubt))
		}
	}
	text, err := input.ReadBytes(c.File, nil, input.MaxScenarioFile)
	return preparedSearch{tested.File, text, redact.Value(s.Secrets, lines)}, err
}

// searchRequest returns what a search asks of the cluster if so many Pods share its load.
func searchRequest(s *subject.Reader, pods int) cluster.Request {
	return opener.Opener{Config: s.Config, Tell: s.Tell}.Request(opener.SearchPlan(pods))
}

// previewGuess returns the error with which a search would refuse the workload, whatever its traffic is.
func previewGuess(ctx context.Context, s *subject.Reader) error {
	w, guess, err := s.Cluster.Describe(ctx, s.Object)
	if err != nil {
		return err
	}
	if w.Port == 0 {
		return errors.New("it has no port that requests could go to")
	}
	file, err := s.Files().Parse(s.File, scenarios.InitObject(w, guess))
	if err != nil {
		return err
	}
	_, err = cluster.Preview(ctx, searchRequest(s, w.Replicas), file.OnePod())
	return err
}
