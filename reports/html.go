package reports

import (
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"fmt"
	"html/template"
	"io"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/trial"
)

// assets are the page's templates, styles and scripts.
//
//go:embed page
var assets embed.FS

// HTML writes report.html, which needs no network. Its Content-Security-Policy allows only styles and scripts with
// known hashes.
func HTML(w io.Writer, r Run) error {
	p, err := newPage(r)
	if err != nil {
		return fmt.Errorf("render report.html: %w", err)
	}
	return writePage(w, p)
}

// inlined has the styles and scripts of a page, in order, and the policy that allows only these.
type inlined struct {
	Styles   []template.CSS
	Scripts  []template.JS
	Policy   string
	Licences []string
}

// inline adds more scripts after those of every report.
func inline(more ...string) (inlined, error) {
	var all inlined
	var styles, scripts []string
	for _, name := range []string{"uplot/uPlot.min.css", "report.css"} {
		text, err := asset(name)
		if err != nil {
			return inlined{}, err
		}
		all.Styles = append(all.Styles, template.CSS(text))
		styles = append(styles, hash(text))
	}
	for _, name := range append([]string{"uplot/uPlot.iife.min.js", "charts.js", "report.js"}, more...) {
		text, err := asset(name)
		if err != nil {
			return inlined{}, err
		}
		all.Scripts = append(all.Scripts, template.JS(text))
		scripts = append(scripts, hash(text))
	}
	licence, err := asset("uplot/LICENSE")
	if err != nil {
		return inlined{}, err
	}
	all.Licences = []string{"uPlot 1.6.32\n\n" + licence}
	all.Policy = fmt.Sprintf("default-src 'none'; script-src %s; style-src %s; img-src data:; base-uri 'none'; form-action 'none'",
		strings.Join(scripts, " "), strings.Join(styles, " "))
	return all, nil
}

func asset(name string) (string, error) {
	b, err := assets.ReadFile("page/" + name)
	return string(b), err
}

// hash is the source expression for text in a Content-Security-Policy.
func hash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}

// page is what the template shows, in its order.
type page struct {
	inlined
	Title, Subtitle string
	Headline, Why   string
	// Deciding are the trials that the headline rests on.
	Deciding []link
	// Tone is good, bad or doubt.
	Tone      string
	Simulated string
	// Live is nil in a saved report.
	Live     *liveView
	Facts    []fact
	Warnings []string
	Cards    []card
	Saved    string
	Advice   []string
	// Set is what belongs to the recommended values, Conflicts the errors that remain with them.
	Set, Conflicts []string
	// Known is what a capacity says beside Why, a sentence each; its figures then come before the trials.
	Known   []string
	Answers grid
	// Apply has what the user copies to apply the recommended settings.
	Apply []fact
	// Findings, Differences and the trials compared are empty for a search.
	Findings    []findingView
	Differences grid
	Compared    []link
	// Unchanged says that the limits in force were tested; empty for a search.
	Unchanged string
	// Charts over all trials.
	Chain        []figure
	Ramp         []figure
	Distribution []figure
	Failures     []failure
	Trials       []trialView
	Setting      []fact
	// Envelope is nil for other runs.
	Envelope *envelopeView
	// Compat is nil if the workload is in no cluster.
	Compat *compatView
	// Data of the charts over all trials; Charted is true if there are any charts.
	Data    template.JS
	Charted bool
}

type fact struct{ Label, Value, Note string }

type link struct {
	Number int
	Tone   string
}

func linkTo(t trial.Trial) link { return link{t.Number, tone(t.Verdict.Judgement)} }

// figure is a chart, a sentence that says what it shows, and the same as a table.
type figure struct {
	// Kind selects how to draw it, Key which data.
	Kind, Key       string
	Title, Sentence string
	// Trials is empty for a chart of one trial.
	Trials []link
	Table  grid
}

// failure is a trial that failed, or in which something was killed.
type failure struct {
	Link      link
	Mode, Why string
	Kills     []killView
}

