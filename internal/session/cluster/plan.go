package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/kubernetes/preflight"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production/traffic"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

// confirm shows the plan and asks for agreement. It returns ErrDryRun after a dry run.
func (i inspection) confirm(ctx context.Context) (kube.Plan, error) {
	plan, err := i.plan(ctx)
	if err != nil {
		return plan, err
	}
	return plan, i.agree(ctx, plan, plan.Sharing.Needs(), i.subject.planText(plan, i.estimate(plan), i.missing))
}

// plan is what the first trial will change. The error says why the run may not do that.
func (i inspection) plan(ctx context.Context) (kube.Plan, error) {
	if err := i.checkWorker(); err != nil {
		return kube.Plan{}, err
	}
	goal, first := i.goal, i.goal.Before
	if i.Trials.Search {
		first = tuner.Decide(goal, nil).Settings
	} else {
		goal.Limits = nil
	}
	plan, err := i.workload.Plan(ctx, goal, first, i.DryRun)
	if err != nil {
		return plan, err
	}
	plan.Sharing = i.boundary.Sharing
	return plan, errors.Join(i.refusal(plan), i.unaccepted(i.workload.Original().String(), plan.Sharing))
}

// agree shows the plan, and asks for agreement. needs are the words of --allow that a yes accepts.
func (i inspection) agree(ctx context.Context, plan kube.Plan, needs []string, text *planLines) error {
	isAgreed := i.Again && len(needs) == 0 // a deploy may have brought another host
	if i.Trials.Search {
		text.repeats(i.workload.File())
		if !i.Live {
			text.stall(i.workload.File(), i.goal.MakesStalls)
		}
	}
	i.planSecondCopy(ctx, text, plan)
	if i.execs() {
		text.line("runs", runsCat)
	}
	if i.makesPods() {
		i.planImage(text)
	}
	text.line("cluster", "%s", printable.Line(i.Name()))
	if i.DryRun { // which is for those who want to know all
		i.Tell.Notice(text.short.String() + text.details.String())
	} else if i.Planned || isAgreed {
		i.Tell.Detail(text.short.String() + text.details.String())
	} else if i.Tell.Notice(text.short.String()); text.details.Len() > 0 {
		i.Tell.Detail(text.details.String())
	}
	switch {
	case i.DryRun:
		return ErrDryRun
	case !isAgreed:
		if err := allow.Ask(ctx, i.Confirm, needs); err != nil {
			return err
		}
	}
	if !i.makesPods() {
		return nil
	}
	return i.loadImage(ctx)
}

// planLines are a word each, and what it is about. The user has to read the short ones before agreeing.
type planLines struct {
	short, details strings.Builder
	// byWord has the short lines. One without a word belongs to the last word.
	byWord   map[string][]string
	lastWord string
}

const planFormat = "  %-8s %s\n"

const runsCat = "cat in the live Pods, to read their memory peak and their heap; --exec=false turns that off"

func (b *planLines) line(word, format string, args ...any) {
	line := PlanLine(word, fmt.Sprintf(format, args...))
	b.short.WriteString(line + "\n")
	if b.byWord == nil {
		b.byWord = map[string][]string{}
	}
	b.lastWord = cmp.Or(word, b.lastWord)
	b.byWord[b.lastWord] = append(b.byWord[b.lastWord], line)
}

// lines adds a line for each text, with the word before the first. The texts may come from the user's objects.
func (b *planLines) lines(word string, texts []string) {
	for _, text := range texts {
		b.line(word, "%s", printable.Line(text))
		word = ""
	}
}

func (b *planLines) detail(word, format string, args ...any) {
	fmt.Fprintf(&b.details, planFormat, word, fmt.Sprintf(format, args...))
}

func (b *planLines) lack(missing []preflight.Missing) {
	for _, m := range missing {
		if m.Fix == "" {
			b.detail("unknown", "%s", printable.Line(m.What))
			continue
		}
		b.line("missing", "%s", printable.Line(m.What))
		b.line("", "  %s", printable.Line(m.Fix))
	}
}

// sends names the load, and the most that the dependencies may get.
func (b *planLines) sends(file scenarios.File, estimate Estimate) {
	text := sent(file)
	if estimate.Bursts {
		text += "; briefly up to " + units.Rate(max(trial.BurstFactor, trial.MostAbovePeak)*file.PeakRate())
	}
	if most := file.Tuning.Check.MaxSpeedup; estimate.TestsLeaks && most > 1 {
		text += fmt.Sprintf("; then up to %d times as much, to age it and to find leaks", most)
	} else if estimate.TestsLeaks && most == 0 {
		text += fmt.Sprintf("; to age it and to find leaks, up to %d times as much if the copy shares nothing",
			trial.MostSpeedup)
	}
	b.line("sends", "%s", text)
	if file.Traffic.Learned {
		for _, line := range traffic.Listed(file.Traffic.Hits) {
			b.line("", "%s", line)
		}
	}
	if headers := HeadersText(file.Traffic); headers != "" {
		b.line("", "%s", headers)
	}
}

