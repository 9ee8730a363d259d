package preflight

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/lists"
)

type Question struct {
	Namespace      string
	Needed         []Mode // what other modes lack does not block the run
	Resource, Name string // e.g. deployments, web; empty: every workload
	CopyLease      string // Name is a copy, with this Lease; empty: it is the workload itself
	LoadNamespace  string // empty: Namespace
	ReaderAccount  string // the ServiceAccount of the reader's Pod
	Now            time.Time
}

// SetObject narrows the question to an object such as deploy/web, if the cluster knows that kind.
func (q *Question) SetObject(client *kubernetes.Client, object string) {
	if kind, name, named := strings.Cut(object, "/"); named {
		if resource, err := client.Mapper.ResourceFor(schema.GroupVersionResource{Resource: kind}); err == nil {
			q.Resource, q.Name = resource.Resource, name
		}
	}
}

type Report struct {
	Server    string    `json:"server_version"`
	Needed    []Mode    `json:"modes_needed"`
	Access    []Access  `json:"access"`
	Nodes     []Node    `json:"nodes"`
	Sources   []Source  `json:"metric_sources"`      // the best first
	Untunable []string  `json:"untunable,omitempty"` // why the workload itself can't be tuned
	Uncopied  string    `json:"uncopied,omitempty"`  // why no copy of it can
	Bounds    []string  `json:"namespace_bounds"`    // quotas and LimitRanges
	Acting    []string  `json:"acting_on_it"`        // autoscalers, GitOps, webhooks
	Unknown   []string  `json:"unknown,omitempty"`   // what could not be read, and why
	Refused   []Refusal `json:"pods_refused,omitempty"`
	// Adaptation is nil if no Pod is refused, or if nothing was found that helps.
	Adaptation *Adaptation `json:"pods_accepted_with,omitempty"`
}

// Adaptation has made the cluster accept the refused Pods in a dry run. Either part may be empty.
type Adaptation struct {
	// PodTemplate is a whole file for --pod-template.
	PodTemplate string `json:"pod_template,omitempty"`
	// Repository is an allowed place for Plimsoll's image.
	Repository string `json:"image_repository,omitempty"`
}

// Refusal is what the cluster has against a Pod that a run makes.
type Refusal struct {
	Mode Mode   `json:"mode"`
	Why  string `json:"why"`
}

// Missing is what the result will lack, or what blocks the run.
type Missing struct {
	What   string `json:"what"`
	Mode   Mode   `json:"mode"`
	Fix    string `json:"fix"` // the missing RBAC rule, or what else to do
	Blocks bool   `json:"blocks"`
	// Unknown is what this user may not read, such as "nodes", if a run on a copy lacks no more than that.
	Unknown string `json:"-"`
	// CleanUp: without it, the cluster does not remove the copy of a run that was killed.
	CleanUp bool `json:"-"`
}

// Run returns an error if the cluster does not answer. Other gaps are in the Report.
func Run(ctx context.Context, c *kubernetes.Client, q Question) (Report, error) {
	version, err := c.Discovery.ServerVersion()
	if err != nil {
		return Report{}, fmt.Errorf("the cluster does not answer: %w", err)
	}
	r := Report{Server: version.GitVersion, Needed: q.Needed}
	groups, err := apiGroups(c.Discovery)
	if err != nil {
		r.Unknown = append(r.Unknown, err.Error())
	}
	for _, m := range Modes() {
		namespace := q.Namespace
		if m == Load && q.LoadNamespace != "" {
			namespace = q.LoadNamespace
		}
		r.Access = append(r.Access, ask(ctx, c, about(forCopy(m, q), q), m, namespace, groups)...)
	}
	r.readNodes(ctx, c)
	r.Sources = append(r.Sources, r.sidecarSource(), readerSource(ctx, c, q, r.granted(Reader, false)), metricsServer(ctx, c, q, groups))
	return r, nil
}

// granted ignores optional rules unless optional is true.
func (r Report) granted(m Mode, optional bool) bool {
	return !slices.ContainsFunc(r.Access, func(a Access) bool {
		return a.Mode == m && (a.Required || optional) && !a.Absent && !a.Granted()
	})
}

// Missing has the gaps that block the run first.
func (r Report) Missing() []Missing {
	var all []Missing
	needs := func(m Mode) bool { return slices.Contains(r.Needed, m) }
	if needs(Tune) {
		all = r.tunable()
	}
	for _, x := range r.Refused {
		all = append(all, Missing{What: fmt.Sprintf("a Pod that the cluster accepts (%s)", x.Mode), Mode: x.Mode,
			Fix:    strings.TrimSpace(x.Why) + "\n--pod-template FILE gives the Pods what is asked for",
			Blocks: needs(x.Mode)})
	}
	for _, a := range r.Access {
		switch {
		case a.Granted() || a.Absent || a.Seldom || a.Mode == Proxy && !needs(Proxy):
		case a.Unknown != "":
			all = append(all, Missing{What: "whether this is allowed: " + a.Rule, Mode: a.Mode, Fix: a.Unknown})
		case needs(a.Mode) && (a.Required || a.Mode == Proxy):
			all = append(all, Missing{What: a.Gives, Mode: a.Mode, Fix: a.fix(), Blocks: true})
		default:
			all = append(all, Missing{What: fmt.Sprintf("%s (%s)", a.Gives, a.Mode), Mode: a.Mode, Fix: a.fix(), Unknown: a.shows, CleanUp: a.cleanUp})
		}
	}
	for _, s := range r.Sources {
		if !s.Answers && s.Lacks != "" {
			all = append(all, Missing{What: s.Lacks, Mode: s.Mode, Fix: s.Fix, Unknown: s.unknown})
		}
	}
	blocking := lists.Filter(all, func(m Missing) bool { return m.Blocks })
	return append(blocking, lists.Filter(all, func(m Missing) bool { return !m.Blocks })...)
}

// tunable says why the workload or a copy of it can't be tuned. That blocks a run only if neither is left.
func (r Report) tunable() (all []Missing) {
	for _, why := range r.Untunable {
		all = append(all, Missing{What: "trials of the workload itself (--live)", Mode: Tune, Fix: why, Blocks: r.Uncopied != ""})
	}
	onlyCopies := len(r.Untunable) > 0 || slices.Contains(r.Needed, Copy)
	if r.Uncopied != "" {
		all = append(all, Missing{What: "trials of a copy", Mode: Tune, Fix: r.Uncopied, Blocks: onlyCopies})
	}
	return all
}

// Answers is true if the source of m does.
func (r Report) Answers(m Mode) bool {
	return slices.ContainsFunc(r.Sources, func(s Source) bool { return s.Mode == m && s.Answers })
}

// Lacking says why the source of m does not answer, and what to do; "" if it does.
func (r Report) Lacking(m Mode) string {
	for _, s := range r.Sources {
		if s.Mode == m && !s.Answers {
			return s.Detail + ": " + s.Fix
		}
	}
	return ""
}

func (a Access) fix() string {
	return fmt.Sprintf("%s   (ClusterRole plimsoll-%s of deploy/rbac.yaml)", a.Missing, a.Mode)
}

// Ready is true if nothing blocks the run.
func (r Report) Ready() bool {
	return !slices.ContainsFunc(r.Missing(), func(m Missing) bool { return m.Blocks })
}
