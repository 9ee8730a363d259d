package session

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"reflect"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/learn"
	"github.com/plimsoll/plimsoll/internal/store/newfile"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
)

// subject is a scenario file with the config over it.
type subject struct {
	path string
	file scenarios.File
	// text of file and flags identifies the run for --resume.
	text []byte
	// unsaved: this run has made the file for an object. Unless its traffic was learned, it is not written yet.
	unsaved bool
	// pods that the load of the file is for. file has the share of one if a copy is tested.
	pods int
	// raised is --rate over the highest rate of the file; 0: not given.
	raised float64
	// headers are those of Config.Headers, which file has too.
	headers []scenarios.Variable
	// given are the flags that change the test, but not text.
	given string
	// launch is nil unless --rate multiplies production's peak.
	launch *launch
	// application is nil for one workload. others is like text, for the workloads behind the entry.
	application *application
	others      []byte
}

func (s subject) hash() string {
	hash := sha256.Sum256(slices.Concat(s.text, s.others, []byte(s.given)))
	return hex.EncodeToString(hash[:])
}

// readSubject reads the scenario file, or makes one for an object or a URL. A copy is one Pod, and gets its share of the load.
func (s *session) readSubject(ctx context.Context) (subject, error) {
	rate, slos, err := s.parse()
	if err != nil {
		return subject{}, fault.BadInput(err)
	}
	if err := s.readRelease(ctx); err != nil {
		return subject{}, err
	}
	found, err := s.find(ctx, rate)
	if err == nil && s.next != nil && found.file.Workload.Kind != scenarios.Kubernetes {
		err = fault.BadInput(errOneWorkload)
	}
	if err == nil && found.file.Traffic.Learned && s.Text == nil {
		s.shown = learn.DigestFiles(found.path, found.file.Traffic.Hits)
		if !found.unsaved && !s.Cluster.Planned {
			s.tell.Notice("its traffic was learned " + learn.DescribeOrigin(found.path, found.text, s.Cluster.Name()))
		}
	}
	if err == nil {
		err = fault.BadInput(found.work().override(s.Config, &found))
	}
	if err == nil && s.Docker.Given() {
		err = s.overrideDocker(ctx, &found, s.tell.Notice)
	}
	if err == nil && !found.unsaved && s.asksForPeak() {
		rate, found.file.Workload.Replicas, err = s.peakOrNone(ctx, found.file.Workload)
	}
	if err == nil && !found.unsaved {
		err = fault.BadInput(s.override(&found, rate, slos))
	}
	if t := &found.file.Traffic; s.AcceptsRate && t.Learned && slices.Contains(t.Assumed, scenarios.AssumedRate) {
		t.Assumed, t.RateAccepted = without(t.Assumed, scenarios.AssumedRate), true
	}
	if err == nil {
		err = s.multiply(&found)
	}
	if err == nil && s.demoInEngine {
		moveIntoEngine(&found.file.Workload)
	}
	if s.Model != nil {
		found.file.Workload.Kind, found.file.Workload.Simulated = scenarios.Simulated, s.Model
	}
	if err == nil {
		err = s.give(ctx, &found)
	}
	s.secrets, found.pods = redact.New(found.file.Secrets()), 1
	if err == nil && s.Selector != "" {
		err = s.readApplication(ctx, &found)
	} else if err == nil && s.kindOf(found.file.Workload).onePod {
		found.pods = max(found.file.Workload.Replicas, 1)
		found.file = found.file.OnePod()
	}
	return found, err
}

func (s *session) find(ctx context.Context, rate float64) (found subject, err error) {
	found.path, found.text = s.defaultFile(), s.Text
	switch _, missing := os.Stat(found.path); {
	case s.URL != "":
		found.path, found.text = "", scenarios.InitURL(s.URL)
	case s.Text != nil:
	case s.named() && errors.Is(missing, fs.ErrNotExist) && found.path != input.Stdin:
		if found.text, err = s.guess(ctx, found.path, rate); err != nil {
			return found, err
		}
		if found.unsaved = true; s.gavePaths { // nobody wants to type them again
			found.save(s.tell)
			found.unsaved = false
		}
	default:
		if found.file, found.text, err = s.files().Read(found.path); err != nil || !s.named() {
			return found, err
		}
		if err := s.CheckScenarioFile(found.path, found.file); err != nil {
			return found, fault.BadInput(err)
		}
		used := "its traffic is used"
		if found.work().runsToEnd {
			used = "is used"
		}
		if s.File == "" { // a file that the user has named is the user's own
			used += ". To start over, delete it"
		}
		s.tell.Notice(found.path + " already exists, and " + used)
		return found, nil
	}
	found.file, err = s.files().parse(cmp.Or(found.path, s.URL), found.text)
	return found, err
}

