package cluster

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// allowHost begins a word of Config.Allow that accepts one host of another namespace, as in host=db.production.
const allowHost = "host="

var allowedHost = regexp.MustCompile(`^` + allowHost + `[\w.:-]+$`)

// validateAllowedHost returns an error unless the word names one host. There is no wildcard, because a pipeline would
// then accept the hosts of future pull requests too.
func validateAllowedHost(word string) error {
	if !allowedHost.MatchString(word) {
		// The word is not repeated, because a whole URL may hold a password.
		return errors.New("--allow: host= takes the name of one host; write it like host=db.example.com")
	}
	return nil
}

// allowsHost reports whether the user has accepted the host by its name.
func (c Config) allowsHost(host deployed.Host) bool {
	return slices.ContainsFunc(c.Allow, func(word string) bool {
		name, isHost := strings.CutPrefix(word, allowHost)
		return isHost && host.HasName(name)
	})
}

// checkHosts refuses a copy of t if the manifests bring it a host for another namespace that the user has not accepted.
// Neither --yes nor an answer to the plan accepts such a host, because it may be production's database.
func (c Config) checkHosts(t deployed.Target, hosts []deployed.Host) error {
	var lines, words []string
	for _, h := range hosts {
		if h.OtherNamespace != "" && !c.allowsHost(h) {
			lines = append(lines, printable.Line(fmt.Sprintf("%s (%s): %s", h.Name, h.Setting, whyForeign(h))))
			words = append(words, allowHost+h.Name)
		}
	}
	if len(lines) == 0 {
		return nil
	}
	err := fmt.Errorf("nothing was created, because a copy of %s in namespace %s could reach another environment:\n"+
		"  %s\nGive the manifests or Helm values for namespace %s, or replace these settings with workload.copy_patch",
		t, t.Namespace, strings.Join(lines, "\n  "), t.Namespace)
	return fault.WithRemedy(fault.BadInput(err), fault.Allow("if the copy may use them,", strings.Join(words, ",")))
}

// whyForeign says what ties a host to another namespace than the test's.
func whyForeign(h deployed.Host) string {
	if h.InCluster {
		return "it is in namespace " + h.OtherNamespace
	}
	return "the manifests are for namespace " + h.OtherNamespace
}

// hosts adds the hosts that the settings of the copy name. Each host that the deployed version does not use gets a line
// of its own. A copy of the deployed version with that version's hosts is no news, so they are only a detail then.
func (b *planLines) hosts(plan kube.Plan) {
	var lines, unchanged []string
	for _, h := range plan.Hosts.Named {
		if !h.New {
			unchanged = append(unchanged, h.Name)
			continue
		}
		mark := "NEW"
		if plan.Version == nil || plan.Version.Deployed {
			mark += ", not used by the deployed version"
		}
		lines = append(lines, fmt.Sprintf("%s: %s (%s)", mark, h.Name, h.Setting))
		if h.OtherNamespace != "" && !plan.Fenced {
			lines = append(lines, "  "+whyForeign(h)+", and you have allowed this host")
		}
		if h.Absent {
			lines = append(lines, "  the namespace has no Service "+h.Service)
		}
	}
	isNews := plan.Version != nil || len(lines) > 0
	if len(unchanged) > 0 {
		lines = append(lines, "as in the deployed version: "+strings.Join(unchanged, ", "))
	}
	if unread := plan.Hosts.Unread; len(unread) > 0 {
		lines = append(lines, "any that are in "+strings.Join(unread, ", ")+", which Plimsoll has not searched")
	}
	if isNews {
		b.lines("hosts", lines)
	} else if len(lines) > 0 {
		b.detail("hosts", "%s", printable.Line(strings.Join(lines, "; and ")))
	}
}
