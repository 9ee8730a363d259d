package loadgen

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

// WriteText writes a summary of r for a terminal, at most 80 columns wide but for what a server replied. The error is w's.
func WriteText(w io.Writer, r Result) error {
	var b strings.Builder
	if r.Hits == 0 {
		b.WriteString("no requests were planned in the judged window: nothing was measured\n")
		for _, reason := range r.Invalid {
			fmt.Fprintf(&b, "%s\n", printable.Line(reason))
		}
	} else {
		writeRates(&b, r)
		writeTimes(&b, r)
		writeOutcomes(&b, r)
		writeKinds(&b, r)
		writeReplies(&b, r)
		writeReplicas(&b, r)
		writeValidity(&b, r)
	}
	if c := r.NewCookies; c != nil {
		replies := r.Outcomes[OK] + r.Outcomes[UnexpectedStatus] + r.Outcomes[UnexpectedBody]
		if text := scenarios.CookieWarning(c.Cookie, c.Replies, replies, c.SentBack); text != "" {
			fmt.Fprintf(&b, "note: %s\n", printable.Line(text))
		}
	}
	if r.LateLogin != "" {
		fmt.Fprintf(&b, "note: a log-in failed or was late: %s\n", printable.Line(r.LateLogin))
	}
	for _, note := range r.Notes {
		fmt.Fprintf(&b, "note: %s\n", printable.Line(note))
	}
	_, err := io.WriteString(w, b.String())
	return err
}

func writeRates(b *strings.Builder, r Result) {
	fmt.Fprintf(b, "%s requests planned in %s", formatCount(r.Hits), units.Time(r.Window))
	if r.Warmup > 0 {
		fmt.Fprintf(b, ", after %s of warm-up", units.Time(r.Warmup))
	}
	if !r.Complete {
		b.WriteString("; interrupted before the end")
	}
	b.WriteString("\n")
	if r.Command != "" {
		fmt.Fprintf(b, "%s sent %s requests/s, throughput %s\n", r.Command, formatRate(r.Achieved), formatRate(r.Throughput))
		return
	}
	if r.ClosedLoop {
		fmt.Fprintf(b, "closed loop: throughput %s requests/s\n", formatRate(r.Throughput))
		return
	}
	fmt.Fprintf(b, "offered %s requests/s, achieved %s, throughput %s", formatRate(r.Offered), formatRate(r.Achieved), formatRate(r.Throughput))
	if r.Offered > 0 {
		fmt.Fprintf(b, " (%s of offered)", units.Percent(r.Throughput/r.Offered))
	}
	fmt.Fprintf(b, "; at most %s in flight\n", formatCount(r.MaxInFlight))
}

func writeTimes(b *strings.Builder, r Result) {
	quantiles := []float64{0.5, 0.9, 0.95, 0.99, 0.999, 1}
	table := tabwriter.NewWriter(b, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprint(table, "\n\tp50\tp90\tp95\tp99\tp99.9\tmax\t\n")
	censored := false
	row := func(name string, d Distribution) {
		if d.Count() == 0 {
			return
		}
		fmt.Fprint(table, name, "\t")
		for _, q := range d.Quantiles(quantiles...) {
			fmt.Fprint(table, formatQuantile(q), "\t")
			censored = censored || q.AtLeast
		}
		fmt.Fprintln(table)
	}
	row("response", r.Response)
	row("service", r.Service)
	row("first byte", r.Wait)
	row("lag", r.Lag)
	table.Flush()
	if censored {
		fmt.Fprintf(b, "≥: %s requests were not answered as expected; they count as no answer within the timeout\n",
			formatCount(r.Response.Count()-r.Outcomes[OK]))
	}
}

func writeOutcomes(b *strings.Builder, r Result) {
	b.WriteString("\n")
	table := tabwriter.NewWriter(b, 0, 0, 2, ' ', 0)
	for i := range outcomeCount {
		name := i.outcome()
		n := r.Outcomes[name]
		if n == 0 {
			continue
		}
		fmt.Fprintf(table, "%s\t%s\t%s", strings.ReplaceAll(string(name), "_", " "), formatCount(n), units.Percent(float64(n)/float64(r.Hits)))
		if text := r.Errors[name]; text != "" {
			fmt.Fprintf(table, "\tfirst: %s", printable.Line(text))
		}
		fmt.Fprintln(table)
	}
	table.Flush()
}

func writeKinds(b *strings.Builder, r Result) {
	if len(r.Kinds) < 2 {
		return
	}
	b.WriteString("\n")
	table := tabwriter.NewWriter(b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "name\trequests\tok\tp50\tp99")
	for _, k := range r.Kinds {
		n := sumOf(k.Outcomes)
		if n == 0 {
			fmt.Fprintf(table, "%s\t0\n", printable.Line(k.Name))
			continue
		}
		p50, _ := k.Response.Quantile(0.5)
		p99, _ := k.Response.Quantile(0.99)
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\n", printable.Line(k.Name), formatCount(n), units.Percent(float64(k.Outcomes[OK])/float64(n)),
			formatQuantile(p50), formatQuantile(p99))
	}
	table.Flush()
}

