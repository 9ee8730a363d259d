// Package document holds a result as people read it, and draws it for a terminal, as Markdown and as HTML. Each kind of result builds one
// Document. Any text in it may come from outside: every format makes it harmless.
package document

// Document has the same parts for every result, in the order of its fields. Empty parts are not drawn.
type Document struct {
	// Banner is what the reader must see before all else.
	Banner string
	// Subject names the workload where nothing else does, as in a comment on a pull request.
	Subject string
	// Verdict is the answer in one line, with all that weakens it. Its Tone is Good, Bad or Doubt.
	Verdict string
	Tone    Role
	// Extent is like "8 trials in 6 min".
	Extent string
	// Why has the sentences that the verdict rests on.
	Why    []string
	Tables []Table
	// Pods says how many Pods the values need. Brief never shortens it.
	Pods []string
	// Facts are the money, and then what else the reader must know.
	Facts []string
	// Safety says what the values withstand. Brief never shortens it.
	Safety []string
	// Warnings are only for what the reader should act on. Each says how.
	Warnings []Warning
	Next     []Step
	// Details are folded in Markdown. A terminal gets them on request.
	Details []Section
}

// Warning is a problem, and what to do about it.
type Warning struct {
	Level Level
	Text  string
	// More are further lines, such as the remedy.
	More []string
}

// Level is the word before a warning.
type Level string

// From the worst.
const (
	Error Level = "error"
	Warn  Level = "warning"
	Info  Level = "info"
)

// Warn adds a warning for each text.
func (d *Document) Warn(texts ...string) {
	for _, text := range texts {
		d.Warnings = append(d.Warnings, Warning{Level: Warn, Text: text})
	}
}

// Step is what to do next: a command and what it does, or advice without a command.
type Step struct {
	Command, Text string
	// InCheckout is true if the command has to run in the folder of the manifests.
	InCheckout bool
}

// Section is one part of the details.
type Section struct {
	Title    string
	Lines    []string
	Warnings []Warning
	Tables   []Table
	Code     []Code
}

// Code is YAML or a command, ready to copy.
type Code struct{ Label, Text string }

// Detail adds a section, unless it is empty.
func (d *Document) Detail(s Section) {
	if s.Tables = withRows(s.Tables); len(s.Lines)+len(s.Warnings)+len(s.Tables)+len(s.Code) > 0 {
		d.Details = append(d.Details, s)
	}
}

// Role says what text means, so that a format can colour it.
type Role int

// The roles.
const (
	Good   Role = iota // passed, recommended
	Bad                // failed
	Doubt              // inconclusive, simulated, warnings
	Strong             // headlines
	Faint              // what may be skipped
)

// String is the name of the role in style sheets.
func (r Role) String() string {
	return map[Role]string{Good: "good", Bad: "bad", Doubt: "doubt", Strong: "strong", Faint: "faint"}[r]
}

func (l Level) role() Role { return map[Level]Role{Error: Bad, Warn: Doubt, Info: Faint}[l] }
