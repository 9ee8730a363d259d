// Package allow defines what a user can accept for a test: the words of --allow, and the list of hosts that a changed
// copy may share with the live system.
package allow

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/scenarios"
)

// The words of --allow for a test. The table meanings says what each one accepts.
const (
	Broker     = "broker"
	Consumer   = "consumer"
	GitOps     = "gitops"
	Networks   = "networks"
	Privileged = "privileged"
	Registry   = "registry"
	Repeat     = "repeat"
	ScaleDown  = "scale-down"
	Scheduler  = "scheduler"
	Shared     = "shared"
	Stateful   = "stateful"
	System     = "system"
	Unfenced   = "unfenced"
	Volumes    = "volumes"
	// Host begins a word that accepts one host, as in host=db.example.com.
	Host = "host="
)

// migration once accepted every host. It is an error now, and stored files may still have it.
const migration = "migration"

// Place is where a test runs. Each place knows its own words.
type Place string

// The places, as the help names them.
const (
	InCluster    Place = "in a cluster"
	InContainers Place = "in containers"
)

// meanings has each word of each place, in the order of the help.
var meanings = []struct {
	place      Place
	word, text string
}{
	{InCluster, Host + "NAME", "a copy that differs from the running Pods may use and migrate this host"},
	{InCluster, Unfenced, "such a copy names no host, and may start without a proven fence"},
	{InCluster, Shared, "such a copy may use every host, and gets no fence"},
	{InCluster, Consumer, "the copy, or a local worker, may take real messages"},
	{InCluster, Broker, "a worker's copy connects to the live broker"},
	{InCluster, Scheduler, "the copy starts periodic tasks"},
	{InCluster, Registry, "the copy joins service discovery"},
	{InCluster, Stateful, "the copy may join the live Pods, or is a second instance of a singleton"},
	{InCluster, Volumes, "the copy can write to live data"},
	{InCluster, Repeat, "each trial repeats the work of a Job"},
	{InCluster, System, "the cluster itself needs the workload"},
	{InCluster, GitOps, "with --live: you have paused Argo CD or Flux"},
	{InCluster, ScaleDown, "with --live: the test scales your workload down to workload.replicas of the scenario file"},
	{InContainers, Host + "NAME", "the containers may use and migrate this host"},
	{InContainers, Shared, "they may use every host"},
	{InContainers, Volumes, "your own folders and external volumes, instead of copies"},
	{InContainers, Networks, "the host's network, or an external one"},
	{InContainers, Privileged, "access to the host"},
}

// Help returns the help of the flag --allow of a test.
func Help() string {
	text := "accept these `risks`"
	var last Place
	for _, m := range meanings {
		separator := ", "
		if m.place != last {
			separator = ". For a test " + string(m.place) + ": "
		}
		text += separator + m.word + " (" + m.text + ")"
		last = m.place
	}
	return text
}

// Words returns the words that a test in this place knows.
func (p Place) Words() (words []string) {
	for _, m := range meanings {
		if m.place == p {
			words = append(words, m.word)
		}
	}
	return words
}

// Validate returns an error for each of the words that a test in this place does not know.
func (p Place) Validate(words []string) error {
	var all []error
	for _, word := range words {
		name, isHost := strings.CutPrefix(word, Host)
		switch {
		case isHost && !scenarios.IsHostName(name):
			// The word is not repeated, because a whole URL may hold a password.
			all = append(all,
				errors.New("--allow: host= takes the name of one host; write it like host=db.example.com"))
		case word == migration:
			all = append(all, errors.New("--allow migration is gone, because it accepted every host. Leave it out: "+
				"the test then names the hosts that it needs, and you accept each with --allow host=NAME"))
		case !isHost && word != "" && !slices.Contains(p.Words(), word):
			all = append(all, fmt.Errorf("--allow: %q given; allowed %s: %s", word, p, strings.Join(p.Words(), ", ")))
		}
	}
	return fault.BadInput(errors.Join(all...))
}

// FromStored returns the words of a stored file without "migration", which an earlier version may have written there.
func FromStored(words []string) []string {
	return slices.DeleteFunc(slices.Clone(words), func(word string) bool { return word == migration })
}
