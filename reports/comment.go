package reports

import (
	"io"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/trial"
)

const (
	// commentWords is the most that a comment has beside its diff. It leaves room for the link to the report.
	commentWords = 145
	// causeWords is the most that one cause or one note takes of them.
	causeWords = 32
	// commentRows is the most that the table of a comment has.
	commentRows = 5
)

// Comment writes the result of a check for a pull request: the verdict, one table and the diff to commit. The result of
// any other command is written as Markdown does.
func Comment(w io.Writer, r Run) error {
	if r.Check == nil {
		return Markdown(w, r)
	}
	change := changeOf(r)
	parts := []string{"## " + document.Escape(firstLine(r)) + "\n"}
	if r.Simulated {
		parts = append(parts, "> **"+document.Escape(simulatedText)+"**\n")
	}
	lines := []string{whatWasCompared(r), routesLine(r), leakLine(r)}
	if r.Check.FailsBy(baseline.Growth) { // the place comes first
		lines = []string{lines[2], lines[0], lines[1]}
	}
	for _, line := range lines {
		if line != "" {
			parts = append(parts, document.Escape(line)+"\n")
		}
	}
	if table := commentTable(r); len(table.Rows) > 0 {
		parts = append(parts, table.Markdown())
	}
	if change.OutsideFence != "" { // it is never cut, because it ends with the flag that helps
		parts = append(parts, document.Escape(sentence(change.OutsideFence))+"\n")
	}
	var end string
	if change.Diff != "" {
		end = "It has passed with these values. Commit them:\n"
	}
	for _, note := range commentNotes(r) {
		if note = document.Escape(note) + "\n"; wordsIn(append(parts, note, end)...) <= commentWords {
			parts = append(parts, note)
		}
	}
	if change.Diff != "" {
		parts = append(parts, end, document.Verbatim("diff", change.Diff))
	}
	return write(w, strings.Join(parts, "\n"))
}

// CommentOnError writes the comment for a check that has ended with this message before its first trial.
func CommentOnError(w io.Writer, message string) error {
	const firstLines, lastLines = 2, 25 // the first say how a container has ended, and its log follows them
	first, rest, _ := strings.Cut(strings.TrimSpace(message), "\n")
	text := "## The load test could not begin: " + document.Escape(firstWords(first, 2*causeWords)) + "\n"
	lines := strings.Split(rest, "\n")
	if len(lines) > firstLines+lastLines {
		lines = slices.Replace(lines, firstLines, len(lines)-lastLines, "  …")
	}
	if rest != "" {
		text += "\n" + document.Verbatim("text", strings.Join(lines, "\n")+"\n")
	}
	return write(w, text)
}

// firstLine returns the verdict of a check, with its cause unless the check has passed.
func firstLine(r Run) string {
	if r.Check.Judgement == trial.Pass || r.Check.FailsBy(baseline.Regression) || isNamedLeak(r) {
		return headline(r)
	}
	return headline(r) + ": " + firstWords(r.Check.ShortWhy(r.Trials), causeWords)
}

// commentNotes returns the sentences that follow the table, the most important first.
func commentNotes(r Run) (notes []string) {
	add := func(before, text string) {
		if words := len(strings.Fields(text)); words > causeWords {
			notes = append(notes, before+firstWords(text, causeWords))
		} else if words > 0 {
			notes = append(notes, before+firstWords(text, causeWords)+".")
		}
	}
	first := func(matches func(baseline.Finding) bool) string {
		f, _ := lists.Find(r.Check.Findings, matches)
		return f.Text
	}
	change := changeOf(r)
	add("The base version was not compared: ", change.WhyNotBranch)
	add("The base version could not be measured: ", change.WhyAlone)
	add("This pull request changes its own test: ", units.FirstOf(change.ChangedKeys, 5))
	if r.Check.FailsBy(baseline.Growth) {
		notes = append(notes, leakAdvice)
	}
	add("No values were found: ", change.WhyNoDiff)
	add("Both versions have this risk: ", first(func(f baseline.Finding) bool { return f.Shared }))
	add("Watch this: ", first(func(f baseline.Finding) bool {
		return f.Rule == baseline.Growth && !f.Error && !f.Shared
	}))
	return notes
}

// commentTable returns the main figures of both versions, or of the tested version if it was judged alone.
func commentTable(r Run) document.Table {
	all := r.Check.Differences
	isCompared := len(all) > 0
	if used := changeOf(r).MemoryBefore; used > 0 && !isCompared { // the load has ended too early for other figures
		row := []string{"memory", units.Memory(used), "ran out"}
		return document.Table{Head: []string{"", "Before", "After"}, Rows: [][]string{row}, Amounts: true}
	}
	if !isCompared {
		all = baseline.Figures(r.Trials)
	}
	t := document.Table{Head: []string{"", "Before", "After", "Change"}, Amounts: true}
	if !isCompared {
		t.Head = []string{"", "This version"}
	}
	add := func(name, before, after, change string) {
		if isCompared {
			t.Add(clean(name), before, after, change)
		} else {
			t.Add(clean(name), after)
		}
	}
	for _, d := range shownInComment(r, all) {
		before, after := d.Means()
		change := "within the noise"
		if d.Worse {
			change = signedSize(d)
		} else if d.Better {
			change = differenceChange(d)
		}
		add(rowName(r, d.Figure), before, after, change)
	}
	return t
}

// shownInComment returns the response times, the usage of the main container, and what else has got worse. Beside a
// leak, the memory of the short soak counts only if it is worse, because "within the noise" would contradict that leak.
func shownInComment(r Run, all []baseline.Difference) []baseline.Difference {
	isUsual := func(d baseline.Difference) bool {
		if d.Metric == baseline.WorkingSet && isNamedLeak(r) {
			return false
		}
		return (d.Main() || d.Metric == baseline.P50) && (d.Container == "" || d.Container == mainContainer(r))
	}
	usual := slices.DeleteFunc(slices.Clone(all), func(d baseline.Difference) bool { return !isUsual(d) })
	worse := slices.DeleteFunc(slices.Clone(all), func(d baseline.Difference) bool { return isUsual(d) || !d.Worse })
	shown := slices.Concat(usual, worse)
	return shown[:min(len(shown), commentRows)]
}

// mainContainer returns the container that the first finding blames, or else the first that is tuned.
func mainContainer(r Run) string {
	if c := r.Check; c != nil && len(c.Findings) > 0 && c.Findings[0].Error && c.Findings[0].Container != "" {
		return c.Findings[0].Container
	}
	if len(r.Goal.Limits) == 0 {
		return ""
	}
	return r.Goal.Limits[0].Container
}

// rowName returns the name of a figure, with its container only if the Pod has several.
func rowName(r Run, f baseline.Figure) string {
	if len(r.Goal.Before) == 1 {
		f.Container = ""
	}
	if f.Metric == baseline.WorkingSet {
		f.Metric = "memory"
	}
	return f.Name()
}

// firstWords returns text in one line, without its last full stop, and cut after so many words.
func firstWords(text string, most int) string {
	words := strings.Fields(text)
	if len(words) > most {
		return strings.Join(words[:most], " ") + " …"
	}
	return strings.TrimSuffix(strings.Join(words, " "), ".")
}

// wordsIn returns the number of words in parts of Markdown. The lines of a table are not words.
func wordsIn(parts ...string) int {
	return len(strings.Fields(strings.ReplaceAll(strings.Join(parts, " "), "|", " ")))
}