func newPage(r Run) (page, error) {
	assets, err := inline()
	if err != nil {
		return page{}, err
	}
	result, _ := r.ended()
	p := page{
		inlined: assets, Title: title(r), Subtitle: subtitle(r), Headline: headline(r), Why: sentence(result.Why),
		Tone: outcomeTone(r), Facts: append(facts(r), surroundingFacts(r)...), Warnings: warnings(r), Cards: cards(r), Saved: saved(r), Advice: advices(r),
		Set: setLines(r), Conflicts: conflicts(r), Answers: answerGrid(r), Apply: applications(r), Failures: failures(r), Setting: setting(r), Compat: newCompatView(r.Compat),
	}
	if t, ok := deciding(r); ok {
		p.Deciding = []link{linkTo(t)}
	}
	if r.Check != nil {
		p.addCheck(r)
	}
	if r.Simulated {
		p.Simulated = simulatedText
	}
	var data pageData
	if r.searches() {
		p.Chain, data.Chain = chain(r)
	}
	switch {
	case r.Envelope != nil:
		p.addEnvelope(r)
	case r.Capacity != nil:
		p.addCapacity(r)
		p.Ramp, data.Ramp = capacityFigures(r)
	default:
		p.Ramp, data.Ramp = ramp(r)
		p.Distribution, data.Distribution = distribution(r)
	}
	if p.Compat != nil {
		data.Beside = p.Compat.data
	}
	p.Charted = len(r.Trials) > 0 || p.Compat != nil && len(p.Compat.Trajectory) > 0
	if p.Data, err = packed(data); err != nil {
		return page{}, err
	}
	for _, t := range r.Trials {
		view, err := newTrialView(r, t)
		if err != nil {
			return page{}, err
		}
		p.Trials = append(p.Trials, view)
	}
	return p, nil
}

func title(r Run) string {
	if r.File.Workload.Name != "" {
		return r.File.Workload.Name
	}
	return "Plimsoll"
}

// dateFormat is for instants in UTC.
const dateFormat = "2 January 2006, 15:04 UTC"

func subtitle(r Run) string {
	var parts []string
	if r.File.Workload.Kind != "" {
		parts = append(parts, fmt.Sprintf("%s workload", r.File.Workload.Kind))
	}
	switch n := r.Goal.Replicas; {
	case r.Envelope != nil:
	case n == 1:
		parts = append(parts, "1 replica")
	case n > 1:
		parts = append(parts, fmt.Sprintf("%d replicas", n))
	}
	if !r.Started.IsZero() {
		parts = append(parts, r.Started.UTC().Format(dateFormat))
	}
	return strings.Join(parts, " · ")
}

// outcomeTone is good if the limits can be used, bad if none can pass, doubt if that is not known.
func outcomeTone(r Run) string {
	result, _ := r.ended()
	switch {
	case r.Check != nil:
		return tone(r.Check.Judgement)
	case r.Capacity != nil:
		return tone(r.Capacity.Judgement)
	case result.Breaks():
		return "bad"
	case result.Verified:
		return "good"
	case result.Outcome == trial.Infeasible, result.Outcome == trial.Unexplained:
		return "bad"
	}
	return "doubt"
}

func tone(j trial.Judgement) string {
	switch j {
	case trial.Pass:
		return "good"
	case trial.Fail:
		return "bad"
	}
	return "doubt"
}

func facts(r Run) []fact {
	all := []fact{
		{"Trials", fmt.Sprint(len(r.Trials)), ""},
		{"Time", units.Time(r.elapsed()), ""},
	}
	result, _ := r.ended()
	if result.Settings != nil && !result.Verified {
		all = append(all, fact{"Confirmed", "no", "no soak on fresh replicas passed at exactly these values"})
	}
	if result.Covered != "" {
		all = append(all, fact{"Confirmed", "yes", "tested with " + result.Covered}, fact{"Not tested", "", result.NotCovered})
	}
	return all
}

func failures(r Run) []failure {
	var all []failure
	for _, t := range r.Trials {
		if t.Verdict.Judgement != trial.Fail && len(t.Observation.Kills) == 0 {
			continue
		}
		mode := judgement(t.Verdict.Judgement)
		if t.Verdict.Mode != "" {
			mode = named(modes, t.Verdict.Mode)
		}
		all = append(all, failure{linkTo(t), mode, t.Verdict.Why, killViews(t)})
	}
	return all
}