// writeReplies has a line like "orders: 200 ×14,980, 503 ×20" for each kind of hit.
func writeReplies(b *strings.Builder, r Result) {
	b.WriteString("\n")
	for _, k := range r.Kinds {
		if text := scenarios.StatusCounts(k.Statuses); text != "" {
			fmt.Fprintf(b, "%s: %s\n", printable.Line(k.Name), text)
		}
		writeCounts(b, k)
		if len(r.Kinds) < 2 {
			return // the outcomes have its first errors
		}
		if k.Unexpected != nil {
			fmt.Fprintf(b, "  first unexpected reply: %s\n", printable.Line(k.Unexpected.String()))
		}
		if k.FirstError != "" {
			fmt.Fprintf(b, "  first error: %s\n", printable.Line(k.FirstError))
		}
	}
}

// writeCounts writes what the statuses of a kind do not show.
func writeCounts(b *strings.Builder, k KindResult) {
	if k.Redirected > 0 {
		fmt.Fprintf(b, "  %s redirected", formatCount(k.Redirected))
		if k.RedirectedTo != "" {
			fmt.Fprintf(b, ", the first to %s", printable.Line(k.RedirectedTo))
		}
		b.WriteString("\n")
	}
	if text := scenarios.ErrorPageCounts(k.ErrorPages); text != "" {
		fmt.Fprintf(b, "  %s\n", printable.Line(text))
	}
	if failed := failedIn([]KindResult{k}); failed > 0 && k.Visit != "" {
		fmt.Fprintf(b, "  the visit %s failed %s at this step\n", printable.Line(k.Visit), units.Count(failed, "time"))
	}
}

func writeReplicas(b *strings.Builder, r Result) {
	if len(r.ReplicaOK) < 2 {
		return
	}
	counts := lists.Map(r.ReplicaOK, formatCount)
	fmt.Fprintf(b, "\nok by replica: %s\n", strings.Join(counts, ", "))
}

func writeValidity(b *strings.Builder, r Result) {
	fmt.Fprintf(b, "\ngenerator: %s of CPU, %.2f cores", units.Time(r.Generator.CPU), r.Generator.Cores)
	if ended := sumOf(r.Outcomes); ended > 0 {
		fmt.Fprintf(b, ", %s a request", units.Time(r.Generator.CPU/time.Duration(ended)))
	}
	if r.Remote != nil {
		fmt.Fprintf(b, ", on %s", printable.Line(r.Remote.Place))
	}
	b.WriteString("\n")
	switch {
	case len(r.Invalid) > 0:
	case r.TooLittle != "":
		fmt.Fprintf(b, "too little load: %s\n", printable.Line(r.TooLittle))
		return
	case r.Command != "":
		b.WriteString("valid\n")
		return
	case r.ClosedLoop:
		b.WriteString("valid; but a closed loop sends less while the service stalls, so response times look better than they are\n")
		return
	default:
		b.WriteString("valid: the generator kept its schedule\n")
		return
	}
	b.WriteString("INVALID: this run says nothing about the service\n")
	for _, reason := range r.Invalid {
		fmt.Fprintf(b, "  %s\n", reason)
	}
}

func formatQuantile(q Quantile) string {
	if q.AtLeast {
		return "≥" + units.Time(q.Time)
	}
	return units.Time(q.Time)
}

func formatCount(n int64) string {
	digits := strconv.FormatInt(n, 10)
	for i := len(digits) - 3; i > 0 && digits[i-1] != '-'; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return digits
}

// formatRate writes tenths below 1000/s only.
func formatRate(x float64) string {
	if x < 999.95 {
		return strconv.FormatFloat(x, 'f', 1, 64)
	}
	return formatCount(int64(x + 0.5))
}
