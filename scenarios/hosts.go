package scenarios

import "regexp"

// hostShape matches a host name, an address, or a name such as secret/db. It matches no URL and no wildcard.
var hostShape = regexp.MustCompile(`^[\w.:-]+$|^[a-z]+(/[\w.-]+)+$`)

// IsHostName reports whether name can be an entry of workload.hosts.
func IsHostName(name string) bool { return hostShape.MatchString(name) }

// hostsField returns the key workload.hosts.
func hostsField(w *Workload) field {
	host := func(s *string) value {
		return scalar(s, matching("the name of one host, such as db.example.com, without a wildcard", hostShape))
	}
	return field{key: "hosts", value: list(&w.Hosts, 0, host),
		doc: "[The hosts that you have accepted](safety.md#which-hosts-does-the-copy-reach) for a test to use " +
			"and to migrate. `--allow host=NAME` adds one for a run."}
}
