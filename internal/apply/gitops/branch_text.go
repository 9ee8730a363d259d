package gitops

import (
	"errors"
	"fmt"
	"io"

	"github.com/plimsoll/plimsoll/internal/apply"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/reports"
)

const deployedElsewhere = "it has no manifest here, so another repository may deploy it"

// leftOut is the error of a workload that gets no new values.
type leftOut struct {
	// workload is for the terminal, and shortName for the pull request.
	workload, shortName string
	cause               error
}

func (l leftOut) Error() string { return fmt.Sprintf("%s is left as it was: %v", l.workload, l.cause) }

func (l leftOut) Unwrap() error { return l.cause }

// isFailure is false if the workload is left on purpose.
func (l leftOut) isFailure() bool { return !apply.IsLeft(l.cause) }

// forReviewers returns the cause without its details, and without the remedies, which are for the command line.
func (l leftOut) forReviewers() string {
	switch {
	case l.isFailure():
		return "it could not be edited: " + fault.Brief(l.cause)
	case render.IsAbsent(l):
		return deployedElsewhere
	}
	return fault.Brief(l.cause)
}

// leave lists a workload that gets no commit.
func (b *branch) leave(why error) {
	left, isOfWorkload := errors.AsType[leftOut](why)
	if !isOfWorkload {
		left = leftOut{shortName: "A result", cause: why}
	}
	b.left = append(b.left, left)
}

const whatToDo = "\n### What you can do\n\n" +
	"- **Merge it.** Each workload restarts. " +
	"A day later, `plimsoll verify -A` in this repository says what to undo.\n" +
	"- **Decline one workload** by reverting its commit on this branch. Its values then do not come again.\n" +
	"- **Close it** to decline all of them. Only a raise of memory comes again, because it prevents OOM kills.\n"

// describe writes the text of the pull request.
func (b *branch) describe(w io.Writer) error {
	text := reports.MarkdownList("Left as they were", b.leftTexts())
	if len(b.values) == 0 {
		_, err := io.WriteString(w, recordText+"\n"+text)
		return err
	}
	if err := reports.ProposalsPullRequest(w, b.values); err != nil {
		return err
	}
	_, err := io.WriteString(w, text+whatToDo)
	return err
}

// leftTexts returns each reason for leaving workloads out once, behind their names.
func (b *branch) leftTexts() []string {
	var causes []string
	workloads := map[string][]string{}
	for _, left := range b.left {
		cause := left.forReviewers()
		causes = lists.AppendNew(causes, cause)
		workloads[cause] = append(workloads[cause], left.shortName)
	}
	texts := lists.Map(causes, func(cause string) string { return firstNames(workloads[cause]) + ": " + cause })
	if len(b.minor) > 0 {
		texts = append(texts, firstNames(b.minor)+": "+b.whyMinor())
	}
	if b.waiting > 0 {
		const waits = "%s will follow, because one pull request changes %d at most"
		texts = append(texts, fmt.Sprintf(waits, units.Count(b.waiting, "more workload"), b.MaxChanges))
	}
	return texts
}

// firstNames joins ten names at most, and counts the others.
func firstNames(names []string) string { return units.FirstOf(names, 10) }