// HeadersText names the host and the secret headers of the requests; empty if they have neither.
func HeadersText(t scenarios.Traffic) string {
	var all []string
	for _, hit := range t.Hits {
		for _, h := range hit.Headers {
			if h.Marked {
				all = lists.AppendNew(all, "the secret header "+h.Name)
			} else if strings.EqualFold(h.Name, "Host") {
				all = lists.AppendNew(all, "the host name "+h.Value.Reveal())
			}
		}
	}
	if len(all) == 0 {
		return ""
	}
	return printable.Line("with " + strings.Join(all, ", and "))
}

// repeats names the rare requests that a search sends again, and those that the file would have to allow.
func (b *planLines) repeats(file scenarios.File) {
	names := func(hits []scenarios.Hit) string {
		return printable.Line(strings.Join(lists.Map(hits, scenarios.Hit.Route), ", "))
	}
	repeated, spared := runner.RareHits(file)
	word := "repeats"
	if len(repeated) > 0 {
		b.line(word, "each rare request %d times after each trial, %d at once: %s",
			loadgen.VolleyRounds*loadgen.VolleyAtOnce, loadgen.VolleyAtOnce, names(repeated))
		b.line("", "\"traffic.repeat_rare: none\" in the scenario file turns that off")
		word = ""
	}
	if len(spared) > 0 {
		b.line(word, "no write, so the memory limit may not cover these rare requests: %s", names(spared))
		b.line("", "\"traffic.repeat_rare: all\" repeats them too, with any log-in, setup and teardown")
	}
}

// stall says that a search makes the dependencies hang, if it does.
func (b *planLines) stall(file scenarios.File, makesStalls bool) {
	if text := StallText(file); makesStalls && text != "" {
		b.line("stalls", "%s", text)
	}
}

// StallText returns the line about a stall for the plan of a search on a copy, or "" if the file asks for no stall.
func StallText(file scenarios.File) string {
	goal := trial.NewGoal(file)
	goal.MakesStalls = true
	if goal.StallLength() == 0 {
		return ""
	}
	return fmt.Sprintf("the copy's dependencies for %s, once or a few times; only the copy notices. "+
		"Each then gets up to %d connections, or as many as before; --stall 0s turns that off",
		units.Time(goal.StallLength()), goal.PileUpRequests())
}

// alerts says what monitoring sees of a copy, whose trials fail on purpose.
func (b *planLines) alerts(plan kube.Plan) {
	_, name, _ := strings.Cut(plan.Copy, "/")
	b.line("alerts", "may see its restarts, throttling and logs: silence pod=~\"%s-.*\"", name)
	b.monitoring(plan)
}

// monitoring warns if the copy may be taken for a live Pod.
func (b *planLines) monitoring(plan kube.Plan) {
	switch {
	case plan.Monitored:
		b.line("WARNING", "an SLO is a query, so the copy is scraped like a live Pod: exclude it from alerts and autoscalers")
	case len(plan.SharedNames) > 0:
		b.line("WARNING", "the copy keeps %s for a policy or your patch: exclude it from alerts and autoscalers that group by that label",
			strings.Join(plan.SharedNames, ", "))
	}
}

