package subject

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"slices"

	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/sizing/choices"
	"github.com/plimsoll/plimsoll/internal/store/savefile"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Subject is a scenario file with the flags over it.
type Subject struct {
	Path string
	File scenarios.File
	// Text is that of the file, followed by a comment for each flag that has changed the load.
	Text []byte
	// Unsaved is true if this run has made the file. Unless its traffic was learned, the file is not written yet.
	Unsaved bool
	// Pods share the load that the user has stated. File has the share of one Pod if a copy is tested.
	Pods int
	// Raised is --rate divided by the highest rate of the file, or 0 without that flag.
	Raised float64
	// Launch is nil unless --rate multiplies production's peak.
	Launch *trial.Launch
	// Application is nil for one workload.
	Application *Application

	// headers are those of Config.Headers, which File has too.
	headers []scenarios.Variable
	// others is like Text, for the workloads behind the entry. flags change the test, but not Text.
	others []byte
	flags  string
}

// InCluster reports whether the workload runs in Kubernetes. Only such a workload has a history, and runs one version
// at a time.
func (s Subject) InCluster() bool { return s.File.Workload.Kind == scenarios.Kubernetes }

// Hash identifies the test, so that --resume finds its log.
func (s Subject) Hash() string {
	text := bytes.Replace(withoutHosts(s.Text), []byte(s.File.CI.Section()), nil, 1) // no run reads that section
	hash := sha256.Sum256(slices.Concat(text, s.others, []byte(s.flags)))
	return hex.EncodeToString(hash[:])
}

// Files returns the scenario file, followed by the file of each workload of an application.
func (s *Subject) Files() []*scenarios.File {
	all := []*scenarios.File{&s.File}
	if a := s.Application; a != nil {
		for i := range a.Files {
			all = append(all, &a.Files[i])
		}
	}
	return all
}

// Save writes the file that this run has made, for the next run. It replaces no file that somebody has written since.
func (s *Subject) Save(tell event.Listener) {
	if !s.Unsaved {
		return
	}
	if err := savefile.Create(s.Path, s.Text); err != nil {
		tell.Notice(err.Error())
		return
	}
	tell.Notice("wrote " + s.Path + ": the next run reads it")
}

// ForSearch prepares s for tune: it drops the SLOs that nobody gave, and puts the user's choices over the tuning of
// each workload. The goal of the run is made from that tuning, and no later step reads those flags.
func (s *Subject) ForSearch(given choices.Given) {
	for _, file := range s.Files() {
		*file = file.ForSearch()
		if s.Launch != nil { // all Pods are busy at once, so their node has no CPU to spare
			file.Tuning.CPURequest = scenarios.FullNode
		}
		file.Tuning = given.Over(file.Tuning)
	}
}
