package allow

import (
	"fmt"

	"github.com/plimsoll/plimsoll/internal/fault"
)

// Reach says what a copy may reach outside its test.
type Reach int

const (
	// AsDeployed is for a copy of the running Pods, which reaches what they reach, and needs no list.
	AsDeployed Reach = iota
	// Listed is for a changed copy without a fence. It starts only if the list has all that its settings name.
	Listed
	// Fenced is for a changed copy that starts only behind a proven fence.
	Fenced
	// Unproven is for a changed copy whose settings name nothing, and that can't have a fence.
	Unproven
)

// Sharing is the one value that says what a test in a cluster shares with the live system.
type Sharing struct {
	Reach Reach
	// Changed says why the copy differs from the running Pods. It is empty if the copy does not.
	Changed string
	// Named is what the settings of the test name outside the test.
	Named []Dependency
	List  List
	// NoFence says why a test that needs a fence has none.
	NoFence string
}

// Decide returns what a copy shares, provided that it can have a fence. brings is true if the test brings a workload
// along. Without one, a copy would lack the hosts that its settings name, so it gets no fence and needs them accepted.
func Decide(changed string, named []Dependency, list List, brings bool) Sharing {
	s := Sharing{Reach: Fenced, Changed: changed, Named: named, List: list}
	switch {
	case changed == "":
		s.Reach = AsDeployed
	case !list.IsEmpty(), len(named) > 0 && !brings:
		s.Reach = Listed
	}
	return s
}

// WithoutFence returns what a Fenced copy shares if its fence is impossible or not proven, for this reason.
func (s Sharing) WithoutFence(why string) Sharing {
	s.NoFence = why
	s.Reach = Unproven
	if len(s.Named) > 0 {
		s.Reach = Listed
	}
	return s
}

// IsFenced reports whether the copy starts only behind a proven fence.
func (s Sharing) IsFenced() bool { return s.Reach == Fenced }

// SharesNothing reports whether the test claims to reach nothing outside. An outside connection then stops the test.
func (s Sharing) SharesNothing() bool { return s.Reach == Fenced || s.Reach == Unproven }

// Missing returns the hosts that the user has to accept before the copy starts.
func (s Sharing) Missing() []Dependency {
	if s.Reach != Listed {
		return nil
	}
	return s.List.Missing(s.Named)
}

// Needs returns the words of --allow without which the copy may not start. A person's yes to the plan accepts them.
func (s Sharing) Needs() []string {
	if s.Reach == Unproven && !s.List.Unfenced {
		return []string{Unfenced}
	}
	return HostWords(Names(s.Missing()))
}

// Refusal returns why the copy of the workload with this name may not start unless a person agrees, or nil if it may.
func (s Sharing) Refusal(name string) error {
	if len(s.Needs()) == 0 {
		return nil
	}
	who := fmt.Sprintf("a copy of %s needs your consent, because %s. It", name, s.Changed)
	if s.NoFence != "" {
		who += " has no fence (" + s.NoFence + "), and"
	}
	if s.Reach == Listed {
		return Refusal(who, s.Missing(),
			"Replace such a setting with workload.copy_patch, or for a service, bring the host along with --with")
	}
	err := fmt.Errorf("%s could reach a host that is built into its image. Its settings name none", who)
	return fault.WithRemedy(fault.BadInput(fault.Untestable(err)), fault.Allow("to test it anyway,", Unfenced))
}
