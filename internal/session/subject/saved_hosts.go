package subject

import (
	"errors"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/store/savefile"
	"github.com/plimsoll/plimsoll/internal/yamledit"
)

var hostsKey = yamledit.Keys("workload.hosts")

// SaveHosts adds the hosts that a person has accepted to the scenario file of s, so that nobody is asked again. That
// includes a file that Git tracks, because the list is the team's. If the file can't keep the hosts, the commands that
// the run prints get them as flags.
func (r *Reader) SaveHosts(s *Subject, names []string) {
	if len(names) == 0 {
		return
	}
	s.File.Workload.Hosts = lists.AppendNew(slices.Clone(s.File.Workload.Hosts), names...)
	if err := r.addHostsToFile(s.Path, names); err != nil {
		words := allow.HostWords(names)
		r.Cluster.Allow = lists.AppendNew(slices.Clone(r.Cluster.Allow), words...)
		r.Tell.Notice("the accepted hosts are not saved: " + err.Error() + ". Next time, add --allow " +
			strings.Join(words, ","))
		return
	}
	r.Tell.Notice("saved the accepted hosts in " + s.Path + ", as workload.hosts")
}

// addHostsToFile appends the names to the key workload.hosts of the scenario file at path, and changes no other byte.
func (r *Reader) addHostsToFile(path string, names []string) error {
	if r.Text != nil || input.IsPipe(path) {
		return errors.New("the scenario is not in a file")
	}
	file, text, err := Files{LookupEnv: r.LookupEnv, Warn: func(string) {}, Lenient: true}.Read(path)
	if err != nil {
		return err
	}
	for _, name := range names {
		if slices.Contains(file.Workload.Hosts, name) {
			continue
		}
		if text, err = yamledit.Set(text, 0, hostsKey.To(yamledit.Append{}), name); err != nil {
			return err
		}
	}
	return savefile.Replace(path, text)
}

// withoutHosts returns the text of a scenario file without the key workload.hosts, which does not change the test.
func withoutHosts(text []byte) []byte {
	if shorter, err := yamledit.Set(text, 0, hostsKey, yamledit.Removed{}); err == nil {
		return shorter
	}
	return text
}
