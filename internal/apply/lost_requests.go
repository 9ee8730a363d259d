package apply

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/trial"
)

// preStopSeconds is how long an old Pod should go on serving while the proxies learn that it ends.
const preStopSeconds = 10

// checkRollout warns if the rollout of the new values will stop all Pods, or lose requests. A warning has the lines
// that prevent that, one to a line of text. They change how the workload runs, so only its owners add them.
func (f *Fit) checkRollout(r Result, w autoscaling.Workload, now trial.Settings) {
	isOff := w.Replicas != nil && *w.Replicas == 0
	if isOff || r.Target.Ends() || !r.replacesPods(now) {
		return
	}
	h := w.Handover
	if h.StopsAll {
		f.Warn("the rollout stops all Pods before a new one is Ready, so choose a quiet time. "+
			"If two Pods can run at once, this prevents that in later rollouts:\n- in spec: %s", rollingUpdateOf(w))
	}
	if !r.getsRequests(w) {
		return
	}
	var causes, lines []string
	if !slices.ContainsFunc(h.Servers, func(s autoscaling.Server) bool { return s.HasProbe }) {
		causes = append(causes, "new Pods get requests before they listen")
		port := cmp.Or(h.Servers[0].Port, r.Report.File.Workload.Port)
		lines = append(lines, fmt.Sprintf("- %s: readinessProbe: {tcpSocket: {port: %d}}", place(w, h.Servers[0]),
			port))
	}
	if hooks := preStopLines(w); len(hooks) > 0 {
		causes = append(causes, "old Pods still get requests while they stop")
		lines = append(lines, hooks...)
	}
	if len(causes) > 0 {
		f.Warn("the rollout may lose requests, so choose a quiet time: %s. "+
			"These lines prevent that in later rollouts:\n%s", strings.Join(causes, "; "), strings.Join(lines, "\n"))
	}
}

// rollingUpdateOf returns the fields with which a workload keeps a Ready Pod during a rollout.
func rollingUpdateOf(w autoscaling.Workload) string {
	const oneByOne = "updateStrategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 1}}"
	switch w.Kind {
	case "StatefulSet":
		return "replicas: 2 or more, and " + oneByOne
	case "DaemonSet":
		return oneByOne
	case "Rollout":
		return "strategy: {canary: {maxUnavailable: 0, maxSurge: 1}}"
	}
	return "strategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 0, maxSurge: 1}}"
}

// preStopLines returns the hooks that the servers of a workload lack, and the grace period that the hooks need.
func preStopLines(w autoscaling.Workload) (lines []string) {
	for _, s := range w.Handover.Servers {
		if !s.HasPreStop {
			const hook = "- %s: lifecycle: {preStop: {sleep: {seconds: %d}}}"
			lines = append(lines, fmt.Sprintf(hook, place(w, s), preStopSeconds))
		}
	}
	if grace := w.Handover.GraceSeconds; len(lines) > 0 && grace < 2*preStopSeconds {
		const period = "- in the Pod's spec: terminationGracePeriodSeconds: %d"
		lines = append(lines, fmt.Sprintf(period, grace+preStopSeconds))
	}
	return lines
}

// place names a container only if the Pod has several, so that a pull request lists most workloads under one warning.
func place(w autoscaling.Workload, s autoscaling.Server) string {
	if len(w.Containers) == 1 {
		return "in the container"
	}
	return "in container " + s.Container
}

// replacesPods reports whether the result changes a request or limit that the containers have now.
func (r Result) replacesPods(now trial.Settings) bool {
	return slices.ContainsFunc(r.Report.Goal.Limits, func(l trial.Searched) bool {
		return now.Request(l.Limit) != r.Settings.Request(l.Limit) || now.Limit(l.Limit) != r.Settings.Limit(l.Limit)
	})
}

// getsRequests reports whether Pods of the workload serve: a test has sent them requests, or they have a port.
func (r Result) getsRequests(w autoscaling.Workload) bool {
	if r.Report.File.Traffic.Queue != nil || len(w.Handover.Servers) == 0 {
		return false
	}
	return w.Handover.Servers[0].Port > 0 || (r.Untested() == nil && r.Report.File.Workload.Port > 0)
}
