package preflight

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	authorization "k8s.io/api/authorization/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/discovery"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// Access is a rule and whether it is granted.
type Access struct {
	Mode      Mode     `json:"mode"`
	Namespace string   `json:"namespace,omitempty"` // empty for rules of the whole cluster
	Rule      string   `json:"rule"`                // as in a Role
	Gives     string   `json:"gives"`               // what the result lacks without it
	Required  bool     `json:"required"`            // the mode does not work without it
	Denied    []string `json:"denied,omitempty"`    // as "verb resource"
	Missing   string   `json:"missing_rule,omitempty"`
	Unknown   string   `json:"unknown,omitempty"` // why the cluster could not be asked
	Absent    bool     `json:"absent,omitempty"`  // the cluster has no such API to grant
	Seldom    bool     `json:"seldom,omitempty"`  // only some failures need it
	shows     string
	cleanUp   bool
}

func (a Access) Granted() bool { return len(a.Denied) == 0 && a.Unknown == "" }

var workloads = []string{"deployments", "statefulsets", "daemonsets", "rollouts"}

// about narrows rules to the workload: a role need not grant other kinds, and may name only this one in resourceNames.
func about(rules []Rule, q Question) []Rule {
	if q.Resource == "" {
		return rules
	}
	var all []Rule
	for _, r := range rules {
		r.Resources = slices.DeleteFunc(slices.Clone(r.Resources), func(name string) bool {
			switch byReplicaSets := q.Resource == "deployments" || q.Resource == "rollouts"; name {
			case "replicasets":
				return !byReplicaSets
			case "controllerrevisions":
				return byReplicaSets
			}
			return slices.Contains(workloads, name) && name != q.Resource
		})
		if slices.Contains(r.Resources, q.Resource) && slices.Contains(r.Verbs, "patch") {
			patch := r
			patch.Resources, patch.Verbs, patch.name, patch.Optional = []string{q.Resource}, []string{"patch"}, q.Name, false
			r.Verbs = slices.DeleteFunc(slices.Clone(r.Verbs), func(verb string) bool { return verb == "patch" })
			all = append(all, patch)
		}
		if len(r.Resources) > 0 && len(r.Verbs) > 0 {
			all = append(all, r)
		}
	}
	return all
}

// forCopy narrows the rules of m to what a run on a copy needs: it changes and deletes nothing but the copy and its Lease.
func forCopy(m Mode, q Question) []Rule {
	if q.CopyLease == "" || m != Tune && m != Copy {
		return Rules(m)
	}
	changes := func(verb string) bool { return verb == "patch" || verb == "update" || verb == "delete" }
	var all []Rule
	for _, r := range Rules(m) {
		own := r
		own.Resources, own.name = r.Resources[:1], map[string]string{"deployments": q.Name, "leases": q.CopyLease}[r.Resources[0]]
		own.Verbs = slices.DeleteFunc(slices.Clone(r.Verbs), func(verb string) bool { return !changes(verb) })
		if own.name != "" {
			all = append(all, own)
		}
		if !r.Seldom {
			r.Verbs = slices.DeleteFunc(slices.Clone(r.Verbs), changes)
		}
		if len(r.Verbs) > 0 {
			all = append(all, r)
		}
	}
	return all
}

func ask(ctx context.Context, c *kubernetes.Client, rules []Rule, m Mode, namespace string, groups map[string]bool) []Access {
	all := make([]Access, len(rules))
	var asking sync.WaitGroup
	for i, rule := range rules {
		a := &all[i]
		*a = Access{Mode: m, Rule: rule.String(), Gives: rule.Gives, Required: !rule.Optional, Seldom: rule.Seldom, shows: rule.Shows, cleanUp: rule.cleanUp}
		if !rule.Cluster {
			a.Namespace = namespace
		}
		if a.Absent = groups != nil && !groups[rule.Group]; !a.Absent {
			asking.Go(func() { askRule(ctx, c, rule, a) })
		}
	}
	asking.Wait()
	return all
}

func askRule(ctx context.Context, c *kubernetes.Client, rule Rule, a *Access) {
	missing := rule
	missing.Resources, missing.Verbs = nil, nil
	for _, resource := range rule.Resources {
		name, sub, _ := strings.Cut(resource, "/")
		for _, verb := range rule.Verbs {
			review, err := c.Typed.AuthorizationV1().SelfSubjectAccessReviews().Create(ctx, &authorization.SelfSubjectAccessReview{
				Spec: authorization.SelfSubjectAccessReviewSpec{ResourceAttributes: &authorization.ResourceAttributes{
					Namespace: a.Namespace, Group: rule.Group, Resource: name, Subresource: sub, Verb: verb, Name: rule.name,
				}},
			}, metav1.CreateOptions{})
			switch {
			case err != nil:
				a.Unknown = err.Error()
				return
			case !review.Status.Allowed:
				a.Denied = append(a.Denied, verb+" "+resource)
				missing.Resources = lists.AppendNew(missing.Resources, resource)
				missing.Verbs = lists.AppendNew(missing.Verbs, verb)
			}
		}
	}
	if len(a.Denied) > 0 {
		a.Missing = missing.String()
	}
}

// apiGroups asks the server, not the cache on this machine.
func apiGroups(d discovery.DiscoveryInterface) (map[string]bool, error) {
	if cached, is := d.(discovery.CachedDiscoveryInterface); is {
		cached.Invalidate()
	}
	list, err := d.ServerGroups()
	if err != nil {
		return nil, fmt.Errorf("ask which APIs there are: %w", err)
	}
	groups := map[string]bool{"": true}
	for _, g := range list.Groups {
		groups[g.Name] = true
	}
	return groups, nil
}