// named is true if the user has named the workload, and not only its file.
func (c Config) named() bool { return c.Object != "" || c.Docker.Given() }

// DefaultFile is the scenario file of a command that names no file and no workload.
const DefaultFile = "scenarios.yaml"

// ScenarioFile returns the path of the scenario file that a run reads or writes.
func (c Config) ScenarioFile() string { return c.defaultFile() }

// defaultFile is File, or the one that is meant without it.
func (c Config) defaultFile() string {
	if c.Docker.Given() { // the same service in a cluster has a file of its own
		return cmp.Or(c.File, c.Docker.name()+".docker.plimsoll.yaml")
	}
	if _, name, _ := strings.Cut(c.Object, "/"); name != "" {
		return cmp.Or(c.File, c.besideManifests(name+".plimsoll.yaml"))
	}
	return cmp.Or(c.File, DefaultFile)
}

func (c Config) parse() (rate float64, slos []scenarios.SLO, err error) {
	for _, path := range c.Paths {
		if !strings.HasPrefix(path, "/") {
			return 0, nil, fmt.Errorf("--path: %q given; write it like /orders?page=2", path)
		}
	}
	if c.Learn && ((c.Object == "" && len(c.Release.Manifests) == 0) || len(c.Paths) > 0 || c.Cluster.Live) {
		return 0, nil, errors.New("--learn replays the requests of a workload such as deploy/web to its copy: name one, and leave out --path and --live")
	}
	if _, given := c.splitRate(); given != "" && given != ProductionRate {
		if rate, err = scenarios.ParseRate(given); err != nil || rate <= 0 {
			return 0, nil, fmt.Errorf("--rate: %q given; write it like 200/s or 90/m, as \"production\", "+
				"or as a multiple of production's peak from 1x to %dx", c.Rate, largestFactor)
		}
	}
	if c.RateQuery+c.Histogram != "" && c.Prometheus.URL == "" {
		return 0, nil, errors.New("--rate-query or --request-histogram needs --prometheus-url")
	}
	for _, line := range c.SLOs {
		slo, err := scenarios.ParseSLO(line)
		if err != nil {
			return 0, nil, fmt.Errorf("--slo: %w", err)
		}
		slos = append(slos, slo)
	}
	return rate, slos, nil
}

// guess makes the scenario file from the object.
func (s *session) guess(ctx context.Context, path string, rate float64) ([]byte, error) {
	c := s.Config
	if c.Docker.Given() {
		return InitDocker(ctx, c, path, rate, s.tell.Notice)
	}
	w, g, err := c.Cluster.Describe(ctx, c.Object)
	if err != nil {
		return nil, err
	}
	if g.MaxDuration = c.MaxDuration; w.IsJob() {
		return scenarios.InitObject(w, g), nil
	}
	if len(c.Paths) > 0 {
		learn.UsePaths(&w, &g, c.Paths)
	}
	if w.Port == 0 {
		return nil, fault.Untestable(noPort(c.Object+c.Cluster.ContextFlags(w.Namespace), path, g.Worker))
	}
	if c.asksForPeak() {
		if rate, w.Replicas, err = s.peakOrNone(ctx, w); err != nil {
			return nil, err
		}
	}
	if rate > 0 {
		g.Rate = rate
		g.Assumed = without(g.Assumed, scenarios.AssumedRate)
	}
	if len(c.SLOs) > 0 {
		g.SLOs = c.SLOs
	}
	if c.Production().IsUndeployed(ctx, w) {
		if err := s.askForTraffic(ctx, &w, &g); err != nil {
			return nil, err
		}
	} else if c.learns() {
		if text, err := s.learnTraffic(ctx, path, w, g); text != nil || err != nil {
			return text, err
		}
	}
	if factor, _ := c.splitRate(); factor > 0 && !s.gavePaths && slices.Contains(g.Assumed, scenarios.AssumedRate) {
		if err := s.learner().AskForUnknownPeak(ctx, &g); err != nil {
			return nil, err
		}
	}
	g = learn.WithPublicAddress(g, s.readLoggedAddress(ctx, w, g), s.tell)
	return scenarios.InitObject(w, g), nil
}

