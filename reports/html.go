package reports

import (
	"cmp"
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/document"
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
	return writePage(w, "report.html", p)
}

// inlined has the styles and scripts of a page, in order, and the policy that allows only these.
type inlined struct {
	Styles   []template.CSS
	Scripts  []template.JS
	Policy   string
	Licences []string
}

// inline adds more scripts after those of every report.
func inline(more ...string) inlined {
	all := inlined{Licences: []string{"uPlot 1.6.32\n\n" + asset("uplot/LICENSE")}}
	var styles, scripts []string
	for _, name := range []string{"uplot/uPlot.min.css", "report.css"} {
		all.Styles = append(all.Styles, template.CSS(asset(name)))
		styles = append(styles, hash(asset(name)))
	}
	for _, name := range append([]string{"uplot/uPlot.iife.min.js", "charts.js", "report.js"}, more...) {
		all.Scripts = append(all.Scripts, template.JS(asset(name)))
		scripts = append(scripts, hash(asset(name)))
	}
	all.Policy = fmt.Sprintf("default-src 'none'; script-src %s; style-src %s; img-src data:; base-uri 'none'; form-action 'none'",
		strings.Join(scripts, " "), strings.Join(styles, " "))
	return all
}

func asset(name string) string {
	text, _ := assets.ReadFile("page/" + name) // it is built in
	return string(text)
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
	Document        document.Document
	// Deciding are the trials that the verdict rests on.
	Deciding []link
	// Live is nil in a saved report.
	Live *liveView
	// Usage is the picture beside the verdict: CPU and memory.
	Usage []drawing
	// Versions show both versions of a check under the same requests.
	Versions []drawing
	// Calls is nil for one workload.
	Calls *callMap
	// Capacity puts the figures of the load before the trials.
	Capacity bool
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
	Table  document.Table
}

// failure is a trial that failed, or in which something was killed.
type failure struct {
	Link      link
	Mode, Why string
	Kills     []killView
}

func newPage(r Run) (p page, err error) {
	r.Saved = Saved{Folder: "report.json"} // a page is read later, when another run may be the latest
	p = page{inlined: inline(), Title: title(r), Subtitle: subtitle(r), Document: documentOf(r),
		Usage: usageDrawings(r), Failures: failures(r), Setting: setting(r), Compat: newCompatView(r.Compat),
		Calls: newCallMap(r)}
	if leak, leaks := leakTestOf(r).Leak(); leaks && len(leak.Trials) > 0 {
		p.Usage = []drawing{leakDrawing(r, leak)}
		if places := placesTable(leak); len(places.Rows) > 0 {
			p.Document.Tables = slices.Insert(p.Document.Tables, 0, places)
		}
	}
	if measured := measuredBesideSLOs(r); measured != "" {
		p.Document.Why = slices.Insert(p.Document.Why, min(len(p.Document.Why), 1), measured)
	}
	for i, step := range p.Document.Next {
		switch {
		case step.Command == "" || r.Next != nil:
		case step.InCheckout:
			p.Document.Next[i].Command += "   # give the path of report.json, which is beside this page"
		default:
			p.Document.Next[i].Command += "   # in the folder of this page"
		}
	}
	if r.Check != nil {
		p.Versions = versionDrawings(r)
		p.Deciding, p.Unchanged = links(r, restsOn(r)...), "All trials ran at the current requests and limits: a check does not change them."
	}
	var data pageData
	if r.searches() {
		p.Chain, data.Chain = chain(r)
	}
	switch {
	case r.Envelope != nil:
		p.addEnvelope(r)
	case r.Capacity != nil:
		p.Capacity, p.Unchanged = true, "All rates were tested at the current requests and limits."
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
	return cmp.Or(r.File.Workload.Name, "Plimsoll")
}

// dateFormat is for instants in UTC.
const dateFormat = "2 January 2006, 15:04 UTC"

func subtitle(r Run) string {
	var parts []string
	if r.File.Workload.Kind != "" {
		parts = append(parts, fmt.Sprintf("%s workload", r.File.Workload.Kind))
	}
	switch n := cmp.Or(r.Goal.Pods, r.Goal.Replicas); {
	case r.work().several: // its table has the replicas
	case r.Envelope != nil:
	case n > 0:
		parts = append(parts, units.Count(n, "replica"))
	}
	if len(r.Trials) > 0 {
		parts = append(parts, extent(r))
	}
	if !r.Started.IsZero() {
		parts = append(parts, r.Started.UTC().Format(dateFormat))
	}
	return strings.Join(parts, " · ")
}

func tone(j trial.Judgement) string { return toneOf(j).String() }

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
	if slos := sloTexts(r); slos != "" {
		all = append(all, fact{"SLOs", slos, ""})
	}
	for _, s := range r.File.Scenarios {
		all = append(all, fact{"Scenario " + s.Name, fmt.Sprintf("%s, up to %s for %s", s.Kind, units.Rate(s.PeakRate()), units.Time(s.Duration())),
			"warm-up " + units.Time(s.Warmup)})
	}
	t := r.Goal.Tuning
	if t.MaxTrials > 0 && r.searches() {
		all = append(all, fact{"Budget", fmt.Sprintf("%d trials, %s", t.MaxTrials, units.Time(t.MaxTime)), fmt.Sprintf("start %s, %s", t.Start, t.QoS)})
	}
	if t.Prices.Core != 0 || t.Prices.GiB != 0 {
		all = append(all, priceFact(t.Prices))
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

// writePlainPage writes a page that has a document and no charts.
func writePlainPage(w io.Writer, title, subtitle string, d document.Document) error {
	return writePage(w, "plain.html", page{inlined: inline(), Title: title, Subtitle: subtitle, Document: d})
}

// writePage fills in the template of this name.
func writePage(w io.Writer, name string, data any) error {
	t, err := template.ParseFS(assets, "page/*.html")
	if err == nil {
		err = t.ExecuteTemplate(w, name, data)
	}
	if err != nil {
		return fmt.Errorf("render %s: %w", name, err)
	}
	return nil
}