// setting is what was run, and on which machine.
func setting(r Run) []fact {
	m := r.Machine
	all := []fact{{"Plimsoll", r.Version, ""}, {"Search", r.RunID, ""}}
	if m.Cores > 0 {
		all = append(all, fact{"Machine", fmt.Sprintf("%d cores, %s, %s/%s", m.Cores, units.Memory(m.Memory), m.OS, m.Arch), m.CPU})
	}
	if m.Kernel != "" {
		all = append(all, fact{"Kernel", m.Kernel, fmt.Sprintf("cgroup v%d", m.Cgroup)})
	}
	var slos []string
	for _, s := range r.File.SLOs {
		slos = append(slos, s.Text)
	}
	if len(slos) > 0 {
		all = append(all, fact{"SLOs", strings.Join(slos, ", "), ""})
	}
	for _, s := range r.File.Scenarios {
		all = append(all, fact{"Scenario " + s.Name, fmt.Sprintf("%s, up to %s for %s", s.Kind, units.Rate(s.PeakRate()), units.Time(s.Duration())),
			"warm-up " + units.Time(s.Warmup)})
	}
	t := r.Goal.Tuning
	if t.MaxTrials > 0 && r.searches() {
		all = append(all, fact{"Budget", fmt.Sprintf("%d trials, %s", t.MaxTrials, units.Time(t.MaxTime)), fmt.Sprintf("start %s, %s", t.Start, t.QoS)})
	}
	if f, ok := priceFact(t.Prices); ok {
		all = append(all, f)
	}
	return all
}

// clock prints minutes and seconds: "1:05".
func clock(d time.Duration) string {
	s := int(d.Round(time.Second) / time.Second)
	if s < 0 {
		return fmt.Sprintf("−0:%02d", -s)
	}
	return fmt.Sprintf("%d:%02d", s/60, s%60)
}

// card is the answer for one limit.
type card struct {
	Container, Name, Value, Change string
	Was, Need, Request             string
	Failed                         string
	FailedTrial                    []link
	Evidence                       []link
	Reason                         string
}

// links skips trials that do not exist.
func links(r Run, numbers ...int) []link {
	var all []link
	for _, n := range numbers {
		if t, ok := r.trial(n); ok {
			all = append(all, linkTo(t))
		}
	}
	return all
}

// cards has the searched limits, each with its request; none if the search found nothing.
func cards(r Run) []card {
	answers := Answers(r)
	var all []card
	for i, a := range answers {
		if a.Recommended == nil || !a.Searched {
			continue
		}
		c := card{Container: a.Container, Name: a.name(), Value: a.Resource.Text(*a.Recommended), Change: a.change(), Was: a.Resource.Text(a.Before),
			Request: answers[i-1].Reason, Failed: a.failed(), Evidence: links(r, a.Trials...), Reason: a.Reason}
		if a.Need != nil {
			c.Need = a.Resource.Text(*a.Need)
		}
		if request := answers[i-1]; a.Resource == trial.CPU && request.Recommended != nil && *a.Recommended != *request.Recommended { // tested as a limit, recommended as a request
			c.Name, c.Value, c.Change, c.Was = request.name(), a.Resource.Text(*request.Recommended), request.change(), a.Resource.Text(request.Before)
			c.Reason = "CPU limit " + a.Resource.Text(*a.Recommended) + ": " + c.Reason
		}
		if b := a.worst(); b != nil {
			c.FailedTrial = links(r, b.Trial)
		}
		all = append(all, c)
	}
	return all
}

// applications are ways to apply the recommended settings; none if nothing was found, or if a model was measured.
func applications(r Run) []fact {
	text := manifest(r)
	if text == "" {
		return nil
	}
	all := []fact{{Label: "For your manifest", Value: text}}
	result, _ := r.ended()
	for _, c := range result.Autoscalers {
		all = append(all, fact{Label: "And for " + Clean(c.Kind+" "+c.Name), Value: c.Patch})
	}
	if command, err := Kubectl(r); err == nil {
		all = append(all, fact{Label: "Or as a command", Value: command})
	}
	return all
}