// forSearch drops the SLOs that nobody gave.
func (s *subject) forSearch() {
	s.file = s.file.ForSearch()
	if a := s.application; a != nil {
		a.files = lists.Map(a.files, scenarios.File.ForSearch)
	}
}

// confirmRate is for a rate that the user has given.
func confirmRate(t *scenarios.Traffic) {
	t.Assumed, t.RateAccepted = without(t.Assumed, scenarios.AssumedRate), false
}

func without(all []string, some ...string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(s string) bool { return slices.Contains(some, s) })
}

// CheckScenarioFile returns an error if the scenario file at path is for another workload than c names. It also checks
// the namespace of a file that was found by the workload's name, because another namespace may use the same name.
func (c Config) CheckScenarioFile(path string, file scenarios.File) error {
	if c.Docker.Given() {
		return c.Docker.belongs(subject{path: path, file: file})
	}
	w := file.Workload
	named, err := deployed.ParseTarget("", c.Object)
	if err != nil {
		return err
	}
	if w.Kind != scenarios.Kubernetes {
		return fmt.Errorf("%s is for a workload of kind %s, and %s is in a cluster; choose another file with --file",
			path, w.Kind, c.Object)
	}
	if in, err := deployed.ParseTarget("", w.Object); err != nil || in.String() != named.String() {
		return fmt.Errorf("%s already exists, and is for %s; choose another file with --file", path, w.Object)
	}
	if c.File != "" || w.Namespace == "" {
		return nil
	}
	namespace, err := c.Cluster.Namespace()
	if err == nil && w.Namespace != namespace {
		err = fmt.Errorf("%s already exists, and is for namespace %s, not %s; choose another file with --file",
			path, w.Namespace, namespace)
	}
	return err
}

// override puts Paths, Rate and SLOs over the file. Only those that change it are added to the text, so that a file
// made by the same flags is that of the same run, for --resume.
func (c Config) override(s *subject, rate float64, slos []scenarios.SLO) error {
	was, t := s.file, &s.file.Traffic
	note := func(flag string, value any) {
		if !reflect.DeepEqual(was, s.file) {
			s.text = fmt.Appendf(s.text, "\n# %s %q\n", flag, value)
		}
		was = s.file
	}
	if len(c.Paths) > 0 {
		if !differOnlyInPath(t.Hits) || t.Protocol == scenarios.GRPCP || t.Queue != nil {
			return fmt.Errorf("--path replaces the path of a single HTTP request, and %s has other traffic; change the path in the file", s.path)
		}
		t.Hits, t.Assumed = withPaths(t.Hits[0], c.Paths), without(t.Assumed, scenarios.AssumedPath)
		note("--path", strings.Join(c.Paths, " "))
	}
	if rate > 0 {
		s.raised = rate / s.file.PeakRate()
		s.file = s.file.WithPeak(rate)
		confirmRate(t)
		note("--rate", c.Rate)
	}
	for i := range slos {
		var err error
		if slos[i], err = t.Resolve(slos[i]); err != nil {
			return fmt.Errorf("--slo: %w", err)
		}
	}
	if len(slos) > 0 {
		s.file.SLOs, s.file.AutoSLOs, s.file.AutoTimeout = slos, false, false
		note("--slo", c.SLOs)
	}
	return nil
}

// withPaths has a hit like the first for each path.
func withPaths(first scenarios.Hit, paths []string) (all []scenarios.Hit) {
	for i, path := range paths {
		hit := first
		if hit.Path = path; i > 0 {
			hit.Name = fmt.Sprint(first.Name, "-", i+1)
		}
		all = append(all, hit)
	}
	return all
}

// differOnlyInPath is true of one hit, and of those that --path has written.
func differOnlyInPath(hits []scenarios.Hit) bool {
	paths := lists.Map(hits, func(h scenarios.Hit) string { return h.Path })
	return len(hits) > 0 && hits[0].Visit == "" && reflect.DeepEqual(hits, withPaths(hits[0], paths))
}

// save writes the made file for the next run. Somebody may have written one since.
func (s subject) save(tell event.Listener) {
	if !s.unsaved {
		return
	}
	if err := newfile.Write(s.path, s.text); err != nil {
		tell.Notice(err.Error())
		return
	}
	tell.Notice("wrote " + s.path + ": the next run reads it")
}