func copyPlan(
	t deployed.Target, plan kube.Plan, file scenarios.File, estimate Estimate, missing []preflight.Missing,
	expires bool,
) *planLines {
	b := &planLines{}
	b.headline(t, plan)
	pods := "one Pod"
	if estimate.Pods > 1 {
		pods = fmt.Sprintf("up to %d Pods", estimate.Pods)
	}
	if plan.Consumer == "" || plan.Worker {
		pods += ", no live traffic"
	}
	b.line("creates", "%s (%s) and Pods for the load; deleted at the end", plan.Copy, pods)
	b.version(plan.Version)
	b.detail("adds", "empty volumes to the copy, and a sidecar or a Pod that reads its metrics")
	if plan.CopyService != "" {
		b.detail("", "Service %s, through which the copy gets the load", plan.CopyService)
	}
	if expires {
		b.detail("", "a Job without Pods, whose deadline makes the cluster remove all this if the run dies")
	}
	b.sends(file, estimate)
	b.assumed(file)
	if estimate.Dependencies != "" && len(file.Traffic.Assumed) > 0 { // both have a line, and a plan has nine
		b.detail("expects", "%s", sloText(file.SLOs))
	} else {
		b.line("expects", "%s", sloText(file.SLOs))
	}
	if isPatched(file) {
		b.line("patches", "the copy's Pod as workload.copy_patch says")
		for _, text := range plan.Patched {
			b.line("", "  %s", printable.Line(text))
		}
	}
	b.shares(plan)
	if q := file.Traffic.Queue; q != nil && q.Framework == scenarios.Sidekiq && !plan.Sharing.IsFenced() {
		b.line("", "so a gem such as sidekiq-cron starts each periodic job a second time, unless the patch turns it off")
	}
	if estimate.Dependencies != "" && !plan.Sharing.SharesNothing() {
		b.line("", "%s", estimate.Dependencies)
	}
	b.hosts(plan)
	b.consent(plan.Sharing)
	b.lines("lacks", plan.Lacks)
	b.alerts(plan)
	b.line("takes", "%s", estimate)
	b.lack(missing)
	if plan.Unseen != "" {
		b.detail("unknown", "whether %s treat the copy, which has other labels, like the live Pods: you may not list them", plan.Unseen)
	}
	if plan.Forwards != "" {
		b.line("WARNING", "%s", plan.Forwards)
	}
	b.risks(t, plan)
	return b
}

// risks warns of what may keep the copy of t from being isolated.
func (b *planLines) risks(t deployed.Target, plan kube.Plan) {
	for _, policy := range plan.Policies {
		b.line("WARNING", "%s", policy)
	}
	if len(plan.Policies) > 0 {
		b.line("", "the copy has the label plimsoll.dev/copy; a policy can name it by that (docs/safety.md)")
	}
	for _, r := range risksOf(plan, len(plan.Services) > 0) {
		b.line("WARNING", "%s: %s: %s", t, r.why, r.remedy)
	}
	if plan.Worker && len(plan.Unread) > 0 {
		b.line("unknown", "what is in %s: it is missing, or you may not read it", strings.Join(plan.Unread, ", "))
	}
	if plan.Broker != "" && !plan.Sharing.SharesNothing() && (plan.Worker || plan.Consumer == "") {
		b.line("WARNING", "%s: %s. If it reads a queue there, the copy takes real messages", t, printable.Line(plan.Broker))
	}
}

func (b *planLines) assumed(file scenarios.File) {
	if assumed := file.Traffic.Assumed; len(assumed) > 0 && file.Traffic.Queue != nil {
		b.line("", "the rate is assumed. To test real traffic, give --rate")
	} else if len(assumed) > 0 {
		b.line("", "the %s assumed. To test real traffic, give --path and --rate",
			map[bool]string{true: strings.Join(assumed, " and ") + " are", false: strings.Join(assumed, "") + " is"}[len(assumed) > 1])
	}
}

// EnginePlan is that of a run in a container engine, in the same shape as the plans for a cluster.
func EnginePlan(host string, rows [][3]string, file scenarios.File, search bool, warnings []string) string {
	b := &planLines{}
	fmt.Fprintf(&b.short, "plimsoll tests containers of its own in the engine at %s, and removes them\n", host)
	for _, row := range rows { // a word, names, and a remark on them
		if row[1] != "" {
			b.line(row[0], "%s", printable.Line(row[1])+row[2])
		}
	}
	b.sends(file, Estimate{})
	b.assumed(file)
	if search {
		b.repeats(file)
	}
	b.line("expects", "%s", sloText(file.SLOs))
	for _, text := range warnings {
		b.line("WARNING", "%s", printable.Line(text))
	}
	return b.short.String()
}

// sent is one Pod's share of the load, e.g. "GET /healthz at 50/s".
func sent(file scenarios.File) string {
	if file.Traffic.Queue != nil {
		return sentMessages(file)
	}
	names := lists.Map(file.Traffic.Hits, func(h scenarios.Hit) string { return printable.Line(h.Route()) })
	if file.Traffic.Learned { // each gets a line of its own
		names = []string{"these requests of the live Pods"}
	} else if command := file.Traffic.Command; len(command) > 0 { // its arguments may hold secrets
		names = []string{"the requests of " + printable.Line(command[0])}
	}
	text := fmt.Sprintf("%s, at up to %s/s", strings.Join(names, ", "), units.Number(file.PeakRate()))
	return text
}

func sloText(all []scenarios.SLO) string {
	if len(all) == 0 {
		return "no more errors than with generous limits, and replies that are not significantly slower; or give --slo"
	}
	return strings.Join(lists.Map(all, func(s scenarios.SLO) string { return s.Text }), ", ")
}
